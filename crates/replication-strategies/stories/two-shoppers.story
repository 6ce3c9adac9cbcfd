title: Two shoppers, one cart
sections: 1.3
mistake: A write replaces everything that its node has under the key.
rule: A write replaces only the values that its client had seen.
nodes a b c d
par: do a put Ann v1; do b put Bob v2; do a get Ann

> The cart holds milk. Ann and Bob both read it, and Ann adds tea.
show: a: milk+tea as Ann reads milk, and adds tea; b: get as Bob reads milk; a > b c: milk+tea as milk+tea
do a put Ann milk
do a get Ann
do b get Bob
do a put Ann milk+tea
given a cart = milk+tea

> Bob adds rice to the cart that he has read. Then Ann looks again.
? Both writes are acknowledged. Is the tea still there?
! No. Bob has overwritten a cart that he never saw.
with-rule: Bob's write replaces only the cart that he had read. Ann gets both carts as siblings, and can merge them.
show: b: put as Bob adds rice; a: get as Ann looks again; b > a c: store as milk+rice
do b put Bob milk+rice
do a get Ann
expect a answered = milk+rice milk+tea
