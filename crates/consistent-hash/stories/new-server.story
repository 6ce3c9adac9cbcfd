title: A new server moves keys between the old ones
sections: 1.12 1.5
mistake: The remainder of a key's hash picks its server.
rule: A key belongs to the first server at or after its hash.
nodes Lima
par: do Lima join a 1; do Lima join b 1; do Lima join c 1

> The router in Lima learns of the servers a and b, and looks up three teas.
show: Lima: join b as servers a and b join
do Lima join a 1
do Lima join b 1
given Lima members = a:1 b:1

> Server c joins.
? The router now divides by 3 instead of 2. Can a tea move from one of the old servers to the other?
! Yes. The remainder of chai changes, and chai moves from a to b, although neither server has changed.
with-rule: Server c joins, and takes rooibos from a. The other teas stay where they were.
show: Lima: join c as server c joins
do Lima join c 1
expect Lima rooibos = c
expect Lima assam = a
expect Lima chai = b
