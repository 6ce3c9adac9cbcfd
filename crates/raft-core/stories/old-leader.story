title: A leader returns from the past
sections: 1.3
mistake: A follower accepts entries without looking at the sender's term.
rule: A request of an older term is refused, and changes nothing.
nodes 1 2 3
par: timeout 1 election; settle; do 1 propose A; timeout 2 election; settle 2 3; do 2 propose B; timeout 2 heartbeat; settle 2 3; timeout 1 heartbeat; deliver 1 3; timeout 3 election; settle

> Member 1 leads term 1, takes the command 10, and is cut off.
show: 1: propose as takes 10; 1 > 2 3: lost AppendEntries as heartbeat
elect 1 2 3
do 1 propose 10
links: cut 1 *
drop

> The others elect member 2, which commits the command 20.
show: 3 > 2: granted as vote; 2 > 3: entries [2] as entry 20; 2: applied = 20 as commits 20
elect 2 3
do 2 propose 20
until 2 applied = 20: sync 2 3
drop

> Member 1 reaches member 3 again. It still believes that it leads, and sends its entry.
? Member 3 has another entry at that index. Which one does it keep?
! It takes the old leader's. A follower always gives way in a conflict, so only the term could have protected 20.
with-rule: Member 3 refuses the old term and keeps 20. Member 1 learns of term 2, and steps down.
show: 1 as reaches member 3 again; 1 > 3: entries [1] as entry 10, term 1; 3 > 1: success as success
show: 3 > 1: refusal as refused
links: heal 1 3
sync 1 3
expect 3 log = 20(2)
expect 1 role = Follower

> Member 2 crashes, and member 3 is elected.
! The command 20 was committed, but the new leader has replaced it with 10, so 20 is lost.
with-rule: Member 3 has refused the old leader's entry. When member 2 crashes and member 3 is elected, it still has the committed 20.
show: 2: crashes; 1 > 3: granted as vote; 3: role = Leader as is elected
crash 2
drop
elect 3 1
