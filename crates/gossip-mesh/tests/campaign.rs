//! The reference under the faults of its handout.

#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../simulation/mod.rs"]
mod simulation;

use std::collections::BTreeSet;

use gossip_mesh::*;
use simulation::node::{Node, ROUND, Start, all_agree, cluster};
use testbed::campaign::{Campaign, Fault, FaultLimits, Injector};
use testbed::{Check, NodeId, Random, World, ms};

/// The number of rounds in which members change their metadata or leave.
const BUSY_ROUNDS: u32 = 14;

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("badly connected members", 150, healthy_members_survive)
        .scenario("faults everywhere", 150, lists_come_to_agree)
        .run();
}

/// Only the last one or two members and their messages suffer faults. The others always answer each
/// other.
fn healthy_members_survive(faults: &Injector) -> Result<(), String> {
    // Most clusters are small, because there one false accusation weighs most.
    let size = [3, 3, 3, 4, 4, 5, 6, 10][Random::from_seed(faults.seed()).below(8)];
    let last_healthy = size - if size > 4 { 2 } else { 1 };
    let healthy: Vec<NodeId> = (1..=last_healthy).collect();
    let others: Vec<NodeId> = (last_healthy + 1..=size).collect();
    let cluster = cluster(size, Start::ByOneSeed, GossipConfig::default());
    cluster.run_with_faults(faults, |world| {
        world.run_until("all members join (1.3)", ms(200 * ROUND), all_agree)?;
        let rule = "a member that answers is not declared dead (1.5, 1.6)";
        world.invariant(rule, move |world| {
            check_no_healthy_member_is_dead(world, last_healthy)
        });

        let limits = FaultLimits::lasting_up_to(ms(20 * ROUND));
        world.inject(
            faults,
            limits.only_if(move |_, node, fault| node > last_healthy && fault != Fault::Partition),
        );

        // The world's own partitions could separate the healthy members.
        for _ in 0..4 {
            let step = format!("{others:?} are cut off");
            if let Some(mut injection) = faults.at(step, &[Fault::Partition]) {
                let time = injection.duration(ms(3 * ROUND), ms(25 * ROUND));
                faults.note(format_args!("  at {:?}, for {time:?}", world.now()));
                world.partition(&healthy, &others);
                world.run_for(time)?;
                world.heal();
            }
            world.run_for(ms(2 * ROUND))?;
        }
        world.calm()?;
        world.run_for(ms(8 * ROUND))
    })
}

fn check_no_healthy_member_is_dead(
    world: &World<Node>,
    last_healthy: NodeId,
) -> Result<(), String> {
    let Some(observer) = world
        .last_stepped()
        .filter(|it| (1..=last_healthy).contains(it))
    else {
        return Ok(());
    };
    let members = world.node(observer).gossip.all_members();
    let mut dead = members.iter().filter(|it| it.state == MemberState::Dead);
    match dead.find(|member| number(member) <= last_healthy) {
        Some(member) => Err(format!("m{observer} has declared {} dead", member.id.0)),
        None => Ok(()),
    }
}

/// Members join, change their metadata, leave and return, while any of them suffers faults.
fn lists_come_to_agree(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let size = [2, 3, 4, 4, 5, 7][random.below(6)];
    let config = random_config(&mut random);
    faults.note(format_args!("{size} members with {config:?}"));

    cluster(size as u64, Start::ByOneSeed, config).run_with_faults(faults, |world| {
        let mut random = random.clone();
        world.inject(faults, FaultLimits::lasting_up_to(ms(20 * ROUND)));
        for round in 0..BUSY_ROUNDS {
            // A third of the runs also get a long partition halfway through.
            if round == BUSY_ROUNDS / 2 && random.below(3) == 0 {
                split(world, faults, size as u64, &mut random)?;
            }
            world.run_for(ms(ROUND))?;
            let member = 1 + random.below(size) as u64;
            match random.below(12) {
                _ if !world.is_up(member) => {}
                0 => leave_and_stop(world, member)?,
                1..4 => world.call(member, |node, fx| {
                    node.update_metadata("round", &round.to_string(), fx)
                })?,
                _ => {}
            }
        }

        world.calm()?;
        await_agreement(world, "once the faults end, the lists agree (1.9, 1.11)")?;

        // Any member but the seed m1 crashes.
        world.crash(2 + random.below(size - 1) as u64);
        await_agreement(world, "every member notices a crash (1.6)")
    })
}

fn random_config(random: &mut Random) -> GossipConfig {
    match random.below(3) {
        0 => GossipConfig::default(),
        _ => GossipConfig {
            probe_timeout: 100 + random.below(1_200) as u64,
            indirect_probes: 1 + random.below(4),
            suspicion_multiplier: 1 + random.below(6) as u32,
            fanout: 1 + random.below(4),
            max_piggyback: [1, 2, 10][random.below(3)],
            dead_retention: [700, 4_321, 30_000, 10_000_000][random.below(4)],
            ..GossipConfig::default()
        },
    }
}

fn leave_and_stop(world: &mut World<Node>, member: NodeId) -> Check {
    world.call(member, |node, fx| {
        let actions = node.gossip.leave();
        node.perform(actions, fx);
    })?;
    world.crash(member);
    Ok(())
}

/// Cuts the cluster in two, often until both sides have forgotten each other.
fn split(world: &mut World<Node>, faults: &Injector, size: u64, random: &mut Random) -> Check {
    let time = ms((5 + random.below(55) as u64) * ROUND);
    let [left, right] = [1..=size / 2, size / 2 + 1..=size].map(Vec::from_iter);
    faults.note(format_args!("{left:?} are cut off for {time:?}"));
    world.partition(&left, &right);
    world.run_for(time)?;
    world.heal();
    Ok(())
}

fn await_agreement(world: &mut World<Node>, rule: &str) -> Check {
    // Time for many comparisons of lists, each with a random member.
    for _ in 0..2_000 {
        if lists_agree(world) {
            break;
        }
        world.run_for(ms(ROUND))?;
    }
    world.expect(rule, lists_agree)
}

/// Whether each member lists exactly the running members as live, each as that member lists itself.
/// The seed is running, so even members that have forgotten each other must have met again.
fn lists_agree(world: &World<Node>) -> bool {
    let running: BTreeSet<NodeId> = world.nodes().map(|(id, _)| id).collect();
    world.nodes().all(|(_, node)| {
        let live = node.gossip.alive_members();
        let is_current = |member: &&Member| {
            let owner = &world.node(number(member)).gossip;
            member.state == MemberState::Alive
                && owner.get_metadata(&member.id) == Some(&member.metadata)
        };
        let listed: BTreeSet<NodeId> = live.iter().map(|it| number(it)).collect();
        listed == running && live.iter().all(is_current)
    })
}

fn number(member: &Member) -> NodeId {
    member.address.port().into()
}
