title: The coordinator forgets its decision
sections: 1.4
mistake: The coordinator sends "commit" first, and logs it afterwards.
rule: The decision to commit is on disk before any participant hears it.
also-fits: lost-abort
nodes agency flight hotel
par: do agency execute; deliver; deliver; deliver agency flight; crash agency; restart agency; do agency resume; deliver #9

> Both companies vote yes. The decision reaches only the flight, and then the agency crashes.
with-rule: The decision is in the log before the first message leaves.
show: agency > flight hotel: commit; agency: crashes
do agency execute
settle only vote
until flight state = Committed: deliver agency flight; timeout agency
crash agency
drop

> The agency restarts, and finishes the transaction from its log.
? The log has only a `Prepare` record. What does the agency tell the hotel?
! To abort. For all that the log shows, one of the companies may have voted no.
with-rule: The restarted agency finds `Commit` in its log, and sends it again. The hotel commits too.
show: agency: restarts as restarts, and reads its log; agency > flight hotel
restart agency
do agency resume
settle
expect hotel state = Committed
