//! Stage 5: which groups a request needs, what is left behind, and what it all costs.

use std::cell::Cell;

use spacetime::measurement::tell_measurement;
use testbed::{Random, ms};

use super::simulation::availability;
use super::simulation::costs::{
    self, CLEANUP, LONG_SILENCE, large_write, state_bytes, wait_until_idle,
};
use super::simulation::node::Node;
use super::simulation::outage::plan_with_outage;
use super::simulation::plan::{Call, Fault, FaultKind, Plan, transaction};
use super::simulation::run::Run;
use super::simulation::scenarios::Stage;
use super::simulation::sweep::sweep;
use super::simulation::violation::{Outcome, Violation};
use super::{check_seeded, check_with, random_plans, seed, standard};
use crate::CONTROLLER;

/// Returns random plans without the writes at their end, which could clear what the faults have left behind.
fn unfinished_plans(
    test: &str,
    count: usize,
    stage: Stage,
    wanted: fn(&Plan) -> bool,
) -> Vec<Plan> {
    let mut plans = random_plans(test, count, stage, wanted);
    for plan in &mut plans {
        plan.calls.retain(|call| call.client != plan.layout.clients);
    }
    plans
}

fn client_crashes(plan: &Plan) -> usize {
    let is_crash = |fault: &&Fault| matches!(fault.kind, FaultKind::Stop(_));
    plan.faults.iter().filter(is_crash).count()
}

/// Checks this many random outages, during which a move either is or is not under way.
#[track_caller]
fn check_availability(test: &str, count: usize, has_move: bool) {
    let mut random = Random::of(test);
    let plans = std::iter::repeat_with(|| plan_with_outage(random.next()));
    let plans = plans.filter(|plan| plan.outage.blockers.iter().any(Call::is_move) == has_move);
    check_seeded(&Vec::from_iter(plans.take(count)), &availability::check);
}

#[test]
fn a_transaction_needs_only_its_own_groups() {
    check_availability("own groups", 750, false);
}

#[test]
fn a_move_holds_up_only_the_shards_that_it_cannot_move() {
    check_availability("a move that waits", 250, true);
}

/// Lets the store clean up until `excess` has nothing to report, but no longer than it may.
fn clean_up(
    run: &mut Run<'_, Node>,
    rule: &'static str,
    excess: impl Fn(&Run<'_, Node>) -> Option<String>,
) -> Outcome {
    let deadline = run.world.now() + CLEANUP;
    while let Some(text) = excess(run) {
        if run.world.now() >= deadline {
            return Err(Violation::excess(rule, text));
        }
        run.run_for(ms(250))?;
    }
    Ok(())
}

#[test]
fn data_that_was_handed_over_is_deleted_whatever_step_fails() {
    let mut plan = standard("deletion");
    for row in 0..16 {
        plan.ask(0, 1, large_write(6 * row, 1_000));
    }
    plan.move_shards(0, 1, &[(0, 2)]);
    let rule = "A group that no longer owns a shard must delete that shard's data. The deadline is five seconds \
                after the last answer to a client or the last fault, whichever is later. (1.8)";
    let mut plans = sweep(&plan, ms(120));
    // Without the answer to the move, the test would not know the owner.
    plans.retain(|plan| client_crashes(plan) == 0);
    check_with::<Node>(&plans, &|run| {
        run.complete()?;
        let has_moved = run.history.operations.len() == plan.calls.len();
        clean_up(run, rule, |run| {
            let sizes = [CONTROLLER, 1, 3].map(|group| (group, state_bytes(run, group)));
            let (group, bytes) = sizes
                .into_iter()
                .find(|size| has_moved && size.1 >= 8_000)?;
            Some(format!(
                "5 s after 16,000 bytes have moved from group 1 to group 2, the state of group {group} has {bytes} bytes, \
                 expected fewer than 8,000"
            ))
        })
    });
}

#[test]
fn states_do_not_grow_with_the_number_of_transactions() {
    let transact = |run: &mut Run<'_, Node>, numbers: std::ops::Range<u64>| {
        for number in numbers {
            let keys = [&[0, 1][..], &[2], &[1, 2], &[0, 3]][number as usize % 4];
            // A client sees only some of the writes, so many of these expectations fail.
            let expects = &keys[..usize::from(number % 5 == 0)];
            let request = transaction(&[], expects, keys, &format!("{number:03}"));
            run.ask(1 + number % 3, request)?;
        }
        Outcome::Ok(())
    };
    let total = |run: &Run<'_, Node>| (0..=3).map(|group| state_bytes(run, group)).sum::<usize>();
    check_with::<Node>(&[standard("growth")], &|run| {
        transact(run, 0..200)?;
        run.run_for(CLEANUP)?;
        let before = total(run);
        transact(run, 200..600)?;
        let rule = "The groups' states must not grow with the number of transactions. (1.8)";
        clean_up(run, rule, |run| {
            let after = total(run);
            (after >= before + 400).then(|| format!(
                "all states together have {before} bytes after 200 transactions, and {after} after 600, \
                 expected fewer than 400 more"
            ))
        })
    });
}

