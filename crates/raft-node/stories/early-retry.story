title: A retry overtakes its first copy
sections: 1.7
mistake: The leader checks the key when it proposes an event, and nodes apply every event.
rule: The state machine checks the key when it applies an event.
nodes 1 2 3
par: timeout 2 next; do 1 create tea; do 2 create tea; settle

> Node 1 leads, and a client asks it for tea. The entry reaches node 2, and then node 1 crashes without having answered.
show: 1: create as a client asks for tea; 1: crashes; 1 > 2 3: append tea as entry: tea
elect 1 2
sync 1 2 3
do 1 create tea
deliver 1 2
crash 1
drop

> Node 2 is elected, and has committed nothing yet. The client repeats its request there, with the same key.
show: 3 > 2: granted=true as vote; 2: create as the client asks for tea again, with the same key
elect 2 3
do 2 create tea

> Node 2 copies its log to node 3, commits it, and answers.
? Node 2 looked the key up when the retry arrived. How many teas does the shop have?
! Two. The first copy was in the log but not applied, so the key was still unknown.
with-rule: The log holds both requests, but the state machine knows the key and skips the second one. The shop has one tea.
show: 2 > 3: tea tea as entries: tea, tea; 3 > 2: success=true as success; 2: answer = 201 tea as answers: created
serve 2 3
until 2 lists != -: sync 2 3
expect 2 lists = tea
