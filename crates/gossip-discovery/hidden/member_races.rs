//! Overlapping calls on two `GossipProtocol` nodes.

use testbed::{Random, check_eq};

use super::member_nodes::{MODES, look_up, record};
use super::overlaps::{Access, Overlap, Race, Schedule, pairs, race_sizes};
use super::poll::now;
use crate::{GossipMessage, GossipMode, GossipProtocol, MemberInfo};

const RANDOM_RACES: usize = 1_200;

#[derive(Clone, Copy)]
enum Call {
    Announce,
    Rounds(u64),
    HandlePush(Record),
    HandlePushPull(Record),
    HandlePull,
    HandleAck,
    OpenExchange,
    SelectPeers,
    Members,
    CompareWithItself,
    CompareWithPeer,
}

/// The one record that a message carries.
#[derive(Clone, Copy, Debug)]
struct Record {
    id: &'static str,
    generation: u64,
    heartbeat: u64,
}

const OLD_B: Record = Record {
    id: "b",
    generation: 1,
    heartbeat: 1,
};
const NEW_B: Record = Record {
    heartbeat: 2,
    ..OLD_B
};

const TYPICAL_CALLS: [Call; 9] = [
    Call::Announce,
    Call::Rounds(1),
    Call::HandlePushPull(OLD_B),
    Call::HandlePush(NEW_B),
    Call::HandlePull,
    Call::OpenExchange,
    Call::SelectPeers,
    Call::CompareWithItself,
    Call::CompareWithPeer,
];

pub(super) fn all_calls_return() {
    for_each_pair(|_, _, overlap| overlap.check_all_returned());

    let mut random = Random::of("races of members");
    for size in race_sizes(RANDOM_RACES) {
        random_race(size, &mut random).check_all_returned();
    }
}

pub(super) fn no_heartbeat_is_lost() {
    for_each_pair(|calls, node, overlap| {
        if !overlap.all_returned {
            // `all_calls_return` reports this.
            return;
        }

        let mut own_heartbeat = 1;
        let mut heartbeat_of_b = None;
        for call in calls {
            match call {
                Call::Announce => own_heartbeat += 1,
                Call::Rounds(count) => own_heartbeat += count,
                Call::HandlePush(record) | Call::HandlePushPull(record) => {
                    heartbeat_of_b = heartbeat_of_b.max(Some(record.heartbeat));
                }
                _ => {}
            }
        }
        check_eq(
            &format!(
                "the heartbeat of a (at first 1) and its record of b's heartbeat after {}",
                overlap.calls
            ),
            ["a", "b"].map(|id| look_up(node, id).map(|member| member.heartbeat)),
            [Some(own_heartbeat), heartbeat_of_b],
            "Even if calls overlap, every `announce` and every round must raise the heartbeat by \
             1, and a node must keep the newest record of each member. (1.5, 1.7)",
        );
    });
}

fn start_nodes(mode: GossipMode) -> [GossipProtocol; 2] {
    ["a", "b"].map(|id| GossipProtocol::with_seed(id.into(), mode, 1, 1))
}

/// Runs each pair of typical calls on node a, together with an `announce`, and checks the result.
fn for_each_pair(check: impl Fn([Call; 3], &GossipProtocol, Overlap)) {
    for [first, second] in pairs(&TYPICAL_CALLS) {
        for mode in MODES {
            let [a, b] = start_nodes(mode);
            now(a.announce("here".into()));
            now(b.announce("there".into()));

            let calls = [first, second, Call::Announce];
            let mut race = Race::default();
            race.hold("a.members", &a.members, Access::Write);
            for call in calls {
                call.add_to(&mut race, &a, &b);
            }
            check(calls, &a, race.run(Schedule::RoundRobin));
        }
    }
}

fn random_race(size: usize, random: &mut Random) -> Overlap {
    let mode = random.pick(&MODES);
    let [a, b] = start_nodes(mode);

    // Node a may have announced itself, and may consider b alive, suspect or dead. After 9 or
    // 29 rounds, the next one changes that state.
    let mut history = Race::default();
    let rounds = Call::Rounds(random.pick(&[1, 1, 9, 10, 29, 30]));
    for call in [Call::Announce, Call::HandlePush(OLD_B), rounds] {
        if random.below(3) > 0 {
            call.add_to(&mut history, &a, &b);
        }
    }
    let earlier_calls = history.describe();
    let history = history.run(Schedule::RoundRobin);
    if !history.all_returned {
        return history;
    }

    let mut race = Race::default();
    race.hold("a.members", &a.members, random.pick(&Access::BOTH));
    race.hold("b.members", &b.members, random.pick(&Access::BOTH));
    for _ in 0..size {
        let (node, peer) = random.pick(&[(&a, &b), (&a, &b), (&b, &a)]);
        Call::random(random).add_to(&mut race, node, peer);
    }
    let mut overlap = race.run(Schedule::Random {
        seed: random.next(),
    });
    overlap.calls += &format!(" (in `{mode:?}` mode, after [{earlier_calls}])");
    overlap
}

impl Call {
    fn random(random: &mut Random) -> Self {
        let record = Record {
            id: random.pick(&["a", "b", "c"]),
            generation: random.pick(&[0, 1, 1, 2]),
            heartbeat: random.pick(&[1, 2, 99]),
        };
        match random.below(10) {
            0 => Self::HandlePush(record),
            1 => Self::HandlePushPull(record),
            2 => random.pick(&[Self::HandleAck, Self::Members]),
            3 => Self::CompareWithPeer,
            _ => random.pick(&TYPICAL_CALLS),
        }
    }

    fn add_to<'a>(self, race: &mut Race<'a>, node: &'a GossipProtocol, peer: &'a GossipProtocol) {
        let id = &node.node_id;
        let mut handle = |name: &str, message| {
            race.add(
                format!("{id}.handle_data({name})"),
                node.handle_data(message),
            );
        };
        match self {
            Self::HandlePush(record) => handle(
                &format!("Push of {record:?}"),
                GossipMessage::Push(vec![record.to_member()]),
            ),
            Self::HandlePushPull(record) => handle(
                &format!("PushPull of {record:?}"),
                GossipMessage::PushPull(vec![record.to_member()]),
            ),
            Self::HandlePull => handle("Pull", GossipMessage::Pull([].into())),
            Self::HandleAck => handle("Ack", GossipMessage::Ack),
            Self::Announce => race.add(format!("{id}.announce(..)"), node.announce("here".into())),
            Self::Rounds(count) => race.add(format!("{count} x {id}.gossip_round()"), async move {
                for _ in 0..count {
                    node.gossip_round().await;
                }
            }),
            Self::OpenExchange => race.add(format!("{id}.open_exchange()"), node.open_exchange()),
            Self::SelectPeers => race.add(format!("{id}.select_peers()"), node.select_peers()),
            Self::Members => race.add(format!("{id}.members()"), node.members()),
            Self::CompareWithItself => race.add(
                format!("{id}.check_convergence({id})"),
                node.check_convergence(node),
            ),
            Self::CompareWithPeer => race.add(
                format!("{id}.check_convergence({})", peer.node_id),
                node.check_convergence(peer),
            ),
        }
    }
}

impl Record {
    fn to_member(self) -> MemberInfo {
        MemberInfo {
            generation: self.generation,
            heartbeat: self.heartbeat,
            ..record(self.id)
        }
    }
}
