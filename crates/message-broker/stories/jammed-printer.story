title: One order fails, and another is lost
sections: 1.9 1.14
mistake: A nack commits all messages before the one that has failed.
rule: A nack commits nothing, so earlier messages stay in flight.
nodes shop broker ann bob
par: do shop publish A; do shop publish B; do ann join orders; do ann poll; settle; do ann nack; deliver ann broker

> The shop publishes orders A and B, and the broker delivers both to Ann.
show: shop > broker: publish as publish A and B; broker > ann: deliver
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
with-rule: The committed offset stays at 0, and A stays in flight.
show: ann > broker: nack as nack B; ann as still works on A, but B jams
do ann nack
settle
expect broker committed = 0

> Ann crashes before she has packed order A. A minute later, Bob takes over and packs every order that he gets.
! Bob gets only B. Order A counts as done, although no worker has packed it.
with-rule: The nack has committed nothing. When Ann crashes, Bob gets both A and B, and packs them.
show: ann: crashes; bob: join as takes over; broker > bob: deliver; bob: packed = B as packs B
show: bob: packed = A B as packs A and B
crash ann
wait 60s
do bob join orders
settle
do bob poll
settle
until bob holds = -: do bob pack
settle
expect bob packed = A B
