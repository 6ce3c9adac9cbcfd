title: Yesterday's leader
sections: 1.4 1.3
mistake: A leader answers a read from its own state.
rule: A read goes through the log, like a write.
par: do g1 depose ben; do ana write 0; settle; do ben read 0; settle
nodes ctl g1 g2 g3 ana ben ops
exam: no

> Ana writes to key 0, which is in group 1.
show: ana > g1: Transact as write key 0; g1 > ana: Done as done
do ana write 0
finish ana
talk

> Group 1 gets a new leader. The old one hasn't noticed, and Ben still talks to it.
show: g1: depose as gets a new leader; ben as talks to the old leader
do g1 depose ben

> Ana writes to key 0 again, and is told that it is done.
show: ana > g1: Transact as write key 0 again; g1 > ana: Done as done
do ana write 0
finish ana
talk

> Only now Ben asks for key 0. If he has to wait, the old leader steps down.
? The old leader's state says that group 1 owns key 0, and that is still true. What does it tell Ben?
! It tells him Ana's first value, although her second write had finished before he asked.
with-rule: The old leader cannot get Ben's read into the log, so he waits. The new leader answers his retry with Ana's second value.
show: ben > g1: Transact as read key 0; g1 > ben: "ana1" as first value; g1 > ben: "ana2" as second value
show: g1: dismiss as the old leader steps down
do ben read 0
talk
until ben state = idle: do g1 dismiss; finish ben
expect ben found = 0:ana2@2
