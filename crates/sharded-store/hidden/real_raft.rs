//! Stage 6: each group is three members of `raft-core`.

use testbed::Random;

use super::member::RaftNode;
use super::simulation::layout::Layout;
use super::simulation::plan::{FaultKind, Mix, Plan};
use super::simulation::scenarios::Stage;
use super::simulation::workload::workload;
use super::{check_with, draw};

/// The random requests of a run start within this many milliseconds.
const SPAN: usize = 1_000;

fn layout() -> Layout {
    Layout {
        members: 3,
        ..Layout::new(&[1, 2], &[1, 2, 1, 2])
    }
}

/// Cuts the group's first leader off from its followers. It can still talk to clients and other
/// groups.
fn cut_off_leader(plan: &mut Plan, group: u64, at: u64, lasting: u64) {
    let leader = plan.layout.group(group);
    for follower in [leader + 1, leader + 2] {
        plan.add_fault(at, lasting, FaultKind::Cut((leader, follower)));
        plan.add_fault(at, lasting, FaultKind::Cut((follower, leader)));
    }
}

#[test]
fn the_store_goes_on_when_every_group_loses_its_leader() {
    let plans = draw("lost leaders", 16, |seed| {
        let mut random = Random::from_seed(!seed);
        let mut plan = workload(Stage::Both, layout(), seed, SPAN as u64);
        plan.add_fault(0, SPAN as u64, FaultKind::Random(Mix::Messages));
        for group in 0..=2 {
            let at = random.below(SPAN) as u64;
            plan.add_fault(at, 0, FaultKind::Stop(plan.layout.group(group)));
        }
        plan
    });
    check_with::<RaftNode>(&plans, &|run| run.finish());
}

#[test]
fn a_leader_in_a_minority_does_no_harm() {
    let mut plans = draw("minorities", 8, |seed| {
        let mut random = Random::from_seed(!seed);
        let mut plan = workload(Stage::Both, layout(), seed, SPAN as u64);
        for group in 0..=2 {
            cut_off_leader(&mut plan, group, random.below(SPAN / 2) as u64, 800);
        }
        plan
    });
    plans.push(read_at_deposed_leader(plans[0].seed));
    check_with::<RaftNode>(&plans, &|run| run.finish());
}

/// A new leader commits a write. A later read also reaches the old leader, which has missed it.
fn read_at_deposed_leader(seed: u64) -> Plan {
    let mut plan = Plan::new(layout(), seed);
    cut_off_leader(&mut plan, 1, 100, 2_500);
    plan.write(1_000, 1, &[0]);
    plan.read(2_000, 2, &[0]);
    plan
}
