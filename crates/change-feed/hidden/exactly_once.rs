//! Criterion "exactly once": each change is applied, and none twice.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{check_eq, failing_steps, lock};
use tokio::time::{Duration, sleep};

use super::Run as _;
use super::following::{Answer, Call, Following, compare_followers};
use super::nodes::{Nodes, Order};
use super::sides::SubmittedNode;
use super::stores::{Hook, boot, two_machines};
use super::{BrokenRule, check, until_broken};

#[tokio::test(start_paused = true)]
async fn a_leader_that_dies_at_any_commit_has_each_record_with_its_change() {
    for dies_at in 1..10 {
        for seed in 0..2 {
            let mut nodes = Nodes::new(2);
            nodes.machines.machine(0).store().fail_at(dies_at);
            let mut confirmed = Vec::new();
            for id in 0..16 {
                if nodes.put(0, id, "tea").await {
                    confirmed.push(id);
                }
                // Every other order is deleted again; the delete may fail.
                if id % 2 == 1 {
                    let leader = nodes.machines.node(0).expect("the leader runs");
                    drop(
                        leader
                            .db
                            .collection::<Order>()
                            .delete(&id.to_string())
                            .await,
                    );
                    confirmed.retain(|confirmed| *confirmed != id);
                }
            }
            nodes.restart(0, seed);
            let found = nodes.orders(0, 0..16).await;
            let missing: Vec<_> = confirmed
                .iter()
                .filter(|id| !found.contains_key(id))
                .collect();
            let done =
                format!("confirmed orders that are missing after a crash at commit {dies_at}");
            check(
                missing.is_empty(),
                &done,
                &missing,
                "none, because a confirmed write must be durable (1.3)",
            );
            nodes.put_all(100..103).await;
            let right = nodes.orders(0, 0..103).await;
            let rule = format!(
                "A record and its change must be stored in one commit, so that a crash cannot separate them. The \
                 leader crashed at its commit {dies_at}. (1.3)"
            );
            nodes.until_has(1, 0..103, &right, &rule).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn what_the_disk_refuses_is_not_confirmed() {
    let nodes = Nodes::new(1);
    nodes.put_all(1..2).await;
    nodes.machines.machine(0).store().fill_up(true);
    let order = r#"{"id": 2, "item": "tea"}"#;
    for (method, path, body) in [
        (Method::POST, "/collections/orders", order),
        (Method::DELETE, "/collections/orders/1", ""),
    ] {
        let done = format!("{method} {path} while the disk is full");
        let answer = nodes.ask(0, method, path, body).await;
        check(
            answer.0 >= 400,
            &done,
            &answer,
            "an error status such as 503, because nothing was stored (1.3)",
        );
    }
    check(
        !nodes.put(0, 3, "tea").await,
        "put while the disk is full",
        &"success",
        "an error, because nothing was stored (1.3)",
    );
    nodes.machines.machine(0).store().fill_up(false);
    let found: Vec<_> = nodes.orders(0, 0..5).await.into_keys().collect();
    check(
        found == [1],
        "orders once the disk has room again",
        &found,
        "[1], because a write that failed must have no effect (1.3)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_dies_at_any_commit_applies_each_change_once() {
    for dies_at in [1, 2, 3, 4, 101] {
        for seed in 0..2 {
            let mut nodes = Nodes::new(2);
            nodes.machines.kill(1, 0);
            nodes.put_all(0..250).await;
            nodes.machines.start(1);
            // Only now: `build` may commit too.
            nodes.machines.machine(1).store().fail_at(dies_at);
            sleep(Duration::from_secs(2)).await;
            nodes.restart(1, seed);
            let right = nodes.orders(0, 0..250).await;
            let rule = format!(
                "A follower must store a record and its new position in one commit, so that a crash cannot \
                 separate them. It crashed at its commit {dies_at}. (1.3)"
            );
            nodes.until_has(1, 0..250, &right, &rule).await;
            sleep(Duration::from_secs(3)).await;
            let state = nodes.state(1).await;
            let done = format!("changes_applied after 250 changes and a crash at commit {dies_at}");
            let right = state.changes_applied == 250;
            check(
                right,
                &done,
                &state.changes_applied,
                "250, because each change must be counted exactly once (1.3)",
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn killed_in_turn_both_end_with_the_same() {
    let mut nodes = Nodes::new(3);
    let mut id = 0;
    for round in 0..12 {
        let item = format!("round {round}");
        for _ in 0..15 {
            let puts = tokio::join!(nodes.put(0, id, &item), nodes.put(0, id + 1, &item));
            check(
                puts == (true, true),
                "whether two puts at the same time succeeded",
                &puts,
                "(true, true), because the leader's disk works",
            );
            id += 2;
        }
        sleep(Duration::from_millis(round * 130)).await;
        let victim = usize::try_from(round % 3).unwrap_or_default();
        nodes.restart(victim, round);
    }
    for follower in [1, 2] {
        nodes.until_equal(follower, 0..id).await;
        sleep(Duration::from_secs(3)).await;
        let applied = nodes.state(follower).await.changes_applied;
        let done = format!(
            "changes_applied of node {follower} after {id} puts, two at the same time, and 12 kills"
        );
        let expected = format!("{id}, because each change must be counted exactly once (1.3)");
        check(applied == id, &done, &applied, &expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_is_stopped_goes_on_where_it_was() {
    let nodes = Nodes::new(2);
    let follower = nodes.machines.node(1).expect("it runs").manager.clone();
    // Its machine starts it. What `start` does at a node that runs is left open.
    sleep(Duration::from_millis(100)).await;
    follower.stop().await;
    nodes.put_all(0..400).await;
    for millis in [1, 3, 4, 7, 11] {
        let started = follower.clone().start().await;
        check(
            started.is_ok(),
            "start after stop",
            &started,
            "Ok, because a stopped follower can be started again (1.3)",
        );
        sleep(Duration::from_millis(millis)).await;
        follower.stop().await;
        let state = follower.get_state().await;
        let has = nodes.orders(1, 0..400).await.len() as u64;
        let done = "(changes_applied, number of orders) of a follower that was stopped";
        let rule =
            "equal numbers, because the count must be committed together with the records (1.3)";
        check(
            state.changes_applied == has,
            done,
            &(state.changes_applied, has),
            rule,
        );
        sleep(Duration::from_secs(2)).await;
        let later = nodes.orders(1, 0..400).await.len() as u64;
        check(
            later == has,
            "(number of orders at the stop, 2 s later)",
            &(has, later),
            "equal numbers, because a stopped follower must not apply any change (1.3)",
        );
    }
    let started = follower.clone().start().await;
    check(
        started.is_ok(),
        "start after stop",
        &started,
        "Ok, because a stopped follower can be started again (1.3)",
    );
    nodes.until_equal(1, 0..400).await;
    let applied = nodes.state(1).await.changes_applied;
    check(
        applied == 400,
        "changes_applied after the last start",
        &applied,
        "400, because each change must be counted exactly once (1.3)",
    );
}

/// What happens to a follower and its leader.
fn events() -> BoxedStrategy<Vec<Call>> {
    let answers = select(vec![
        Answer::Right,
        Answer::Right,
        Answer::Nothing,
        Answer::Status(500),
    ]);
    let call = prop_oneof![
        4 => (1..130_u64).prop_map(Call::Put),
        5 => (1..4_usize).prop_map(Call::Requests),
        1 => answers.prop_map(Call::Answers),
        3 => (1..6_u64).prop_map(Call::DiskFailsAt),
        3 => any::<u64>().prop_map(|seed| Call::Restart { seed }),
        1 => Just(Call::StopAndStart),
        2 => Just(Call::DiskWorksAgain),
    ];
    vec(call, 1..20)
}

const ONCE: &str = "A follower must store a record and its new position in one commit, so that it applies and counts each \
     change exactly once. (1.3)";

#[test]
fn a_follower_applies_each_change_once() {
    testbed::compare("a_follower_applies_each_change_once", 12, events, |calls| {
        let mut follower = Following::<SubmittedNode>::new(true);
        let first = [Call::Put(1), Call::Requests(2)];
        first.iter().for_each(|call| follower.happen(call));
        let applied = follower.look(|_| true).1.changes_applied;
        check(
            applied == 1,
            "changes_applied after one change",
            &applied,
            "1",
        );
        let calls: Vec<_> = calls.iter().map(Some).chain([None]).collect();
        until_broken(&calls, |call| {
            match call {
                Some(call) => follower.happen(call),
                None => drop(follower.recover(Duration::from_secs(150))),
            }
            let (records, progress) = follower.look_closely();
            let positions = lock(&follower.script).positions(&records);
            let [(_, number)] = positions[..] else {
                // Changes are missing: another rule.
                return Ok(());
            };
            if progress.changes_applied == number as u64 {
                return Ok(());
            }
            Err(BrokenRule {
                what: format!("changes_applied of a follower with the first {number} records"),
                found: progress.changes_applied.to_string(),
                expected: number.to_string(),
                rule: ONCE,
            })
        })
    });
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        4 => select(vec![1, 2, 99, 101, 250]).prop_map(Call::Put),
        2 => (1..9_u64).prop_map(Call::Delete),
        6 => (1..4_usize).prop_map(Call::Requests),
        1 => any::<u64>().prop_map(|seed| Call::Restart { seed }),
        1 => Just(Call::StopAndStart),
        1 => Just(Call::NewLeader { lacks: 0 }), ];
    vec(call, 1..20)
}

#[test]
fn a_follower_has_what_that_of_the_reference_has() {
    testbed::compare("exactly once", 9, calls, compare_followers);
}

#[tokio::test(start_paused = true)]
async fn one_failed_read_or_commit_loses_and_skips_nothing() {
    for (failing, outbox_limit) in [(0, 2), (1, 2), (0, 50), (1, 50)] {
        for step in failing_steps(60) {
            let done = format!(
                "after {step} of the store of node {failing} failed, with an outbox of {outbox_limit}"
            );
            let mut hooks: [Hook; 2] = [Arc::new(|| false), Arc::new(|| false)];
            let is_armed = Arc::new(AtomicBool::new(true));
            let armed = is_armed.clone();
            hooks[failing] = Arc::new(move || armed.load(SeqCst) && step.fails());
            let (mut machines, mut right) = (two_machines(), BTreeSet::new());
            // Both nodes restart before each round. In the last one they have changed roles.
            for (round, leads) in [(0, 0), (1, 0), (2, 1)] {
                let leader = boot(&mut machines[leads], None, outbox_limit, &hooks[leads]).await;
                let follower = boot(
                    &mut machines[1 - leads],
                    Some(leads),
                    outbox_limit,
                    &hooks[1 - leads],
                )
                .await;
                for (id, exists) in [(2 * round, true), (2 * round + 1, true), (round, false)] {
                    if leader.write(id, exists).await {
                        if exists {
                            right.insert(id);
                        } else {
                            right.remove(&id);
                        }
                    }
                }
                let right = Vec::from_iter(right.iter().copied());
                for _ in 0..70 {
                    sleep(Duration::from_millis(1_100)).await;
                    is_armed.store(false, SeqCst);
                    if follower.ids(6).await == right {
                        break;
                    }
                }
                let found = (leader.ids(6).await, follower.ids(6).await);
                let rule = "A confirmed write must reach both the leader and the follower. A write that failed \
                            must have no effect on either node. (1.3)";
                check_eq(
                    &format!("the orders of leader and follower in round {round}, {done}"),
                    found,
                    (right.clone(), right),
                    rule,
                );
                follower.manager.stop().await;
                is_armed.store(true, SeqCst);
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_or_repeated_write_keeps_record_and_change_together() {
    for step in failing_steps(10) {
        let ([mut one, mut other], hook) = (two_machines(), Arc::new(|| false) as Hook);
        let leader = boot(&mut one, None, 100, &hook).await;
        let follower = boot(&mut other, Some(0), 100, &hook).await;
        step.cancel(async { leader.write(0, true).await && leader.write(0, false).await })
            .await;
        for (id, exists) in [
            (1, true),
            (1, true),
            (1, false),
            (1, false),
            (1, true),
            (2, true),
            (2, false),
            (3, false),
        ] {
            let written =
                tokio::time::timeout(Duration::from_secs(60), leader.write(id, exists)).await;
            check(
                written.is_ok(),
                "a write after a cancelled one",
                &written,
                "a write that returns, because a cancelled write must not block later ones (1.3)",
            );
        }
        one.store().fill_up(true);
        let both = tokio::join!(leader.write(4, true), leader.write(5, true));
        check_eq(
            "whether two concurrent puts on a full disk succeed",
            both,
            (false, false),
            "A `put` must return an error if its commit fails. The disk was full, so neither record was stored. (1.3)",
        );
        one.store().fill_up(false);
        leader.write(6, true).await;
        sleep(Duration::from_secs(70)).await;
        let done = format!(
            "the follower's orders after a write that was cancelled at {step}, and repeated puts and deletes"
        );
        let ids = leader.ids(7).await;
        check(
            ids.ends_with(&[1, 6]),
            "the leader's orders",
            &ids,
            "a list that ends with 1 and 6, the orders that were put last (1.3)",
        );
        check_eq(
            &done,
            follower.ids(7).await,
            ids,
            "The leader must store a record and its change in one commit, even if the write is cancelled. \
             Otherwise the follower ends up with different records. (1.3)",
        );
    }
}

#[test]
fn writes_on_two_threads_and_during_snapshots_reach_the_follower() {
    // With a long outbox the follower gets changes. With a short one it gets a snapshot.
    for outbox_limit in [100, 3] {
        // The other threads run while one is about to use the store.
        let slow: Hook = Arc::new(|| {
            std::thread::sleep(Duration::from_micros(300));
            false
        });
        let (runtime, [mut one, mut other]) = (testbed::paused_runtime!(), two_machines());
        let leader = runtime.run(boot(&mut one, None, outbox_limit, &slow));
        let mut copies = Vec::new();
        std::thread::scope(|scope| {
            let leader = &leader;
            let writers = [0..12, 12..24].map(|ids| {
                scope.spawn(move || {
                    testbed::paused_runtime!().run(async {
                        for id in ids {
                            leader.write(id, true).await;
                        }
                    })
                })
            });
            while !writers.iter().all(|writer| writer.is_finished()) {
                let request = http::Request::get("/replication/copy")
                    .body(Default::default())
                    .expect("it is a path");
                copies.extend(runtime.run(other.peers().call(one.address(), request)));
                std::thread::sleep(Duration::from_micros(300));
            }
        });
        for copy in copies {
            let text = String::from_utf8_lossy(copy.body());
            let last: serde_json::Value =
                serde_json::from_str(text.lines().last().unwrap_or_default()).unwrap_or_default();
            let number = last["position"]
                .as_str()
                .and_then(|id| id.rsplit_once('-')?.1.parse::<usize>().ok());
            let records = text.lines().count().saturating_sub(1);
            let done = "(position, records) of a snapshot that was made while other threads put new orders";
            check(
                number <= Some(records),
                done,
                &(number, records),
                "at least as many records as the position says, because a snapshot must include every change up \
                 to its position (1.4)",
            );
        }
        let found = runtime.run(async {
            let follower = boot(&mut other, Some(0), 100, &(Arc::new(|| false) as Hook)).await;
            sleep(Duration::from_secs(5)).await;
            follower.ids(24).await
        });
        check_eq(
            "the follower's orders after two threads have put 12 each",
            found,
            (0..24).collect(),
            "The leader must store each record and its change in one commit, even when several threads write at \
             once. The follower must receive every record. (1.3)",
        );
    }
}
