title: The operator promotes the wrong replica
sections: 1.7 1.5
mistake: A voter does not compare the candidate's log with its own.
rule: A voter refuses a candidate whose log is behind its own.
nodes 1 2 3
par: do 1 write A; settle 1 3; crash 1; timeout 3 next; do 2 promote; settle

> Three nodes elect node 1 as their primary.
show: 2 3 > 1: granted as vote; 1: role = primary as is elected
elect 1

> While node 2 is cut off, node 1 copies order A to node 3, and tells the client that A is saved.
show: 1 > 2 3: append as append A; 1: answer = saved A as tells the client: A is saved
cut 2 *
do 1 write A
serve 1
given 1 answer = saved A

> Node 1 crashes. Node 2 is reconnected without order A, and an operator tries to promote it.
? Node 2 needs the vote of node 3, which has order A. Does it get that vote?
! Yes. Node 3 checks only that it has not yet voted in this epoch.
with-rule: The log of node 2 is behind, so node 3 refuses, and the promotion fails.
show: 1: crashes; 2: promote as an operator promotes it; 2 > 3: ballot as vote for me?; 3 > 2: granted as yes
show: 3 > 2: refused as no
crash 1
drop
timeout 2
timeout 3
heal 2 *
do 2 promote
serve 2
expect 2 role != primary

> A client asks node 2 to save order B. Node 3 has the last copy of order A.
! Node 3 replaces A with B. Order A is lost, although its client was told that it is saved.
with-rule: Node 2 was not elected, so it refuses order B. Node 3 keeps order A, and only a node that has A can become the primary.
show: 2: write as a client sends B; 2 > 3: append as append B; 3: log = B as ✗ replaces A with B
show: 2: answer = NotPrimary as refuses it; 3: log = A as keeps A
do 2 write B
serve 2
expect 3 log = A
