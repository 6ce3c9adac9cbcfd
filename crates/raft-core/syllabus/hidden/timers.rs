use testbed::{check, check_text};

use super::public::{Node, append, ask, node, vote};
use crate::RaftOutput::{self, ScheduleElectionTimeout, ScheduleHeartbeat};

type Output = RaftOutput<String>;

/// Returns the election timeout that the `outputs` schedule, in milliseconds.
pub fn timeout(outputs: &[Output]) -> Option<u128> {
    outputs.iter().rev().find_map(|output| match output {
        ScheduleElectionTimeout(time) => Some(time.as_millis()),
        _ => None,
    })
}

#[test]
fn election_timeouts_are_random_within_the_range() {
    let draw = |mut node: Node| std::array::from_fn(|_| timeout(&node.on_election_timeout()));
    let [first, second] = [node(1, 3), node(2, 3)].map(draw);
    let action = "the timeouts that node 1 schedules in 20 elections, in milliseconds";
    let all_fit = first.iter().all(|it| matches!(it, Some(150..=300)));
    check(all_fit, action, &first, "150 to 300 each time (1.5)");
    let do_vary = first != [first[0]; 20];
    check(do_vary, action, &first, "random values that vary (1.5)");
    let expected = "other values than node 2's, since each node draws its own (1.5)";
    check(first != second, action, &first, expected);
}

#[test]
fn each_role_schedules_its_timer() {
    let mut node = node(1, 3);
    let (_, voted) = node.handle_request_vote(ask(1, 2, &[]));
    let (_, accepted) = node.handle_append_entries(append(1, &[], 0));
    let (_, refused) = node.handle_append_entries(append(1, &[1], 1));
    for (event, outputs) in [
        ("grants a vote", voted),
        ("accepts its leader's heartbeat", accepted),
        ("gets a heartbeat that does not fit its log", refused),
    ] {
        let action = format!("the outputs of a follower that {event}");
        let expected = "a ScheduleElectionTimeout (1.5)";
        check(timeout(&outputs).is_some(), &action, &outputs, expected);
    }

    node.on_election_timeout();
    let won = node.handle_request_vote_response(2, vote(2, true));
    let beat = node.on_heartbeat_timeout();
    for (event, outputs) in [("winning vote", won), ("heartbeat timeout", beat)] {
        let is_next = |it: &Output| matches!(it, ScheduleHeartbeat(time) if time.as_millis() == 50);
        let action = format!("the outputs for a leader's {event}");
        let expected = "a ScheduleHeartbeat with the heartbeat_interval of 50 ms (1.5)";
        check(outputs.iter().any(is_next), &action, &outputs, expected);
    }
}

#[test]
fn the_same_calls_give_the_same_outputs() {
    let play = || {
        let mut node = node(1, 7);
        let mut outputs = node.on_election_timeout();
        outputs.extend(node.on_election_timeout());
        for voter in 2..=7 {
            outputs.extend(node.handle_request_vote_response(voter, vote(2, true)));
        }
        node.propose("cmd1".to_owned());
        outputs.extend(node.on_heartbeat_timeout());
        outputs.extend(node.handle_append_entries(append(3, &[], 0)).1);
        outputs
    };
    let first = play();
    let action = "the outputs of a node that wins its second election, and is then deposed";
    check(
        !first.is_empty(),
        action,
        &first,
        "requests for votes (1.2)",
    );

    let action = "the first output that differs when a node of 7 is elected and deposed again";
    let rule = "The same calls give the same outputs, in the same order. (1.5)";
    for _ in 0..5 {
        for (earlier, later) in first.iter().zip(play()) {
            check_text(action, format!("{later:?}"), format!("{earlier:?}"), rule);
        }
    }
}
