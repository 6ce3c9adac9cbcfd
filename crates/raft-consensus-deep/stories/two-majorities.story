title: The old members and the new ones each hold an election
sections: 1.10 1.9
mistake: The leader replaces the old configuration by the new one in a single entry.
rule: The leader first appends a joint configuration, which needs a majority of both sets.
nodes 1 2 3 4 5
par: timeout 1 election; settle 1 2; do 1 change 1 4 5; settle 1 4; timeout 2 election; settle 2 3; timeout 4 election; settle 4 5

> Member 1 leads the members 1, 2 and 3. The servers 4 and 5 are new.
show: 2 3 > 1: granted as vote; 4 5 as new server
elect 1 2 3
until 2 log = 1: settle 1 2; timeout 1 heartbeat
drop

> The members are to become 1, 4 and 5. Only 4 and 5 hear of it before the leader crashes.
with-rule: The entry holds the joint configuration, with both the old members and the new ones.
show: 1 > 4 5: [1, 1] as new members: 1, 4, 5; 1: crashes
do 1 change 1 4 5
until 4 members != -: settle 1 4; timeout 1 heartbeat
until 5 members != -: settle 1 5; timeout 1 heartbeat
crash 1
timeout 5 silence
drop

> The members 2 and 3 know of no change, and elect member 2.
show: 3 > 2: granted as vote; 2: role = Leader as is elected
elect 2 3
drop

> Server 4 starts an election too, and asks server 5.
? Server 4 has two votes. Are they a quorum of the configuration in its log?
! They are two of the members 1, 4 and 5. No server has voted twice, and yet there are two leaders.
with-rule: Server 4 gets the vote of server 5, but it also needs a majority of the old members. Member 2 stays the only leader.
show: 4 > 5: RequestVote as vote for me?; 5 > 4: granted as yes
timeout 4
settle 4 5 only vote
expect 4 role != Leader
