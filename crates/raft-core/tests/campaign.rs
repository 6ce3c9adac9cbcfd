//! Clusters of two to seven members that take commands, under the faults of the handout.

#[allow(dead_code, reason = "the hidden tests use more of the simulation")]
#[path = "../simulation/mod.rs"]
mod simulation;

use raft_core::*;
use testbed::campaign::{Campaign, Fault, FaultLimits, Injector};
use testbed::{Check, Network, Random, World, ms};

use simulation::node::{Node, cluster};
use simulation::properties::{
    ELECTION_SAFETY, LEADER_COMPLETENESS, LOG_MATCHING, STATE_MACHINE_SAFETY,
};
use simulation::random_run::followed;

fn start(world: &mut World<Node>, random: &mut Random) {
    let heartbeat_interval = 15 + random.below(36) as u64;
    for node_id in world.ids() {
        world.node_mut(node_id).raft = RaftCore::new(RaftConfig {
            node_id,
            cluster: world.ids().collect(),
            // The simulated driver keeps election timers within this range.
            election_timeout_min: 100,
            election_timeout_max: 140,
            heartbeat_interval,
        });
    }
    world.network(Network::new().delay(ms(1), ms([2, 10][random.below(2)])));
    for property in [
        ELECTION_SAFETY,
        LOG_MATCHING,
        LEADER_COMPLETENESS,
        STATE_MACHINE_SAFETY,
    ] {
        world.invariant(property.name, (property.rule)());
    }
}

/// Clients turn to every member that claims to lead. Returns the members that have crashed.
fn work(world: &mut World<Node>, faults: &Injector, random: &mut Random) -> Check<Vec<u64>> {
    // The world would restart a member that it has crashed.
    let limits = FaultLimits::lasting_up_to(ms(1_000)).only_if(|_, _, it| it != Fault::Crash);
    world.inject(faults, limits);
    let minority = (world.ids().count() - 1) / 2;
    let command_every = [2, 5, 20][random.below(3)];
    let (mut crashed, mut command) = (Vec::new(), 0);
    while world.now() < ms(1_200) && world.step()? {
        let Some(id) = world.last_stepped().filter(|id| world.is_up(*id)) else {
            continue;
        };
        let step = format!("member {id}");
        if crashed.len() < minority && faults.at(step, &[Fault::Crash]).is_some() {
            world.crash(id);
            crashed.push(id);
        } else if world.node(id).raft.state() == RaftState::Leader
            && random.below(command_every) == 0
        {
            command += 1;
            world.input(id, command)?;
        }
    }
    Ok(crashed)
}

fn recover(world: &mut World<Node>, crashed: &[u64]) -> Check {
    world.calm()?;
    // `calm` has restarted them, but they have made no step yet.
    crashed.iter().for_each(|id| world.crash(*id));
    // Late messages and timers from before can still depose a leader.
    world.run_for(ms(400))?;
    let rule = "at most 4 s after the last fault, one member leads, and all others follow it";
    let leader = world.run_until(rule, ms(3_600), followed)?;
    world.input(leader, u32::MAX)?;
    let rule = "within 1 s all members apply a new command";
    world.run_until(rule, ms(1_000), |world| {
        (STATE_MACHINE_SAFETY.reached)(world, leader, u32::MAX).then_some(())
    })
}

fn commands(faults: &Injector) -> Result<(), String> {
    let size = [2, 3, 3, 3, 3, 4, 5, 5, 6, 7][(faults.seed() % 10) as usize];
    cluster(size, size).run_with_faults(faults, |world| {
        let mut random = Random::from_seed(faults.seed());
        start(world, &mut random);
        let crashed = work(world, faults, &mut random)?;
        recover(world, &crashed)
    })
}

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("commands", 200, commands)
        .run();
}
