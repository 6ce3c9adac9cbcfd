title: A success that answers an earlier message
sections: 1.9
mistake: The leader assumes that any positive answer confirms its latest message.
rule: The leader counts only the entries that the answer itself confirms.
nodes 1 2 3
par: timeout 1 election; settle 1 2; do 1 propose A; settle; timeout 2 election; settle

> Member 1 leads, and sends an empty heartbeat. The answer of member 2 is slow.
show: 1 > 2: AppendEntries as empty heartbeat; 2 > 1: slow as success
elect 1 2
timeout 1 heartbeat
deliver 1 2
keep 2 1 as slow
drop

> Member 1 takes the command 10 and sends it. The network loses every copy.
show: 1: propose as takes 10; 1 > 2 3: [1] as entry 10; 2 > 1: slow as success
do 1 propose 10
timeout 1 heartbeat
drop

> The slow answer arrives, and says "success".
? How many copies of 10 does the leader count, and how many are there?
! It counts two, and commits. The only copy is its own.
with-rule: The answer confirms only an empty log, so the leader still counts one copy.
show: 2 > 1: success as success; 1: applied = 10 as ✗ commits 10; 1: applied = - as commits nothing
release slow
expect 1 applied = -

> Member 1 crashes, and the others elect member 2.
! The command 10 was committed, but the new leader does not have it, so it is lost.
with-rule: Member 1 crashes, and member 2 is elected without 10. That breaks no promise, because 10 was never committed.
show: 1: crashes; 3 > 2: granted as vote; 2: role = Leader as is elected
crash 1
drop
elect 2 3
