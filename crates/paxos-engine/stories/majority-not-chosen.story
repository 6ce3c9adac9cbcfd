title: A value on a majority loses
sections: 1.5
mistake: A learner adds up the acceptances of a value from different rounds.
rule: A value is chosen only when a majority has accepted it under one number.
nodes p q a b c
par: do p propose x; deliver; deliver; do p propose x; settle p a; deliver p b only prepare; settle b p

> Proposer p gets x accepted by a alone. Then q, with promises from b and c, gets y accepted by c alone.
show: p > a: Accept as Accept x; q > c: Accept as Accept y; q: sends = y as has promises from b and c
prepare p x a b
settle p a
drop
prepare q y b c
given q sends = y
settle q c
drop

> Proposer p tries again with a and b. This time only b gets the Accept. Two of three acceptors now hold x.
with-rule: The two acceptances have different numbers, so p learns nothing.
show: p > a b: Accept as Accept x; p: propose as tries again
prepare p x a b
settle p b
drop
expect p learned = -

> Proposer q tries again with a and c, and follows every rule.
? A majority holds x. Which value does q send?
! It sends y. The y at c has a greater number than the x at a, so y is chosen, and p was wrong.
with-rule: Proposer p never took x for chosen, since its two acceptances had different numbers. Now q gets y chosen by a and c.
show: q: propose as tries again: a reports x, c reports y; q > a c: Accept as Accept y
prepare q y a c
settle q a c
given q learned = y
