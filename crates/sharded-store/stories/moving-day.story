title: Moving day
sections: 1.7 1.4
mistake: A shard moves without the locks of a transaction that it has voted for.
rule: A vote is a promise, and whichever group has the shard must keep it.
also-fits: half-a-transfer
par: do ana write 0 1; do ops move 1 g3; settle; do ben read 0 1; settle; timeout g1 tick; timeout g1 tick; settle
nodes ctl g1 g2 g3 ana ben ops
exam: no

> Ana writes to key 0 in group 1 and to key 1 in group 2, in one transaction. In the middle of the commit, the link between the groups breaks.
show: ana > g1: Transact as write keys 0 and 1; g1 > g2: Commit as commit
do ana write 0 1
deliver; deliver; deliver; deliver; deliver
cut g1 g2
talk

> Shard 1 is to move from group 2 to group 3. Later the link heals.
with-rule: The lock on key 1 moves with the shard.
show: ops: move as moves shard 1; g2 > g3: Install as shard 1; g1 as its link to g2 heals
do ops move 1 g3
talk
talk
heal g1 g2
finish ops
finish ana

> Ben reads both keys.
? Group 2 has voted for Ana's transaction, and group 3 gets the decision. What does Ben find?
! He finds half of the transaction. Group 3 knows of no promise, so it has nothing to commit.
with-rule: Group 3 has taken over the vote with the shard, and commits Ana's write. Ben finds her value under both keys.
show: ben > g1: Transact as read both keys; g1 > ben: 1: (0, "") as only key 0 is new
show: g1 > ben: 1: (1, "ana1") as both are new
do ben read 0 1
finish ben
expect ben found = 0:ana1@1 1:ana1@1
# Ben's own locks are released, so that the picture shows the values again.
talk
