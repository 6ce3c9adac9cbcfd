title: A whole view change
sections: 1.5
mistake: A ViewChange asks for the next view, but leaves out what the replica has prepared.
rule: A ViewChange proves what the replica has prepared, and the new primary orders it again.
nodes 0 1 2 3
par: do 0 pre-prepare v0 1:x to 2 3; do 0 commit v0 1:x to 3; settle; timeout 2 view; do 0 view-change v1 to 1; settle; do 1 request y; settle

> Replicas 2 and 3 prepare x. The primary sends its commit only to replica 3, which executes x. Replica 1 hears nothing.
show: 2 > 3: Prepare as prepare x; 3 > 2: Prepare as prepare x; 0 > 3: Commit as commit x
show: 3: executed = 1:x as executes x; 1 as hears nothing
do 0 pre-prepare v0 1:x to 2 3
do 0 commit v0 1:x to 3
settle 0 2 3
drop
given 3 executed = 1:x

> Replicas 1 and 2 time out, and replica 0 pretends to know nothing. With three reports, replica 1 starts view 1.
with-rule: The report of replica 2 proves that x was prepared.
show: 2: view as times out; 2 > 1: nothing as reports nothing; 2 > 1: 1:x as reports x
show: 0 > 1: ViewChange as reports nothing; 1: view as times out; 1: view = 1 as starts view 1
timeout 1; timeout 2
do 0 view-change v1 to 1
deliver * 1
drop only view-change

> The backups check the NewView, enter view 1, and vote on whatever it orders.
show: 1 > 2 3: orders nothing as empty NewView; 1 > 2 3: orders v1 as NewView: x; 2 3: view = 1 as enters view 1
settle
given 2 view = 1
expect 1 executed = 1:x

> A client sends y to the new primary.
? The client of x will send it again anyway. Does it matter that no report has mentioned x?
! It does. y gets sequence number 1, where replica 3 has already executed x.
with-rule: The new primary has ordered x again as number 1, so y gets number 2. All correct replicas execute x and then y.
show: 1: request y as a client sends y; 1 > 2 3: PrePrepare v1 1:y as y is number 1
show: 1 > 2 3: PrePrepare v1 2:y as y is number 2
do 1 request y
settle
expect 1 executed = 1:x 2:y
