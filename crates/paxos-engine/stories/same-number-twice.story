title: Old promises fit a new proposal
sections: 1.4 1.6
mistake: After a restart, a proposer counts its rounds from the beginning.
rule: A proposer never uses a number twice, even after a restart.
nodes p a b c
par: do p propose x; crash p; restart p; do p propose y

> Proposer p gets x chosen by a and b. The network keeps copies of their promises.
show: p > a b: Accept as Accept x; p: sends = x as the network keeps copies of both promises
do p propose x
deliver p a; deliver p b
keep * p as copies
release copies
given p sends = x
deliver p a; deliver p b
drop

> Proposer p restarts, and now wants y. The copies of the old promises arrive.
? The old promises report no value. Can p tell that they are out of date?
! No. They carry the number of its new proposal, so p has a majority and sends y, although x is chosen.
with-rule: The new proposal has the number (2,1), so p ignores the old promises.
show: p: restarts as restarts, and wants y; a b > p: Promise as old Promise (1,1)
crash p
restart p
do p propose y
release copies
expect p sends = -

> Proposer p finishes its proposal with b and c.
! Both accept y under the old number, so y is chosen, although x was chosen before.
with-rule: With its new number, p needs new promises. The promise of b reports x, so p sends x to b and c, and x stays chosen.
show: p > b c: Accept y as Accept y; p > b c: Accept x as Accept x
settle p b c only prepare
deliver p b; deliver p c
