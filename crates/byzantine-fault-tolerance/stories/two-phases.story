title: Two phases are not enough
sections: 1.4 1.5
mistake: A replica executes a request as soon as it is prepared.
rule: A replica executes a request only when a quorum has sent commits for it.
nodes 0 1 2 3
par: do 0 pre-prepare v0 1:x to 2 3; deliver; timeout 2 view; do 0 view-change v1 to 1; settle; do 1 request y; settle

> The primary orders x at replicas 2 and 3. Only the prepare from 2 to 3 arrives, so only replica 3 has prepared x.
with-rule: Replica 3 does not execute x yet, because it has no quorum of commits.
show: 0 > 2 3: PrePrepare as orders x; 2 > 3: Prepare as prepare x; 3 > 2: Prepare as prepare x
do 0 pre-prepare v0 1:x to 2 3
deliver 0 *; deliver 2 3
drop
given 3 prepared = 1:x
expect 3 executed = -

> Replica 3 is cut off. Replicas 0, 1 and 2 report what they have prepared, and replica 1 becomes the primary.
? A quorum has voted for x. Does the new primary hear of it?
! No. Replica 2 has voted for x, but only replica 3 has collected the votes. All three reports are empty.
show: 3 as is cut off; 0 2 > 1: ViewChange as reports nothing; 1: view = 1 as new primary
links: cut 3 *
timeout 1; timeout 2
do 0 view-change v1 to 1
settle 0 1 2
given 2 view = 1

> Sequence number 1 looks free, so the new primary gives it to y. Replica 0 votes along.
! Replicas 1 and 2 execute y as number 1, where replica 3 has already executed x.
with-rule: Replica 3 had only prepared x, and never executed it. So no replica is contradicted when y becomes number 1.
show: 1: request y as a client sends y; 1 > 2: PrePrepare as y is number 1; 0 > 1 2: Commit as votes for y
do 1 request y
do 0 prepare v1 1:y to 1 2
do 0 commit v1 1:y to 1 2
settle 0 1 2
given 1 executed = 1:y
