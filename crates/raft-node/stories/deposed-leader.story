title: A leader that has been replaced
sections: 1.5
mistake: A leader answers a strong read from its own memory.
rule: A leader answers a strong read only after a majority has replied to a later message.
nodes 1 2 3
par: timeout 1 next; settle; timeout 3 next; timeout 2 next; deliver 2 3; deliver 3 2 only response; do 2 create coffee; settle 2 3; do 1 read

> Node 1 leads, and all nodes have tea.
show: 1 > 2 3: append tea as entry: tea
elect 1 2
sync 1 2 3
do 1 create tea
serve 1 2 3
given 1 answer = 201 tea
until 3 lists = tea: sync 1 2 3
until 2 lists = tea: sync 1 2 3

> Node 1 is cut off. The others elect node 2, which creates coffee.
show: 1 as is cut off; 3 > 2: granted=true as vote; 2 > 3: coffee as entry: coffee; 2: create as creates coffee
links: cut 1 *
drop
elect 2 3
sync 2 3
do 2 create coffee
serve 2 3
given 2 answer = 201 coffee
drop

> A client asks node 1 for a strong read.
? Node 1 has applied every entry in its log. What does the client get?
! A list without coffee. Nothing has told node 1 that there is a term 2.
with-rule: Node 1 cannot reach a majority, so the client has to wait.
show: 1: read as a client asks for a strong read; 1: answer = [tea] as ✗ answers: only tea
show: 1 > 2 3: append as still leader?
do 1 read
expect 1 answer != [tea]

> The partition heals, and node 1 hears from the new leader.
! Node 1 learns of coffee too late. Its client has already got a list without that confirmed product.
with-rule: The read has waited. Once the partition heals, node 1 steps down and asks the new leader, so the client gets tea and coffee.
show: 2 > 1: append coffee as coffee, in term 2; 1 as is connected again; 1: leads = no as steps down
show: 1: answer = [tea coffee] as answers: tea, coffee
links: heal 1 *
sync 2 1 3
serve 1 2 3
