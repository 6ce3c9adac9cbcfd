title: Three copies on two machines
sections: 1.7
mistake: The walk skips only the primary.
rule: The walk skips every server that already has a copy.
nodes Lima
par: do Lima join a 2; do Lima join b 2; do Lima join c 2; do Lima store chai

> The router in Lima learns of a, b and c, with two positions each.
do Lima join a 2
do Lima join b 2
do Lima join c 2
given Lima chai = c

> Lima stores three copies of chai.
? Clockwise from chai, the positions belong to c, b, c, b and a. Where do the copies go if only the primary is skipped?
! To c, b and b again. If b fails, two of the three copies are lost at once.
do Lima store chai
expect Lima copies = chai on c b a
