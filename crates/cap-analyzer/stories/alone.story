title: A majority of one
sections: 1.5
mistake: An operation needs a majority of the nodes that answer.
rule: A quorum is counted out of all nodes, whether they answer or not.
also-fits: new-then-old
nodes 1 2 3
par: do 3 cut; do 1 write Ann t2; do 3 read Bob strong

> Node 3 is cut off. Ann writes green at the other two nodes.
show: 1: write as Ann writes green; 1 > 2 3 as green
do 3 cut
do 1 write Ann green
given 1 answered = Ok

> Bob asks node 3 for a strong read.
? Node 3 hears only from itself. What does it tell Bob?
! That there is no tea of the day, although Ann's write has completed.
with-rule: Node 3 alone is no majority of the three nodes, so it refuses Bob's read. He gets an error instead of a wrong answer.
show: 3: read as Bob asks for a strong read; 3 > 1 2 as which tea?
do 3 read Bob strong
expect 3 answered = QuorumNotMet
