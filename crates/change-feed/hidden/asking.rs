//! Criterion "asking": a follower polls at once while changes are missing, and backs off after failures.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::extract::Query;
use axum::routing::get;
use http::{StatusCode, Uri};
use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use tokio::time::{Duration, Instant, sleep};

use super::check;
use super::following::{Answer, Call, compare_followers};
use super::nodes::{Nodes, position_in, pretend_to_lead};
use crate::ReplicationTiming;

const NOTHING: &str = r#"{"changes": [], "more": false}"#;

#[tokio::test(start_paused = true)]
async fn ten_thousand_changes_follow_at_once() {
    let mut nodes = Nodes::new(2);
    nodes.machines.kill(1, 0);
    nodes.put_all(0..10_000).await;
    let before = nodes.machines.network().requests();
    nodes.machines.start(1);
    // The first request may come at once, or after the poll interval.
    let begun = nodes.until("applied changes at the follower", async |nodes| {
        nodes.state(1).await.changes_applied > 0
    });
    begun.await;
    let took = nodes.until("10,000 applied changes at the follower", async |nodes| {
        nodes.state(1).await.changes_applied == 10_000
    });
    let took = took.await;
    let requests = nodes.machines.network().requests() - before;
    let done = "(time, number of requests) for 10,000 changes";
    check(
        took < Duration::from_secs(1),
        done,
        &(took, requests),
        "less than 1 s, because a follower must ask again at once while the leader has more changes (1.5)",
    );
    check(
        requests >= 100,
        done,
        &(took, requests),
        "at least 100 requests, because an answer contains at most 100 changes (1.5)",
    );
    let (_, more) = nodes
        .get(0, "/replication/changes?limit=5000&follower=test")
        .await;
    let count = more["changes"].as_array().map_or(0, Vec::len);
    let done = "number of changes in the answer to `limit=5000`";
    check(
        (1..=100).contains(&count),
        done,
        &count,
        "1 to 100, because an answer contains at most 100 changes, whatever the request asks for (1.5)",
    );
}

/// A leader that gives these answers in turn (`None`: no answer), and the times of the requests.
fn noting(answers: Vec<Option<StatusCode>>) -> (Router, Arc<Mutex<Vec<Instant>>>) {
    let asked = Arc::new(Mutex::new(Vec::new()));
    let noted = asked.clone();
    let answer = async move || {
        let count = {
            let mut noted = noted.lock().expect("no test panics here");
            noted.push(Instant::now());
            noted.len()
        };
        match answers[(count - 1).min(answers.len() - 1)] {
            Some(status) => (status, NOTHING),
            None => std::future::pending().await,
        }
    };
    (
        Router::new().route("/replication/changes", get(answer)),
        asked,
    )
}

/// The seconds between the requests.
fn waits(asked: &Mutex<Vec<Instant>>) -> Vec<f64> {
    let asked = asked.lock().expect("no test panics here");
    let waits = asked
        .windows(2)
        .map(|pair| (pair[1] - pair[0]).as_secs_f64());
    waits.map(|wait| (wait * 10.0).round() / 10.0).collect()
}

#[tokio::test(start_paused = true)]
async fn a_follower_waits_longer_after_each_failure() {
    let mut nodes = Nodes::new(2);
    nodes.machines.kill(0, 0);
    nodes.machines.kill(1, 0);
    let error = Some(StatusCode::INTERNAL_SERVER_ERROR);
    let well = Some(StatusCode::OK);
    let (router, asked) = noting(vec![
        error, error, error, error, error, error, error, error, well, well, error, error, error,
        well,
    ]);
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.start(1);
    sleep(Duration::from_secs(300)).await;
    let waits = waits(&asked);
    let right = [
        2., 4., 8., 16., 32., 60., 60., 60., 1., 1., 2., 4., 8., 1., 1.,
    ];
    let done =
        "seconds between requests, of which 8 fail, 2 succeed, 3 fail and the others succeed";
    check(
        waits.starts_with(&right),
        done,
        &waits,
        &format!(
            "{right:?}, because the wait doubles after each failure, up to 60 s, and a success resets it (1.5)"
        ),
    );
}

