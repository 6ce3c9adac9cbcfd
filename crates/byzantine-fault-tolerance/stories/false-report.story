title: A signed lie
sections: 1.5
mistake: A replica believes whatever a correctly signed ViewChange reports.
rule: A ViewChange counts only if enough prepares prove each request that it reports.
also-fits: new-primary
nodes 0 1 2 3
par: do 0 pre-prepare v0 1:x to 2 3; do 0 commit v0 1:x to 3; settle; timeout 2 view; do 0 claim v1 1:y to 1; settle

> Replicas 2 and 3 prepare x. The primary sends its commit only to replica 3, which executes x.
show: 2 > 3: Prepare as prepare x; 3 > 2: Prepare as prepare x; 0 > 3: Commit as commit x
show: 3: executed = 1:x as executes x
do 0 pre-prepare v0 1:x to 2 3
do 0 commit v0 1:x to 3
settle 0 2 3
drop
given 3 executed = 1:x

> Replicas 1 and 2 time out. Replica 2 reports x, and replica 0 claims to have prepared y in the same view.
? Both reports are signed, and both have a pre-prepare signed by the old primary. Which does replica 1 follow?
! Without counting the prepares it can only guess, and here it takes y.
with-rule: Replica 1 ignores the claim, because no prepares prove it, and waits for a third report.
show: 1 2: view as times out; 2 > 1: ViewChange as reports x; 0 > 1: ViewChange as claims y
timeout 1; timeout 2
do 0 claim v1 1:y to 1
deliver * 1
expect 1 view = 0

> Replica 3 sees that two others ask for view 1, and joins them. The three vote on what the NewView orders.
! Replicas 1 and 2 execute y as number 1, where replica 3 has already executed x.
with-rule: Replica 3 supplies the third valid report, so the NewView orders x again. All correct replicas execute x.
show: 3 > 1: ViewChange as joins view 1; 1 > 2: orders v1 1:y as NewView: y; 1 > 2: orders v1 1:x as NewView: x
show: 2 > 3: Prepare v1 1:y as votes y; 2 > 3: Prepare v1 1:x as votes x
settle only view-change
settle
expect 1 executed = 1:x
