title: A second proposer comes too late
sections: 1.4 1.6
mistake: A proposer with promises from a majority always sends its own value.
rule: A proposer sends its own value only if no promise reports one.
also-fits: two-reports
nodes p q a b c
par: do p propose x; settle; do q propose y; settle

> Acceptors a and b accept x from proposer p, so x is chosen. Acceptor c hears nothing.
show: p > a b c: Accept as Accept x
prepare p x a b
deliver p a; deliver p b
drop

> Proposer q wants y, and gets promises from b and c. The promise of b reports x.
with-rule: q gives up y, and takes over x.
show: b > q: Promise as Promise: has x; c > q: Promise as Promise: empty; q: propose as wants y
prepare q y b c
expect q sends = x

> The Accept of q reaches b and c.
? b already holds the chosen value. Does it refuse another one?
! No. b cannot know that x is chosen, and the number is the very one that b has promised.
with-rule: Because b has reported x, q sends x instead of y. Acceptors b and c accept it, and x remains the only chosen value.
show: q > b c: Accept y as Accept y; q > b c: Accept x as Accept x
deliver q b; deliver q c
