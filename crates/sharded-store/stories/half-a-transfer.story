title: Half a transfer
sections: 1.6 1.4
mistake: A transaction that only reads does not wait for locks.
rule: A read waits until the outcome of an earlier transaction on its key is known.
also-fits: moving-day
par: do ana write 0 1; settle ana g1; deliver g1 g2; deliver g2 g2; deliver g2 g1; deliver g1 g1; deliver g1 ana; do ben read 1; settle ben g2
nodes ctl g1 g2 g3 ana ben ops
exam: no

> Ana writes to key 0 in group 1 and to key 1 in group 2, in one transaction. In the middle of the commit, the link between the groups breaks.
show: ana > g1: Transact as write keys 0 and 1; g1 > g2: Commit as commit
do ana write 0 1
deliver; deliver; deliver; deliver; deliver
cut g1 g2
talk

> Ben reads key 1. If he has to wait, the link heals, and afterwards he reads both keys.
? Group 1 has decided, and Ana has her answer. Group 2 has voted, and still has the old value. What does it tell Ben?
! It tells him the old value. He misses a transaction that had finished before he asked.
with-rule: Ben's read waits until the link heals and group 2 gets the commit. Then he finds Ana's value under both keys.
show: ben > g2: Transact as read key 1; g2 > ben: (0, "") as old value; g1 > g2: Commit request 1.1 as commit
show: g1 > ben: Done as both new values
do ben read 1
talk
# If Ben has his answer already, the story ends here.
until ben state = idle: heal g1 g2; until ben found = 0:ana1@1 1:ana1@1: finish ana; finish ben; do ben read 0 1; finish ben
