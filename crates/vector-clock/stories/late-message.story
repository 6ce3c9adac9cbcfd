title: A late message makes a server forget
sections: 1.4 1.5
mistake: A receiver copies the counts of the message.
rule: A receiver keeps the greater count for each node.
also-fits: back-in-time
nodes Lima Oslo
par: do Lima write n1; do Lima write n2; deliver #2; deliver Lima Oslo; do Oslo write n3

> Lima writes tea, and then coffee. The second message overtakes the first.
with-rule: Oslo's count for Lima stays at 2.
show: Lima > Oslo: coffee as coffee, arrives first; Lima > Oslo: tea as tea, arrives last
do Lima write tea
keep Lima Oslo as slow
do Lima write coffee
settle
release slow
given Oslo note = coffee

> A user in Oslo reads coffee, and replaces it with juice.
? Does the clock of juice show that its author knew of coffee?
! No. The late message has set Oslo's count for Lima back to 1, so the two edits look concurrent.
with-rule: The clock of juice counts both of Lima's edits, so it replaces coffee at both servers.
show: Oslo: write as replaces coffee with juice; Oslo > Lima
do Oslo write juice
settle
expect Oslo note = juice
