title: Two writes at the same instant
sections: 1.7 1.6 1.3
mistake: At equal times, a register keeps its own write.
rule: At equal times, the write of the replica with the greater name wins.
nodes a b
par: do a title t1; do b title t2; do a send b; do b send a; settle

> Two users change the title while both clocks show 100.
show: a: title as writes Picnic at time 100; b: title as writes Party at time 100
do a title Picnic
do b title Party

> The phones exchange their states.
? How many exchanges does it take until the phones agree?
! They never agree. Neither write is later, so each phone keeps its own.
with-rule: The times are equal, so the greater name wins. After one exchange, both phones show Party.
show: a > b as Picnic (100, a); b > a as Party (100, b)
sync a b
sync b a
expect a title = Party
expect b title = Party
