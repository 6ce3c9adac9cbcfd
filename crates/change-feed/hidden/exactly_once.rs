//! Criterion "exactly once": each change is applied, and none twice.

use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{failing_steps, lock};
use tokio::time::{Duration, sleep};

use super::following::{Answer, Call, Following, compare_followers};
use super::nodes::{FOLLOWER, LEADER, Nodes, PATIENCE};
use super::sides::SubmittedNode;
use super::stores::LONG_OUTBOX;
use super::stores::Write::Delete;
use super::{BrokenRule, Step, check, failed_writes, then_recovery, threaded_writes, until_broken};

#[tokio::test(start_paused = true)]
async fn a_leader_that_dies_at_any_commit_has_each_record_with_its_change() {
    for dies_at in 1..10 {
        for seed in 0..2 {
            let mut nodes = Nodes::new(2);
            nodes.machines.machine(LEADER).store().fail_at(dies_at);
            let mut confirmed = Vec::new();
            for id in 0..16 {
                let is_confirmed = nodes.put(LEADER, id, "tea").await;
                if id % 2 == 1 {
                    // The delete may fail, so the order may or may not exist afterwards.
                    nodes.node(LEADER).perform(Delete(id)).await;
                } else if is_confirmed {
                    confirmed.push(id);
                }
            }

            nodes.restart(LEADER, seed);
            let found = nodes.orders(LEADER, 0..16).await;
            let missing: Vec<_> = confirmed
                .iter()
                .filter(|id| !found.contains_key(id))
                .collect();
            let action =
                format!("confirmed orders that are missing after a crash at commit {dies_at}");
            check(
                missing.is_empty(),
                &action,
                &missing,
                "none, because a confirmed write must be durable (1.3)",
            );

            nodes.put_all(100..103).await;
            let expected = nodes.orders(LEADER, 0..103).await;
            let rule = format!(
                "A record and its change must be stored in one commit, so that a crash cannot \
                 separate them. The leader crashed at its commit {dies_at}. (1.3)"
            );
            nodes.until_has(FOLLOWER, 0..103, &expected, &rule).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn what_the_disk_refuses_is_not_confirmed() {
    let nodes = Nodes::new(1);
    nodes.put_all(1..2).await;
    nodes.machines.machine(LEADER).store().fill_up(true);

    let order = r#"{"id": 2, "item": "tea"}"#;
    for (method, path, body) in [
        (Method::POST, "/collections/orders", order),
        (Method::DELETE, "/collections/orders/1", ""),
    ] {
        let action = format!("{method} {path} while the disk is full");
        let (status, answer) = nodes.ask_if_finished(LEADER, method, path, body).await;
        check(
            !(200..300).contains(&status),
            &action,
            &(status, answer),
            "an error status such as 503, because nothing was stored (1.3)",
        );
    }
    let is_confirmed = nodes.put(LEADER, 3, "tea").await;
    check(
        !is_confirmed,
        "put while the disk is full",
        &"success",
        "an error, because nothing was stored (1.3)",
    );

    nodes.machines.machine(LEADER).store().fill_up(false);
    let found: Vec<_> = nodes.orders(LEADER, 0..5).await.into_keys().collect();
    check(
        found == [1],
        "orders once the disk has room again",
        &found,
        "[1], because a write that failed must have no effect (1.3)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_dies_at_any_commit_applies_each_change_once() {
    // A follower that commits each change separately begins its second batch with commit 101.
    for dies_at in [1, 2, 3, 4, 101] {
        for seed in 0..2 {
            let mut nodes = Nodes::new(2);
            nodes.kill(FOLLOWER);
            nodes.put_all(0..250).await;
            nodes.machines.start(FOLLOWER);
            // The disk fails only after the start, because `build` may commit too.
            nodes.machines.machine(FOLLOWER).store().fail_at(dies_at);
            sleep(Duration::from_secs(2)).await;
            nodes.restart(FOLLOWER, seed);

            let expected = nodes.orders(LEADER, 0..250).await;
            let rule = format!(
                "A follower must store a record and its new position in one commit, so that a \
                 crash cannot separate them. It crashed at its commit {dies_at}. (1.3)"
            );
            nodes.until_has(FOLLOWER, 0..250, &expected, &rule).await;

            sleep(Duration::from_secs(3)).await;
            let state = nodes.state(FOLLOWER).await;
            let action =
                format!("changes_applied after 250 changes and a crash at commit {dies_at}");
            check(
                state.changes_applied == 250,
                &action,
                &state.changes_applied,
                "250, because each change must be counted exactly once (1.3)",
            );
        }
    }
}

/// The leader and its two followers crash in turn, and must end up with the same records.
#[tokio::test(start_paused = true)]
async fn killed_in_turn_both_end_with_the_same() {
    let mut nodes = Nodes::new(3);
    let mut id = 0;
    for round in 0..12 {
        let item = format!("round {round}");
        for _ in 0..15 {
            let puts = tokio::join!(
                nodes.put(LEADER, id, &item),
                nodes.put(LEADER, id + 1, &item)
            );
            check(
                puts == (true, true),
                "whether two puts at the same time succeeded",
                &puts,
                "(true, true), because the leader's disk works",
            );
            id += 2;
        }
        // The growing pause makes each crash hit a different phase of the poll interval.
        sleep(Duration::from_millis(round * 130)).await;
        nodes.restart(round as usize % 3, round);
    }

    for follower in [1, 2] {
        nodes.until_equal(follower, 0..id).await;
        sleep(Duration::from_secs(3)).await;
        let applied = nodes.state(follower).await.changes_applied;
        let action = format!(
            "changes_applied of node {follower} after {id} puts, two at the same time, and 12 kills"
        );
        let expected = format!("{id}, because each change must be counted exactly once (1.3)");
        check(applied == id, &action, &applied, &expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_is_stopped_goes_on_where_it_was() {
    let nodes = Nodes::new(2);
    let follower = nodes.node(FOLLOWER).manager.clone();
    // Let the machine start it first, because the handout leaves open what `start` does at a
    // running node.
    sleep(Duration::from_millis(100)).await;
    follower.stop().await;
    nodes.put_all(0..400).await;
    let start_again = async || {
        let started = follower.clone().start().await;
        check(
            started.is_ok(),
            "start after stop",
            &started,
            "Ok, because a stopped follower can be started again (1.3)",
        );
    };

    // These times stop the follower in the middle of its backlog.
    for millis in [1, 3, 4, 7, 11] {
        start_again().await;
        sleep(Duration::from_millis(millis)).await;
        follower.stop().await;
        let state = follower.get_state().await;
        let has = nodes.orders(FOLLOWER, 0..400).await.len() as u64;
        let action = "(changes_applied, number of orders) of a follower that was stopped";
        let rule =
            "equal numbers, because the count must be committed together with the records (1.3)";
        check(
            state.changes_applied == has,
            action,
            &(state.changes_applied, has),
            rule,
        );

        sleep(Duration::from_secs(2)).await;
        let later = nodes.orders(FOLLOWER, 0..400).await.len() as u64;
        check(
            later == has,
            "(number of orders at the stop, 2 s later)",
            &(has, later),
            "equal numbers, because a stopped follower must not apply any change (1.3)",
        );
    }

    start_again().await;
    nodes.until_equal(FOLLOWER, 0..400).await;
    let applied = nodes.state(FOLLOWER).await.changes_applied;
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

const ONCE: &str = "A follower must store a record and its new position in one commit, so that it \
    applies and counts each change exactly once. (1.3)";

#[test]
fn a_follower_applies_each_change_once() {
    testbed::compare("a_follower_applies_each_change_once", 12, events, |calls| {
        let mut follower = Following::<SubmittedNode>::with_all_collections();
        follower.perform(&Call::Put(1));
        follower.perform(&Call::Requests(2));
        let (_, progress) = follower.read_all();
        let applied = progress.changes_applied;
        check(
            applied == 1,
            "changes_applied after one change",
            &applied,
            "1, because each change must be counted exactly once (1.3)",
        );

        until_broken(&then_recovery(calls), |step| {
            match step {
                Step::Call(call) => follower.perform(call),
                Step::Recover => drop(follower.recover(PATIENCE)),
            }
            check_count(&follower)
        })
    });
}

/// Checks that the follower has counted as many changes as its records reflect.
fn check_count(follower: &Following<SubmittedNode>) -> Result<(), BrokenRule> {
    let (records, progress) = follower.read_while_stopped();
    let positions = lock(&follower.script).positions_with(&records);
    let [position] = positions[..] else {
        // The follower has skipped a change, which the criterion "gaps" reports.
        return Ok(());
    };

    let number = position.changes;
    if progress.changes_applied == number as u64 {
        return Ok(());
    }
    Err(BrokenRule {
        what: format!("changes_applied of a follower with the first {number} records"),
        found: progress.changes_applied.to_string(),
        expected: number.to_string(),
        rule: ONCE,
    })
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        4 => select(vec![1, 2, 99, 101, 250]).prop_map(Call::Put),
        2 => (1..9_u64).prop_map(Call::Delete),
        6 => (1..4_usize).prop_map(Call::Requests),
        1 => any::<u64>().prop_map(|seed| Call::Restart { seed }),
        1 => Just(Call::StopAndStart),
        1 => Just(Call::NewLeader { lacks: 0 }),
    ];
    vec(call, 1..20)
}

/// The submission's follower must have the same records and progress as the reference's.
#[test]
fn a_follower_has_what_that_of_the_reference_has() {
    testbed::compare("exactly once", 9, calls, compare_followers);
}

#[tokio::test(start_paused = true)]
async fn one_failed_read_or_commit_loses_and_skips_nothing() {
    // The three writes of a round overflow the short outbox, so that the follower needs a snapshot.
    for outbox_limit in [2, 50] {
        for failing in [LEADER, FOLLOWER] {
            for step in failing_steps(60) {
                failed_writes::replicate_with_one_failure(failing, step, outbox_limit).await;
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_or_repeated_write_keeps_record_and_change_together() {
    failed_writes::repeated_writes_reach_the_follower().await;
    failed_writes::concurrent_puts_on_a_full_disk_have_no_effect().await;
    for step in failing_steps(10) {
        failed_writes::a_cancelled_write_reaches_both_nodes_or_neither(step).await;
    }
}

#[test]
fn writes_on_two_threads_and_during_snapshots_reach_the_follower() {
    // With a long outbox the follower gets changes. With a short one it gets a snapshot.
    for outbox_limit in [LONG_OUTBOX, 3] {
        threaded_writes::replicate_from_two_threads(outbox_limit);
    }
}
