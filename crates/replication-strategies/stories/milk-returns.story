title: The deleted milk returns
sections: 1.9 1.3
mistake: A purge forgets a key as soon as all home nodes know that it is deleted.
rule: A purge also waits until no node has a hint for the key.
nodes a b c d
par: crash c; do a put Ann v1; restart c; do a get Ann; do a delete Ann; do a purge; do d handoff; do a get Ann

> Ann adds milk while c is down, so d keeps a hint. Then c returns.
show: a: put as Ann adds milk; a > b c as milk; a > d: hint; c: restarts as returns
crash c
do a put Ann milk
restart c
given d hints = c

> Ann deletes the milk at all three home nodes, and a purge runs.
with-rule: Node d still has a hint, so the purge keeps the tombstones.
show: a: delete as Ann deletes the milk; a: purge as a purge runs; a > b c: store as delete
do a get Ann
do a delete Ann
do a purge

> At last d delivers its hint, and Ann looks at her cart.
? Can c tell that the hint is out of date?
! No. It has forgotten the delete, and takes the milk for a new write.
with-rule: Node c still has the tombstone when the hint arrives, and sees that the milk is older. Ann's cart stays empty.
show: d > c as hint: milk; a: get as Ann reads; c > a
do d handoff
do a get Ann
expect a answered = empty
