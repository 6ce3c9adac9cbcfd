//! Nodes gossip about their members, in each mode. A node that restarts has a new address.

use gossip_discovery::{GossipMessage, GossipMode, GossipProtocol, MemberState};
use testbed::Random;
use testbed::campaign::Injector;

use crate::network::{Network, Packet};
use crate::poll::now;

/// The round in which faults end. By then, the sides of a partition may consider each other dead.
const FAULTS_END: u64 = 35;
/// The round by which all running nodes must agree.
const DEADLINE: u64 = 300;

pub fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let size = random.pick(&[2, 3, 3, 4, 6]);
    let fanout = 1 + random.below(4);
    let mode = random.pick(&[GossipMode::Push, GossipMode::Pull, GossipMode::PushPull]);
    let mut start = |id: usize, round: u64| {
        let mut node = GossipProtocol::with_seed(id.to_string(), mode, round, random.next());
        node.fanout = fanout;
        now(node.announce(format!("host {id}.{round}")));
        node
    };
    let mut nodes: Vec<_> = (0..size).map(|id| start(id, 0)).collect();
    for (id, node) in nodes.iter().enumerate() {
        for other in &nodes[..id] {
            introduce(node, other);
        }
    }
    let mut network = Network::new(faults, size, FAULTS_END);

    while network.round < DEADLINE {
        let restarted = network.next_round();
        let running = network.running();
        for id in restarted {
            nodes[id] = start(id, network.round);
            for &other in &running {
                introduce(&nodes[id], &nodes[other]);
            }
        }

        for &id in &running {
            for (peer, message) in now(nodes[id].gossip_round()) {
                let to: usize = peer.id.parse().expect("an id is a number");
                if peer.address == address(&nodes[to]) {
                    network.send(id, to, message);
                }
            }
        }

        while let Some(Packet {
            from, to, message, ..
        }) = network.receive()
        {
            let answer = now(nodes[to].handle_data(message));
            if answer != GossipMessage::Ack {
                network.send(to, from, answer);
            }
        }

        if network.is_fault_free() && check_records(&nodes, &running).is_ok() {
            break;
        }
    }
    check_records(&nodes, &network.running())
}

fn introduce(one: &GossipProtocol, other: &GossipProtocol) {
    for (from, to) in [(one, other), (other, one)] {
        now(to.handle_data(GossipMessage::Push(now(from.members()))));
    }
}

fn address(node: &GossipProtocol) -> String {
    now(node.members.read())[&node.node_id].address.clone()
}

fn check_records(nodes: &[GossipProtocol], running: &[usize]) -> Result<(), String> {
    let expected: Vec<_> = running.iter().map(|&id| address(&nodes[id])).collect();
    for &id in running {
        let mut members = now(nodes[id].members());
        members.retain(|member| member.state != MemberState::Dead);
        members.sort_by(|one, other| one.id.cmp(&other.id));
        let is_alive = members
            .iter()
            .all(|member| member.state == MemberState::Alive);
        if !is_alive || !members.iter().map(|member| &member.address).eq(&expected) {
            return Err(format!(
                "in round {DEADLINE}, node {id} lists {members:?} besides the dead, expected the \
                 running members {expected:?} as `Alive`: the faults ended in round {FAULTS_END} \
                 (1.7)"
            ));
        }
    }
    Ok(())
}
