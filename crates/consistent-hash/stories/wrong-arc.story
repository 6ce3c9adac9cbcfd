title: The new server never gets its keys
sections: 1.9
mistake: A join returns the positions of the servers that lose keys.
rule: A join returns the positions of the new server.
also-fits: new-server
nodes Lima
par: do Lima join a 2; do Lima store chai; do Lima join d 2

> The router in Lima learns of a, b and c, with two positions each, and stores chai.
show: Lima: join c as a, b and c join; Lima: store as stores chai
do Lima join a 2
do Lima join b 2
do Lima join c 2
do Lima store chai
given Lima copies = chai on c b a

> Server d joins, and fetches the keys of the arcs that the ring returns.
? Chai is at 79.1, d#1 at 83.2 and c#1 at 90.7. If the ring returns c#1, does d fetch chai?
! No. The arc that ends at c#1 now begins after d#1, so d fetches keys that stay with c, and misses its own.
with-rule: The ring returns the positions of d itself, so d fetches chai, which it now owns.
show: Lima: join d as server d joins
do Lima join d 2
expect Lima copies = chai on c b a d
