title: A slow Accept arrives after a promise
sections: 1.3 1.6
mistake: An acceptor compares an Accept only with what it has accepted, and not with its promise.
rule: An acceptor refuses every number below the one that it has promised.
nodes p q a b c
par: do p propose x; do q propose y; settle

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

> The slow x reaches b just ahead of y.
? b has accepted nothing so far. What harm can it do to accept x?
! With a and b, x is chosen. But b has told q that it holds nothing, and y is already on its way.
with-rule: b has promised a greater number, so it refuses x.
show: p > b: Accept as Accept x; q > b: Accept as Accept y; b: accepted = - as refuses x
show: b: accepted = x(1,1) as ✗ accepts x
release slow
expect b accepted = -

> Then y reaches b and c.
! Both accept it, so y is chosen, although a and b have already chosen x.
with-rule: Acceptor b has refused the slow x, so x was never chosen. Now b and c accept y, the only chosen value.
show: q > b c: Accept as Accept y
deliver q b; deliver q c
