title: A refused write takes effect
sections: 1.4
mistake: A write stores its value first, and counts the answers afterwards.
rule: A write that fails with QuorumNotMet has stored nothing.
nodes 1 2 3
par: do 1 cut; do 1 write Ann t2; do 1 join; do 1 read Bob strong

> Node 1 is cut off, and refuses Ann's write.
with-rule: Node 1 stores nothing.
show: 1: write as refuses Ann's write; 1 > 2 3 as Ann's write
do 1 cut
do 1 write Ann green
given 1 answered = QuorumNotMet

> The link is repaired, and Bob reads.
? No write has succeeded. What does Bob get?
! Green. Node 1 kept the refused value, and now the read spreads it.
with-rule: The refused write has left no trace, so Bob's read finds no tea.
show: 1: join as is connected again; 1: read as Bob reads; 2 3 > 1; 1 > 2 3: store as green
do 1 join
do 1 read Bob strong
expect 1 answered = nothing
