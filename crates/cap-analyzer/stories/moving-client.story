title: A client outruns her own write
sections: 1.6
mistake: A session remembers only what its client has read.
rule: A session also remembers what its client has written.
also-fits: next-door
nodes 1 2 3
par: do 3 cut; do 1 write Ann t2; do 3 read Ann session

> Bob writes black. Ann writes green while node 3 is cut off.
show: 2 > 3: black as black, before the cut; 1: write as Ann writes green; 1 > 2 3 as green
do 2 write Bob black
do 3 cut
do 1 write Ann green
given 1 answered = Ok

> Ann moves to node 3, and reads in her session.
? What does Ann see?
! Black, as if her write had never happened.
with-rule: Ann's session remembers green. Node 3 lacks it and reaches no other node, so it refuses her read.
show: 3: read as Ann moves here, and reads; 3 > 1 2 as which tea?
do 3 read Ann session
expect 3 answered = PartitionUnavailable
