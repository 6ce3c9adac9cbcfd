title: One wrong clock takes all the others along
sections: 1.6
mistake: A hybrid clock accepts every timestamp.
rule: A message from more than 500 ms ahead of the wall clock is refused.
nodes Lima Oslo Pune
par: do Pune skew 3600000; do Pune write Elm2; deliver Pune Lima

> Pune's clock is an hour ahead. It sends one write, which is lost on its way to Oslo.
show: Pune: skew as is an hour ahead; Pune > Lima Oslo as write Elm
do Pune skew 3600000
do Pune write Elm
drop Pune Oslo

> The write reaches Lima, and Pune is switched off. A second later, Lima sends Oslo a write of its own.
? Pune is gone, and Oslo has never heard from it. Which wall time does Oslo's timestamp have?
! Pune's, an hour ahead. Lima's clock cannot go back, and its message passes the wrong time on to Oslo.
with-rule: Lima refuses the write from Pune, so its clock stays right. Its own write reaches Oslo with the true time.
show: Pune > Lima as write Elm; Pune: crashes as is switched off; Lima: address = Oak as writes Oak a second later
show: Lima > Oslo: (3601000 as write Oak, an hour ahead; Lima > Oslo: (2000 as write Oak
settle
crash Pune
wait 1s
do Lima write Oak
settle
expect Lima stamp = (2000, 0)
expect Oslo stamp = (2000, 1)
