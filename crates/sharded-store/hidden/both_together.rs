//! Stage 4: shards move in the middle of transactions across groups.

use testbed::ms;

use super::simulation::plan::{FaultKind, Mix, Plan};
use super::simulation::scenarios::{Stage, departure, script};
use super::simulation::sweep::sweep;
use super::{
    check, check_busy_outages, check_every_step, check_outages, check_random, check_replicas,
    has_transaction_in_move, seed, standard,
};
use crate::Key;

#[test]
fn transactions_between_moves_survive_a_fault_at_any_step() {
    check_every_step(&script(Stage::Both, seed("both, any step")));
}

#[test]
fn a_transaction_is_atomic_at_whatever_step_its_shards_move() {
    check_random(
        "a move in a transaction",
        400,
        Stage::Both,
        has_transaction_in_move,
    );
}

#[test]
fn a_transaction_that_is_held_up_ends_after_its_shard_has_moved() {
    check_outages("both, outages", Stage::Both);
    check_busy_outages("both, a minute", Stage::Both, 60);
    check_random(
        "a held-up transaction",
        400,
        Stage::Both,
        has_obstacle_before_move,
    );
}

/// Returns whether messages begin to be lost or delayed before the last move starts.
fn has_obstacle_before_move(plan: &Plan) -> bool {
    let Some(last_move) = plan.calls.iter().rfind(|call| call.is_move()) else {
        return false;
    };
    plan.faults.iter().any(|fault| {
        matches!(fault.kind, FaultKind::Random(Mix::Obstacles)) && fault.at < last_move.at
    })
}

#[test]
fn transactions_and_moves_survive_random_faults() {
    check_random("both, random faults", 900, Stage::Both, |_| true);
}

#[test]
fn no_transaction_needs_a_group_that_has_left() {
    check(&sweep(
        &departure(Stage::Both, seed("both, departure")),
        ms(0),
    ));
    check_random("both, departures", 250, Stage::Both, |plan| {
        plan.retires_groups
    });
}

/// A nondeterministic order, such as a `HashMap`'s, shows only when several requests are waiting.
#[test]
fn replicas_stay_equal_through_transactions_and_moves() {
    let mut plans = Vec::new();
    for keys in [&[0][..], &[0, 1], &[0, 2]] {
        for cut_at in (0..24).step_by(4) {
            plans.push(pile_up(keys, cut_at));
        }
    }
    check_replicas("both, replicas", Stage::Both, plans);
}

/// Cuts off group 2 during a transaction, so that three other clients' writes to `keys` queue up
/// behind it. Each of those clients then moves a shard.
fn pile_up(keys: &[Key], cut_at: u64) -> Plan {
    let mut plan = standard("requests pile up");
    plan.write(0, 1, &[0, 1]);
    let partition = FaultKind::Partition(vec![plan.layout.group(2)]);
    plan.add_fault(cut_at, 500, partition);
    for (client, shard, group) in [(2, 0, 3), (3, 1, 1), (4, 2, 2)] {
        plan.write(40, client, keys);
        plan.move_shards(0, client, &[(shard, group)]);
    }
    plan
}
