title: There and back
sections: 1.5 1.4
mistake: A group deletes a shard whenever it hears that the shard has arrived elsewhere.
rule: A message about a move counts only for that move.
par: do ana write 0; settle; do ops move 0 g2; settle ops ctl; settle ctl g1; deliver g1 g2; deliver g2 g2; timeout ctl tick; timeout ctl tick; deliver; deliver #13; deliver; settle g1 ctl; deliver ctl ops; do ops move 0 g1; settle ops ctl; settle ctl g2; deliver #24; settle
nodes ctl g1 g2 g3 ana ben ops
exam: no

> Ana writes to key 0, which is in group 1.
show: ana > g1: Transact as write key 0; g1 > ana: Done as done
do ana write 0
finish ana
talk

> Shard 0 moves to group 2. The confirmation from group 2 is delayed, and a repeat of it ends the move.
show: g1 > g2: Install as shard 0; g2 > g1: slow Installed as confirmation; g1: shards = 3 as gets a repeat
do ops move 0 g2
talk
keep g2 g1 as late
finish ops

> Shard 0 moves back to group 1.
show: ops: move as moves shard 0 back; g2 > g1: Install( as shard 0
do ops move 0 g1
finish ops
talk

> The old confirmation arrives at last.
? The message says that group 2 has shard 0, and that was true once. Which group has the shard afterwards?
! None. Group 1 has deleted the only copy, and Ana's write with it.
with-rule: The old confirmation belongs to the first move, which is over. Group 1 ignores it, and keeps shard 0 with Ana's write.
show: g2 > g1: Installed as old confirmation; g1: shards = 3 as ✗ deletes shard 0; g1: shards = 0 3 as keeps shard 0
release late
talk
