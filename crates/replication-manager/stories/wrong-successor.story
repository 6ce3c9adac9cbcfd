title: The operator promotes the wrong replica
sections: 1.7 1.5
mistake: A voter does not compare the candidate's log with its own.
rule: A voter refuses a candidate whose log is behind its own.
nodes 1 2 3
par: do 1 write A; settle 1 3; crash 1; timeout 3 next; do 2 promote; settle

> Three nodes elect node 1 as their primary.
elect 1

> While node 2 is cut off, node 1 copies order A to node 3, and tells the client that A is saved.
cut 2 *
do 1 write A
serve 1
given 1 answer = saved A

> Node 1 crashes. Node 2 is reconnected without order A, and an operator tries to promote it.
? Node 2 needs the vote of node 3, which has order A. Does it get that vote?
! Yes. Node 3 checks only that it has not yet voted in this epoch.
crash 1
drop
timeout 2
timeout 3
heal 2 *
do 2 promote
serve 2
expect 2 role != primary

> A client asks node 2 to save order B. Node 3 has the last copy of order A.
do 2 write B
serve 2
expect 3 log = A
