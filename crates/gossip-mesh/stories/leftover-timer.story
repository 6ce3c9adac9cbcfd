title: A timer outlives its suspicion
sections: 1.6
mistake: When a suspicion's timer fires, the member is declared dead without another look.
rule: When a suspicion's timer fires, the member is declared dead only if it is still a suspect.
also-fits: bad-second
nodes m1 m2 m3
par: timeout m1 tick; timeout m1 probe; timeout m1 indirect; timeout m1 tick; settle; timeout m1 suspicion

> For a moment, all messages to m2 are lost, so m1 suspects it.
show: m1 m3 > m2: Ping as ping; m1: suspect = m2@0 as suspects m2
until m1 suspect = m2@0: probe m1 m3

> The network recovers. m2 hears of the suspicion and refutes it, and m1 accepts that.
show: m1 > m2: Gossip as m2 is suspect @0; m2 > m1: Gossip as m2 is alive @1
until m2 alive != m1@0 m2@0 m3@0: timeout m1; settle only ping; deliver m1 m2 only gossip
deliver m2 m1
given m1 alive = m1@0 m2@1 m3@0
drop

> Timers cannot be cancelled, so the timer for the suspicion fires all the same.
? m2 has done everything right. What happens to it?
! m1 declares it dead at incarnation 1, which even overrules the refutation.
with-rule: When the timer fires, m1 sees that m2 is no longer a suspect, and does nothing. m2 stays alive.
show: m1: suspicion as the suspicion's timer fires
timeout m1 suspicion
expect m1 dead = -
