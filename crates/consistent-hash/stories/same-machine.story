title: Three copies on two machines
sections: 1.7
mistake: The walk skips only the primary.
rule: The walk skips every server that already has a copy.
nodes Lima
par: do Lima join a 2; do Lima join b 2; do Lima join c 2; do Lima store chai

> The router in Lima learns of a, b and c, with two positions each.
show: Lima: join c as servers a, b and c join
do Lima join a 2
do Lima join b 2
do Lima join c 2
given Lima chai = c

> Lima stores three copies of chai.
? Clockwise from chai, the positions belong to c, b, c, b and a. Where do the copies go if only the primary is skipped?
! To c, b and b again. If b fails, two of the three copies are lost at once.
with-rule: The walk passes over the second positions of c and b, so the three copies of chai go to c, b and a.
show: Lima: store as stores chai three times
do Lima store chai
expect Lima copies = chai on c b a
