title: A message arrives before it was sent
sections: 1.6
mistake: A receipt is stamped like a local event, whatever the message's timestamp is.
rule: A receipt gets a greater timestamp than its message.
nodes Lima Oslo
par: do Lima skew 300; do Lima write Elm2; deliver Lima Oslo; do Oslo write Elm3

> Lima's clock is 300 ms ahead. A customer saves her address there, with a typo.
show: Lima: skew as is 300 ms ahead; Lima: write as saves the typo Elk; Lima > Oslo as write Elk
do Lima skew 300
do Lima write Elk
given Lima address = Elk

> The write reaches Oslo. The customer sees the typo there, and corrects it.
? Elk has the wall time 1300, and Oslo's wall clock shows 1000. Which address wins?
! Elk. Oslo stamps the receipt and the correction with 1000, so both seem to come before the write that caused them.
with-rule: Oslo's clock catches up with the message, so the correction gets (1300, 2). Elm wins at both servers.
show: Lima > Oslo; Oslo: write as corrects Elk to Elm; Oslo > Lima
settle
do Oslo write Elm
settle
expect Oslo address = Elm
expect Lima address = Elm
