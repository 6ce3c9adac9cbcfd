title: A refutation overtakes the rumour
sections: 1.7
mistake: Bad news always wins: a Suspect replaces an Alive of any incarnation.
rule: The greater incarnation wins, and the state only breaks a tie.
nodes m1 m2 m3
par: timeout m1 tick; settle; timeout m1 probe; timeout m1 tick; timeout m1 probe; timeout m1 indirect; timeout m1 tick; deliver m1 m2 only gossip; deliver m2 m3; deliver m1 m3 only gossip

> For a moment, all messages to m2 are lost, so m1 suspects it.
show: m1 m3 > m2: Ping as ping; m1: suspect = m2@0 as suspects m2
until m1 suspect = m2@0: probe m1 m3

> m1 spreads the rumour. It reaches m2, but the copy for m3 is slow.
show: m1 > m2 m3: Gossip as m2 is suspect @0
until m2 alive != m1@0 m2@0 m3@0: timeout m1; settle only ping; deliver m1 m2 only gossip
keep m1 m3 only gossip as slow

> m2 refutes the suspicion with Alive@1, and m3 hears that first.
show: m2 > m3: Gossip as m2 is alive @1; m1 > m3: slow as suspect @0
until m3 alive = m1@0 m2@1 m3@0: deliver m2 m3; timeout m2; settle only ping
drop

> Now the slow Suspect@0 reaches m3.
? m3 has heard both claims, and the accusation came last. Which one does it keep?
! It keeps the accusation, and starts a timer to declare m2 dead.
with-rule: Incarnation 1 beats incarnation 0, so m3 ignores the rumour.
show: m1 > m3: Gossip as m2 is suspect @0
release slow
expect m3 suspect = -

> The time for a suspicion passes.
! m3 declares m2 dead, although it has heard m2 refute that very suspicion.
with-rule: m3 has ignored the old rumour, so it has no suspicion that could run out. It still knows that m2 is alive.
show: m3: suspicion as the time is up; m3: dead = m2@0 as ✗ declares m2 dead; m3: dead = - as still trusts m2
timeout m3 suspicion
