title: A dead client keeps the lock
sections: 1.3
mistake: A lock counts as held until a release or a clean-up removes its lease.
rule: A lease ends at its time, whether or not a clean-up has run.
nodes alice service bob
par: do alice acquire; deliver alice service; wait 60s; do bob acquire; deliver bob service

> Alice gets the lock for 30 seconds, and her machine loses power.
show: service > alice as granted for 30 s; alice: crashes as loses power
do alice acquire
settle
given alice answer = granted
crash alice

> A minute later, Bob asks for the lock. No clean-up has run.
? Alice's lease is still in the service's table. What is Bob told?
! That the lock is busy. He has to wait for a clean-up that may never come.
with-rule: Alice's lease ended after 30 seconds, although it is still in the table. Bob gets the lock.
show: bob > service as acquire, at 60 s; service > bob: busy; service > bob: granted as granted
wait 60s
do bob acquire
settle
expect bob answer = granted
