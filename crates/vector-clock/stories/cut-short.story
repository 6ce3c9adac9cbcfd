title: A damaged message looks like an old one
sections: 1.9
mistake: Bytes that cannot be read count as an empty clock.
rule: Bytes that are not one whole JSON object are refused.
also-fits: other-name
nodes Lima Oslo
par: do Lima write n1; do Lima wire cut; do Lima write n3; settle

> Lima writes tea, and Oslo hears of it.
show: Lima: write as writes tea; Lima > Oslo
do Lima write tea
settle
given Oslo note = tea

> Lima writes coffee. On the way, the clock loses its last byte.
? What does Oslo do with an edit whose clock seems to be empty?
! It discards the edit as old news, because the empty clock is before every other.
with-rule: Oslo refuses the damaged bytes, and asks for the edit again. The second copy is whole, and Oslo shows coffee.
show: Lima: write as writes coffee; Lima: wire cut as its clock is cut short; Lima > Oslo: coffee
show: Oslo > Lima: unreadable as unreadable, send it again; Oslo: note = tea as ✗ discards coffee
do Lima wire cut
do Lima write coffee
settle
expect Oslo note = coffee
