title: A new value, and then the old one
sections: 1.4
mistake: A strong read returns the newest record that it finds, and stores nothing.
rule: A strong read makes sure that W nodes have a record before it returns it.
nodes 1 2 3
par: do 1 half-write Ann t1; do 1 read Bob strong; do 1 cut; do 3 read Eve strong

> Ann writes black. Her next write, green, gets no further than node 1.
show: 1: half-write as Ann writes black, then green; 1 > 2 3: green as green
do 1 write Ann black
do 1 half-write Ann green
given 1 tea = green

> Bob reads at node 1, and gets green.
with-rule: Before it answers, node 1 copies green to the other nodes.
show: 1: read as Bob reads, and gets green; 2 3 > 1; 1 > 2 3: store as green
do 1 read Bob strong
given 1 answered = green

> Node 1 is cut off. Bob tells Eve about the green tea, and she reads at node 3.
? Eve reaches a majority. What does she get?
! Black. The only copy of green is at node 1.
with-rule: Bob's read has copied green to the other nodes. So Eve gets green at node 3, although node 1 is cut off.
show: 3: read as Eve reads; 3 > 1 as which tea?; 2 > 3
do 1 cut
do 3 read Eve strong
expect 3 answered = green
