title: An old draft overwrites the final report
sections: 1.4
mistake: A client that gets the lock again gets its previous token.
rule: Each grant has a greater token than all grants before it.
also-fits: late-release
nodes service alice store
par: do alice acquire; settle; do alice write v2; wait 40s; do alice acquire; settle alice service; do alice write v4; deliver #6; deliver alice store

> Alice gets the lock and writes a draft. The write is held up in the network.
show: service > alice as granted, token 1; alice > store: slow as draft, token 1
do alice acquire
settle
do alice write draft
keep alice store as slow

> Her lease runs out. She gets the lock again, and writes the final report.
with-rule: The new lease has token 2.
show: service > alice as granted again; alice > store: final, token 1 as final, token 1
show: alice > store: final, token 2 as final, token 2; alice > store: slow as draft
wait 40s
do alice acquire
settle
given alice answer = granted
do alice write final
settle
given store value = final

> Now the draft reaches the store.
? Can the store tell that the draft belongs to an earlier lease?
! No. Both writes carry token 1, and a holder may write as often as it likes.
with-rule: The draft carries token 1, and the store has seen token 2. It refuses the draft, and keeps the final report.
show: alice > store: draft as draft, token 1; store > alice
release slow
settle
expect store value = final
