title: A removal takes away what it never saw
sections: 1.9
mistake: Inserting a value that is already there does nothing.
rule: Each insertion gets a new tag, even if the value is already there.
nodes a b
par: do a add milk; do a send b; deliver a b; do b remove milk; do a add milk; do b send a; deliver b a

> Milk is on both lists. The user of phone b removes it, while the user of phone a asks for milk again.
with-rule: The second insertion gets the new tag a2.
show: a > b as milk, earlier; b: remove as removes milk; a: add milk as adds milk again
do a add milk
sync a b
given b list = milk
do b remove milk
do a add milk

> The removal reaches phone a.
? Does the second request for milk survive?
! No. It has left no trace, so the removal of the first insertion takes the milk off the list.
with-rule: The removal covers only the tag a1, which phone b had seen. The milk with the tag a2 stays on the list.
show: b > a as milk is removed
sync b a
expect a list = milk
