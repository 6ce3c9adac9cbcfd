//! Criterion "gaps": a follower whose next changes are gone gets a snapshot, which the route calls a copy.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use axum::Router;
use axum::routing::get;
use http::{StatusCode, Uri};
use testbed::lock;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, edge, prop_oneof, select, vec};
use tokio::time::{Duration, sleep};

use super::following::{Answer, Call, Following};
use super::leading::{self, After, compare_leaders};
use super::nodes::{CHANGES, Customer, Nodes, position_in, pretend_to_lead};
use super::sides::SubmittedNode;
use super::{BrokenRule, check, until_broken};

async fn put_customer(nodes: &Nodes) {
    let leader = nodes.machines.node(0).expect("it runs").db.clone();
    let name = "Ada".to_owned();
    let put = leader.collection().put(Customer { name }).await;
    check(
        put.is_ok(),
        "put of a customer at the leader",
        &put,
        "Ok, because the leader's disk works",
    );
}

async fn check_follower_has_customer(nodes: &Nodes) {
    let follower = nodes.machines.node(1).expect("it runs").db.clone();
    let ada = follower.collection::<Customer>().get("Ada").await;
    let done = "get() of the customer after the follower has registered the collection";
    check(
        matches!(ada, Ok(Some(_))),
        done,
        &ada,
        "the customer, because no change may be skipped (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn who_was_away_for_too_long_gets_a_copy() {
    let mut nodes = Nodes::new(2);
    nodes.plan(|plan| plan.outbox_limit = 50);
    nodes.restart(0, 0);
    for round in 0..2 {
        nodes.put_all(round * 300..round * 300 + 20).await;
        nodes.until_equal(1, 0..600).await;
        nodes.machines.kill(1, 0);
        nodes.put_all(round * 300 + 20..round * 300 + 200).await;
        // Deletes are replicated too, even those that are no longer in the outbox.
        for id in round * 300..round * 300 + 10 {
            nodes.delete(id).await;
        }
        nodes.put_all(round * 300 + 200..round * 300 + 260).await;
        let delay = Duration::from_millis(100);
        nodes.machines.network().delay(delay..delay);
        nodes.machines.start(1);
        // Writes while the snapshot is created and sent.
        for id in round * 300 + 260..round * 300 + 290 {
            nodes.put_all(id..id + 1).await;
            sleep(Duration::from_millis(20)).await;
        }
        nodes.until_equal(1, 0..600).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_answers_without_a_gap_or_says_that_there_is_one() {
    let mut nodes = Nodes::new(1);
    nodes.put_all(0..1).await;
    let (_, first) = nodes.get(0, CHANGES).await;
    let first = first["changes"][0]["id"].as_str().unwrap_or_default();
    let (feed, _) = first.rsplit_once('-').unwrap_or_default();
    nodes.plan(|plan| plan.outbox_limit = 50);
    nodes.restart(0, 0);
    nodes.put_all(1..120).await;
    // Whether its number fits or not, a position that this leader never had needs a snapshot.
    for after in [
        format!("{feed}-{:020}", 121),
        format!("{feed}0-{:020}", 100),
        format!("other-{:020}", 120),
        format!("other-{:020}", 0),
    ] {
        let status = nodes.get(0, &format!("{CHANGES}&after={after}")).await.0;
        let done = format!(
            "the status for the position {after}, at a leader with 120 changes in the feed {feed}"
        );
        check(
            status != 200,
            &done,
            &status,
            "410, because that position does not belong to the leader's history (1.7)",
        );
    }
    for after in 60..=120_u64 {
        let path = format!("{CHANGES}&after={feed}-{after:020}");
        let (status, answer) = nodes.get(0, &path).await;
        let next = answer["changes"][0]["id"].as_str().unwrap_or_default();
        let right = match status {
            // An early 410 skips nothing. The comparison with the reference checks the limit.
            410 => after < 120,
            200 if after == 120 => next.is_empty(),
            200 => next == format!("{feed}-{:020}", after + 1),
            _ => false,
        };
        let done = format!(
            "(status, first change) of GET {path} at a leader that keeps the last 50 of 120 changes"
        );
        let rule = "an answer that begins with the next change, or 410 if that change has been dropped (1.4)";
        check(right, &done, &(status, next), rule);
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_keeps_no_changes_counts_on_after_a_restart() {
    let mut nodes = Nodes::new(2);
    nodes.plan(|plan| plan.outbox_limit = 0);
    nodes.restart(0, 0);
    nodes.put_all(0..5).await;
    nodes.until_equal(1, 0..5).await;
    nodes.machines.kill(1, 0);
    nodes.restart(0, 0);
    // As many as before the restart.
    nodes.put_all(5..10).await;
    nodes.machines.start(1);
    sleep(Duration::from_secs(10)).await;
    let found: Vec<_> = nodes.orders(1, 0..10).await.into_keys().collect();
    check(
        found.iter().copied().eq(0..10),
        "orders of a follower that was away while a leader with `with_outbox_limit(0)` restarted and accepted 5 more",
        &found,
        "all 10 orders, because no change may be skipped (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn an_unknown_collection_stops_a_follower() {
    let mut nodes = Nodes::new(2);
    nodes.plan(|plan| plan.customers = false);
    nodes.restart(1, 0);
    nodes.put_all(0..3).await;
    let leader = nodes.machines.node(0).expect("it runs").db.clone();
    let name = "Ada".to_owned();
    let put = leader.collection().put(Customer { name }).await;
    check(
        put.is_ok(),
        "put of a customer at the leader",
        &put,
        "Ok, because the leader has registered that collection",
    );
    nodes.put_all(3..6).await;
    sleep(testbed::LONG).await;
    let found: Vec<_> = nodes.orders(1, 0..6).await.into_keys().collect();
    let state = nodes.state(1).await;
    let done = "orders of a follower that has not registered the collection of the fourth change";
    check(
        found == [0, 1, 2],
        done,
        &found,
        "[0, 1, 2], because the follower must stop right before that change (1.4)",
    );
    let told = state.last_error.as_deref().unwrap_or_default();
    check(
        told.starts_with("apply_failed"),
        "state of that follower",
        &state,
        "a last_error of the kind apply_failed",
    );

    nodes.plan(|plan| plan.customers = true);
    nodes.restart(1, 0);
    nodes.until_equal(1, 0..6).await;
    check_follower_has_customer(&nodes).await;
    let applied = nodes.state(1).await.changes_applied;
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
    nodes.machines.kill(0, 0);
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
        nodes.machines.burn(1);
        nodes.machines.start(1);
        sleep(Duration::from_secs(200)).await;
        let strange = nodes.get(1, "/collections/orders/1").await;
        let next = nodes.get(1, "/collections/orders/2").await;
        let done = format!(
            "the statuses of GET of orders 1 and 2 at a follower that cannot read order 1 in {source}"
        );
        check(
            strange.0 != 404 || next.0 == 404,
            &done,
            &(strange.0, next.0),
            "both orders or neither, because a follower must not skip a record that it cannot read (1.4)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_copy_replaces_collections_that_are_empty_now() {
    let mut nodes = Nodes::new(2);
    nodes.plan(|plan| plan.outbox_limit = 20);
    nodes.restart(0, 0);
    put_customer(&nodes).await;
    nodes.put_all(0..5).await;
    nodes.until_equal(1, 0..5).await;
    nodes.machines.kill(1, 0);
    let leader = nodes.machines.node(0).expect("it runs").db.clone();
    let deleted = leader.collection::<Customer>().delete("Ada").await;
    check(
        deleted.is_ok(),
        "delete of the customer at the leader",
        &deleted,
        "Ok, because the leader's disk works",
    );
    nodes.put_all(5..50).await;
    nodes.machines.start(1);
    nodes.until_equal(1, 0..50).await;
    let follower = nodes.machines.node(1).expect("it runs").db.clone();
    let ada = follower.collection::<Customer>().get("Ada").await;
    let done = "get() of the only customer, deleted before the follower got a snapshot";
    check(
        matches!(ada, Ok(None)),
        done,
        &ada,
        "Ok(None), because a snapshot replaces all of the follower's records (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn half_a_copy_is_thrown_away() {
    let mut nodes = Nodes::new(2);
    nodes.put_all(0..5).await;
    nodes.until_equal(1, 0..5).await;
    nodes.machines.kill(0, 0);
    let is_whole = Arc::new(AtomicBool::new(false));
    let whole = is_whole.clone();
    let attempts = Arc::new(AtomicUsize::new(0));
    let record = r#"{"collection": "orders", "key": "7", "value": {"id": 7, "item": "tea"}}"#;
    let end = r#"{"position": "abc-00000000000000000007"}"#;
    let copy = async move || match whole.load(Ordering::Relaxed) {
        true => format!("{record}\n{end}\n"),
        false => match attempts.fetch_add(1, Ordering::Relaxed) % 4 {
            0 => format!("{record}\n"),
            1 => format!("{record}\n{}\n{end}\n", &record[..30]),
            2 => String::new(),
            _ => format!("{record}\n{}", &end[..30]),
        },
    };
    let changes = async |uri: Uri| {
        let has_copy = position_in(&uri).is_some_and(|after| after == "abc-00000000000000000007");
        let nothing = r#"{"changes": [], "more": false}"#;
        if has_copy {
            (StatusCode::OK, nothing)
        } else {
            (StatusCode::GONE, "")
        }
    };
    let router = Router::new()
        .route("/replication/changes", get(changes))
        .route("/replication/copy", get(copy));
    let _leader = pretend_to_lead(&nodes, router);
    sleep(Duration::from_secs(20)).await;
    let found: Vec<_> = nodes.orders(1, 0..10).await.into_keys().collect();
    let done = "orders of a follower whose leader sends snapshots without their last line, or with a torn line";
    check(
        found == [0, 1, 2, 3, 4],
        done,
        &found,
        "[0, 1, 2, 3, 4], because such a snapshot is incomplete, so the follower must keep its records (1.4)",
    );
    is_whole.store(true, Ordering::Relaxed);
    let snapshot = [(7, "tea".to_owned())].into();
    let rule = "A complete snapshot must replace all of the follower's records. (1.4)";
    nodes.until_has(1, 0..10, &snapshot, rule).await;
}

#[tokio::test(start_paused = true)]
async fn a_copy_with_an_unknown_collection_stops_a_follower_too() {
    let mut nodes = Nodes::new(2);
    nodes.plan(|plan| {
        plan.outbox_limit = 20;
        plan.customers = false;
    });
    nodes.machines.kill(1, 0);
    nodes.restart(0, 0);
    put_customer(&nodes).await;
    nodes.put_all(0..50).await;
    nodes.machines.start(1);
    sleep(Duration::from_secs(10)).await;
    let state = nodes.state(1).await;
    let told = state.last_error.as_deref().unwrap_or_default();
    let done = "state of a follower that has not registered all collections of a snapshot";
    check(
        told.starts_with("apply_failed"),
        done,
        &state,
        "a last_error of the kind apply_failed",
    );
    nodes.plan(|plan| plan.customers = true);
    nodes.restart(1, 0);
    nodes.until_equal(1, 0..50).await;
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
        // A disk that fails while the follower takes a snapshot.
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

const NO_GAP: &str = "A follower must never skip a change. A complete snapshot must replace all of the follower's data. (1.4)";

#[test]
fn a_follower_skips_no_change() {
    testbed::compare("a_follower_skips_no_change", 18, events, |calls| {
        // At first the collection of customers is unknown.
        let mut follower = Following::<SubmittedNode>::new(false);
        let first = [Call::Put(3), Call::Requests(2)];
        first.iter().for_each(|call| follower.happen(call));
        let found = follower.look(|_| true).0.len();
        check(
            found == 3,
            "records of a follower after 3 changes",
            &found,
            "3",
        );
        let mut had = (0, 3);
        let calls: Vec<_> = calls.iter().map(Some).chain([None]).collect();
        until_broken(&calls, |call| {
            let records = match call {
                Some(call) => {
                    follower.happen(call);
                    follower.look_closely().0
                }
                None => follower.recover(Duration::from_secs(150)),
            };
            let script = lock(&follower.script);
            let positions = script.positions(&records);
            let is_right = match call {
                Some(_) => positions.iter().any(|position| *position >= had),
                None => records == script.records(),
            };
            if let Some(now) = positions
                .into_iter()
                .find(|position| *position >= had)
                .filter(|_| is_right)
            {
                had = now;
                return Ok(());
            }
            let right = script.records();
            let missing: Vec<_> = right
                .keys()
                .filter(|place| !records.contains_key(*place))
                .collect();
            Err(BrokenRule {
                what: match call {
                    Some(_) => "what the follower has".to_owned(),
                    None => "what the follower has 150 s after all faults have ended".to_owned(),
                },
                found: format!(
                    "{} records ({} of the leader's are missing, {} are not the leader's)",
                    records.len(),
                    missing.len(),
                    records.len() + missing.len() - right.len()
                ),
                expected: match call {
                    Some(_) => {
                        "the records that a leader had after one of its changes, and not an older state than the \
                         follower had before"
                            .to_owned()
                    }
                    None => format!("the {} records of the leader", right.len()),
                },
                rule: NO_GAP,
            })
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
        1 => select(vec![1, 19, 4_300, 5_000_000]).prop_map(|seconds| Call::Wait { seconds }),
    ];
    vec(call, 1..30)
}

#[test]
fn a_leader_answers_followers_as_that_of_the_reference_does() {
    testbed::compare("gaps", 18, calls, |calls| {
        let limit = [4, 10, 1, 1 << 40][calls.len() % 4];
        compare_leaders(calls, limit, &[])
    });
}

#[tokio::test(start_paused = true)]
async fn any_key_and_any_size_reach_a_follower() {
    let names = [
        &edge::TEXTS[..],
        &["position", "null", "1", "%41", "\u{2028}"],
    ]
    .concat();
    for (outbox_limit, count, way) in [
        (1_000, 4, "as changes"),
        (0, testbed::MANY as u64, "in a snapshot"),
    ] {
        let mut nodes = Nodes::new(2);
        nodes.plan(|plan| plan.outbox_limit = outbox_limit);
        nodes.restart(0, 0);
        nodes.put_all(0..count).await;
        nodes
            .put(
                0,
                0,
                &"x".repeat(if count == 4 { 1_100_000 } else { 70_000 }),
            )
            .await;
        nodes.put(0, u64::MAX - 1, "").await;
        let db = |node| nodes.machines.node(node).expect("it runs").db.clone();
        let (leader, follower) = (db(0), db(1));
        for name in &names {
            let _ = leader
                .collection()
                .put(Customer {
                    name: (*name).to_owned(),
                })
                .await;
        }
        let _ = leader.collection::<Customer>().delete("a").await;
        nodes.delete(1).await;
        sleep(Duration::from_secs(5)).await;
        nodes.until_equal(1, 0..count).await;
        nodes.until_equal(1, u64::MAX - 1..u64::MAX).await;
        for name in &names {
            let found = follower.collection::<Customer>().get(name).await;
            let right = (*name != "a").then(|| Customer {
                name: (*name).to_owned(),
            });
            let done = format!(
                "get({name:?}) at a follower that got the customers {way}, of whom \"a\" was deleted"
            );
            testbed::check_eq(&done, found, Ok(right), NO_GAP);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_delete_in_an_unknown_collection_and_an_empty_snapshot_count() {
    let mut nodes = Nodes::new(2);
    put_customer(&nodes).await;
    nodes.put_all(0..1).await;
    nodes.until_equal(1, 0..1).await;
    let db = |nodes: &Nodes, node| nodes.machines.node(node).expect("it runs").db.clone();
    for (outbox_limit, way) in [
        (100, "while the collection was not registered"),
        (0, "in a snapshot without records"),
    ] {
        put_customer(&nodes).await;
        sleep(Duration::from_secs(5)).await;
        nodes.plan(|plan| (plan.customers, plan.outbox_limit) = (outbox_limit == 0, outbox_limit));
        (0..2).for_each(|node| nodes.restart(node, 0));
        let _ = db(&nodes, 0).collection::<Customer>().delete("Ada").await;
        if outbox_limit == 0 {
            nodes.delete(0).await;
        }
        sleep(Duration::from_secs(5)).await;
        nodes.plan(|plan| plan.customers = true);
        nodes.restart(1, 0);
        sleep(Duration::from_secs(5)).await;
        let done = format!("get() of a customer whose delete came {way}");
        testbed::check_eq(
            &done,
            db(&nodes, 1).collection::<Customer>().get("Ada").await,
            Ok(None),
            NO_GAP,
        );
    }
}
