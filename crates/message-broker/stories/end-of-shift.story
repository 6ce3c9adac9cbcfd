title: An order is lost between two shifts
sections: 1.7 1.14
mistake: The new owner of a partition continues after the last message that was delivered.
rule: The new owner of a partition starts at the committed offset.
nodes shop broker ann bob
par: do shop publish A; do ann join orders; do ann poll; do ann leave; do shop publish E; do bob join orders; do bob poll; settle; do bob pack; deliver bob broker

> The shop publishes order A, and the broker delivers it to Ann.
show: shop > broker: publish; broker > ann: deliver
do shop publish A
settle
do ann join orders
settle
do ann poll
settle
given ann holds = A

> Ann's shift ends before she has packed order A, and she leaves the group. The shop publishes order B.
show: ann: holds = A as has not packed A; ann > broker: leave as leave the group; shop > broker: publish
do ann leave
settle
do shop publish B
settle

> Bob takes over Ann's partition, and polls the broker for orders.
? Order A was delivered, but never acknowledged. Which orders does Bob get?
! Only B. The broker carries on where Ann's last poll ended.
with-rule: Bob starts at the committed offset, so he gets A as well as B.
show: bob: poll as takes over, and polls; broker > bob: deliver
do bob join orders
settle
do bob poll
settle
expect bob holds = A B

> Bob packs and acknowledges every order that he holds. An acknowledgement covers all earlier offsets too.
! Bob acknowledges B, and with it A. No worker has packed order A, and none will get it again.
with-rule: Bob has started at the committed offset, so he packs and acknowledges both A and B. No order is lost.
show: bob: packed = B as packs B; bob: packed = A B as packs A and B; bob > broker: acknowledge B
until bob holds = -: do bob pack
settle
