title: A hotel takes back its yes
sections: 1.3
mistake: A participant aborts at a timeout, even after it has voted yes.
rule: A participant that has voted yes waits for the decision.
nodes agency flight hotel
par: do agency execute; deliver; timeout hotel waiting; settle

> Both companies vote yes. The agency decides to commit, but its messages are slow.
show: flight hotel > agency: yes; agency > flight hotel: commit
do agency execute
settle only vote
given hotel state = Ready

> The hotel's timer fires. A moment later, the decision reaches both companies.
? The hotel has given the room to another guest. What does the customer end up with?
! A flight and no room. The agency had counted the hotel's yes before the hotel took it back.
with-rule: The hotel keeps the room when its timer fires, because it has voted yes. The decision arrives, and both companies commit.
show: hotel: waiting as times out; agency > flight hotel: commit
timeout hotel
expect hotel state = Ready
settle
expect hotel state = Committed
