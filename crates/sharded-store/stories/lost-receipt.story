title: The lost receipt
sections: 1.4 1.5
mistake: A shard's values move, and the record of the requests that it has executed stays behind.
rule: Whatever recognises a repeated request moves with the shard.
par: do ana write 0; deliver ana g1; cut g1 ana; do ops move 0 g2; settle; timeout ana tick; timeout ana tick; settle
nodes ctl g1 g2 g3 ana ben ops
exam: no

> Ana asks for a write to key 0, which is in group 1. She is cut off before she gets an answer.
show: ana: write as writes key 0; ana as is cut off; g1 > ana: Done as done
do ana write 0
deliver
cut ana *
talk

> Shard 0 moves to group 2.
with-rule: The record of Ana's request moves with the shard.
show: ops: move as moves shard 0; g1 > g2: Install as shard 0
do ops move 0 g2
finish ops

> Ana is back. She has heard nothing, so she asks again, and finds the new owner.
? Group 1 has executed Ana's write. What does group 2 do with her second try?
! It takes the request for a new one. Ana's one write raises the version twice.
with-rule: Ana asks again, and group 2 finds her request in the shard's record. It repeats the old answer, so the write happens once.
show: ana > g2: Transact as same write again; g2 > ana: Done as done
heal ana *
finish ana
expect ana found = 0:empty@0
