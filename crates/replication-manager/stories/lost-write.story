title: A saved order is lost in a failover
sections: 1.5 1.8
mistake: A semi-synchronous write returns as soon as the primary has the record.
rule: A semi-synchronous write succeeds only after a replica has acknowledged its record.
nodes 1 2 3
par: do 1 write A; crash 1; timeout 2 next; settle

> Three nodes elect node 1 as their primary.
show: 2 3 > 1: granted as vote; 1: role = primary as is elected
elect 1

> Node 1 is cut off from both replicas, just before a client asks it to save order A.
? Only node 1 has order A. What does the client hear?
! That A is saved. Node 1 has not waited for a second copy.
with-rule: No replica acknowledges A, so the client has to wait.
show: 1: write as a client sends A; 1 > 2 3: append as append A; 1: answer = saved A as tells the client: A is saved
cut 1 *
do 1 write A
expect 1 answer != saved A

> Node 1 crashes with the only copy of order A. Nodes 2 and 3 miss its heartbeats, and elect node 2.
! The new primary has never heard of order A, although the client was told that A is saved.
with-rule: Node 1 crashes, and node 2 is elected without order A. The client was never told that A is saved, so it knows to try again.
show: 1: crashes; 3 > 2: granted as vote; 2: role = primary as is elected
crash 1
timeout 3
elect 2
