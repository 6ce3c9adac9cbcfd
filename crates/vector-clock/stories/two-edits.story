title: Two edits, and each wipes out the other
sections: 1.5
mistake: A comparison visits only the nodes of its own clock.
rule: A comparison visits the nodes of both clocks, and a missing count is 0.
nodes Lima Oslo
par: do Lima write n1; do Oslo write n2; deliver Lima Oslo

> Lima writes tea and Oslo writes coffee. Neither has heard from the other.
show: Lima: write as writes tea; Oslo: write as writes coffee; Lima > Oslo as tea; Oslo > Lima as coffee
do Lima write tea
do Oslo write coffee

> The messages cross. Each server compares the arriving edit with its own.
? If only the nodes in the arriving clock are compared, what does each server keep?
! Only the other server's edit. The arriving clock is ahead in its only entry, so it looks newer.
with-rule: Each clock is ahead in one entry, so the edits are concurrent. Both servers keep tea and coffee.
show: Lima > Oslo; Oslo > Lima
settle
expect Lima note = coffee tea
expect Oslo note = coffee tea
