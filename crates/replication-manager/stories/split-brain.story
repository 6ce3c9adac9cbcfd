title: Split brain
sections: 1.9 1.4
mistake: Half of the voters count as a quorum.
rule: A node needs more than half of the voters to become the primary, and to stay the primary.
nodes 1 2 3 4
par: cut 1 3; cut 2 3; timeout 4 next; timeout 3 next; settle
# The mistake first shows in what a node concludes from heartbeats, which a sheet does not list.
exam: no

> Nodes 1 and 2 are in one data centre, and nodes 3 and 4 in another. They elect node 1 as their primary.
show: 2 3 4 > 1: granted as vote; 1: role = primary as is elected
elect 1

> The line between the data centres fails. Nodes 1 and 2 hear only each other, and so do nodes 3 and 4.
? Each side has two of the four voters. How many primaries are there a second later?
! Two. Half of the voters are enough for node 1 to stay, and for node 3 to be elected.
with-rule: Two of four voters are not a majority. Node 1 steps down, and neither side can elect a primary.
show: 1: role = primary as ✗ stays primary; 1: role = replica as steps down; 4 > 3: granted as vote
show: 3: role = primary as ✗ second primary; 3: role = replica as cannot be elected
cut 1 2 | 3 4
timeout 1
timeout 4
timeout 3
settle
expect 3 role != primary

> On one side of the partition, a client asks node 3 to save order A. On the other, a client asks node 1 to save order B.
with-rule: There is no primary, so both clients get an error, and nothing is stored.
show: 3 > 4: append as append A; 3: answer = saved A as ✗ tells its client: A is saved
show: 3: answer = NotPrimary as refuses order A; 1 > 2: append as append B
show: 1: answer = saved B as ✗ tells its client: B is saved; 1: answer = NotPrimary as refuses order B
do 3 write A
serve 3
do 1 write B
serve 1

> The partition heals, and the four nodes must agree on one log again.
! Nodes 1 and 2 replace B with A. Order B is erased, although its client was told that it is saved.
with-rule: The partition heals, and all four nodes elect node 1 again. The shop took no orders for a while, but it has lost none.
show: 3 > 1 2: append A as append A; 1: log = A as ✗ erases order B; 2: log = A as ✗ erases order B
show: 2 3 4 > 1: granted as vote; 1: role = primary as is elected again
heal 1 2 | 3 4
timeout 3
settle
