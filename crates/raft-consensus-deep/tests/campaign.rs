//! Clusters that take commands, snapshots and changes of their members, under the faults of the
//! handout.

#![allow(dead_code, reason = "the hidden tests use more of their modules")]

#[path = "../hidden/disk.rs"]
mod disk;
#[path = "../hidden/labels.rs"]
mod labels;
#[path = "../hidden/random_runs.rs"]
mod random_runs;
#[path = "../hidden/rules.rs"]
mod rules;
#[path = "../hidden/server.rs"]
mod server;
#[path = "../hidden/steering.rs"]
mod steering;

use std::rc::Rc;

// The modules above import these through `crate`.
use raft_consensus_deep::{Disk, Effect, MembershipManager, Message, RaftMember, RaftState, Write};
use testbed::campaign::{Campaign, Fault, FaultLimits, Injector};
use testbed::{Network, Random, World, ms};

use disk::log_end;
use random_runs::Workload;
use rules::{Broken, Rule, is_quorum};
use server::Server;
use steering::{Cluster, receiver, servers};

type Run<'a> = Cluster<&'a mut World<Server>>;

/// Makes requests for 1.3 s. The world injects the faults, except for power failures and crashes in
/// the middle of a step.
fn run_workload(
    cluster: &mut Run<'_>,
    faults: &Injector,
    random: &mut Random,
) -> Result<(), Broken> {
    cluster.world.network(Network::new().delay(ms(1), ms(20)));
    cluster
        .world
        .inject(faults, FaultLimits::lasting_up_to(ms(1_300)));
    let workload = Workload {
        commands: random.pick(&[3, 10, 33]),
        snapshots: random.pick(&[0, 50, 100, 100]),
        changes: random.pick(&[3, 10, 33]),
    };

    for _ in 0..130 {
        if let Some(mut crash) = faults.at("one of the next effects", &[Fault::Crash]) {
            cluster.shared.borrow_mut().crash_after = Some(crash.below(6));
        }
        if faults.at("all servers", &[Fault::PowerFailure]).is_some() {
            for id in cluster.ids() {
                cluster.restart(id);
            }
        }
        cluster.make_requests(workload)?;
        cluster.run_for(ms(10))?;
    }
    cluster.end_faults()
}

/// Whether these servers are a quorum of the last configuration in the newest log, and in the
/// newest of their own logs.
fn can_decide(cluster: &Run<'_>, servers: &[u64]) -> bool {
    [&cluster.ids(), servers].into_iter().all(|among| {
        let nodes = among.iter().map(|id| cluster.node(*id));
        let newest = nodes.max_by_key(|node| log_end(&node.disk));
        newest.is_some_and(|it| is_quorum(it.member.members(), &|id| servers.contains(&id)))
    })
}

/// Connects a bare quorum, and then all servers. Both must apply a new command.
fn recover(cluster: &mut Run<'_>, random: &mut Random) -> Result<(), Broken> {
    // Try a few times to leave out one more server.
    let mut quorum = cluster.ids();
    for _ in 0..8 {
        let mut fewer = quorum.clone();
        fewer.remove(random.below(fewer.len()));
        if can_decide(cluster, &fewer) {
            quorum = fewer;
        }
    }

    // Late messages still arrive, also from the servers that now stay away.
    for message in std::mem::take(&mut cluster.messages) {
        if quorum.contains(&receiver(&message)) {
            cluster.deliver(message)?;
        }
    }
    cluster.exchange(&quorum)?;
    if can_decide(cluster, &quorum) {
        apply_a_command(cluster, &quorum)?;
    }
    cluster.recover(&cluster.ids()).map(drop)
}

fn apply_a_command(cluster: &mut Run<'_>, connected: &[u64]) -> Result<(), Broken> {
    let mut commands = Vec::new();
    for _ in 0..100 {
        for &id in connected {
            commands.extend(cluster.propose(id)?);
        }
        cluster.ticks(10, connected)?;
        let applied = &cluster.shared.borrow().history.applied;
        if applied.last().is_some_and(|last| commands.contains(last)) {
            return Ok(());
        }
    }

    let servers = connected.iter().map(|id| {
        let member = &cluster.node(*id).member;
        let (role, term, members) = (member.state(), member.current_term(), member.members());
        format!("\n  server {id} is a {role:?} of term {term}, with {members:?}")
    });
    let message = format!(
        "the servers {connected:?} are a quorum, and have been connected for 10 s: got no new \
         command, expected one (1.1){}",
        servers.collect::<String>()
    );
    Err((Rule::Progress, message))
}

fn changing_cluster(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let ids: Vec<_> = (1..=random.pick(&[3, 4, 5, 5, 5, 5, 6, 7])).collect();
    let founder_count = random.pick(&[1, 2, 3, 3, 3, 4, 5, 7]).min(ids.len());
    let focus = random.pick(&[Rule::Leaders, Rule::Disks, Rule::Commands]);

    let shared = Rc::default();
    servers(&ids[..founder_count], &ids[founder_count..], &shared).run_with_faults(
        faults,
        |world| {
            world.invariant(
                "a founder always has a configuration (1.8, 1.10)",
                move |world| {
                    let mut founders = world.nodes().filter(|(id, _)| *id <= founder_count as u64);
                    match founders.find(|(_, it)| it.member.members().current_config.is_empty()) {
                        Some((id, _)) => Err(format!("the founder {id} knows no members")),
                        None => Ok(()),
                    }
                },
            );

            let mut cluster = Cluster::in_world(world, shared.clone());
            let mut random = random.clone();
            cluster.focus_on(focus);
            run_workload(&mut cluster, faults, &mut random)
                .and_then(|()| recover(&mut cluster, &mut random))
                .map_err(|(rule, message)| testbed::Broken::new(rule.sentence(), message))
        },
    )
}

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("changing cluster", 150, changing_cluster)
        .run();
}

/// A sole member wins its election in one step. If it crashes before it writes that term, no server
/// has seen it lead.
#[test]
fn a_leader_that_crashes_before_it_writes_its_term_is_not_counted() -> Result<(), Broken> {
    let mut cluster = Cluster::new(&[1, 2], &[]);
    cluster.elect(1, &[1, 2])?;
    cluster.settle(&[1, 2])?;
    cluster.change_members(1, &[2])?;
    while cluster.node(2).member.members().current_config.len() > 1 {
        let message = cluster.messages.pop_front().expect("the change goes on");
        cluster.deliver(message)?;
    }

    cluster.shared.borrow_mut().crash_after = Some(0);
    while cluster.shared.borrow().crash_after.is_some() {
        cluster.tick_at(2)?;
    }
    cluster.elect(1, &[1, 2])?;
    assert_eq!(cluster.node(1).member.current_term(), 2);
    Ok(())
}
