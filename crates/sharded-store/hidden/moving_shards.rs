//! Stage 2: shards move, and each transaction is within one shard.

use testbed::ms;

use super::simulation::layout::Layout;
use super::simulation::plan::{Call, FaultKind, Plan};
use super::simulation::scenarios::{Stage, departure, script};
use super::simulation::sweep::sweep;
use super::{
    check, check_busy_outages, check_every_step, check_outages, check_random, check_seeded,
    has_overlap, has_transaction_in_move, random_plans, seed, standard, unusual_layouts,
};
use crate::{CONTROLLER, GroupId, Key, Request};

#[test]
fn groups_join_leave_and_return() {
    check(&unusual_layouts().map(visit_every_group));
}

/// Each group in turn gets all shards. Then they return to their first owners, and all groups
/// restart.
fn visit_every_group(layout: Layout) -> Plan {
    let setup = layout.setup.clone();
    let mut plan = Plan::new(layout, seed("join and leave"));
    plan.ask(0, 1, Request::Owners);
    for &group in &setup.groups {
        write_and_move(&mut plan, &vec![group; setup.owners.len()]);
    }
    write_and_move(&mut plan, &setup.owners);

    for node in plan.layout.servers() {
        plan.add_fault(2_000, 100, FaultKind::Crash(node));
    }
    plan.ask(2_200, 2, Request::Owners);
    plan
}

/// Has client 1 write to every shard, move the shards to `owners`, and ask where they are.
fn write_and_move(plan: &mut Plan, owners: &[GroupId]) {
    for shard in 0..owners.len() {
        plan.write(0, 1, &[shard as Key]);
    }
    let targets = owners.iter().copied().enumerate().collect();
    plan.ask(0, 1, Request::Move(targets));
    plan.ask(0, 1, Request::Owners);
}

#[test]
fn a_shard_that_leaves_and_returns_survives_a_fault_at_any_step() {
    check_every_step(&script(Stage::Moves, seed("moves, any step")));
}

#[test]
fn a_move_survives_a_long_outage_at_any_step() {
    check_outages("a move, outages", Stage::Moves);
    check_busy_outages("a move, a minute", Stage::Moves, 60);
}

#[test]
fn a_write_is_kept_at_whatever_step_of_a_move_it_arrives() {
    check_random(
        "a write in a move",
        150,
        Stage::Moves,
        has_transaction_in_move,
    );
}

#[test]
fn moving_shards_survive_random_faults() {
    check_random("moves, random faults", 450, Stage::Moves, |_| true);
}

/// The controller, the old owner or the new owner is down when the move begins. Then the client may
/// crash, and all groups get new leaders.
#[test]
fn a_move_waits_for_a_stopped_group_and_needs_neither_its_client_nor_its_leaders() {
    let mut plans = Vec::new();
    for stopped in [CONTROLLER, 1, 2] {
        for client_crashes in [false, true] {
            let mut plan = standard("a move waits");
            plan.write(0, 1, &[0]);
            plan.add_fault(50, 3_000, FaultKind::Crash(plan.layout.group(stopped)));
            plan.move_shards(100, 3, &[(0, 2)]);
            if client_crashes {
                plan.add_fault(1_000, 0, FaultKind::Stop(plan.layout.client(3)));
            }
            for node in plan.layout.servers() {
                plan.add_fault(2_000, 0, FaultKind::Depose(node, Vec::new()));
            }
            plan.update(2_500, 1, &[0]);
            plans.push(plan);
        }
    }
    check(&plans);
}

#[test]
fn competing_moves_take_effect_in_one_order() {
    check_random("competing moves", 250, Stage::Moves, |plan| {
        has_overlap(plan, |one, other| one.is_move() && other.is_move())
    });
}

fn asks_for_owners(call: &Call) -> bool {
    call.request == Request::Owners
}

/// Checks the answers to `Owners` too, in this many random runs that are `wanted`.
#[track_caller]
fn check_owners(test: &str, count: usize, wanted: fn(&Plan) -> bool) {
    let plans = random_plans(test, count, Stage::Moves, wanted);
    check_seeded(&plans, &|run| run.finish());
}

#[test]
fn the_owners_never_show_half_of_a_move() {
    check_owners("half a move", 200, |plan| {
        has_overlap(plan, |one, other| {
            asks_for_owners(other)
                && matches!(&one.request, Request::Move(shards) if shards.len() > 1)
        })
    });
}

#[test]
fn a_deposed_controller_reports_no_old_owners() {
    check_owners("a deposed controller", 100, has_stale_owners);
}

/// Returns whether a `Move` and then an `Owners` start while the controller has a deposed leader.
fn has_stale_owners(plan: &Plan) -> bool {
    let controller = plan.layout.group(CONTROLLER);
    let Some(fault) = plan.faults.iter().find(|fault| fault.deposes(controller)) else {
        return false;
    };
    let period = fault.at..fault.at + fault.lasting;
    plan.calls
        .iter()
        .filter(|call| period.contains(&call.at))
        .skip_while(|call| !call.is_move())
        .any(asks_for_owners)
}

#[test]
fn the_owners_are_linearizable_under_random_faults() {
    check_owners("owners, random faults", 100, |plan| {
        plan.calls.iter().any(asks_for_owners)
    });
}

#[test]
fn a_group_that_has_handed_over_its_shards_is_not_needed() {
    check(&sweep(&departure(Stage::Moves, seed("departure")), ms(0)));
    check_random("departures", 500, Stage::Moves, |plan| plan.retires_groups);
}
