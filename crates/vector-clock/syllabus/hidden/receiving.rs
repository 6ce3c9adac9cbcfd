use testbed::check_eq;

use super::public::{id, ticked};

#[test]
fn a_merge_takes_each_maximum_and_then_ticks() {
    let ticks: [&[&str]; 5] = [&[], &["A"], &["B"], &["A", "A", "B"], &["A", "B", "B"]];
    for (own, received) in ticks.iter().flat_map(|own| ticks.map(|it| (*own, it))) {
        let count = |ticks: &[&str], node| ticks.iter().filter(|it| **it == node).count() as u64;
        let maximum = |node| count(own, node).max(count(received, node));
        let mut clock = ticked(own);
        clock.merge(&ticked(received), &id("A"));
        check_eq(
            &format!("the counts of A and B when A, with the ticks {own:?}, gets {received:?}"),
            (clock.get(&id("A")), clock.get(&id("B"))),
            (maximum("A") + 1, maximum("B")),
            "A merge takes the maximum of each count, and then adds 1 to the receiver's. (1.2)",
        );
    }
}
