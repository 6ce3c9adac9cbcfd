title: A wrong server becomes a majority of one
sections: 1.4
mistake: Only the servers that reply to this request have a vote.
rule: A silent server keeps its vote, with its old sample widened by its age.
nodes Lima
par: do Lima sync; wait 10m; do Lima sync C

> Lima asks three time servers. A and B are right, and outvote C, which is 5 seconds ahead.
show: A B C > Lima; Lima as A and B outvote C
do Lima sync
given Lima bounds = 1000 to 1000

> Ten minutes later Lima asks again, and only C replies.
? If only the servers that have just replied vote, what does Lima believe?
! It believes C, which is a majority of one. Lima is now 5 seconds wrong, and sure of its time.
with-rule: A and B still outvote C with their old samples. Lima's bounds have grown to ±9 ms, and contain the true time.
show: Lima: sync C as 10 minutes later; Lima > A B C as time?; C > Lima
wait 10m
do Lima sync C
expect Lima bounds = 600997 to 601015
