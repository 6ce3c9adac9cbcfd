title: A healthy member misses one probe
sections: 1.6 1.5
mistake: A member whose probe fails declares the target dead at once.
rule: A failed probe only makes the target a suspect, which has time to object.
nodes m1 m2 m3
par: timeout m1 tick; timeout m1 probe; timeout m1 indirect

> All three members run, and m2 has just probed one of the others with success.
show: m2 > m1: Ping as ping; m1 > m2: Ack as ack
probe m2 m1 m3

> For a moment, all messages to m2 are lost. m1 pings it, and then asks m3 for help.
? m2 is healthy, and will be back in a second. What does m1 tell its application?
! It reports a death. Two lost packets have removed a healthy server.
with-rule: Both pings are lost, but m1 only suspects m2. That leaves m2 time to object before it is declared dead.
show: m1 > m2: Ping as ping; m1 > m3: PingReq as please ping m2; m3 > m2: Ping as ping
until m1 alive = m1@0 m3@0: probe m1 m3
expect m1 suspect = m2@0
