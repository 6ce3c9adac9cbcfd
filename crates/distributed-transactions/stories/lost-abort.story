title: A room stays locked forever
sections: 1.4
mistake: `resume` sends commits again, but no aborts.
rule: `resume` sends every decision again, whether it is commit or abort.
nodes agency flight hotel
par: do flight sell-out; do agency execute; deliver; deliver; timeout agency waiting; do agency resume

> The hotel votes yes, but the flight is full. The agency aborts, and its messages are lost.
show: hotel > agency: yes; flight > agency: no; agency > flight hotel: abort
do flight sell-out
do agency execute
settle only vote
until agency execute = Aborted: drop; timeout agency
drop
given hotel state = Ready

> The network works again, and the agency goes through its log.
? An aborted journey books nothing. Does it matter whether the hotel hears of it?
! It does. The hotel has voted yes, so it may never free the room on its own.
with-rule: The agency finds the abort in its log, and sends it again. The hotel frees the room.
show: agency: resume as goes through its log; agency > flight hotel: abort; hotel: state = Ready as ✗ hears nothing
do agency resume
settle
expect hotel state = Aborted
expect agency resume = true
