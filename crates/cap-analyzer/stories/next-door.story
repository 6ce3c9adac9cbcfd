title: The answer is next door
sections: 1.6
mistake: A session read fails whenever the client's own node is behind.
rule: The nearest node that has what the client must see answers.
nodes 1 2 3
par: do 3 cut; do 1 write Ann t2; do 3 join; do 3 read Ann session

> Bob writes black. Ann writes green while node 3 is cut off.
show: 2 > 3: black as black, before the cut; 1: write as Ann writes green; 1 > 2 3 as green
do 2 write Bob black
do 3 cut
do 1 write Ann green
given 1 answered = Ok

> The link is repaired. Ann moves to node 3, and reads in her session.
? Every node and every link works. Is Ann served?
! No. Node 3 is behind, and asks nobody else.
with-rule: Node 3 is behind, so it passes Ann's read on to a node that has her write. She gets green.
show: 3: join as is connected again; 3: read as Ann reads here; 1 > 3
do 3 join
do 3 read Ann session
expect 3 answered = green
