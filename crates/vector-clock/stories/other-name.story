title: A node arrives under another name
sections: 1.7
mistake: The reader of a clock tidies up the names, by changing them to lower case.
rule: A clock arrives with exactly the nodes and counts that it was sent with.
nodes Lima Oslo
par: do Lima wire whole; do Lima write n2; deliver Lima Oslo; do Oslo write n3; deliver Oslo Lima

> Both servers send their clocks as bytes. Lima writes tea, and Oslo hears of it.
show: Lima: write as writes tea; Lima > Oslo
do Lima wire whole
do Oslo wire whole
do Lima write tea
settle
given Oslo note = tea

> Oslo replaces tea with coffee, and tells Lima.
? Does Lima see that coffee knew of tea?
! No. The clock of coffee counts an event of `lima`, but none of `Lima`, so Lima sees a conflict.
with-rule: The clock of coffee still counts the event of `Lima`, so Lima sees that coffee knew of tea, and replaces it.
show: Oslo: write as replaces tea with coffee; Oslo > Lima
do Oslo write coffee
settle
expect Lima note = coffee
