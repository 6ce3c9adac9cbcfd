//! Nodes gossip about their members, in each mode. A node that restarts has a new address.

use gossip_discovery::{GossipMessage, GossipMode, GossipProtocol, MemberState};
use testbed::campaign::Injector;
use testbed::{Boot, Check, Cluster, Effects, NodeId, Process, Random, World};

use crate::poll::now;
use crate::rounds::{self, ROUND};

/// The round in which faults end. By then, the sides of a partition may consider each other dead.
const FAULTS_END: u32 = 35;
/// The round by which all running nodes must agree.
const DEADLINE: u32 = 300;

struct Node {
    protocol: GossipProtocol,
    address: String,
    is_introduced: bool,
}

impl Process for Node {
    type Message = GossipMessage;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_message(&mut self, from: NodeId, message: GossipMessage, fx: &mut Effects<Self>) {
        let answer = now(self.protocol.handle_data(message));
        if answer != GossipMessage::Ack {
            fx.send(from, answer);
        }
    }
}

pub fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let size = random.pick(&[2, 3, 3, 4, 6]);
    let fanout = 1 + random.below(4);
    let mode = random.pick(&[GossipMode::Push, GossipMode::Pull, GossipMode::PushPull]);
    let start = move |boot: Boot<()>| {
        let id = boot.id.to_string();
        let address = format!("host {id}.{}", boot.restarts);
        let mut protocol = GossipProtocol::with_seed(id, mode, boot.restarts, boot.seed);
        protocol.fanout = fanout;
        now(protocol.announce(address.clone()));
        Node {
            protocol,
            address,
            is_introduced: false,
        }
    };
    Cluster::new(size, start).run_with_faults(faults, |world| {
        rounds::run(world, faults, FAULTS_END, DEADLINE, gossip, check_records)
    })
}

fn gossip(world: &mut World<Node>, _round: u32) -> Check {
    let running: Vec<_> = world.nodes().map(|(id, _)| id).collect();
    for &id in &running {
        if !world.node(id).is_introduced {
            for (_, other) in world.nodes() {
                introduce(&world.node(id).protocol, &other.protocol);
            }
            world.node_mut(id).is_introduced = true;
        }
    }

    for id in running {
        for (peer, message) in now(world.node(id).protocol.gossip_round()) {
            let to = peer.id.parse().expect("an id is a number");
            if world.get(to).is_none_or(|it| it.address == peer.address) {
                world.call(id, |_, fx| fx.send(to, message))?;
            }
        }
    }
    world.run_for(ROUND)
}

fn introduce(one: &GossipProtocol, other: &GossipProtocol) {
    for (from, to) in [(one, other), (other, one)] {
        now(to.handle_data(GossipMessage::Push(now(from.members()))));
    }
}

fn check_records(world: &World<Node>) -> Result<(), String> {
    let expected: Vec<_> = world.nodes().map(|(_, node)| &node.address).collect();
    for (id, node) in world.nodes() {
        let mut members = now(node.protocol.members());
        members.retain(|member| member.state != MemberState::Dead);
        members.sort_by(|one, other| one.id.cmp(&other.id));
        let addresses: Vec<_> = members.iter().map(|member| &member.address).collect();
        let is_alive = members
            .iter()
            .all(|member| member.state == MemberState::Alive);
        if !is_alive || addresses != expected {
            return Err(format!(
                "in round {DEADLINE}, node {id} lists {members:?} besides the dead, expected the \
                 running members {expected:?} as `Alive`: the faults ended in round {FAULTS_END} \
                 (1.7)"
            ));
        }
    }
    Ok(())
}
