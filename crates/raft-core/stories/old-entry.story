title: An entry on a majority is lost
sections: 1.9 1.13
mistake: The leader commits any entry that a majority holds.
rule: The leader commits by counting copies only if the entry is of its own term.
nodes 1 2 3
par: timeout 1 election; settle; do 1 propose A; timeout 3 election; settle; do 3 propose B; timeout 1 election; deliver; settle 2 1; timeout 3 election; settle

> Member 1 leads, takes the command 10, and is cut off.
show: 1: propose as takes 10; 1 > 2 3: lost AppendEntries as heartbeat
elect 1 2
do 1 propose 10
links: cut 1 *
drop

> Member 3 wins with the vote of member 2, takes the command 20, and is cut off too.
show: 2 > 3: granted as vote; 3: propose as takes 20; 3 as is cut off
elect 3 2
do 3 propose 20
links: cut 3 *
drop

> Member 1 comes back, is elected again, and copies 10 to member 2. Now a majority holds it, so without the rule, member 1 commits it.
with-rule: Member 1 leads term 3, and 10 is of term 1, so it does not commit 10.
show: 1: role = Leader as is elected again; 2 > 1: granted as vote; 1 > 2: term 3, entries [1] as entry 10
show: 1: applied = 10 as commits 10; 1: applied = - as does not commit 10
links: heal 1 2
until 1 role != Leader: sync 1 2
elect 1 2
until 2 log = 10(1): sync 1 2
expect 1 applied = -

> Member 1 crashes. Member 3 comes back, and asks member 2 for its vote.
? Member 2 holds the committed command, and member 3 does not. Does member 3 get the vote?
! It does. A voter compares the terms of the last entries, and 2 beats 1.
show: 1: crashes; 3 as comes back; 3 > 2: RequestVote as vote for me?; 2 > 3: granted as yes
crash 1
drop
links: heal 3 2
until 3 role != Leader: sync 3 2
elect 3 2

> The new leader makes the log of member 2 match its own. The command 10 is gone.
! Member 1 has committed and applied 10, but member 3 applies 20 in its place.
with-rule: Member 2 still replaces 10 with 20. But 10 was never committed, so no client was told that it is safe, and no promise is broken.
show: 3 > 2: entries [2] as entry 20; 2: log = 20(2) as replaces 10 with 20; 1: applied = - as never committed 10
until 2 log = 20(2): sync 3 2
