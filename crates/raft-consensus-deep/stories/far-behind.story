title: A follower needs entries that the leader no longer has
sections: 1.8 1.7
mistake: A follower saves the leader's snapshot, but does not hand it to its state machine.
rule: A follower that installs a snapshot also loads it into its state machine.
nodes 1 2 3
par: timeout 1 election; settle 1 2; do 1 propose A; settle 1 2; do 1 snapshot; do 1 propose C; settle

> The members 1 and 2 commit the command 10 while member 3 is cut off. The leader takes a snapshot.
show: 1 > 2: AppendEntries as entry 10; 2 > 1: success as stored
show: 1: applied = 10 as commits 10; 1: snapshot as takes a snapshot; 3 as is cut off
links: cut 3 *
elect 1 2
do 1 propose 10
until 1 applied = 10: settle 1 2; timeout 1 heartbeat
do 1 snapshot
given 1 log = [2]
drop

> Member 3 can be reached again, and gets the snapshot in place of the entries 1 and 2.
? The disk of member 3 will be up to date. When does its state machine get the command 10?
! Not before the next restart. No entry holds 10 any more, so no `Apply` will bring it.
with-rule: Member 3 loads the snapshot, which gives its state machine the command 10.
show: 3 as is connected again; 1 > 3: InstallSnapshot as snapshot up to entry 2
links: heal 3 *
until 3 log = [2]: sync 1 3
drop
expect 3 applied = 10

> The members 1 and 3 commit the command 20.
! Member 3 applies 20 without ever having applied 10, so its state differs from the leader's.
with-rule: Member 3 has got 10 from the snapshot, and applies 20 after it. Its state machine agrees with the leader's.
show: 1 > 3: [1] as entry 20; 3 > 1: success as success; 1: applied = 10 20 as commits 20
do 1 propose 20
until 1 applied = 10 20: settle 1 3; timeout 1 heartbeat
sync 1 3
