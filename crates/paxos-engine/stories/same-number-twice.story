title: Old promises fit a new proposal
sections: 1.4 1.6
mistake: After a restart, a proposer counts its rounds from the beginning.
rule: A proposer never uses a number twice, even after a restart.
nodes p a b c
par: do p propose x; crash p; restart p; do p propose y

> Proposer p gets x chosen by a and b. The network keeps copies of their promises.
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
crash p
restart p
do p propose y
release copies
expect p sends = -

> Proposer p finishes its proposal with b and c.
settle p b c only prepare
deliver p b; deliver p c
