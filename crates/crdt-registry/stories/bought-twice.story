title: The milk that will not go away
sections: 1.10
mistake: A merge keeps every insertion that the set has.
rule: An insertion goes if the other side has seen it and no longer has it.
nodes a b
par: do a add milk; do a send b; deliver a b; do b remove milk; do b send a; deliver b a

> Milk is on both lists. The user of phone b buys it and removes it, while phone a adds eggs.
show: a > b as milk, earlier; b: remove as removes milk; a: add eggs as adds eggs
do a add milk
sync a b
given b list = milk
do b remove milk
do a add eggs

> Phone b sends its state, which has neither milk nor eggs.
? What is on the list of phone a afterwards?
! Both eggs and milk, so the milk will be bought again. This merge can never make a list shorter.
with-rule: Phone b has seen the milk and no longer has it, so phone a removes it too. Phone b never saw the eggs, so they stay.
show: b > a as empty list
sync b a
expect a list = eggs
