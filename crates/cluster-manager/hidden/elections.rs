//! Criterion "elections": each node follows the algorithm, and all end up with the same leader.

use std::fmt;
use std::panic::catch_unwind;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{Difference, Step};

use super::election_cluster::{
    Call, Cluster, Envelope, GREATEST, NODES, SECOND_GREATEST, Timeouts,
};
use super::election_node::submission_side::Elector;
use super::election_node::{Input, Message};
use super::election_pair::Pair;
use crate::LeaderElectionAlgorithm::{self, Bully, Ring};
use crate::{LeaderElection, NodeId};

/// More nodes or elections than fit into a `u8`.
const BEYOND_U8: u64 = 300;

/// The calls of one run. They count as a single step, because a report lists the events that they
/// caused instead.
#[derive(Clone)]
struct Calls(Vec<Call>);

impl fmt::Debug for Calls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "elections among the nodes {NODES:?}")
    }
}

fn calls() -> BoxedStrategy<Vec<Calls>> {
    let id = || select(NODES.to_vec());
    let call = prop_oneof![
        4 => id().prop_map(Call::Start),
        16 => any::<u8>().prop_map(|index| Call::Deliver(index.into())),
        2 => id().prop_map(Call::TimeOutEarly),
        3 => (id(), 0..5_usize).prop_map(|(node, noticed_by)| Call::Crash { node, noticed_by }),
        1 => id().prop_map(Call::Restart),
        1 => vec(id(), 0..4).prop_map(Call::Partition),
        2 => Just(Call::Settle),
    ];
    vec(call, 1..30).prop_map(|calls| vec![Calls(calls)])
}

/// Makes the calls until `step` returns a message, or the submission panics.
fn first_violation(
    calls: &[Call],
    mut step: impl FnMut(&Call) -> Option<String>,
) -> Result<(), Difference> {
    let mut after = 0;
    let mut violation = None;
    testbed::lockstep_with(calls, |call, _, _| {
        after += 1;
        violation = step(call);
        if violation.is_some() {
            Step::Open
        } else {
            Step::Compare
        }
    })?;
    violation.map_or(Ok(()), |message| Err(Difference { after, message }))
}

fn compare_nodes<const ONLY_GREATER: bool>(
    calls: &[Calls],
    algorithm: LeaderElectionAlgorithm,
) -> Result<(), Difference> {
    let Calls(calls) = &calls[0];
    let mut cluster = Cluster::<Pair<ONLY_GREATER>>::new(algorithm, Timeouts::Early);
    first_violation(calls, |call| {
        cluster.apply(call);
        cluster
            .nodes
            .values_mut()
            .find_map(|pair| pair.difference.take())
    })
}

/// Whether the submission has the ring yet. The lesson adds it after the bully algorithm, and the
/// ring has an essential test of its own.
fn has_ring() -> bool {
    let start = || {
        let election = LeaderElection::new(NodeId(1), Ring);
        election.with_peers(&[NodeId(2)]).start_election()
    };
    catch_unwind(start).is_ok()
}

#[test]
fn elections_agree_with_the_reference() {
    testbed::compare("bully elections", 150, calls, |calls| {
        let readings = [compare_nodes::<false>, compare_nodes::<true>];
        testbed::any_reading(readings.iter().map(|compare| compare(calls, Bully)))
    });
    if has_ring() {
        testbed::compare("ring elections", 150, calls, |calls| {
            compare_nodes::<false>(calls, Ring)
        });
    }
    check_when_settled("elections end", Bully, Cluster::endless_election);
}

fn new_cluster(algorithm: LeaderElectionAlgorithm) -> Cluster<Elector> {
    Cluster::new(algorithm, Timeouts::AfterDelivery)
}

/// Makes random runs, and calls `find_violation` whenever all messages and timeouts have arrived.
fn check_when_settled(
    name: &str,
    algorithm: LeaderElectionAlgorithm,
    find_violation: fn(&mut Cluster<Elector>) -> Option<String>,
) {
    testbed::compare(name, 150, calls, move |calls| {
        let Calls(mut calls) = calls[0].clone();
        calls.push(Call::Settle);
        let mut cluster = new_cluster(algorithm);
        first_violation(&calls, |call| {
            cluster.apply(call);
            match call {
                Call::Settle if cluster.has_begun => find_violation(&mut cluster),
                _ => None,
            }
        })
    });
}

/// Lets the cluster settle after a `scenario`, and fails unless all nodes follow the greatest one.
#[track_caller]
fn check_one_leader(mut cluster: Cluster<Elector>, scenario: &str) {
    cluster.settle();
    if let Some(violation) = cluster.wrong_leader() {
        panic!("{scenario}; {violation}");
    }
}

