title: An acceptor forgets its promise
sections: 1.3 1.6
mistake: After a restart, an acceptor remembers only the proposal that it has accepted.
rule: An acceptor keeps its promise across a restart, even if it has accepted nothing.
also-fits: slow-accept
nodes p q a b c
par: do p propose x; deliver; deliver; do q propose y; settle q b; settle q c; crash b; restart b; settle

> Proposer p gets promises from a and b, and sends x. Acceptor a accepts it. The copy for b is slow.
show: p > a b: Accept as Accept x; p: sends = x as has promises from a and b
prepare p x a b
keep p b only accept as slow
deliver p a
drop

> Proposer q gets promises from b and c. Neither has accepted anything, so q sends y.
show: b c > q: Promise as Promise: empty; q: sends = y as sends y; p > b: slow as Accept x
prepare q y b c
given q sends = y

> Acceptor b restarts, and then the slow x arrives.
? b held no value when it crashed. Has it lost anything that matters?
! Yes, its promise to q. Without that promise b accepts x, and x is chosen while y is on its way.
with-rule: b still has its promise to q, so it refuses x.
show: b: restarts; p > b: Accept as Accept x; b: accepted = - as refuses x; b: accepted = x(1,1) as ✗ accepts x
crash b
restart b
release slow
expect b accepted = -

> Then y reaches b and c.
! Both accept it, so y is chosen, although a and b have already chosen x.
with-rule: Acceptor b has kept its promise and refused x, so x was never chosen. Now b and c accept y, the only chosen value.
show: q > b c: Accept as Accept y
deliver q b; deliver q c
