title: A duplicate frees another client's lock
sections: 1.7 1.3
mistake: A release that is repeated is carried out again.
rule: A release that is repeated succeeds, and changes nothing.
also-fits: late-release two-threads
nodes service alice bob carol
par: do alice acquire; settle; do alice release; keep alice service as held3; release held3; do bob acquire; deliver bob service; release held3; do carol acquire; deliver carol service

> Alice gets the lock and releases it. Then Bob gets it.
show: service > alice: granted as granted; alice > service: release as release; service > bob as granted
do alice acquire
settle
do alice release
keep alice service as copy
release copy
do bob acquire
settle
given bob answer = granted

> A second copy of Alice's release arrives. Then Carol asks for the lock.
? The service recognises the release, and frees the lock once more. Who holds it in the end?
! Both Bob and Carol. Bob is never told that his lease was cut short.
with-rule: The second copy of the release changes nothing. Bob keeps his lease, and Carol is told that the lock is busy.
show: alice > service: release as copy of the release; carol: acquire as asks for the lock; service > carol: busy
show: service > carol: granted as granted
release copy
do carol acquire
settle
expect carol answer = busy
