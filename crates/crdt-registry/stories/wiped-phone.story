title: A new item gets an old tag
sections: 1.11
mistake: A replica that has lost its state counts its tags from the beginning.
rule: A replica that merges its own old tags goes on after them.
also-fits: more-milk
nodes a b
par: do a add milk; do a send b; deliver a b; crash a; restart a; do b send a; deliver b a; do a add eggs; do a send b; deliver a b

> Phone a adds milk, and tells phone b. Then phone a is wiped, and gets the list back from phone b.
show: a: add as adds milk; a: restarts as is wiped; a > b as milk, tag a1; b > a as milk, tag a1
do a add milk
sync a b
crash a
restart a
sync b a
given a list = milk

> Phone a adds eggs, and sends its state.
? What does phone b make of eggs with the tag a1?
! It has seen a1 already, so it does not take the eggs for a new insertion. They never reach its list.
with-rule: Phone a has seen its old tag a1 come back, so the eggs get a2. Phone b takes them for a new insertion, and lists them.
show: a: add as adds eggs; a > b: eggs:a1 as eggs, tag a1; a > b: eggs:a2 as eggs, tag a2
do a add eggs
sync a b
expect b list = eggs milk