#[tokio::test(start_paused = true)]
async fn a_silent_leader_costs_five_seconds_a_try() {
    let mut nodes = Nodes::new(2);
    nodes.machines.kill(0, 0);
    nodes.machines.kill(1, 0);
    let (router, asked) = noting(vec![None, None, None, Some(StatusCode::OK)]);
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.start(1);
    sleep(Duration::from_millis(6_500)).await;
    let state = nodes.state(1).await;
    let told = state.last_error.as_deref().unwrap_or_default();
    let right = told.starts_with("connection_error") && !state.connected;
    check(
        right,
        "state of a follower 6.5 s after its start, whose first request gets no answer",
        &state,
        "connected: false and a last_error of the kind connection_error",
    );
    sleep(Duration::from_secs(40)).await;
    let waits = waits(&asked);
    let right = [7., 9., 13., 1., 1.];
    let done = "seconds between requests, of which the first 3 get no answer";
    check(
        waits.starts_with(&right),
        done,
        &waits,
        &format!(
            "{right:?}, because a request times out after 5 s, and the wait after it doubles with each failure (1.5)"
        ),
    );
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_may_take_longer_than_a_request() {
    const POSITION: &str = "feed1-00000000000000000007";
    let mut nodes = Nodes::new(2);
    nodes.machines.kill(0, 0);
    nodes.machines.kill(1, 0);
    let has_copied = Arc::new(AtomicBool::new(false));
    let noted = has_copied.clone();
    let changes = async move |uri: Uri| {
        if position_in(&uri).as_deref() != Some(POSITION) {
            return (StatusCode::GONE, "{}");
        }
        noted.store(true, Ordering::Relaxed);
        (StatusCode::OK, NOTHING)
    };
    let copy = async || {
        sleep(Duration::from_secs(30)).await;
        format!("{{\"position\": \"{POSITION}\"}}\n")
    };
    let router = Router::new()
        .route("/replication/changes", get(changes))
        .route("/replication/copy", get(copy));
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.start(1);
    sleep(Duration::from_secs(50)).await;
    check(
        has_copied.load(Ordering::Relaxed),
        "state of a follower after 50 s, whose snapshot takes 30 s",
        &nodes.state(1).await,
        "a follower that has applied the snapshot and asked for the changes after it, because a snapshot times \
         out only after `backoff_max` (1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_id_of_a_follower_can_be_any_text() {
    let mut nodes = Nodes::new(2);
    nodes.put_all(0..5).await;
    nodes.plan(|plan| plan.names = "branch & café #+%41\"\\");
    nodes.restart(1, 0);
    sleep(Duration::from_secs(10)).await;
    let found = nodes.orders(1, 0..5).await.len();
    let state = nodes.state(1).await;
    check(
        found == 5,
        "(orders, state) of the follower whose id has a space, `&`, `é`, `#`, `+`, `%` and a quote, 10 s after its start",
        &(found, state),
        "5 orders, because a node's id can be any text, and the follower must encode it in the URL (1.7)",
    );
    nodes.machines.kill(0, 0);
    let ids = Arc::new(Mutex::new(Vec::new()));
    let noted = ids.clone();
    let changes = async move |Query(mut query): Query<BTreeMap<String, String>>| {
        testbed::lock(&noted).extend(query.remove("follower"));
        NOTHING
    };
    let _leader = pretend_to_lead(
        &nodes,
        Router::new().route("/replication/changes", get(changes)),
    );
    sleep(Duration::from_secs(5)).await;
    let id = testbed::lock(&ids).pop();
    testbed::check_eq(
        "`follower` in its request, decoded",
        id.as_deref(),
        Some("branch & café #+%41\"\\1"),
        "A follower must send its node id, URL-encoded, in the `follower` parameter of its requests. (1.7)",
    );
}

/// Without a change that cannot be applied: whether a follower that has stopped there goes on polling is left open.
fn calls() -> BoxedStrategy<Vec<Call>> {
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

#[test]
fn a_follower_asks_when_that_of_the_reference_does() {
    testbed::compare("asking", 15, calls, compare_followers);
}

#[tokio::test(start_paused = true)]
async fn the_configured_times_hold_through_a_long_outage() {
    let mut nodes = Nodes::new(2);
    (0..2).for_each(|node| nodes.machines.kill(node, 0));
    let [
        follower_poll_interval,
        backoff_base,
        backoff_max,
        request_timeout,
    ] = [300, 700, 9_500, 1_500].map(Duration::from_millis);
    nodes.plan(|plan| {
        plan.timing = ReplicationTiming {
            follower_poll_interval,
            backoff_base,
            backoff_max,
            request_timeout,
        }
    });
    let errors = vec![Some(StatusCode::SERVICE_UNAVAILABLE); 300];
    let (well, gone) = (Some(StatusCode::OK), Some(StatusCode::GONE));
    let (router, asked) = noting([vec![well, None], errors, vec![well, gone]].concat());
    let router = router.route("/replication/copy", get(std::future::pending::<()>));
    let _leader = pretend_to_lead(&nodes, router);
    nodes.machines.start(1);
    sleep(Duration::from_secs(2_900)).await;
    let mut waits = waits(&asked);
    let right = [vec![0.3, 2.2, 1.4, 2.8, 5.6], vec![9.5; 297], vec![0.3]].concat();
    let later = waits.split_off(right.len().min(waits.len()));
    let done = "seconds between requests: a success, no answer, 300 errors, a success";
    testbed::check_items(
        done,
        &waits,
        &right,
        "A follower must use its configured timing. Here the poll interval is 0.3 s, and a request times out \
         after 1.5 s. The wait after a failure starts at 0.7 s and doubles up to 9.5 s. (1.5)",
    );
    let errors = nodes.state(1).await.error_count;
    let is_right = errors > 301 && later.iter().all(|wait| *wait > 10.0);
    let done =
        "(error_count, seconds between requests) a minute later, with snapshots that never come";
    check(
        is_right,
        done,
        &(errors, later),
        "more errors, and waits of over 10 s, because a request for a snapshot times out after `backoff_max` (1.5)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_backs_off_while_snapshots_or_its_disk_fail() {
    let mut nodes = Nodes::new(2);
    sleep(Duration::from_millis(100)).await;
    nodes.put_all(0..150).await;
    nodes.machines.machine(1).store().fill_up(true);
    let mut leader = None;
    for kind in ["apply_failed", "sync_failed"] {
        let before = nodes.machines.network().requests();
        sleep(Duration::from_secs(25)).await;
        let (requests, state) = (
            nodes.machines.network().requests() - before,
            nodes.state(1).await,
        );
        let is_right = requests <= 26
            && state.connected
            && state
                .last_error
                .as_ref()
                .is_some_and(|error| error.starts_with(kind));
        let done = format!(
            "(requests, state) after 25 s {}",
            if leader.is_some() {
                "of snapshots that are refused"
            } else {
                "with a full disk"
            }
        );
        check(
            is_right,
            &done,
            &(requests, state),
            &format!(
                "`connected: true`, a `last_error` of the kind {kind}, and at most 26 requests, because the \
                 follower must back off (1.5)"
            ),
        );
        nodes.machines.kill(0, 0);
        leader = Some(pretend_to_lead(
            &nodes,
            noting(vec![Some(StatusCode::GONE)]).0,
        ));
        nodes.machines.burn(1);
        nodes.machines.start(1);
    }
}
