title: A new title loses to an old one
sections: 1.10
mistake: A receive sets the Lamport clock to the time of the message, plus 1.
rule: A receive takes the greater of the two times, plus 1.
also-fits: late-message
nodes Lima Oslo Pune
par: do Pune title t1; deliver Pune Oslo; do Oslo title t2; deliver Oslo Lima; deliver Pune Lima; do Lima title t3

> Pune chooses a title, and its message to Lima is slow. Meanwhile Oslo changes the title twice.
show: Pune > Lima: slow as Drinks; Oslo > Lima: Lunch as Menu, then Lunch; Pune > Oslo as Drinks
do Pune title Drinks
keep Pune Lima as slow
settle
do Oslo title Menu
do Oslo title Lunch
settle Oslo Lima
given Lima title = Lunch

> The slow message reaches Lima. Then a user there replaces Lunch with Dinner.
? Lunch has time 4, and the slow message has time 1. Which time does Dinner get?
! Time 3, because the clock has fallen back to 2. Dinner loses to the title that it was meant to replace.
with-rule: The slow message cannot set Lima's clock back. Dinner gets time 7, and replaces Lunch.
show: Pune > Lima as Drinks, time 1; Lima: title Dinner as a user writes Dinner
release slow
do Lima title Dinner
expect Lima title = Dinner
