title: A confirmation that no disk backs
sections: 1.3
mistake: A node sends its messages first, and stores afterwards.
rule: A node sends nothing until the commit to its store has succeeded.
nodes 1 2 3
par: timeout 1 next; settle; do 2 fill-disk; do 1 create coffee; settle 1 2; crash 2; restart 2; timeout 3 next; drop; timeout 2 next; do 2 read; settle

> Node 1 leads, and all nodes have tea. Then the disk of node 2 fills up.
show: 1 > 2 3: append tea as entry: tea; 2: fill-disk as the disk fills up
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
with-rule: Node 2 cannot store the entry and does not confirm it, so the client gets no answer yet.
show: 1: create as a client asks for coffee; 1 > 2 3: coffee as entry: coffee; 2 > 1: success=true as success
show: 2 > 1: 503 as error
do 1 create coffee
deliver 1 2
deliver 2 1
expect 1 answer != 201 coffee

> Nodes 1 and 2 lose power. Node 2 comes back with room on its disk, is elected by node 3, and gets a strong read.
! The read lists only tea. A client was told that coffee exists, but the new leader never stored it.
with-rule: The new leader has no coffee, and its read lists only tea. That breaks no promise, since no client was told that coffee exists.
show: 1: crashes as loses power; 2: restarts as loses power, restarts; 3 > 2: granted=true as vote
show: 2: answer = [tea] as read: only tea
crash 1
crash 2
drop
restart 2
elect 2 3
sync 2 3
do 2 read
serve 2 3
given 2 answer = [tea]
