// Adapts a `GossipProtocol` to the types of `observed`. This file is included twice: `api` is the
// reference in one copy, and the submission in the other.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use api::{
    GossipAction, GossipConfig, GossipMessage, GossipProtocol, Member, MemberId, MemberState,
    MemberUpdate,
};

use super::super::observed::{
    Claim, Implementation, Input, Liveness, Message, Outputs, PingRef, Settings, Snapshot, name_at,
};
use super::super::simulation::names::address;

/// m1, and the `seq` of each `Ping` that it has sent.
pub(super) struct Side {
    gossip: GossipProtocol,
    /// The `seq`s of its own probes, by target.
    probes: BTreeMap<String, Vec<u64>>,
    /// The `seq`s that it has used as a helper.
    relayed: Vec<u64>,
    used_seqs: BTreeSet<u64>,
}

fn to_state(liveness: Liveness) -> MemberState {
    match liveness {
        Liveness::Alive => MemberState::Alive,
        Liveness::Suspect => MemberState::Suspect,
        Liveness::Dead => MemberState::Dead,
        Liveness::Left => MemberState::Left,
    }
}

fn to_liveness(state: MemberState) -> Liveness {
    match state {
        MemberState::Alive => Liveness::Alive,
        MemberState::Suspect => Liveness::Suspect,
        MemberState::Dead => Liveness::Dead,
        MemberState::Left => Liveness::Left,
    }
}

fn member_id(name: &str) -> MemberId {
    MemberId(name.to_owned())
}

fn to_update(claim: &Claim) -> MemberUpdate {
    MemberUpdate {
        id: member_id(&claim.id),
        state: to_state(claim.state),
        incarnation: claim.incarnation,
        address: claim.port.map(address),
        metadata: claim
            .metadata
            .clone()
            .map(|metadata| metadata.into_iter().collect()),
    }
}

fn to_member(claim: &Claim) -> Member {
    Member {
        id: member_id(&claim.id),
        address: address(claim.port.unwrap_or_default()),
        state: to_state(claim.state),
        incarnation: claim.incarnation,
        metadata: claim.metadata.clone().into_iter().flatten().collect(),
        last_update: Instant::now(),
    }
}

fn claim_of_member(member: &Member) -> Claim {
    Claim {
        id: member.id.0.clone(),
        state: to_liveness(member.state),
        incarnation: member.incarnation,
        port: Some(member.address.port()),
        metadata: Some(member.metadata.clone().into_iter().collect()),
    }
}

fn claim_of_update(update: &MemberUpdate) -> Claim {
    Claim {
        id: update.id.0.clone(),
        state: to_liveness(update.state),
        incarnation: update.incarnation,
        port: update.address.map(|address| address.port()),
        metadata: update
            .metadata
            .clone()
            .map(|metadata| metadata.into_iter().collect()),
    }
}

impl Implementation for Side {
    fn with_settings(settings: &Settings) -> Self {
        let config = GossipConfig {
            probe_interval: settings.probe_interval,
            probe_timeout: settings.probe_timeout,
            indirect_probes: settings.indirect_probes,
            suspicion_multiplier: settings.suspicion_multiplier,
            fanout: settings.fanout,
            max_piggyback: settings.max_piggyback,
            dead_retention: settings.dead_retention,
        };
        Self {
            gossip: GossipProtocol::new(member_id(&name_at(1)), address(1), config),
            probes: BTreeMap::new(),
            relayed: Vec::new(),
            used_seqs: BTreeSet::new(),
        }
    }

    fn handle(&mut self, input: &Input) -> Outputs {
        let mut outputs = Outputs::default();
        for action in self.call(input) {
            match action {
                GossipAction::Send { to, message } => {
                    let message = self.normalise(to.port(), message, input);
                    outputs.sent.push((to.port(), message));
                }
                GossipAction::ScheduleTimer { name, delay } => {
                    outputs.timers.insert(name, delay.as_millis());
                }
                GossipAction::MembershipChange {
                    member,
                    old_state,
                    new_state,
                } => {
                    outputs
                        .changes
                        .push((member.0, to_liveness(old_state), to_liveness(new_state)))
                }
            }
        }
        outputs
    }

