title: A retry looks like a new payment
sections: 1.5
mistake: The shop gives every try a fresh key.
rule: All tries of one call have the same key.
nodes shop bank
par: do shop pay 10; timeout shop try; settle

> A customer orders tea for 10 euros. The bank charges the card, but its response is lost.
show: shop > bank as pay €10, key 100; bank > shop as paid
do shop pay 10
deliver shop bank
drop
given bank charged = 10

> The try times out, and the retry reaches the bank.
? The bank remembers every key that it has seen. Does that protect the customer?
! No. The retry has a key that the bank has never seen, so it is charged too.
with-rule: The retry has key 100 again, so the bank recognises it and charges nothing more.
show: shop: try as times out; shop > bank: key 100 as retry, key 100; shop > bank: key … as retry, new key
timeout shop
deliver shop bank
expect bank charged = 10
