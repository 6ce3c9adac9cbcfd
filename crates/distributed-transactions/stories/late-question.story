title: A yes for a room that is gone
sections: 1.3
mistake: A participant that has aborted still votes yes.
rule: A participant that has aborted without a vote answers `prepare` with no.
also-fits: impatient-hotel
nodes agency flight hotel
par: do agency execute; timeout hotel waiting; settle

> The agency's question is slow. The hotel has promised nothing, so it gives up and frees the room.
show: agency > flight hotel: prepare; hotel: waiting as gives up, and frees the room
do agency execute
timeout hotel
given hotel state = Aborted

> Now the question arrives at both companies, and the agency acts on their votes.
? If the hotel says yes, can the agency know that the room is gone?
! No. The votes are all that it knows, so it commits.
with-rule: The hotel has freed the room, so it votes no. The agency aborts, and nothing is booked.
show: flight hotel as gets the question; agency > flight hotel: commit; agency > flight hotel: abort
show: flight hotel > agency: yes; hotel > agency: no
settle
expect flight state = Aborted
expect agency execute = Aborted
