//! Stage 5: which groups a request needs, what is left behind, and what it all costs.

use std::cell::Cell;
use std::ops::Range;

use spacetime::measurement::tell_measurement;
use testbed::{Random, ms};

use super::simulation::availability;
use super::simulation::costs::{
    self, CLEANUP, LONG_SILENCE, SHARD_VALUES, VALUE_BYTES, large_write, state_bytes,
    wait_until_idle,
};
use super::simulation::node::Node;
use super::simulation::outage::plan_with_outage;
use super::simulation::plan::{Call, Fault, FaultKind, Plan, transaction};
use super::simulation::run::Run;
use super::simulation::scenarios::Stage;
use super::simulation::sweep::sweep;
use super::simulation::violation::{Outcome, Violation};
use super::{check_seeded, check_with, random_plans, seed, standard};
use crate::{CONTROLLER, Key, Shard};

const DELETION: &str = "A group that no longer owns a shard must delete that shard's data. The \
    deadline is five seconds after the last answer to a client or the last fault, whichever is \
    later. (1.8)";
const NO_GROWTH: &str = "The groups' states must not grow with the number of transactions. (1.8)";

// The limits of section 1.8.
const HALF_A_SHARD: usize = SHARD_VALUES as usize * VALUE_BYTES / 2;
const GROWTH_LIMIT_BYTES: usize = 400;
const MAX_MESSAGES_PER_SHARD: usize = 10;
const MAX_COMMANDS_PER_SHARD: usize = 8;
const MAX_BYTES_PER_MOVED_BYTE: f64 = 5.0;

/// Returns random plans without the writes at their end, which could clear what the faults have
/// left behind.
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
    let plans: Vec<Plan> = std::iter::repeat_with(|| plan_with_outage(random.next()))
        .filter(|plan| plan.outage.blockers.iter().any(Call::is_move) == has_move)
        .take(count)
        .collect();
    check_seeded(&plans, &availability::check);
}

#[test]
fn a_transaction_needs_only_its_own_groups() {
    check_availability("own groups", 750, false);
}

#[test]
fn a_move_holds_up_only_the_shards_that_it_cannot_move() {
    check_availability("a move that waits", 250, true);
}

/// Runs until `excess` has nothing to report. Fails with its report if that takes longer than
/// [`CLEANUP`].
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
    let shards = plan.layout.setup.owners.len() as Key;
    for row in 0..SHARD_VALUES {
        plan.ask(0, 1, large_write(shards * row, VALUE_BYTES));
    }
    plan.move_shards(0, 1, &[(0, 2)]);

    // Each write takes at least 8 ms, so starting at 120 ms skips no step of the move.
    let mut plans = sweep(&plan, ms(120));
    // Without the answer to the move, the test would not know the owner.
    plans.retain(|plan| client_crashes(plan) == 0);
    check_with::<Node>(&plans, &|run| {
        run.complete()?;
        // While a failure is shrunk, some of the requests may be missing.
        if run.history.operations.len() != plan.calls.len() {
            return Ok(());
        }
        clean_up(run, DELETION, describe_leftover_copy)
    });
}

/// Describes the first group, other than the new owner, whose state is as large as half the shard.
fn describe_leftover_copy(run: &Run<'_, Node>) -> Option<String> {
    for group in [CONTROLLER, 1, 3] {
        let bytes = state_bytes(run, group);
        if bytes >= HALF_A_SHARD {
            return Some(format!(
                "5 s after 16,000 bytes have moved from group 1 to group 2, the state of group \
                 {group} has {bytes} bytes, expected fewer than 8,000"
            ));
        }
    }
    None
}

#[test]
fn states_do_not_grow_with_the_number_of_transactions() {
    let total = |run: &Run<'_, Node>| (0..=3).map(|group| state_bytes(run, group)).sum::<usize>();
    check_with::<Node>(&[standard("growth")], &|run| {
        overwrite_keys(run, 0..200)?;
        run.run_for(CLEANUP)?;
        let before = total(run);

        overwrite_keys(run, 200..600)?;
        clean_up(run, NO_GROWTH, |run| {
            let after = total(run);
            if after < before + GROWTH_LIMIT_BYTES {
                return None;
            }
            Some(format!(
                "all states together have {before} bytes after 200 transactions, and {after} after \
                 600, expected fewer than {GROWTH_LIMIT_BYTES} more"
            ))
        })
    });
}

/// Has three clients take turns to write these numbers, padded to one length, to the same few keys.
fn overwrite_keys(run: &mut Run<'_, Node>, numbers: Range<u64>) -> Outcome {
    const KEY_SETS: [&[Key]; 4] = [&[0, 1], &[2], &[1, 2], &[0, 3]];
    for number in numbers {
        let client = 1 + number % 3;
        let keys = KEY_SETS[number as usize % KEY_SETS.len()];
        // A client sees only some of the writes, so many of these expectations fail.
        let expects = if number % 5 == 0 { &keys[..1] } else { &[] };
        let value = format!("{number:03}");
        run.ask(client, transaction(&[], expects, keys, &value))?;
    }
    Ok(())
}

#[test]
fn the_logs_come_to_rest_after_faults() {
    let mut plans = unfinished_plans("rest", 20, Stage::Both, |plan| {
        !plan.retires_groups && client_crashes(plan) <= 1
    });
    plans.extend(unfinished_plans("rest", 30, Stage::AcrossGroups, |plan| {
        client_crashes(plan) == 1
    }));
    for shard in [0, 1] {
        for cut_at in (0..32).step_by(4) {
            plans.push(move_after_lost_answers(shard, cut_at));
        }
    }

    check_with::<Node>(&plans, &|run| {
        run.complete()?;
        wait_until_idle(run, LONG_SILENCE)
    });
}

/// Loses the answers of group 2 during a transaction, and then moves one of the transaction's
/// shards.
fn move_after_lost_answers(shard: Shard, cut_at: u64) -> Plan {
    let mut plan = standard("rest");
    plan.write(0, 1, &[0, 1]);
    for node in [plan.layout.group(1), plan.layout.client(1)] {
        plan.add_fault(cut_at, 500, FaultKind::Cut((plan.layout.group(2), node)));
    }
    plan.move_shards(50, 3, &[(shard, 3)]);
    plan
}

/// Returns the result of `cost` in a run without faults.
#[track_caller]
fn measure<T: Copy>(test: &str, cost: impl Fn(&mut Run<'_, Node>) -> Outcome<T>) -> T {
    let measured = Cell::new(None);
    check_with::<Node>(&[costs::plan(seed(test))], &|run| {
        measured.set(Some(cost(run)?));
        Ok(())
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
        let messages = MAX_MESSAGES_PER_SHARD * shards;
        let commands = MAX_COMMANDS_PER_SHARD * shards;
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
        cost.sent <= MAX_BYTES_PER_MOVED_BYTE && cost.logged <= MAX_BYTES_PER_MOVED_BYTE,
        "the average cost of moving a shard of 16,000 bytes between groups that have larger shards \
         too",
        &format_args!("{:.1} bytes sent and {:.1} logged", cost.sent, cost.logged),
        "at most 5 bytes sent and 5 bytes logged for each byte of the shard (1.8)",
    );
}
