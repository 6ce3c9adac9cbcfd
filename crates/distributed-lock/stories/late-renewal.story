title: A lease comes back from the dead
sections: 1.3 1.7
mistake: A renewal is accepted whenever its client and its token are right.
rule: A lease that has expired cannot be renewed.
also-fits: dead-holder
nodes alice service bob
par: do alice acquire; settle; wait 15s; do alice renew; wait 25s; deliver alice service

> Alice gets the lock, and asks for a renewal in good time. The request is held up, and she crashes.
show: service > alice as granted; alice > service: slow as renew; alice: crashes
do alice acquire
settle
wait 15s
do alice renew
keep alice service as slow
crash alice

> The renewal arrives ten seconds after the end of her lease. Then Bob asks for the lock.
? The lock has been free for ten seconds. Does Bob get it?
! No. Token 1 is valid again, and Bob must wait another 30 seconds for a client that is dead.
with-rule: The lease has expired, so the service refuses the late renewal. Bob gets the lock.
show: alice > service: renew as renew, at 40 s; bob: acquire as asks for the lock; service > bob: busy
show: service > bob: granted as granted
wait 25s
release slow
do bob acquire
settle
expect bob answer = granted
