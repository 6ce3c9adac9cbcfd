title: A restart between two candidates
sections: 1.6
mistake: A restarted member reads its term from the disk, but not its vote.
rule: A vote holds for the whole term, however often the member restarts.
nodes 1 2 3
par: timeout 1 election; timeout 3 election; deliver 1 2; crash 2; restart 2; settle

> The members 1 and 3 both start an election in term 1. The request of member 3 is slow.
timeout 1
timeout 3
keep 3 2 as slow

> Member 2 votes for member 1, which wins.
settle 1 2 only vote
given 1 role = Leader
drop

> Member 2 restarts, and then the slow request arrives.
? The vote for member 1 is safely on the disk. What does member 2 answer?
! It grants a second vote in term 1, because it has never read the first one.
reboot 2
release slow
settle 2 3 only vote
expect 3 role = Candidate
