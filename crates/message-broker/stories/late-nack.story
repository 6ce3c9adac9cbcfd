title: A nack from the former owner
sections: 1.7
mistake: The broker checks that a caller is a member of the group, but not that it owns the partition.
rule: Only the owner of a partition can acknowledge or nack its messages.
nodes shop broker ann bob
par: do shop publish A; do ann join orders; do ann poll; settle; do ann nack; do ann join returns; deliver ann broker only join; do bob join orders; do bob poll; settle bob broker; deliver ann broker

> Ann gets order A, fails to pack it, and nacks it. Her nack is held up in the network.
show: broker > ann: deliver; ann > broker: slow as nack A
do shop publish A
settle
do ann join orders
settle
do ann poll
settle
given ann holds = A
do ann nack
keep ann broker as slow

> Ann stays in the group, but switches to another topic. Bob takes over her partition, and gets order A.
show: ann: join as switches topic; bob: join as takes over; broker > bob: deliver; ann > broker: slow as nack A
do ann join returns
settle
do bob join orders
settle
do bob poll
settle
given bob holds = A

> While Bob is working on order A, Ann's old nack of A reaches the broker.
? Ann is a member of the group, and order A is in flight. What does the broker do?
! It accepts the nack, and takes back the order that Bob is packing.
with-rule: Ann no longer owns the partition, so the broker refuses her nack.
show: ann > broker: nack as nack A; broker > ann; bob: holds = A as works on A
release slow
settle

> Bob finishes order A. Then he polls again, and packs every order that he gets.
! The broker delivers order A again, and Bob packs it a second time.
with-rule: The broker has refused Ann's nack, so Bob's acknowledgement counts. His next poll is empty, and A is packed once.
show: bob: poll as finishes A, and polls; broker > bob: deliver as deliver A again; broker > bob: no orders
show: bob: packed = A A as ✗ packs A twice; bob: packed = A as packs A
do bob pack
settle
do bob poll
settle
until bob holds = -: do bob pack
settle
expect bob packed = A
