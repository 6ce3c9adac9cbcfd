title: Two promises report two values
sections: 1.4 1.6
mistake: Of the reported values, a proposer takes the one with the smallest number.
rule: Of the reported values, a proposer takes the one with the greatest number.
also-fits: chosen-stays-chosen
nodes p q a b c
par: do p propose x; deliver; deliver; do q propose y; settle q b; settle q c; do p propose z; settle p a; settle

> Proposer p sends x, but only a accepts it.
show: p > a b c: Accept as Accept x
prepare p x a b
deliver p a
drop

> Proposer q hears nothing of x from b and c. Both accept y, so y is chosen.
show: b c > q: Promise as Promise: empty; q > b c: Accept as Accept y
prepare q y b c
given q sends = y
deliver q b; deliver q c
drop

> Now p wants z. Acceptor a reports x, and b reports y. Both accept what p sends.
? x came first. Is it safe to finish what was started first?
! No. x never had a majority, and y has been chosen since.
with-rule: Of the two reports, y has the greater number. So p sends y to a and b, and y remains the only chosen value.
show: p: propose as wants z; p as a reports x, b reports y; p > a b: Accept x as Accept x; p > a b: Accept y as Accept y
prepare p z a b
expect p sends = y
deliver p a; deliver p b
