title: One order, two parcels
sections: 1.4
mistake: The broker appends every message that is published, without looking at its id.
rule: A message with a known id is not stored again, and gets the offset of the first one.
nodes shop broker ann
par: do shop publish A; do shop retry; settle

> The shop publishes order A. The broker stores it, but its response is lost.
show: shop > broker as publish A; broker > shop as offset 0
do shop publish A
deliver shop broker
drop
given broker log = A

> The shop cannot tell whether order A has arrived, so it publishes A again, with the same id.
? Order A is already at offset 0. Which offset does the shop get?
! Offset 1. The broker takes the retry for a new order.
with-rule: The broker knows the id, stores nothing, and answers with offset 0 again.
show: shop > broker as publish A again; broker > shop: offset 0 as offset 0; broker > shop: offset 1 as offset 1
do shop retry
settle
expect broker log = A

> Ann, a worker, polls the broker and packs every order that she gets.
! The log holds order A twice, so Ann packs two parcels for one order.
with-rule: The log holds order A only once, so Ann gets it once and packs one parcel.
show: ann > broker: poll; broker > ann: deliver; ann: packed = A A as ✗ packs A twice; ann: packed = A as packs A
do ann join orders
settle
do ann poll
settle
until ann holds = -: do ann pack
settle
expect ann packed = A
