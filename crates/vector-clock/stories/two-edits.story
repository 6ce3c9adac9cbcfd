title: Two edits, and each wipes out the other
sections: 1.5
mistake: A comparison visits only the nodes of its own clock.
rule: A comparison visits the nodes of both clocks, and a missing count is 0.
nodes Lima Oslo
par: do Lima write n1; do Oslo write n2; deliver Lima Oslo

> Lima writes tea and Oslo writes coffee. Neither has heard from the other.
do Lima write tea
do Oslo write coffee

> The messages cross. Each server compares the arriving edit with its own.
? If only the nodes in the arriving clock are compared, what does each server keep?
! Only the other server's edit. The arriving clock is ahead in its only entry, so it looks newer.
settle
expect Lima note = coffee tea
expect Oslo note = coffee tea
