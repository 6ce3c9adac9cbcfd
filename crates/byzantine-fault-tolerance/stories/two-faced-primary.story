title: The primary tells two stories
sections: 1.4
mistake: A replica counts all votes for a view and sequence number, whatever their digest.
rule: Votes count together only if view, sequence number and digest are all equal.
also-fits: two-phases
nodes 0 1 2 3
par: do 0 pre-prepare v0 1:x to 1 2; do 0 pre-prepare v0 1:y to 3; settle

> The faulty primary gives sequence number 1 to x at replicas 1 and 2, and to y at replica 3.
show: 0 > 1 2: PrePrepare as x is number 1; 0 > 3: PrePrepare as y is number 1
do 0 pre-prepare v0 1:x to 1 2
do 0 pre-prepare v0 1:y to 3
deliver 0 *

> The backups exchange their prepares.
? Replica 3 gets two correctly signed prepares for sequence number 1. What does it conclude?
! That y is prepared, although both votes were for x. Only the digest says so.
with-rule: The votes for x do not count for y, so replica 3 prepares nothing.
show: 1 2 > 3: Prepare as prepare x; 3 > 1 2: Prepare as prepare y
settle only prepare
expect 3 prepared = -

> The commits go round, with one from the primary for x.
! Replicas 1 and 2 execute x as number 1, but replica 3 executes y.
with-rule: Replicas 1 and 2 collect the commits for x, and execute it. Replica 3 never prepares y, so it only falls behind.
show: 0 > 1 2: Commit as commit x; 1 > 2: Commit as commit x; 3 > 2: Commit as commit y
do 0 commit v0 1:x to 1 2
settle
given 1 executed = 1:x
