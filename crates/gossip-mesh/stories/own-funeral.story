title: A member hears that it is suspected
sections: 1.8
mistake: A member treats a claim about itself like a claim about any other member.
rule: A member answers an accusation with an Alive of a greater incarnation.
nodes m1 m2 m3
par: timeout m1 tick; timeout m1 probe; timeout m1 indirect; timeout m1 tick; settle

> For a moment, all messages to m2 are lost, so m1 suspects it.
show: m1 m3 > m2: Ping as ping; m1: suspect = m2@0 as suspects m2
until m1 suspect = m2@0: probe m1 m3

> The network recovers, and the rumour reaches m2 itself.
? Suspect@0 counts more than Alive@0. What does m2 make of that?
! It believes the rumour, although it is the one member that knows better.
with-rule: m2 raises its incarnation to 1, and says that it is alive.
show: m1 > m2: Gossip as m2 is suspect @0
until m2 alive != m1@0 m2@0 m3@0: timeout m1; settle only ping; deliver m1 m2 only gossip
expect m2 alive = m1@0 m2@1 m3@0

> Whatever m2 has to say reaches m1. Then the time for the suspicion is up.
! m2 has said nothing in its defence, so m1 declares a healthy member dead.
with-rule: The refutation of m2 reaches m1 before the time is up, so m1 drops its suspicion.
show: m2 > m1: Gossip as m2 is alive @1; m2: suspect = m2@0 as says nothing; m1: suspicion as the time is up
deliver m2 m1
timeout m1 suspicion
