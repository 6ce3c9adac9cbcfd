//! Criterion "gaps": a follower whose next changes are gone gets a snapshot, which the route calls
//! a copy.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use axum::Router;
use axum::routing::get;
use http::{StatusCode, Uri};
use testbed::lock;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, edge, prop_oneof, select, vec};
use tokio::time::{Duration, sleep};

use super::Run as _;
use super::following::{Answer, Call, Following, Records};
use super::leading::{self, After, compare_leaders};
use super::nodes::{
    CHANGES, CRASH_SEED, Customer, FOLLOWER, LEADER, NO_CHANGES, Nodes, PATIENCE, position_in,
    pretend_to_lead,
};
use super::sides::SubmittedNode;
use super::{BrokenRule, Step, check, then_recovery, until_broken};

const NO_GAP: &str = "A follower must never skip a change. A complete snapshot must replace all of \
    the follower's data. (1.4)";

/// Restarts the follower with the collection of customers registered.
fn register_customers(nodes: &mut Nodes) {
    nodes.plan(|plan| plan.customers = true);
    nodes.restart(FOLLOWER, CRASH_SEED);
}

async fn check_follower_has_customer(nodes: &Nodes) {
    let ada = nodes.customers(FOLLOWER).get("Ada").await;
    let action = "get() of the customer after the follower has registered the collection";
    check(
        matches!(ada, Ok(Some(_))),
        action,
        &ada,
        "the customer, because no change may be skipped (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn who_was_away_for_too_long_gets_a_copy() {
    let mut nodes = Nodes::with_outbox_limit(50);
    // The second round shows that a follower can take another snapshot.
    for first in [0, 300] {
        nodes.put_all(first..first + 20).await;
        nodes.until_equal(FOLLOWER, 0..600).await;

        // While the follower is down, these deletes enter the outbox and are trimmed from it.
        nodes.kill(FOLLOWER);
        nodes.put_all(first + 20..first + 200).await;
        for id in first..first + 10 {
            nodes.delete(id).await;
        }
        nodes.put_all(first + 200..first + 260).await;

        // The leader keeps writing while the snapshot is created and sent.
        let delay = Duration::from_millis(100);
        nodes.machines.network().delay(delay..delay);
        nodes.machines.start(FOLLOWER);
        for id in first + 260..first + 290 {
            nodes.put_all(id..id + 1).await;
            sleep(Duration::from_millis(20)).await;
        }
        nodes.until_equal(FOLLOWER, 0..600).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_answers_without_a_gap_or_says_that_there_is_one() {
    let mut nodes = Nodes::new(1);
    nodes.put_all(0..1).await;
    let (_, first) = nodes.get(LEADER, CHANGES).await;
    let first = first["changes"][0]["id"].as_str().unwrap_or_default();
    let (feed, _) = first.rsplit_once('-').unwrap_or_default();
    nodes.plan(|plan| plan.outbox_limit = 50);
    nodes.restart(LEADER, CRASH_SEED);
    nodes.put_all(1..LAST_CHANGE).await;

    unknown_positions_are_refused(&nodes, feed).await;
    no_answer_skips_a_change(&nodes, feed).await;
}

const LAST_CHANGE: u64 = 120;

async fn unknown_positions_are_refused(nodes: &Nodes, feed: &str) {
    for after in [
        format!("{feed}-{:020}", LAST_CHANGE + 1),
        format!("{feed}0-{:020}", 100),
        format!("other-{LAST_CHANGE:020}"),
        format!("other-{:020}", 0),
    ] {
        let (status, _) = nodes.get(LEADER, &format!("{CHANGES}&after={after}")).await;
        let action = format!(
            "the status for the position {after}, at a leader with 120 changes in the feed {feed}"
        );
        check(
            status != 200,
            &action,
            &status,
            "410, because that position does not belong to the leader's history (1.7)",
        );
    }
}

/// Tries positions on both sides of the oldest change that the outbox keeps.
async fn no_answer_skips_a_change(nodes: &Nodes, feed: &str) {
    for after in 60..=LAST_CHANGE {
        let path = format!("{CHANGES}&after={feed}-{after:020}");
        let (status, answer) = nodes.get(LEADER, &path).await;
        let next = answer["changes"][0]["id"].as_str().unwrap_or_default();
        let is_right = match status {
            // An early 410 skips nothing. The comparison with the reference checks the limit.
            410 => after < LAST_CHANGE,
            200 if after == LAST_CHANGE => next.is_empty(),
            200 => next == format!("{feed}-{:020}", after + 1),
            _ => false,
        };
        let action = format!(
            "(status, first change) of GET {path} at a leader that keeps the last 50 of 120 changes"
        );
        let rule = "an answer that begins with the next change, or 410 if that change has been \
            dropped (1.4)";
        check(is_right, &action, &(status, next), rule);
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_keeps_no_changes_counts_on_after_a_restart() {
    let mut nodes = Nodes::with_outbox_limit(0);
    nodes.put_all(0..5).await;
    nodes.until_equal(FOLLOWER, 0..5).await;

    nodes.kill(FOLLOWER);
    nodes.restart(LEADER, CRASH_SEED);
    // A leader that counted from 1 again would now reach exactly the follower's position.
    nodes.put_all(5..10).await;
    nodes.machines.start(FOLLOWER);
    sleep(Duration::from_secs(10)).await;
    let found: Vec<_> = nodes.orders(FOLLOWER, 0..10).await.into_keys().collect();
    check(
        found.iter().copied().eq(0..10),
        "orders of a follower that was away while a leader with `with_outbox_limit(0)` restarted \
         and accepted 5 more",
        &found,
        "all 10 orders, because no change may be skipped (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn an_unknown_collection_stops_a_follower() {
    let mut nodes = Nodes::with_unregistered_change().await;
    sleep(testbed::LONG).await;

    // Stopping too early, or with the wrong error, skips nothing. `asking` checks for those
    // mistakes.
    let later: Vec<_> = nodes.orders(FOLLOWER, 3..6).await.into_keys().collect();
    check(
        later.is_empty(),
        "the orders that a follower has from after a change whose collection it has not registered",
        &later,
        "none, because the follower must stop before that change (1.4)",
    );

    register_customers(&mut nodes);
    nodes.until_equal(FOLLOWER, 0..6).await;
    check_follower_has_customer(&nodes).await;
    let applied = nodes.state(FOLLOWER).await.changes_applied;
    check(
        applied == 7,
        "changes_applied of the follower",
        &applied,
        "7, because the leader made 7 changes (1.3)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_record_that_cannot_be_read_is_not_skipped() {
    let mut nodes = Nodes::new(2);
    nodes.kill(LEADER);
    // A newer leader, whose items are no longer strings.
    let changes = async || {
        r#"{"changes": [
            {"id": "abc-00000000000000000001", "collection": "orders", "key": "1",
             "value": {"id": 1, "item": {"name": "tea"}}, "age_ms": 0},
            {"id": "abc-00000000000000000002", "collection": "orders", "key": "2",
             "value": {"id": 2, "item": "tea"}, "age_ms": 0}
        ], "more": false}"#
    };
    let copy = async || {
        r#"{"collection": "orders", "key": "1", "value": {"id": 1, "item": {"name": "tea"}}}
{"collection": "orders", "key": "2", "value": {"id": 2, "item": "tea"}}
{"position": "abc-00000000000000000002"}
"#
    };
    let gone = async || {
        sleep(Duration::from_secs(1)).await;
        StatusCode::GONE
    };

    for (route, source) in [(get(changes), "a change"), (get(gone), "a snapshot")] {
        let router = Router::new()
            .route("/replication/changes", route)
            .route("/replication/copy", get(copy));
        let _leader = pretend_to_lead(&nodes, router);
        nodes.machines.burn(FOLLOWER);
        nodes.machines.start(FOLLOWER);
        sleep(Duration::from_secs(200)).await;

        let (unreadable, _) = nodes.get(FOLLOWER, "/collections/orders/1").await;
        let (next, _) = nodes.get(FOLLOWER, "/collections/orders/2").await;
        let action = format!(
            "the statuses of GET of orders 1 and 2 at a follower that cannot read order 1 in \
             {source}"
        );
        check(
            unreadable != 404 || next == 404,
            &action,
            &(unreadable, next),
            "both orders or neither, because a follower must not skip a record that it cannot read \
             (1.4)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_copy_replaces_collections_that_are_empty_now() {
    let mut nodes = Nodes::with_outbox_limit(20);
    nodes.put_customer().await;
    nodes.put_all(0..5).await;
    nodes.until_equal(FOLLOWER, 0..5).await;

    nodes.kill(FOLLOWER);
    let deleted = nodes.customers(LEADER).delete("Ada").await;
    check(
        deleted.is_ok(),
        "delete of the customer at the leader",
        &deleted,
        "Ok, because the leader's disk works",
    );
    nodes.put_all(5..50).await;

    nodes.machines.start(FOLLOWER);
    nodes.until_equal(FOLLOWER, 0..50).await;
    let ada = nodes.customers(FOLLOWER).get("Ada").await;
    let action = "get() of the only customer, deleted before the follower got a snapshot";
    check(
        matches!(ada, Ok(None)),
        action,
        &ada,
        "Ok(None), because a snapshot replaces all of the follower's records (1.4)",
    );
}

/// A leader that demands a snapshot with only order 7, and damages it in various ways until
/// `is_whole` is set.
fn leader_with_torn_snapshots(is_whole: Arc<AtomicBool>) -> Router {
    let record = r#"{"collection": "orders", "key": "7", "value": {"id": 7, "item": "tea"}}"#;
    let end = r#"{"position": "abc-00000000000000000007"}"#;
    let damaged = [
        format!("{record}\n"),
        format!("{record}\n{}\n{end}\n", &record[..30]),
        String::new(),
        format!("{record}\n{}", &end[..30]),
    ];
    let attempts = Arc::new(AtomicUsize::new(0));
    let copy = async move || {
        if is_whole.load(Ordering::Relaxed) {
            return format!("{record}\n{end}\n");
        }
        let attempt = attempts.fetch_add(1, Ordering::Relaxed);
        damaged[attempt % damaged.len()].clone()
    };

    let changes = async |uri: Uri| {
        let has_copy = position_in(&uri).is_some_and(|after| after == "abc-00000000000000000007");
        if has_copy {
            (StatusCode::OK, NO_CHANGES)
        } else {
            (StatusCode::GONE, "")
        }
    };
    Router::new()
        .route("/replication/changes", get(changes))
        .route("/replication/copy", get(copy))
}

#[tokio::test(start_paused = true)]
async fn half_a_copy_is_thrown_away() {
    let mut nodes = Nodes::new(2);
    nodes.put_all(0..5).await;
    nodes.until_equal(FOLLOWER, 0..5).await;

    nodes.kill(LEADER);
    let is_whole = Arc::new(AtomicBool::new(false));
    let _leader = pretend_to_lead(&nodes, leader_with_torn_snapshots(is_whole.clone()));
    sleep(Duration::from_secs(20)).await;
    let found: Vec<_> = nodes.orders(FOLLOWER, 0..10).await.into_keys().collect();
    let action = "orders of a follower whose leader sends snapshots without their last line, or \
        with a torn line";
    check(
        found == [0, 1, 2, 3, 4],
        action,
        &found,
        "[0, 1, 2, 3, 4], because such a snapshot is incomplete, so the follower must keep its \
         records (1.4)",
    );

    is_whole.store(true, Ordering::Relaxed);
    let snapshot = [(7, "tea".to_owned())].into();
    let rule = "A complete snapshot must replace all of the follower's records. (1.4)";
    nodes.until_has(FOLLOWER, 0..10, &snapshot, rule).await;
}

#[tokio::test(start_paused = true)]
async fn a_copy_with_an_unknown_collection_stops_a_follower_too() {
    let mut nodes = Nodes::with_unregistered_snapshot().await;
    sleep(Duration::from_secs(10)).await;

    // Any sign that the follower has stopped will do. `asking` checks the kind of error.
    let state = nodes.state(FOLLOWER).await;
    let orders = nodes.orders(FOLLOWER, 0..50).await;
    check(
        state.last_error.is_some() || orders.is_empty(),
        "state of a follower that has not registered all collections of a snapshot",
        &state,
        "a follower that has stopped with an error, instead of installing the snapshot (1.4)",
    );

    register_customers(&mut nodes);
    nodes.until_equal(FOLLOWER, 0..50).await;
    check_follower_has_customer(&nodes).await;
}

/// What happens to a follower and its leaders.
fn events() -> BoxedStrategy<Vec<Call>> {
    let answers = select(vec![
        Answer::Right,
        Answer::Right,
        Answer::Nothing,
        Answer::HalfCopy,
        Answer::LateCopy(3),
        Answer::Status(500),
        Answer::Text(""),
    ]);
    let call = prop_oneof![
        4 => select(vec![1, 3, 99, 120]).prop_map(Call::Put),
        2 => (1..40_u64).prop_map(Call::Delete),
        1 => Just(Call::PutCustomer),
        1 => Just(Call::DeleteCustomers),
        1 => Just(Call::RegisterCustomers),
        3 => select(vec![0, 1, 5]).prop_map(|kept| Call::Forget { kept }),
        2 => (0..9_usize).prop_map(|lacks| Call::NewLeader { lacks }),
        7 => (1..4_usize).prop_map(Call::Requests),
        3 => answers.prop_map(Call::Answers),
        1 => (1..4_u64).prop_map(Call::DiskFailsAt),
        1 => Just(Call::DiskWorksAgain),
        1 => any::<u64>().prop_map(|seed| Call::Restart { seed }),
    ];
    vec(call, 1..20).prop_map(|mut calls| {
        // Every run ends with a disk that fails while the follower installs a snapshot.
        calls.extend([
            Call::Answers(Answer::Right),
            Call::RegisterCustomers,
            Call::Requests(2),
            Call::DiskFailsAt(2),
            Call::NewLeader { lacks: 0 },
            Call::Requests(3),
        ]);
        calls
    })
}

/// Describes how a follower's records differ from its leader's.
fn describe_difference(records: &Records, leaders: &Records) -> String {
    let missing = leaders
        .keys()
        .filter(|place| !records.contains_key(*place))
        .count();
    let total = records.len();
    let extra = total + missing - leaders.len();
    format!("{total} records ({missing} of the leader's are missing, {extra} are not the leader's)")
}

/// Checks that the follower has the records of some point in history, no earlier than `reached`,
/// and returns that point. See `Script::positions`.
fn check_no_gap(
    follower: &Following<SubmittedNode>,
    reached: (usize, usize),
) -> Result<(usize, usize), BrokenRule> {
    let (records, _) = follower.look_closely();
    let script = lock(&follower.script);
    let positions = script.positions(&records);
    let position = positions.into_iter().find(|position| *position >= reached);
    let expected = "the records that a leader had after one of its changes, and not an older state \
        than the follower had before";
    position.ok_or_else(|| BrokenRule {
        what: "what the follower has".to_owned(),
        found: describe_difference(&records, &script.records()),
        expected: expected.to_owned(),
        rule: NO_GAP,
    })
}

fn check_recovery(follower: &mut Following<SubmittedNode>) -> Result<(), BrokenRule> {
    let records = follower.recover(PATIENCE);
    let leaders = lock(&follower.script).records();
    if records == leaders {
        return Ok(());
    }
    Err(BrokenRule {
        what: "what the follower has 150 s after all faults have ended".to_owned(),
        found: describe_difference(&records, &leaders),
        expected: format!("the {} records of the leader", leaders.len()),
        rule: NO_GAP,
    })
}

#[test]
fn a_follower_skips_no_change() {
    testbed::compare("a_follower_skips_no_change", 18, events, |calls| {
        let registers_customers = false;
        let mut follower = Following::<SubmittedNode>::new(registers_customers);
        follower.happen(&Call::Put(3));
        follower.happen(&Call::Requests(2));
        let (records, _) = follower.look(|_| true);
        let found = records.len();
        check(
            found == 3,
            "records of a follower after 3 changes",
            &found,
            "3",
        );

        // The follower is at the first leader's third change.
        let mut reached = (0, 3);
        until_broken(&then_recovery(calls), |step| match step {
            Step::Call(call) => {
                follower.happen(call);
                reached = check_no_gap(&follower, reached)?;
                Ok(())
            }
            Step::Recover => check_recovery(&mut follower),
        })
    });
}

fn calls() -> BoxedStrategy<Vec<leading::Call>> {
    use leading::Call;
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
            follower: leading::READER,
        }),
        2 => Just(Call::GetCopy),
        1 => any::<u64>().prop_map(|seed| Call::Restart { seed }),
        // The long waits overflow an age that is kept in 32 bits of microseconds or milliseconds.
        1 => select(vec![1, 19, 4_300, 5_000_000]).prop_map(|seconds| Call::Wait { seconds }),
    ];
    vec(call, 1..30)
}

#[test]
fn a_leader_answers_followers_as_that_of_the_reference_does() {
    testbed::compare("gaps", 18, calls, |calls| {
        // The number of calls serves as a random choice of the outbox limit.
        let limit = [4, 10, 1, 1 << 40][calls.len() % 4];
        compare_leaders(calls, limit, &[])
    });
    testbed::paused_runtime!().run(the_outbox_does_not_grow_forever());
}

/// The margins allow for a leader that trims its outbox in batches, or on a timer.
async fn the_outbox_does_not_grow_forever() {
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

#[tokio::test(start_paused = true)]
async fn any_key_and_any_size_reach_a_follower() {
    let nodes = Nodes::with_outbox_limit(1_000);
    nodes.put_all(0..4).await;
    nodes.put(LEADER, 0, &"x".repeat(1_100_000)).await;
    replicate_unusual_keys(nodes, 4, "as changes").await;

    let nodes = Nodes::with_outbox_limit(0);
    let many = testbed::MANY as u64;
    nodes.put_all(0..many).await;
    nodes.put(LEADER, 0, &"x".repeat(70_000)).await;
    replicate_unusual_keys(nodes, many, "in a snapshot").await;
}

/// Adds records with unusual keys to a leader that has `count` orders, and checks that all of its
/// records reach the follower.
async fn replicate_unusual_keys(nodes: Nodes, count: u64, way: &str) {
    // These names could be mistaken for a snapshot's last line, a delete, an order's key, an escape
    // or a line break.
    let misleading = ["position", "null", "1", "%41", "\u{2028}"];
    let names = [&edge::TEXTS[..], &misleading].concat();

    nodes.put(LEADER, u64::MAX - 1, "").await;
    for name in &names {
        let _ = nodes.customers(LEADER).put(Customer::named(name)).await;
    }
    let _ = nodes.customers(LEADER).delete("a").await;
    nodes.delete(1).await;

    sleep(Duration::from_secs(5)).await;
    nodes.until_equal(FOLLOWER, 0..count).await;
    nodes.until_equal(FOLLOWER, u64::MAX - 1..u64::MAX).await;
    for name in &names {
        let found = nodes.customers(FOLLOWER).get(name).await;
        let expected = (*name != "a").then(|| Customer::named(name));
        let action = format!(
            "get({name:?}) at a follower that got the customers {way}, of whom \"a\" was deleted"
        );
        testbed::check_eq(&action, found, Ok(expected), NO_GAP);
    }
}

#[tokio::test(start_paused = true)]
async fn a_delete_in_an_unknown_collection_and_an_empty_snapshot_count() {
    let mut nodes = Nodes::new(2);
    nodes.put_customer().await;
    nodes.put_all(0..1).await;
    nodes.until_equal(FOLLOWER, 0..1).await;

    // The follower has the customer, but no longer registers the collection.
    nodes.put_customer().await;
    sleep(Duration::from_secs(5)).await;
    nodes.plan(|plan| {
        plan.customers = false;
        plan.outbox_limit = 100;
    });
    restart_and_delete_customer(&mut nodes).await;
    check_customer_is_gone(&mut nodes, "while the collection was not registered").await;

    // The leader keeps no changes, and deletes its last two records.
    nodes.put_customer().await;
    sleep(Duration::from_secs(5)).await;
    nodes.plan(|plan| plan.outbox_limit = 0);
    restart_and_delete_customer(&mut nodes).await;
    nodes.delete(0).await;
    check_customer_is_gone(&mut nodes, "in a snapshot without records").await;
}

async fn restart_and_delete_customer(nodes: &mut Nodes) {
    nodes.restart(LEADER, CRASH_SEED);
    nodes.restart(FOLLOWER, CRASH_SEED);
    let _ = nodes.customers(LEADER).delete("Ada").await;
}

async fn check_customer_is_gone(nodes: &mut Nodes, way: &str) {
    sleep(Duration::from_secs(5)).await;
    register_customers(nodes);
    sleep(Duration::from_secs(5)).await;
    let action = format!("get() of a customer whose delete came {way}");
    let found = nodes.customers(FOLLOWER).get("Ada").await;
    testbed::check_eq(&action, found, Ok(None), NO_GAP);
}
