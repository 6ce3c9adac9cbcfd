title: The old primary wakes up
sections: 1.4
mistake: A replica does not check the epoch of an append.
rule: A replica refuses an append from an older epoch.
nodes 1 2 3
par: timeout 1 next; settle; cut 1 2; cut 1 3; timeout 3 next; timeout 2 next; heal 1 3; do 1 write A; settle

> Three nodes elect node 1 as their primary, in epoch 1.
show: 2 3 > 1: granted as vote; 1: role = primary as is elected
elect 1

> Node 1 freezes. Nodes 2 and 3 miss its heartbeats, and elect node 2 in epoch 2.
show: 1 as freezes; 3 > 2: granted as vote; 2: role = primary as is elected
cut 1 *
timeout 3
elect 2

> Node 2, the new primary, saves order A with a copy on node 3.
show: 2 > 3: append as append A; 3 > 2: acknowledge as acknowledged; 2: answer = saved A as tells the client: A is saved
do 2 write A
serve 2
given 2 answer = saved A

> Node 1 wakes up, unaware that it has been replaced. It takes order B, and can reach only node 3.
? Node 3 has order A at LSN 1, and node 1 sends order B for the same LSN. What does node 3 do?
! It replaces A with B, and acknowledges B. Now both clients have been told that their order is saved.
with-rule: Node 3 refuses the append from epoch 1, and keeps order A. Node 1 steps down, and its client gets an error for order B.
show: 1: write as wakes up, and takes B; 1 > 3: append as append B, epoch 1; 3 > 1: acknowledge as acknowledged
show: 3 > 1: refused as refused; 1: answer = saved B as ✗ tells its client: B is saved; 1: role = replica as steps down
show: 3: log = B as ✗ replaces A with B
heal 1 3
do 1 write B
serve 1
expect 3 log = A
