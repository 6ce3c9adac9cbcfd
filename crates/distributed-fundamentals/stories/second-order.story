title: The second tea is free
sections: 1.5
mistake: The shop gives the same key to calls with the same body.
rule: Every call has a new key, whatever its body.
also-fits: late-response
# The wrong version first differs in the value of a key, which a reader cannot judge.
exam: no
nodes shop bank
par: do shop pay 10; settle; do shop pay 10; settle

> A customer orders tea for 10 euros, and pays.
show: shop > bank as pay €10; bank > shop as paid
do shop pay 10
settle
given shop calls = 10:paid

> The tea was good, so the customer orders it again.
? No message is lost or late. How much does the shop earn from the two orders?
! Only 10 euros. The bank takes the second order for a retry, and repeats its "paid".
with-rule: The second order has a new key, so the bank charges it too. The shop earns 20 euros for two teas.
show: shop: pay as second order; shop > bank: key 3489 as pay €10, same key; shop > bank: key 101 as pay €10, new key
show: bank > shop as paid
do shop pay 10
settle
expect bank charged = 10 10
