title: One order fails, and another is lost
sections: 1.9 1.14
mistake: A nack commits all messages before the one that has failed.
rule: A nack commits nothing, so earlier messages stay in flight.
nodes shop broker ann bob
par: do shop publish A; do shop publish B; do ann join orders; do ann poll; settle; do ann nack; deliver ann broker

> The shop publishes orders A and B, and the broker delivers both to Ann.
do shop publish A
do shop publish B
settle
do ann join orders
settle
do ann poll
settle
given ann holds = A B

> Ann is still working on order A when the label printer jams on order B. She nacks B.
? Ann has said nothing about order A. What does the broker conclude?
! That A is done. It moves the committed offset up to the order that has failed.
do ann nack
settle
expect broker committed = 0

> Ann crashes before she has packed order A. A minute later, Bob takes over and packs every order that he gets.
crash ann
wait 60s
do bob join orders
settle
do bob poll
settle
until bob holds = -: do bob pack
settle
expect bob packed = A B
