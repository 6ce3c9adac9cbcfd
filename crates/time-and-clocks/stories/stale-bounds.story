title: A good measurement goes stale
sections: 1.4 1.3
mistake: The bounds stay as narrow as they were when they were measured.
rule: The bounds grow on both sides by 15 ppm of their age.
also-fits: silent-servers
nodes Lima
par: do Lima sync; wait 10m; do Lima read

> Lima asks its time servers. They reply at once, so it knows the time exactly.
show: Lima > A B C as time?; A B C > Lima
do Lima sync
given Lima bounds = 1000 to 1000

> Ten minutes later, a program on Lima reads the bounds.
? Lima's clock gains 10 ppm. Do bounds that have not grown still contain the true time?
! No. The clock has gained 6 ms, and has carried both bounds past the true time.
with-rule: In ten minutes, the bounds have grown to ±9 ms. The clock has gained only 6 ms, so they still contain the true time.
show: Lima: read as 10 minutes later, reads its bounds
wait 10m
do Lima read
expect Lima bounds = 600997 to 601015