#[test]
fn the_logs_come_to_rest_after_faults() {
    let mut plans = unfinished_plans("rest", 20, Stage::Both, |plan| {
        !plan.retires_groups && client_crashes(plan) <= 1
    });
    plans.extend(unfinished_plans("rest", 30, Stage::AcrossGroups, |plan| {
        client_crashes(plan) == 1
    }));
    // What group 2 answers is lost from some step on, and then one of the shards moves.
    for (shard, start) in (0..2).flat_map(|shard| (0..8).map(move |step| (shard, 4 * step))) {
        let mut plan = standard("rest");
        plan.write(0, 1, &[0, 1]);
        for node in [plan.layout.group(1), plan.layout.client(1)] {
            plan.add_fault(start, 500, FaultKind::Cut((plan.layout.group(2), node)));
        }
        plan.move_shards(50, 3, &[(shard, 3)]);
        plans.push(plan);
    }
    check_with::<Node>(&plans, &|run| {
        run.complete()
            .and_then(|()| wait_until_idle(run, LONG_SILENCE))
    });
}

/// Measures in a run without faults.
#[track_caller]
fn measure<T: Copy>(test: &str, cost: impl Fn(&mut Run<'_, Node>) -> Outcome<T>) -> T {
    let measured = Cell::new(None);
    check_with::<Node>(&[costs::plan(seed(test))], &|run| {
        cost(run).map(|cost| measured.set(Some(cost)))
    });
    measured.get().expect("the run has passed")
}

#[test]
fn a_transaction_stays_within_its_budget() {
    let all = measure("transaction budget", |run| {
        let [one, two, three] = [1, 2, 3].map(|groups| costs::of_transaction(run, groups));
        Ok([one?, two?, three?])
    });
    for (shards, cost) in (1..).zip(all) {
        tell_measurement(costs::compare_transaction(shards, cost));
        let (messages, commands) = (10 * shards, 8 * shards);
        testbed::check(
            cost.messages <= messages as f64 && cost.entries <= commands as f64,
            &format!("the average cost of a write to {shards} shard(s), each in a different group"),
            &format_args!(
                "{:.1} messages and {:.1} log entries",
                cost.messages, cost.entries
            ),
            &format!("at most {messages} messages and {commands} log entries (1.8)"),
        );
    }
}

#[test]
fn a_move_stays_within_its_budget() {
    let cost = measure("move budget", costs::of_move);
    tell_measurement(costs::compare_move(cost));
    testbed::check(
        cost.sent <= 5.0 && cost.logged <= 5.0,
        "the average cost of moving a shard of 16,000 bytes between groups that have larger shards too",
        &format_args!("{:.1} bytes sent and {:.1} logged", cost.sent, cost.logged),
        "at most 5 bytes sent and 5 bytes logged for each byte of the shard (1.8)",
    );
}
