title: A response to the wrong payment
sections: 1.5
mistake: The shop accepts a response with the key of an earlier call.
rule: Only a response with the call's own key counts.
nodes shop bank
par: do shop pay 10; deliver shop bank; timeout shop try; timeout shop try; timeout shop try; do shop pay 90; deliver bank shop

> The bank charges 10 euros, but its response is slow. The retries are lost, and the shop gives up.
show: shop > bank as pay €10; shop > bank: lost as two retries; bank > shop as paid
show: shop: calls = 10:Unknown as gives up
do shop pay 10
deliver shop bank
keep bank shop as slow
until shop calls != 10:waiting: timeout shop; drop

> The next order is for 90 euros. Its request is lost, and then the slow response arrives.
? The shop is waiting for a response, and this one says "paid". What does the shop do?
! It ships 90 euros' worth of tea, although the bank has never heard of that order.
with-rule: The slow response has key 100, and the shop is waiting for key 101. It ignores the response, and ships nothing yet.
show: shop > bank as pay €90, key 101; bank > shop as paid, key 100
do shop pay 90
drop
release slow
expect shop calls = 10:Unknown 90:waiting