    fn members(&self) -> Vec<Claim> {
        let listed = self.gossip.all_members();
        let mut members: Vec<Claim> = listed.into_iter().map(claim_of_member).collect();
        members.sort();
        members
    }

    fn snapshot(&self) -> Snapshot {
        let gossip = &self.gossip;
        let alive = gossip.alive_members().into_iter();
        let mut alive: Vec<String> = alive.map(|member| member.id.0.clone()).collect();
        alive.sort();
        Snapshot {
            members: self.members(),
            alive,
            size: gossip.cluster_size(),
        }
    }

    fn is_alive(&self, id: &str) -> bool {
        self.gossip.is_alive(&member_id(id))
    }

    fn metadata(&self, id: &str) -> Option<BTreeMap<String, String>> {
        let metadata = self.gossip.get_metadata(&member_id(id))?;
        Some(metadata.clone().into_iter().collect())
    }
}

impl Side {
    fn call(&mut self, input: &Input) -> Vec<GossipAction> {
        match input {
            Input::Bootstrap(seeds) => self
                .gossip
                .bootstrap(seeds.iter().copied().map(address).collect()),
            Input::Tick => self.gossip.tick(),
            Input::Timer(name) => self.gossip.handle_timer(name),
            Input::Metadata(key, value) => self.gossip.update_metadata(key.clone(), value.clone()),
            Input::Leave => self.gossip.leave(),
            Input::Gossip { from, claims } => {
                let updates = claims.iter().map(to_update).collect();
                self.gossip
                    .handle_message(address(*from), GossipMessage::Gossip { updates })
            }
            Input::Sync { from, claims } => {
                let members = claims.iter().map(to_member).collect();
                self.gossip
                    .handle_message(address(*from), GossipMessage::Sync { members })
            }
            Input::SyncRequest { port, from } => {
                let from = member_id(from);
                self.gossip
                    .handle_message(address(*port), GossipMessage::SyncRequest { from })
            }
            Input::Ping { port, from, seq } => {
                let (seq, from) = (*seq, member_id(from));
                self.gossip
                    .handle_message(address(*port), GossipMessage::Ping { seq, from })
            }
            Input::PingReq {
                port,
                from,
                seq,
                target,
            } => {
                let message = GossipMessage::PingReq {
                    seq: *seq,
                    from: member_id(from),
                    target: member_id(target),
                };
                self.gossip.handle_message(address(*port), message)
            }
            Input::Ack { port, from, to } => {
                let Some(seq) = self.seq_of(to) else {
                    return Vec::new();
                };
                let from = member_id(from);
                self.gossip
                    .handle_message(address(*port), GossipMessage::Ack { seq, from })
            }
        }
    }

    fn seq_of(&self, ping: &PingRef) -> Option<u64> {
        match ping {
            PingRef::Probe { target, back } => {
                self.probes.get(target)?.iter().nth_back(*back).copied()
            }
            PingRef::Relayed(index) => self.relayed.get(*index).copied(),
        }
    }

    /// Converts a message, and replaces any `seq` that m1 chose with what the handout says about
    /// it.
    fn normalise(&mut self, port: u16, message: GossipMessage, input: &Input) -> Message {
        match message {
            GossipMessage::Ping { seq, from } => {
                match input {
                    Input::PingReq { .. } => self.relayed.push(seq),
                    _ => self.probes.entry(name_at(port)).or_default().push(seq),
                }
                Message::Ping {
                    has_new_seq: self.used_seqs.insert(seq),
                    from: from.0,
                }
            }
            GossipMessage::Ack { seq, from } => Message::Ack { seq, from: from.0 },
            GossipMessage::PingReq { seq, from, target } => Message::PingReq {
                has_seq_of_ping: self.probes.get(&target.0).and_then(|seqs| seqs.last())
                    == Some(&seq),
                from: from.0,
                target: target.0,
            },
            GossipMessage::Gossip { updates } => {
                Message::Gossip(updates.iter().map(claim_of_update).collect())
            }
            GossipMessage::Sync { members } => {
                let mut members: Vec<Claim> = members.iter().map(claim_of_member).collect();
                members.sort();
                Message::Sync(members)
            }
            GossipMessage::SyncRequest { .. } => Message::SyncRequest,
        }
    }
}
