title: A candidate that has missed an entry
sections: 1.5 1.13
mistake: A member votes for the first candidate that asks, whatever its log.
rule: A member refuses a candidate whose log is behind its own.
nodes 1 2 3
par: timeout 1 election; settle; do 1 propose A; timeout 1 heartbeat; settle 1 2; timeout 3 election; settle

> Member 1 leads, and all members apply the command 10.
show: 1 > 2 3: [1] as entry 10; 3: applied = 10 as applies 10; 2: applied = 10 as applies 10
elect 1 2 3
do 1 propose 10
until 3 applied = 10: sync 1 2 3

> The command 20 reaches only member 2. That is a majority, so 20 is committed.
show: 1 > 2 3: [1] as entry 20; 2 > 1: success as success; 1: applied = 10 20 as commits 20
do 1 propose 20
until 2 applied != 10: sync 1 2
expect 2 applied = 10 20

> Member 1 crashes. Member 3 times out first, and asks member 2 for its vote.
? If member 3 wins, can it get 20 from member 2?
! No. Entries flow only from the leader to its followers, so its next entry will replace 20.
with-rule: The log of member 3 lacks 20, so member 2 refuses its vote. Only a member that has 20 can become the next leader.
show: 1: crashes; 3: election as times out; 3 > 2: RequestVote as vote for me?; 2 > 3: granted as yes
show: 2 > 3: refused as no
crash 1
drop
timeout 3
settle 2 3 only vote
expect 3 role = Candidate
