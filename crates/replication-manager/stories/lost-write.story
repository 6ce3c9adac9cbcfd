title: A saved order is lost in a failover
sections: 1.5 1.8
mistake: A semi-synchronous write returns as soon as the primary has the record.
rule: A semi-synchronous write succeeds only after a replica has acknowledged its record.
nodes 1 2 3
par: do 1 write A; crash 1; timeout 2 next; settle

> Three nodes elect node 1 as their primary.
elect 1

> Node 1 is cut off from both replicas, just before a client asks it to save order A.
? Only node 1 has order A. What does the client hear?
! That A is saved. Node 1 has not waited for a second copy.
cut 1 *
do 1 write A
expect 1 answer != saved A

> Node 1 crashes with the only copy of order A. Nodes 2 and 3 miss its heartbeats, and elect node 2.
crash 1
timeout 3
elect 2
