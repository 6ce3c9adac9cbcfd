title: A late message shortens a log
sections: 1.7
mistake: A follower makes its log end where the leader's message ends.
rule: A follower removes only entries that conflict with the message.
nodes 1 2 3
par: timeout 1 election; deliver 1 2; deliver 2 1; do 1 propose A; timeout 1 heartbeat; deliver #6; settle 2 1; timeout 2 election; settle 2 3

> Member 1 leads, and sends the command 10 to member 2. This message is slow.
show: 1: propose as takes 10; 1 > 2: slow [1] as entry 10
elect 1 2
do 1 propose 10
timeout 1 heartbeat
keep 1 2 as slow
drop

> A later message brings both 10 and 20 to member 2, and the leader commits them.
show: 1 > 2: [1, 1] as entries 10, 20; 2 > 1: success as success; 1 > 2: slow [1] as entry 10
show: 1: applied = 10 20 as commits both
do 1 propose 20
until 1 applied = 10 20: sync 1 2
drop

> Now the slow message arrives. It comes from the current leader, and it fits the log.
? How many members hold 20 afterwards?
! Only the leader does. It still counts on the copy that member 2 has confirmed.
with-rule: Nothing in the message conflicts with the log, so member 2 keeps 20.
show: 1 > 2: [1] as entry 10; 2: log = 10(1) as ✗ drops 20; 2: log = 10(1) 20(1) as keeps 20
release slow
expect 2 log = 10(1) 20(1)

> Member 1 crashes, and member 2 is elected.
! The command 20 was committed, but the new leader has deleted its copy, so 20 is lost.
with-rule: Member 2 has kept 20. When member 1 crashes and member 2 is elected, the new leader has both committed commands.
show: 1: crashes; 3 > 2: granted as vote; 2: role = Leader as is elected
crash 1
elect 2 3