#[test]
fn the_greatest_that_lives_leads_whoever_begins() {
    check_when_settled("one leader", Bully, |cluster| cluster.wrong_leader());
    most_peers_are_dead();
    the_starter_is_briefly_cut_off();
    a_timeout_fires_just_after_another_node_has_won();
    two_nodes_start_at_once();
    a_former_leader_gets_its_own_announcement();
    a_node_answers_and_crashes(1);
    a_node_answers_and_crashes(BEYOND_U8);
    the_leader_restarts_many_times();
}

fn most_peers_are_dead() {
    let peers: Vec<_> = (10..1_110).chain(NODES).collect();
    for starter in [0, 5, GREATEST] {
        let mut cluster = new_cluster(Bully);
        cluster.set_peers(&peers);
        cluster.start(starter);
        check_one_leader(
            cluster,
            "each node also knows 1,100 dead nodes, with ids from 10 upwards",
        );
    }
}

fn the_starter_is_briefly_cut_off() {
    for (starter, has_leader) in [(0, false), (5, false), (0, true), (SECOND_GREATEST, true)] {
        let mut cluster = new_cluster(Bully);
        if has_leader {
            cluster.start(GREATEST);
            cluster.settle();
        }
        cluster.start(starter);
        cluster.in_flight.clear();
        cluster.act(starter, &Input::Timeout);
        check_one_leader(
            cluster,
            &format!(
                "node {starter} is cut off while it sends `Election`, and is connected again when \
                 its timeout fires"
            ),
        );
    }
}

fn a_timeout_fires_just_after_another_node_has_won() {
    let mut cluster = new_cluster(Bully);
    cluster.nodes.remove(&GREATEST);
    cluster.start(0);
    cluster.deliver_all();
    cluster.act(SECOND_GREATEST, &Input::Timeout);
    cluster.act_below(SECOND_GREATEST, 0, &Input::Timeout);
    check_one_leader(
        cluster,
        "the greatest node is down, and the second greatest wins just before the timeout of node 0",
    );
}

fn two_nodes_start_at_once() {
    let mut cluster = new_cluster(Bully);
    cluster.start(0);
    cluster.start(GREATEST);
    check_one_leader(
        cluster,
        "node 0 and the greatest node start an election at the same time",
    );
}

fn a_former_leader_gets_its_own_announcement() {
    let mut cluster = new_cluster(Bully);
    cluster.nodes.remove(&GREATEST);
    cluster.start(0);
    cluster.restart(GREATEST);
    cluster.settle_except_late();

    let from = SECOND_GREATEST;
    let message = Message::Coordinator { leader: from };
    cluster.act_below(GREATEST, from, &Input::Message { from, message });
    check_one_leader(
        cluster,
        "the greatest node returns, and then the second greatest gets its own `Coordinator`",
    );
}

fn a_node_answers_and_crashes(crashes: u64) {
    let mut cluster = new_cluster(Bully);
    cluster.nodes.retain(|id, _| *id == 0);
    cluster.start(0);

    let question = Envelope {
        from: 0,
        to: 5,
        message: Message::Election { from: 0 },
    };
    for _ in 0..crashes {
        if cluster.in_flight.contains(&question) {
            cluster.in_flight.clear();
            let message = Message::Ok { from: 5 };
            cluster.act(0, &Input::Message { from: 5, message });
            cluster.act(0, &Input::Timeout);
        }
    }
    check_one_leader(
        cluster,
        &format!(
            "node 5 answers `Ok` and crashes, {crashes} times, and all others but node 0 are down"
        ),
    );
}

fn the_leader_restarts_many_times() {
    let mut cluster = new_cluster(Bully);
    cluster.nodes.retain(|id, _| *id < 2);
    for _ in 0..BEYOND_U8 {
        cluster.restart(5);
    }
    cluster.apply(&Call::Crash {
        node: 5,
        noticed_by: 0,
    });
    check_one_leader(
        cluster,
        &format!("the greatest node restarts {BEYOND_U8} times, and is then down"),
    );
}

#[test]
fn a_ring_elects_one_leader_whoever_begins() {
    check_when_settled("one leader of a ring", Ring, |cluster| {
        cluster.wrong_leader()
    });

    let mut cluster = new_cluster(Ring);
    for id in 10..10 + BEYOND_U8 {
        cluster.add_node(id);
    }
    cluster.change_ring();
    cluster.start(0);
    check_one_leader(cluster, &format!("the ring has {BEYOND_U8} more nodes"));
}

#[test]
fn the_greatest_possible_id_can_lead() {
    let algorithms: &[_] = if has_ring() { &[Bully, Ring] } else { &[Bully] };
    for &algorithm in algorithms {
        let mut cluster = new_cluster(algorithm);
        cluster.add_node(u64::MAX);
        cluster.set_peers(&[&NODES[..], &[u64::MAX]].concat());
        cluster.start(u64::MAX);
        check_one_leader(
            cluster,
            "a node with the id u64::MAX joins and starts an election",
        );
    }
}
