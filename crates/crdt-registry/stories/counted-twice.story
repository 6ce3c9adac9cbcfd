title: One like becomes two
sections: 1.4 1.3
mistake: A merge adds the counts of the two states.
rule: A merge keeps the greater count of each replica.
nodes a b c
par: do a like; do a send b; do a send c; settle; do b send c; deliver b c

> The user of phone a likes the list, and both other phones hear of it.
show: a: like as likes the list; a > b c as 1 like
do a like
sync a b
sync a c
given c likes = 1

> Phone b passes on what it knows to phone c.
? No message was lost or duplicated. How many likes does phone c show?
! Two. The same like has reached it along two paths.
with-rule: Phone c already has a count of 1 for phone a, so the state from b changes nothing. It shows one like.
show: b > c as 1 like
sync b c
expect c likes = 1
