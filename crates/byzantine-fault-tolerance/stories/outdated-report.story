title: A report goes out of date
sections: 1.5
mistake: A replica keeps voting in the old view until the new one starts.
rule: After its ViewChange, a replica no longer votes in the old view.
also-fits: new-primary
nodes 0 1 2 3
par: timeout 2 view; do 0 pre-prepare v0 1:x to 2 3; do 0 commit v0 1:x to 3; settle; do 0 view-change v1 to 1; settle; do 1 request y; settle

> Replicas 1 and 2 time out, and truthfully report that they have prepared nothing.
show: 1 2: view as times out; 1 > 2: ViewChange as reports nothing; 2 > 1: ViewChange as reports nothing
timeout 1; timeout 2
settle 1 2
drop

> The old primary wakes up, orders x at replicas 2 and 3, and sends its commit to replica 3.
? View 1 has not started yet. Why should replica 2 not help with one more request?
! Its report is already signed and sent. Replica 3 executes x, and the new primary will never hear of it.
with-rule: Replica 2 has left view 0 and does not vote, so x is never prepared.
show: 0 > 2: PrePrepare as orders x; 0 > 3: Commit as orders and commits x; 2 > 3: Prepare as votes for x
show: 2: voted = - as does not vote
do 0 pre-prepare v0 1:x to 2 3
do 0 commit v0 1:x to 3
settle 0 2 3
drop
expect 2 prepared = -

> Replica 0 adds a third empty report. View 1 starts, and y gets sequence number 1.
! Replicas 1 and 2 execute y as number 1, where replica 3 has already executed x.
with-rule: No replica has executed x, so the empty reports are still true. View 1 starts, and y can safely be number 1.
show: 0 > 1: ViewChange as reports nothing; 1: view = 1 as starts view 1; 1 > 2 3: PrePrepare v1 1:y as y is number 1
do 0 view-change v1 to 1
settle
do 1 request y
settle
given 1 executed = 1:y
