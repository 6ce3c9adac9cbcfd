title: The old primary wakes up
sections: 1.4
mistake: A replica does not check the epoch of an append.
rule: A replica refuses an append from an older epoch.
nodes 1 2 3
par: timeout 1 next; settle; cut 1 2; cut 1 3; timeout 3 next; timeout 2 next; heal 1 3; do 1 write A; settle

> Three nodes elect node 1 as their primary, in epoch 1.
elect 1

> Node 1 freezes. Nodes 2 and 3 miss its heartbeats, and elect node 2 in epoch 2.
cut 1 *
timeout 3
elect 2

> Node 2, the new primary, saves order A with a copy on node 3.
do 2 write A
serve 2
given 2 answer = saved A

> Node 1 wakes up, unaware that it has been replaced. It takes order B, and can reach only node 3.
? Node 3 has order A at LSN 1, and node 1 sends order B for the same LSN. What does node 3 do?
! It replaces A with B, and acknowledges B. Now both clients have been told that their order is saved.
heal 1 3
do 1 write B
serve 1
expect 3 log = A
