title: A restart between two candidates
sections: 1.6
mistake: A restarted member reads its term from the disk, but not its vote.
rule: A vote holds for the whole term, however often the member restarts.
nodes 1 2 3
par: timeout 1 election; timeout 3 election; deliver 1 2; crash 2; restart 2; settle

> The members 1 and 3 both start an election in term 1. The request of member 3 is slow.
show: 1 3: election as starts an election; 3 > 2: slow as vote for me?
timeout 1
timeout 3
keep 3 2 as slow

> Member 2 votes for member 1, which wins.
show: 2 > 1: granted as vote; 1: role = Leader as wins; 3 > 2: slow as vote for me?
settle 1 2 only vote
given 1 role = Leader
drop

> Member 2 restarts, and then the slow request arrives.
? The vote for member 1 is safely on the disk. What does member 2 answer?
! It grants a second vote in term 1, because it has never read the first one.
with-rule: After its restart, member 2 reads its vote from the disk, and refuses member 3. Member 1 is the only leader of term 1.
show: 2: restarts; 3 > 2: RequestVote as vote for me?; 2 > 3: granted as yes; 2 > 3: refused as no
reboot 2
release slow
settle 2 3 only vote
expect 3 role = Candidate
