title: A confirmation that no disk backs
sections: 1.3
mistake: A node sends its messages first, and stores afterwards.
rule: A node sends nothing until the commit to its store has succeeded.
nodes 1 2 3
par: timeout 1 next; settle; do 2 fill-disk; do 1 create coffee; settle 1 2; crash 2; restart 2; timeout 3 next; drop; timeout 2 next; do 2 read; settle

> Node 1 leads, and all nodes have tea. Then the disk of node 2 fills up.
elect 1 2
sync 1 2 3
do 1 create tea
serve 1 2 3
given 1 answer = 201 tea
until 3 lists = tea: sync 1 2 3
until 2 lists = tea: sync 1 2 3
do 2 fill-disk

> A client asks for coffee. The entry reaches only node 2, whose reply reaches the leader.
? What does the client hear, and how many disks hold coffee?
! It hears "created", and one disk holds coffee. Node 2 confirmed the entry before its write failed.
do 1 create coffee
deliver 1 2
deliver 2 1
expect 1 answer != 201 coffee

> Nodes 1 and 2 lose power. Node 2 comes back with room on its disk, is elected by node 3, and gets a strong read.
crash 1
crash 2
drop
restart 2
elect 2 3
sync 2 3
do 2 read
serve 2 3
given 2 answer = [tea]
