title: The power fails between two effects
sections: 1.6
mistake: A follower sends its success first, and writes the entries right afterwards.
rule: A follower writes the entries first, and only then sends its success.
nodes 1 2 3
par: timeout 1 election; settle 1 2; do 2 unplug; do 1 propose B; settle 1 2; crash 2; restart 2; timeout 2 election; settle 2 3; do 2 propose C; settle

> Member 1 leads, and member 2 has its empty entry. Member 3 is cut off.
show: 1 > 2 3: AppendEntries as empty entry; 3 as is cut off
links: cut 3 *
elect 1 2
until 2 log = 1: sync 1 2
settle 1 2
drop

> The leader sends the command 10. Member 2 loses power just as its success has left.
? The leader counts two copies of 10, and applies it. How many disks hold it?
! Only the leader's does. Member 2 never reached the write.
with-rule: Member 2 has written 10 before its success leaves, so two disks hold it.
show: 1 > 2: AppendEntries as entry 10; 2 > 1: success as success; 2: unplug as loses power
do 2 unplug
do 1 propose 10
until 1 applied = 10: settle 1 2; timeout 1 heartbeat
drop
expect 2 log = 1 1

> Member 1 crashes. Member 2 comes back, is elected, and takes the command 20.
! The committed command 10 is lost. Member 2 applies 20 where member 1 has applied 10.
with-rule: Member 2 comes back with 10 on its disk, and is elected. It applies 10 and then 20, so nothing is lost.
show: 1: crashes; 2: restarts as comes back, and takes 20; 3 > 2: granted as vote; 2 > 3: after entry 0 as log with 20
crash 1
reboot 2
links: heal 3 *
elect 2 3
do 2 propose 20
until 2 applied != -: settle 2 3; timeout 2 heartbeat
