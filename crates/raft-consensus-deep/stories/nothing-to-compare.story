title: A voter whose whole log is in its snapshot
sections: 1.7 1.4
mistake: A member finds the end of its log in its last entry, and takes index 0 if there is none.
rule: A log without entries ends where its snapshot ends.
nodes 1 2 3
par: timeout 1 election; settle; do 1 propose A; settle 1 2; timeout 1 heartbeat; deliver 1 2; do 2 snapshot; timeout 2 silence; timeout 3 election; settle; do 3 propose C; settle

> The members 1 and 2 commit and apply the command 10. Member 3 misses all of it.
show: 1 > 2: [1] after entry 1 as entry 10; 2 > 1: success as stored; 1 > 3: [1, 1] as entry 10
elect 1 2 3
do 1 propose 10
until 2 applied = 10: settle 1 2; timeout 1 heartbeat
drop

> Member 2 takes a snapshot, which replaces both of its entries. Then the leader crashes.
show: 2: snapshot as takes a snapshot; 1: crashes
do 2 snapshot
given 2 log = [2]
crash 1
timeout 2 silence
drop

> Member 3 starts an election. Its log is empty.
? Member 2 has no entries either. Does it grant its vote?
! It does, and the new leader knows nothing of the committed command 10.
with-rule: The log of member 2 ends at entry 2, in its snapshot, so it refuses.
show: 3 > 2: RequestVote as vote for me? My log is empty; 2 > 3: granted as yes; 2 > 3: refused as no
timeout 3
settle 2 3 only vote
expect 3 role != Leader

> A client offers the command 20 to member 3.
! Member 3 applies 20 as its first command, where the others have applied 10.
with-rule: Member 2 has refused its vote, so member 3 does not lead, and cannot take 20. The committed command 10 is safe.
show: 3: propose as is offered 20; 3 > 2: [2] after entry 1 as entry 20
show: 3: role = Candidate as lacks 2's vote, so it refuses
do 3 propose 20
settle 2 3
