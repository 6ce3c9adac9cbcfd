title: Two copies that no reader finds
sections: 1.7 1.6
mistake: A hint always counts towards W.
rule: Only home nodes count towards W, unless the quorum is sloppy.
nodes a b c d
par: crash b; crash c; do a put Ann v1; restart b; restart c; crash a; do b get Ann

> Nodes b and c are down. Ann's tea reaches a, and the stand-in d.
with-rule: Only one home node has the tea, so Ann is told that her write has failed.
show: a: put as Ann adds tea; a > b c as tea; a > d: hint
crash b
crash c
do a put Ann tea
expect a answered = QuorumNotReached

> Nodes b and c return, and a crashes. Ann reads.
? R + W is 4, and N is 3. Does Ann find her tea?
! No. The write counted a and d, and the read asks b and c.
with-rule: Ann's read from b and c still finds no tea. But she was told that her write had failed, so no promise is broken.
show: b c: restarts as returns; a: crashes; b: get as Ann reads; b > a as read; c > b
restart b
restart c
crash a
do b get Ann
