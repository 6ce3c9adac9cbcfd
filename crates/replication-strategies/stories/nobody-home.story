title: A delivery while nobody is home
sections: 1.7
mistake: A stand-in forgets a hint once it has tried to deliver it.
rule: A stand-in keeps a hint until its target has the write.
nodes a b c d
par: crash c; do a put Ann v1; do d handoff

> Node c is down, so d keeps Ann's write as a hint for c.
show: a: put as Ann adds tea; a > b c as tea; a > d: hint
crash c
do a put Ann tea
given d hints = c

> Node d tries to deliver the hint. Then c returns, and d tries again.
? Does c get the tea?
! No. The first try used up the hint.
with-rule: Node d keeps the hint when its first try fails. The second try reaches c, which gets the tea.
show: d > c: lost as hint; c: restarts as returns; d > c: store as hint again
do d handoff
restart c
do d handoff
expect c cart = tea
