//! Stage 2: shards move, and each transaction is within one shard.

use testbed::ms;

use super::simulation::plan::{Call, FaultKind, Plan};
use super::simulation::scenarios::{Stage, departure, script};
use super::simulation::sweep::sweep;
use super::{
    check, check_busy_outages, check_every_step, check_outages, check_random, check_seeded,
    has_overlap, has_transaction_in_move, random_plans, seed, standard, unusual_layouts,
};
use crate::{CONTROLLER, Key, Request};

/// Each group in turn gets all shards. Then they are spread again, and all groups restart.
#[test]
fn groups_join_leave_and_return() {
    let plans = unusual_layouts().map(|layout| {
        let setup = layout.setup.clone();
        let mut plan = Plan::new(layout, seed("join and leave"));
        plan.ask(0, 1, Request::Owners);
        let all_to = |group: &u64| vec![*group; setup.owners.len()];
        let rounds = setup
            .groups
            .iter()
            .map(all_to)
            .chain([setup.owners.clone()]);
        for owners in rounds {
            for shard in 0..owners.len() {
                plan.write(0, 1, &[shard as Key]);
            }
            plan.move_shards(0, 1, &Vec::from_iter(owners.into_iter().enumerate()));
            plan.ask(0, 1, Request::Owners);
        }
        for node in plan.layout.servers() {
            plan.add_fault(2_000, 100, FaultKind::Crash(node));
        }
        plan.ask(2_200, 2, Request::Owners);
        plan
    });
    check(&plans);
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

/// One of the three groups is down when the move begins. Then the client crashes, and all groups get new leaders.
#[test]
fn a_move_waits_for_a_stopped_group_and_needs_neither_its_client_nor_its_leaders() {
    let mut plans = Vec::new();
    for stopped in [CONTROLLER, 1, 2] {
        for has_client in [true, false] {
            let mut plan = standard("a move waits");
            plan.write(0, 1, &[0]);
            plan.add_fault(50, 3_000, FaultKind::Crash(plan.layout.group(stopped)));
            plan.move_shards(100, 3, &[(0, 2)]);
            if !has_client {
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

fn is_question(call: &Call) -> bool {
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
            is_question(other) && matches!(&one.request, Request::Move(shards) if shards.len() > 1)
        })
    });
}

#[test]
fn a_deposed_controller_reports_no_old_owners() {
    check_owners("a deposed controller", 100, |plan| {
        // A move and then a question start while the controller has a deposed leader.
        let mut faults = plan.faults.iter();
        let deposed = faults.find(|fault| fault.deposes(plan.layout.group(CONTROLLER)));
        deposed.is_some_and(|fault| {
            let period = fault.at..fault.at + fault.lasting;
            let mut calls = plan.calls.iter().filter(|call| period.contains(&call.at));
            calls.any(Call::is_move) && calls.any(is_question)
        })
    });
}

#[test]
fn the_owners_are_linearizable_under_random_faults() {
    check_owners("owners, random faults", 100, |plan| {
        plan.calls.iter().any(is_question)
    });
}

#[test]
fn a_group_that_has_handed_over_its_shards_is_not_needed() {
    check(&sweep(&departure(Stage::Moves, seed("departure")), ms(0)));
    check_random("departures", 500, Stage::Moves, |plan| plan.retires_groups);
}
