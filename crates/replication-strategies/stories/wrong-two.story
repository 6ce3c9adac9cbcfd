title: Two copies that no reader finds
sections: 1.7 1.6
mistake: A hint always counts towards W.
rule: Only home nodes count towards W, unless the quorum is sloppy.
nodes a b c d
par: crash b; crash c; do a put Ann v1; restart b; restart c; crash a; do b get Ann

> Nodes b and c are down. Ann's tea reaches a, and the stand-in d.
crash b
crash c
do a put Ann tea
expect a answered = QuorumNotReached

> Nodes b and c return, and a crashes. Ann reads.
? R + W is 4, and N is 3. Does Ann find her tea?
! No. The write counted a and d, and the read asks b and c.
restart b
restart c
crash a
do b get Ann
