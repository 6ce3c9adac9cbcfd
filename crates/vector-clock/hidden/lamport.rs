//! Criterion "Lamport clocks": one number per node.

use std::cmp::Ordering;

use testbed::strategy::{Just, Strategy, prop_oneof, select, vec};
use testbed::{check, check_eq};

use super::histories::histories;
use crate::{LamportClock, LamportTimestamp};

#[derive(Debug, Clone)]
enum Call {
    Tick,
    Send,
    Receive {
        time: u64,
        node: &'static str,
    },
    /// The node starts again, with a new clock.
    Restart,
}

testbed::sides!("lamport_side.rs");

#[test]
fn lamport_clocks_agree_with_the_reference() {
    let calls = || {
        let times = vec![0, 1, 2, 3, 5, 1 << 32, 1 << 63, u64::MAX - 1, u64::MAX];
        let nodes = vec!["node-9", "node-10", "a", "B", ""];
        let call = prop_oneof![
            2 => Just(Call::Tick),
            2 => Just(Call::Send),
            3 => (select(times), select(nodes))
                .prop_map(|(time, node)| Call::Receive { time, node }),
            1 => Just(Call::Restart),
        ];
        vec(call, 1..12)
    };
    testbed::compare_sides!("Lamport clocks", 200, calls, Node::default());
}

fn at(time: u64, node: &str) -> LamportTimestamp {
    LamportTimestamp {
        time,
        node: node.to_owned(),
    }
}

#[test]
fn a_receive_is_later_than_its_send_and_than_the_local_past() {
    // The message from "b" is one that the node itself sent before it restarted with a new clock.
    for (ticks, sent) in [
        (0, at(5, "a")),
        (6, at(2, "a")),
        (7, at(7, "c")),
        (0, at(9, "b")),
        (0, at(0, "")),
        (70_000, at(0, "a")),
        (1, at(1 << 32, "a")),
        (1, at((1 << 53) + 1, "a")),
        (1, at(1 << 62, "a")),
    ] {
        let mut clock = LamportClock::new("b".to_owned());
        let now = (0..ticks).fold(0, |_, _| clock.tick().time);
        let received = clock.receive(&sent);
        check(
            received.time > sent.time && received.time > now,
            &format!("the result of receiving {sent:?} when the local time is {now}"),
            &received,
            "a time greater than both the local time and the message's time, because both \
             happened before the receive (1.10)",
        );
        check_eq(
            &format!("the node in the timestamp that b returns when it receives {sent:?}"),
            received.node.as_str(),
            "b",
            "A timestamp must carry the name of the clock's own node. If it carried another \
             node's name, it could be equal to one of that node's timestamps. (1.10)",
        );
        let stamps = [
            at(now, "b"),
            received,
            clock.receive(&sent),
            clock.tick(),
            clock.send(),
            clock.tick(),
        ];
        check(
            stamps.is_sorted_by(|one, next| one.time < next.time && one < next),
            &format!(
                "the starting time {now}, followed by the timestamps of two receives of {sent:?}, \
                 a tick, a send and a tick"
            ),
            &stamps,
            "each timestamp to be later than the one before it (1.10)",
        );
    }
}

/// The clock condition (Lamport 1978, "Logical Clocks").
#[test]
fn an_event_that_happened_before_another_has_the_smaller_time() {
    for history in histories("an_event_that_happened_before_another_has_the_smaller_time") {
        let happen = |clock: &mut LamportClock, _, message: Option<&LamportTimestamp>| match message
        {
            Some(message) => clock.receive(message),
            None => clock.send(),
        };
        let stamps = history.stamps(LamportClock::new, happen);
        for (earlier, later, is_before) in history.pairs() {
            let (first, second) = (&stamps[earlier], &stamps[later]);
            check(
                !is_before || (first.time < second.time && first < second),
                &format!(
                    "the timestamps of events #{earlier} and #{later} of the history [{history}]"
                ),
                &(first, second),
                "the first time to be smaller, because the first event happened before the second \
                 (1.10)",
            );
        }
    }
}

#[test]
fn timestamps_of_two_nodes_never_tie() {
    let similar = [
        ("a", "A"),
        ("a", "a "),
        ("", "a"),
        ("node-1", "node-01"),
        (
            "a-node-with-a-name-of-more-than-32-bytes-1",
            "a-node-with-a-name-of-more-than-32-bytes-2",
        ),
    ];
    let tick = |node: &str| LamportClock::new(node.to_owned()).tick();
    let ticked = similar.map(|(one, other)| (tick(one), tick(other)));
    for (left, right) in [
        (at(1, "a"), at(1, "b")),
        (at(7, "c"), at(7, "b")),
        (at(1 << 62, "a"), at(1 << 62, "b")),
    ]
    .into_iter()
    .chain(ticked)
    {
        let ties = left.cmp(&right) == Ordering::Equal
            || right.cmp(&left) == Ordering::Equal
            || (left < right) == (right < left);
        let rule = "Timestamps of different nodes must never tie, so that all replicas agree on \
                    which write is later. At equal times, the node's name decides. (1.10)";
        check_eq(
            &format!("whether {left:?} and {right:?} tie"),
            ties,
            false,
            rule,
        );
    }
}
