title: A value appears, and vanishes
sections: 1.6
mistake: A read merges the answers, and stores nothing.
rule: A read stores its result at the home nodes that answer, before it returns.
nodes a b c d
par: crash b; crash c; do a put Ann v1; restart b; do b get Bob; crash a; restart c; do c get Bob

> Only node a is running. Ann's write fails, but stays there.
show: a: put as Ann's write fails, but stays here; a > b c as tea
crash b
crash c
crash d
do a put Ann tea
given a answered = QuorumNotReached

> Node b returns. Bob reads from a and b, and finds the tea.
with-rule: Before it answers, the read stores the tea at b.
show: b: restarts as returns; b: get as Bob reads; a > b
restart b
do b get Bob
given b answered = tea

> Node a crashes, and c returns. Bob reads again.
? Nobody has changed the cart since his last read. What does he find?
! An empty cart. The only copy of the tea is at a.
with-rule: Bob's first read has stored the tea at b. So his second read, from b and c, finds it too.
show: a: crashes; c: restarts as returns; c: get as Bob reads again; c > a as read; b > c
crash a
restart c
do c get Bob
expect c answered = tea
