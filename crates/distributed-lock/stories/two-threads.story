title: One client runs the job twice
sections: 1.3
mistake: A held lock is granted again if its holder asks.
rule: A held lock is granted to no client, not even to its holder.
nodes alice service
par: do alice acquire; do alice acquire; settle

> A thread on Alice's machine gets the lock, and starts the job.
show: alice > service as thread 1: acquire; service > alice as granted
do alice acquire
settle
given alice answer = granted

> Ten seconds later, a second thread on her machine wants to start the job too.
? Both requests carry the name alice. How many threads run the job?
! Two. The first thread relies on a lease that has 20 seconds left, and the second gets a new one.
with-rule: The second thread is told that the lock is busy, so only the first one runs the job.
show: alice > service as thread 2: acquire; service > alice: busy; service > alice: granted as granted
wait 10s
do alice acquire
settle
expect alice answer = busy
