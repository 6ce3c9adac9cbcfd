title: Two routers with the same members disagree
sections: 1.11 1.4 1.5
mistake: Adding a member again only inserts positions.
rule: Adding a member again replaces all its positions.
nodes Lima Oslo
par: do Lima join a 2; deliver Lima Oslo; do Lima join b 4; do Lima join b 2; deliver #3

> Both routers learn of a. Then b joins with weight 4, but Oslo misses that message.
show: Lima > Oslo: join a as a joins; Lima > Oslo: join b as b joins, weight 4
do Lima join a 2
settle
do Lima join b 4
drop
given Lima assam = b

> The operator lowers the weight of b to 2, and this time both routers hear of it.
? Assam is at 30.5, b#3 at 51.7 and a#1 at 62.4. Both routers now list a and b with weight 2. Do they agree about assam?
! No. Lima still has b#3 from the old weight and asks b, while Oslo has never had that position and asks a.
with-rule: Lima drops the old positions of b when its weight falls to 2. Both routers have the same ring, and send assam to a.
show: Lima: join b as lowers the weight of b; Lima > Oslo: join b as b has weight 2
do Lima join b 2
settle
expect Lima assam = a
expect Oslo assam = a
