title: A slow clock undoes a write
sections: 1.8
mistake: The time of a write takes no account of the times that its replica has merged.
rule: A write gets a later time than all that its replica has written or merged.
nodes a b
par: do a clock 200; do a title t2; do a send b; deliver a b; do b title t4; do a send b; deliver a b

> The clock of phone a shows 200, and that of phone b shows 100. Phone a sets the title.
show: a: clock as clock shows 200; a: title as writes Picnic; b as clock shows 100; a > b as Picnic (200, a)
do a clock 200
do a title Picnic
sync a b
given b title = Picnic

> The user of phone b reads Picnic, and changes it to Party.
with-rule: Phone b has seen time 200, so Party gets time 201.
show: b: title as changes Picnic to Party
do b title Party

> Phone a sends its state again.
? Which title does the user of phone b see in the end?
! Picnic. Party was written afterwards, but it has time 100, and loses against 200.
with-rule: Party has time 201, so it wins when Picnic arrives again with time 200. Phone b keeps Party.
show: a > b as Picnic (200, a)
sync a b
expect b title = Party
