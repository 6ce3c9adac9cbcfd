//! Criterion "merging": what a receive does.

use testbed::check_eq;
use testbed::strategy::{prop_oneof, vec};

use super::clocks::{Shown, agree_with_the_reference, clone, merge, tick};
use crate::VectorClock;

#[test]
fn merges_agree_with_the_reference() {
    // A clone stands for a delayed message, or for what a node knew before it restarted.
    let calls = || vec(prop_oneof![2 => tick(), 3 => merge(), 1 => clone()], 1..10);
    agree_with_the_reference("merging", 200, calls, &[Shown::Counts]);
}

#[test]
fn the_receive_is_counted_on_top_of_the_maximum() {
    let (a, b) = ("a".to_owned(), "b".to_owned());
    let mut message = VectorClock::new();
    [&a, &a, &a, &b]
        .into_iter()
        .for_each(|node| message.tick(node));
    // Node a restarted with an empty clock, and learns its own earlier count from a peer.
    let mut receiver = VectorClock::new();
    receiver.merge(&message, &a);
    let rule = "`merge` first takes the maximum of each count (here of 0 and 3), and then ticks \
                the local node. In the opposite order, the tick would be lost. (1.4)";
    let counts = (receiver.get(&a), receiver.get(&b));
    check_eq(
        "get(a) and get(b) after node a, whose clock is {}, receives {a:3, b:1}",
        counts,
        (4, 1),
        rule,
    );
    receiver.merge(&message, &a);
    let counts = (receiver.get(&a), receiver.get(&b));
    let rule = "Every receive counts as one event of the receiving node, even if the message \
                brings nothing new. (1.4)";
    check_eq(
        "get(a) and get(b) after the same message arrives again",
        counts,
        (5, 1),
        rule,
    );
}
