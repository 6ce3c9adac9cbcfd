//! Scenarios of `gaps` that check how a leader answers requests for changes.

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use tokio::time::sleep;

use super::check;
use super::leading::{After, Call, READER, compare_leaders};
use super::nodes::{CHANGES, CRASH_SEED, FOLLOWER, LEADER, Nodes, PATIENCE, split_id};

const LAST_CHANGE: u64 = 120;
const KEPT_CHANGES: u64 = 50;

/// Starts a leader that makes [`LAST_CHANGE`] changes and keeps the last [`KEPT_CHANGES`]. Returns
/// it with the name of its feed.
pub(super) async fn start_with_trimmed_outbox() -> (Nodes, String) {
    let mut nodes = Nodes::new(1);
    nodes.put_all(0..1).await;
    let (_, first) = nodes.get(LEADER, CHANGES).await;
    let first = first["changes"][0]["id"].as_str().unwrap_or_default();
    let (feed, _) = first.rsplit_once('-').unwrap_or_default();

    nodes.plan(|plan| plan.outbox_limit = KEPT_CHANGES);
    nodes.restart(LEADER, CRASH_SEED);
    nodes.put_all(1..LAST_CHANGE).await;
    (nodes, feed.to_owned())
}

pub(super) async fn unknown_positions_are_refused(nodes: &Nodes, feed: &str) {
    for after in [
        format!("{feed}0-{:020}", 100),
        format!("other-{LAST_CHANGE:020}"),
        format!("other-{:020}", 0),
    ] {
        let (status, _) = nodes.get(LEADER, &format!("{CHANGES}&after={after}")).await;
        let action = format!(
            "the status for the position {after}, at a leader with {LAST_CHANGE} changes in the \
             feed {feed}"
        );
        // Any refusal skips nothing. The comparison with the reference checks that it is 410.
        check(
            status != 200,
            &action,
            &status,
            "a refusal (410), because that position does not belong to the leader's history (1.7)",
        );
    }
}

/// No follower can have such a position, so a leader that accepts it makes none skip a change.
pub(super) async fn a_position_in_the_future_is_refused() {
    let (nodes, feed) = start_with_trimmed_outbox().await;
    let path = format!("{CHANGES}&after={feed}-{:020}", LAST_CHANGE + 1);
    testbed::check_eq(
        &format!("the status of GET {path} at a leader with {LAST_CHANGE} changes"),
        nodes.get(LEADER, &path).await.0,
        410,
        "A leader answers 410 to a position that does not belong to its history. (1.7)",
    );
}

/// Tries positions on both sides of the oldest change that the outbox keeps.
pub(super) async fn no_answer_skips_a_change(nodes: &Nodes, feed: &str) {
    for after in LAST_CHANGE - KEPT_CHANGES - 10..=LAST_CHANGE {
        let path = format!("{CHANGES}&after={feed}-{after:020}");
        let (status, answer) = nodes.get(LEADER, &path).await;
        let next = answer["changes"][0]["id"].as_str().unwrap_or_default();
        let is_right = match status {
            200 if after == LAST_CHANGE => next.is_empty(),
            200 => split_id(next) == Some((feed, after as usize + 1)),
            // A refusal skips nothing. The comparison with the reference checks when it is 410.
            _ => after < LAST_CHANGE,
        };
        let action = format!(
            "(status, first change) of GET {path} at a leader that keeps the last {KEPT_CHANGES} \
             of {LAST_CHANGE} changes"
        );
        let rule = "an answer that begins with the next change, or 410 if that change has been \
            dropped (1.4)";
        check(is_right, &action, &(status, next), rule);
    }
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let after = prop_oneof![
        2 => Just(After::Nothing),
        6 => (0..12_u64).prop_map(After::BeforeLast),
        1 => (90..260_u64).prop_map(After::BeforeLast),
        1 => Just(After::OtherFeed),
    ];
    let limit = select(vec![100, 1, 7, 100, 5_000]);
    let call = prop_oneof![
        4 => select(vec![1, 2, 5, 130]).prop_map(Call::Put),
        3 => (0..5_u64).prop_map(Call::Replace),
        2 => (0..5_u64).prop_map(Call::Delete),
        1 => Just(Call::PutCustomer),
        9 => (after, limit).prop_map(|(after, limit)| Call::GetChanges {
            after,
            limit,
            follower: READER,
        }),
        2 => Just(Call::GetCopy),
        1 => any::<u64>().prop_map(|seed| Call::Restart { seed }),
        // The long waits overflow an age that is kept in 32 bits of microseconds or milliseconds.
        1 => select(vec![1, 19, 4_300, 5_000_000]).prop_map(|seconds| Call::Wait { seconds }),
    ];
    vec(call, 1..30)
}

pub(super) fn answers_match_the_reference() {
    for outbox_limit in [4, 10, 1, 1 << 40] {
        testbed::compare(&format!("gaps {outbox_limit}"), 6, calls, move |calls| {
            compare_leaders(calls, outbox_limit, &[])
        });
    }
}

/// The margins allow for a leader that trims its outbox in batches, or on a timer.
pub(super) async fn the_outbox_does_not_grow_forever() {
    let mut nodes = Nodes::with_outbox_limit(10);
    nodes.kill(FOLLOWER);
    nodes.put_all(0..1_100).await;
    sleep(PATIENCE).await;

    let (status, _) = nodes.get(LEADER, CHANGES).await;
    testbed::check_eq(
        "the status of a request for the first of 1,100 changes, at a leader with \
         `with_outbox_limit(10)`",
        status,
        410,
        "The leader keeps only as many changes as `with_outbox_limit` sets, and answers 410 to a \
         follower that needs older ones. (1.4)",
    );
}
