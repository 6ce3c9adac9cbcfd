title: Half is not a majority
sections: 1.4 1.11
mistake: A candidate leads as soon as half of the members have voted for it.
rule: A candidate needs the votes of more than half of all members, each counted once.
nodes 1 2 3 4
par: timeout 1 election; settle 1 2; timeout 3 election; settle 3 4

> The network splits in the middle. Member 1 gets the vote of member 2, and the network delivers that vote twice.
with-rule: The copy does not count, and two votes of four are not enough.
show: 1 > 2: RequestVote as vote for me?; 2 > 1: granted as yes, delivered twice
links: cut 1 2 | 3 4
timeout 1
deliver 1 2
keep 2 1 as vote
release vote
release vote
expect 1 role = Candidate

> On the other side, member 3 asks member 4.
? What stops member 3 from winning too?
! Nothing does. Two halves need not share a member, so no member has to vote twice.
with-rule: Member 3 gets two votes of four, like member 1, and needs three. Neither side has a leader until the network heals.
show: 3 > 4: RequestVote as vote for me?; 4 > 3: granted as yes
timeout 3
settle 3 4 only vote
expect 3 role = Candidate
