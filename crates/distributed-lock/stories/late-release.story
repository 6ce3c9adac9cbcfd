title: A late release ends the wrong lease
sections: 1.3 1.7
mistake: A release is accepted if it carries the name of the holder.
rule: A release must also carry the token of the current grant.
also-fits: released-twice two-threads
nodes alice service bob
par: do alice acquire; settle; do alice release; wait 40s; do alice acquire; deliver alice service only acquire; do bob acquire; settle

> Alice gets the lock and releases it, but her release is held up. Later she gets the lock again.
show: alice > service: slow as release, token 1; service > alice: granted as granted again, token 2
do alice acquire
settle
do alice release
keep alice service as slow
wait 40s
do alice acquire
settle
given alice answer = granted

> While she works, the old release arrives. Then Bob asks for the lock.
? The release comes from Alice, and Alice holds the lock. What is Bob told?
! That the lock is his. The old release has ended the new lease, on which Alice still relies.
with-rule: The old release carries token 1, and Alice's new lease has token 2. The service refuses it, and tells Bob that the lock is busy.
show: alice > service: release as release, token 1; bob: acquire as asks for the lock; service > bob: busy
show: service > bob: granted as granted
release slow
do bob acquire
settle
expect bob answer = busy
