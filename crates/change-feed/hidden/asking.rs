//! Criterion "asking": a follower polls at once while changes are missing, and backs off after
//! failures.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::Query;
use axum::routing::get;
use http::{StatusCode, Uri};
use testbed::lock;
use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use tokio::time::{Duration, Instant, sleep};

use super::Run as _;
use super::check;
use super::following::{Answer, Call, compare_followers};
use super::nodes::{
    CRASH_SEED, FOLLOWER, LEADER, NO_CHANGES, Nodes, has_error, position_in, pretend_to_lead,
};
use crate::ReplicationTiming;

/// The status with which a fake leader answers a request, or `None` if it stays silent.
type Reply = Option<StatusCode>;

const OK: Reply = Some(StatusCode::OK);
const ERROR: Reply = Some(StatusCode::INTERNAL_SERVER_ERROR);
const UNAVAILABLE: Reply = Some(StatusCode::SERVICE_UNAVAILABLE);
const GONE: Reply = Some(StatusCode::GONE);
const SILENCE: Reply = None;

/// A leader and a follower that are both down, so that a fake leader can take over.
fn stopped_nodes() -> Nodes {
    let mut nodes = Nodes::new(2);
    nodes.kill(LEADER);
    nodes.kill(FOLLOWER);
    nodes
}

fn stopped_nodes_with_own_timing() -> Nodes {
    let nodes = stopped_nodes();
    nodes.plan(|plan| {
        plan.timing = ReplicationTiming {
            follower_poll_interval: Duration::from_millis(300),
            backoff_base: Duration::from_millis(700),
            backoff_max: Duration::from_millis(9_500),
            request_timeout: Duration::from_millis(1_500),
        }
    });
    nodes
}

#[tokio::test(start_paused = true)]
async fn ten_thousand_changes_follow_at_once() {
    let mut nodes = Nodes::new(2);
    nodes.kill(FOLLOWER);
    nodes.put_all(0..10_000).await;
    let before = nodes.machines.network().requests();
    nodes.machines.start(FOLLOWER);

    // The first request may come at once, or after the poll interval.
    let begun = nodes.until("applied changes at the follower", async |nodes| {
        nodes.state(FOLLOWER).await.changes_applied > 0
    });
    begun.await;
    let took = nodes.until("10,000 applied changes at the follower", async |nodes| {
        nodes.state(FOLLOWER).await.changes_applied == 10_000
    });
    let took = took.await;

    let requests = nodes.machines.network().requests() - before;
    let action = "(time, number of requests) for 10,000 changes";
    check(
        took < Duration::from_secs(1),
        action,
        &(took, requests),
        "less than 1 s, because a follower must ask again at once while the leader has more \
         changes (1.5)",
    );
    check(
        requests >= 100,
        action,
        &(took, requests),
        "at least 100 requests, because an answer contains at most 100 changes (1.5)",
    );

    let (_, answer) = nodes
        .get(LEADER, "/replication/changes?limit=5000&follower=test")
        .await;
    let count = answer["changes"].as_array().map_or(0, Vec::len);
    let action = "number of changes in the answer to `limit=5000`";
    check(
        (1..=100).contains(&count),
        action,
        &count,
        "1 to 100, because an answer contains at most 100 changes, whatever the request asks for \
         (1.5)",
    );
}

/// Returns a leader that gives these replies in turn and then repeats the last, and a log of when
/// it was asked.
fn fake_leader(replies: Vec<Reply>) -> (Router, Arc<Mutex<Vec<Instant>>>) {
    let asked = Arc::new(Mutex::new(Vec::new()));
    let log = asked.clone();
    let answer = async move || {
        let index = lock(&log).len().min(replies.len() - 1);
        lock(&log).push(Instant::now());
        match replies[index] {
            Some(status) => (status, NO_CHANGES),
            None => std::future::pending().await,
        }
    };
    let router = Router::new().route("/replication/changes", get(answer));
    (router, asked)
}

