title: Two titles with the same time
sections: 1.10
mistake: Lamport timestamps are compared by their times alone.
rule: At equal times, the names of the nodes decide.
nodes Lima Oslo
par: do Lima title t1; do Oslo title t2; settle

> Both servers change the title. For each of them this is the first event.
show: Lima: title as writes Drinks at time 1; Oslo: title as writes Menu at time 1
show: Lima > Oslo as Drinks; Oslo > Lima as Menu
do Lima title Drinks
do Oslo title Menu

> The messages cross. A server takes a title if its timestamp is greater than that of its own.
? Both titles have time 1. Which one wins?
! Neither is greater, so each server keeps its own, and no message is left to change that.
with-rule: The times are equal, and the name Oslo is greater than Lima. Both servers take Menu.
show: Lima > Oslo as Drinks (1, Lima); Oslo > Lima as Menu (1, Oslo)
settle
expect Lima title = Menu
expect Oslo title = Menu
