title: Two against one
sections: 1.4
mistake: The coordinator commits if most participants have voted yes.
rule: The coordinator commits only if all participants have voted yes.
nodes agency flight hotel car
par: do car sell-out; do agency execute; settle

> The flight and the hotel vote yes. There is no car left, so the car rental votes no.
show: flight hotel > agency: yes; car > agency: no
do car sell-out
do agency execute
deliver agency *
given car state = Aborted

> The agency counts the votes, and sends its decision.
? Two of three are in favour. What does the car rental do when it is told to commit?
! Nothing. Being outvoted does not give it a car, so the customer pays for two thirds of a journey.
with-rule: One no is enough, so the agency sends an abort to all three companies. The customer is not charged.
show: agency: log = Prepare Commit as counts 2 yes, 1 no; agency: log = Prepare Abort as counts 2 yes, 1 no
show: agency > flight hotel car: commit; agency > flight hotel car: abort
settle
expect flight state = Aborted
expect hotel state = Aborted
expect agency execute = Aborted