/// The seconds between the requests, rounded to tenths.
fn waits(asked: &Mutex<Vec<Instant>>) -> Vec<f64> {
    let asked = lock(asked);
    let waits = asked
        .windows(2)
        .map(|pair| (pair[1] - pair[0]).as_secs_f64());
    waits.map(|wait| (wait * 10.0).round() / 10.0).collect()
}

#[tokio::test(start_paused = true)]
async fn a_follower_waits_longer_after_each_failure() {
    let mut nodes = stopped_nodes();
    let replies = [vec![ERROR; 8], vec![OK; 2], vec![ERROR; 3], vec![OK]].concat();
    let (router, asked) = fake_leader(replies);
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.start(FOLLOWER);

    sleep(Duration::from_secs(300)).await;
    let waits = waits(&asked);
    let expected = [
        2., 4., 8., 16., 32., 60., 60., 60., 1., 1., 2., 4., 8., 1., 1.,
    ];
    let action =
        "seconds between requests, of which 8 fail, 2 succeed, 3 fail and the others succeed";
    check(
        waits.starts_with(&expected),
        action,
        &waits,
        &format!(
            "{expected:?}, because the wait doubles after each failure, up to 60 s, and a success \
             resets it (1.5)"
        ),
    );
}

#[tokio::test(start_paused = true)]
async fn a_silent_leader_costs_five_seconds_a_try() {
    let mut nodes = stopped_nodes();
    let (router, asked) = fake_leader(vec![SILENCE, SILENCE, SILENCE, OK]);
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.start(FOLLOWER);

    sleep(Duration::from_millis(6_500)).await;
    let state = nodes.state(FOLLOWER).await;
    check(
        has_error(&state, "connection_error") && !state.connected,
        "state of a follower 6.5 s after its start, whose first request gets no answer",
        &state,
        "connected: false and a last_error of the kind connection_error",
    );

    sleep(Duration::from_secs(40)).await;
    let waits = waits(&asked);
    let expected = [7., 9., 13., 1., 1.];
    let action = "seconds between requests, of which the first 3 get no answer";
    check(
        waits.starts_with(&expected),
        action,
        &waits,
        &format!(
            "{expected:?}, because a request times out after 5 s, and the wait after it doubles \
             with each failure (1.5)"
        ),
    );
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_may_take_longer_than_a_request() {
    a_slow_snapshot_is_applied().await;
    a_snapshot_times_out_after_the_longest_backoff().await;
}

async fn a_slow_snapshot_is_applied() {
    const POSITION: &str = "feed1-00000000000000000007";

    let mut nodes = stopped_nodes();
    let has_copied = Arc::new(AtomicBool::new(false));
    let noted = has_copied.clone();
    let changes = async move |uri: Uri| {
        if position_in(&uri).as_deref() != Some(POSITION) {
            return (StatusCode::GONE, "{}");
        }
        noted.store(true, Ordering::Relaxed);
        (StatusCode::OK, NO_CHANGES)
    };
    let copy = async || {
        sleep(Duration::from_secs(30)).await;
        format!("{{\"position\": \"{POSITION}\"}}\n")
    };
    let router = Router::new()
        .route("/replication/changes", get(changes))
        .route("/replication/copy", get(copy));
    let _leader = pretend_to_lead(&nodes, router);

    nodes.machines.start(FOLLOWER);
    sleep(Duration::from_secs(50)).await;
    check(
        has_copied.load(Ordering::Relaxed),
        "state of a follower after 50 s, whose snapshot takes 30 s",
        &nodes.state(FOLLOWER).await,
        "a follower that has applied the snapshot and asked for the changes after it, because a \
         snapshot times out only after `backoff_max` (1.5)",
    );
}

async fn a_snapshot_times_out_after_the_longest_backoff() {
    let mut nodes = stopped_nodes_with_own_timing();
    let (router, asked) = fake_leader(vec![GONE]);
    let router = router.route("/replication/copy", get(std::future::pending::<()>));
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.start(FOLLOWER);
    sleep(Duration::from_secs(55)).await;

    let errors = nodes.state(FOLLOWER).await.error_count;
    let waits = waits(&asked);
    check(
        errors > 0 && waits.iter().all(|wait| *wait > 10.0),
        "(error_count, seconds between requests) after 55 s with snapshots that never come",
        &(errors, waits),
        "some errors, and waits of over 10 s, because a request for a snapshot times out after \
         `backoff_max`, which is 9.5 s here (1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_id_of_a_follower_can_be_any_text() {
    const PREFIX: &str = "branch & café #+%41\"\\";

    let mut nodes = Nodes::new(2);
    nodes.put_all(0..5).await;
    nodes.plan(|plan| plan.names = PREFIX);
    nodes.restart(FOLLOWER, CRASH_SEED);
    sleep(Duration::from_secs(10)).await;
    let found = nodes.orders(FOLLOWER, 0..5).await.len();
    let state = nodes.state(FOLLOWER).await;
    check(
        found == 5,
        "(orders, state) of the follower whose id has a space, `&`, `é`, `#`, `+`, `%` and a \
         quote, 10 s after its start",
        &(found, state),
        "5 orders, because a node's id can be any text, and the follower must encode it in the URL \
         (1.7)",
    );

    // A fake leader shows whether the id arrives unchanged.
    nodes.kill(LEADER);
    let ids = Arc::new(Mutex::new(Vec::new()));
    let noted = ids.clone();
    let changes = async move |Query(mut query): Query<BTreeMap<String, String>>| {
        lock(&noted).extend(query.remove("follower"));
        NO_CHANGES
    };
    let _leader = pretend_to_lead(
        &nodes,
        Router::new().route("/replication/changes", get(changes)),
    );
    sleep(Duration::from_secs(5)).await;
    let id = lock(&ids).pop();
    testbed::check_eq(
        "`follower` in its request, decoded",
        id,
        Some(format!("{PREFIX}{FOLLOWER}")),
        "A follower must send its node id, URL-encoded, in the `follower` parameter of its \
         requests. (1.7)",
    );
}

/// Generates no change that the follower cannot apply, because the handout leaves open whether it
/// keeps polling after one.
pub(super) fn calls_with_snapshots() -> BoxedStrategy<Vec<Call>> {
    let answers = prop_oneof![
        6 => Just(Answer::Right),
        2 => select(vec![500, 503, 404, 204]).prop_map(Answer::Status),
        1 => select(vec!["", "{", "[]"]).prop_map(Answer::Text),
        2 => Just(Answer::Nothing),
        1 => select(vec![3, 4]).prop_map(Answer::Late),
        1 => select(vec![20, 50, 50]).prop_map(Answer::LateCopy),
    ];
    let call = prop_oneof![
        4 => select(vec![1, 99, 100, 101, 250]).prop_map(Call::Put),
        1 => Just(Call::Forget { kept: 0 }),
        5 => answers.prop_map(Call::Answers),
        8 => (1..9_usize).prop_map(Call::Requests),
    ];
    vec(call, 1..20)
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let without_gaps = |mut calls: Vec<Call>| {
        calls.retain(|call| !matches!(call, Call::Forget { .. }));
        calls
    };
    calls_with_snapshots().prop_map(without_gaps)
}

#[test]
fn a_follower_asks_when_that_of_the_reference_does() {
    testbed::compare("asking", 15, calls, compare_followers);
}

#[tokio::test(start_paused = true)]
async fn the_configured_times_hold_through_a_long_outage() {
    const ERRORS: usize = 300;

    let mut nodes = stopped_nodes_with_own_timing();
    let replies = [vec![OK, SILENCE], vec![UNAVAILABLE; ERRORS], vec![OK]].concat();
    let (router, asked) = fake_leader(replies);
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.start(FOLLOWER);
    // This is about a minute longer than the errors last.
    sleep(Duration::from_secs(2_900)).await;

    // The second wait includes the timeout, and the backoff is at its maximum from the fourth error
    // on.
    let mut waits = waits(&asked);
    let expected = [
        vec![0.3, 2.2, 1.4, 2.8, 5.6],
        vec![9.5; ERRORS - 3],
        vec![0.3],
    ]
    .concat();
    waits.truncate(expected.len());
    let action = "seconds between requests: a success, no answer, 300 errors, a success";
    testbed::check_items(
        action,
        &waits,
        &expected,
        "A follower must use its configured timing. Here the poll interval is 0.3 s, and a request \
         times out after 1.5 s. The wait after a failure starts at 0.7 s and doubles up to 9.5 s. \
         (1.5)",
    );

    testbed::check_eq(
        "error_count after one request without an answer and 300 errors",
        nodes.state(FOLLOWER).await.error_count,
        1 + ERRORS as u64,
        "`error_count` must be the number of requests that have failed since the node started. \
         (1.2)",
    );
}

#[test]
fn a_follower_backs_off_while_snapshots_or_its_disk_fail() {
    testbed::paused_runtime!().run(async {
        a_full_disk_and_a_refused_snapshot_cause_a_backoff().await;
        an_unregistered_collection_is_reported_as_apply_failed().await;
    });
    testbed::compare("asking", 15, calls_with_snapshots, compare_followers);
}

async fn an_unregistered_collection_is_reported_as_apply_failed() {
    let nodes = Nodes::with_unregistered_change().await;
    check_apply_failed(&nodes, "the fourth change").await;
    let found: Vec<_> = nodes.orders(FOLLOWER, 0..6).await.into_keys().collect();
    check(
        found == [0, 1, 2],
        "orders of a follower that has not registered the collection of the fourth change",
        &found,
        "[0, 1, 2], because the follower must stop right before that change (1.4)",
    );

    let nodes = Nodes::with_unregistered_snapshot().await;
    check_apply_failed(&nodes, "a record in a snapshot").await;
}

async fn check_apply_failed(nodes: &Nodes, unregistered: &str) {
    sleep(Duration::from_secs(10)).await;
    let state = nodes.state(FOLLOWER).await;
    check(
        has_error(&state, "apply_failed"),
        &format!("state of a follower that has not registered the collection of {unregistered}"),
        &state,
        "a last_error of the kind apply_failed (1.4, 1.5)",
    );
}

async fn a_full_disk_and_a_refused_snapshot_cause_a_backoff() {
    let mut nodes = Nodes::new(2);
    sleep(Duration::from_millis(100)).await;
    nodes.put_all(0..150).await;
    nodes.machines.machine(FOLLOWER).store().fill_up(true);
    check_backoff(&nodes, "with a full disk", "apply_failed").await;

    // This leader demands a snapshot, but has no route for it.
    nodes.kill(LEADER);
    let (router, _) = fake_leader(vec![GONE]);
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.burn(FOLLOWER);
    nodes.machines.start(FOLLOWER);
    check_backoff(&nodes, "of snapshots that are refused", "sync_failed").await;
}

/// Checks that the follower reports this `kind` of error, and asks at most once a second.
async fn check_backoff(nodes: &Nodes, situation: &str, kind: &str) {
    let before = nodes.machines.network().requests();
    sleep(Duration::from_secs(25)).await;
    let requests = nodes.machines.network().requests() - before;
    let state = nodes.state(FOLLOWER).await;
    check(
        requests <= 26 && state.connected && has_error(&state, kind),
        &format!("(requests, state) after 25 s {situation}"),
        &(requests, state),
        &format!(
            "`connected: true`, a `last_error` of the kind {kind}, and at most 26 requests, \
             because the follower must back off (1.5)"
        ),
    );
}
