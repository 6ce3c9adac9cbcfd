title: One payment is charged twice
sections: 1.5
mistake: The bank carries out every request that arrives.
rule: The bank carries out each key once, and repeats its first response.
nodes shop bank
par: do shop send 7; do shop send 7; settle

> The shop asks for 10 euros, with key 7. The bank charges the card, but its response is lost.
show: shop > bank as pay €10, key 7; bank > shop as paid
do shop send 7
deliver shop bank
drop
given bank charged = 10

> The shop has heard nothing, so it sends the same request again. This time the response arrives.
? How much has the customer paid, and can the shop tell?
! 20 euros. The shop sees a single response, just as if its first request had been lost.
with-rule: The shop sends its request again. The bank recognises key 7 and only repeats its response, so the customer pays once.
show: shop > bank as pay €10 again, key 7; bank > shop as paid
do shop send 7
settle
expect bank charged = 10
