title: Two leaders in one term
sections: 1.5 1.11
mistake: A member votes for every candidate whose log is good enough.
rule: A member votes for one candidate in each term.
also-fits: two-of-four
nodes 1 2 3
par: timeout 1 election; timeout 3 election; settle

> Members 1 and 3 time out together. Member 2 hears from 1 first, and votes for it.
show: 1 3: election as times out; 1 3 > 2: RequestVote as vote for me?; 2 > 1: granted as yes
timeout 1
timeout 3
settle 1 2 only vote
given 1 role = Leader

> Then the request of member 3 arrives. Its log is just as good.
? If member 2 says yes again, who leads term 1?
! Both do. Each has two votes of three, and member 2 is in both majorities.
with-rule: Member 2 has already voted in term 1, so it refuses member 3. Member 1 is the only leader.
show: 3 > 2: RequestVote as vote for me?; 2 > 3: granted as yes; 2 > 3: refused as no
settle 2 3 only vote
expect 3 role = Candidate
