title: Two quorums share only the liar
sections: 1.3
mistake: A quorum is 2f + 1 replicas, whatever the size of the group.
rule: Any two quorums share a correct replica, so five replicas need a quorum of four.
also-fits: two-phases
nodes 0 1 2 3 4
par: do 0 pre-prepare v0 1:x to 1 2; do 0 commit v0 1:x to 1 2; do 0 pre-prepare v0 1:y to 3 4; do 0 commit v0 1:y to 3 4; settle

> Five replicas tolerate one fault. The faulty primary orders x at replicas 1 and 2, and sends them its commit.
with-rule: Three votes are not a quorum, so replicas 1 and 2 wait.
show: 0 > 1 2: Commit as orders and commits x
do 0 pre-prepare v0 1:x to 1 2
do 0 commit v0 1:x to 1 2
settle 0 1 2
expect 1 executed = -

> Then it does the same with y at replicas 3 and 4.
? Any two groups of three overlap. Does the common replica prevent a second decision?
! No. The only common replica is the faulty one, and it happily votes twice.
with-rule: The primary orders y at replicas 3 and 4. Both x and y have three votes and need four, so no replica executes either.
show: 0 > 3 4: Commit as orders and commits y
do 0 pre-prepare v0 1:y to 3 4
do 0 commit v0 1:y to 3 4
settle 0 3 4
