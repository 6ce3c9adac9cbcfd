title: "You have not been charged"
sections: 1.5
mistake: The shop reports whatever its last try has told it.
rule: A call is `NotDone` only if none of its tries can have reached the bank.
nodes shop bank
par: do shop pay 10; deliver shop bank; do shop disconnect; timeout shop try

> The bank charges 10 euros, but its response is lost.
show: shop > bank as pay €10; bank > shop as paid
do shop pay 10
deliver shop bank
drop
given bank charged = 10

> The first try times out. For the second and the third, the connection is refused.
? A refused try has certainly done nothing. What does the shop tell its customer?
! That the card was not charged. But the refusals say nothing about the first try.
with-rule: The first try may have reached the bank, and two refusals do not change that. The shop reports an unknown outcome.
show: shop: try as try 1 times out; shop > bank: try 2; shop > bank: try 3
do shop disconnect
timeout shop
expect shop calls = 10:Unknown
