title: One order, two parcels
sections: 1.4
mistake: The broker appends every message that is published, without looking at its id.
rule: A message with a known id is not stored again, and gets the offset of the first one.
nodes shop broker ann
par: do shop publish A; do shop retry; settle

> The shop publishes order A. The broker stores it, but its response is lost.
do shop publish A
deliver shop broker
drop
given broker log = A

> The shop cannot tell whether order A has arrived, so it publishes A again, with the same id.
? Order A is already at offset 0. Which offset does the shop get?
! Offset 1. The broker takes the retry for a new order.
do shop retry
settle
expect broker log = A

> Ann, a worker, polls the broker and packs every order that she gets.
do ann join orders
settle
do ann poll
settle
until ann holds = -: do ann pack
settle
expect ann packed = A
