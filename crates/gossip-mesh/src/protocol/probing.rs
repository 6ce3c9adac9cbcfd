//! The failure detector (SWIM, 3.1): ping a member, then ask helpers to ping it, then suspect it.

use std::net::SocketAddr;
use std::time::Duration;

use super::GossipProtocol;
use crate::member::{Incarnation, Member, MemberId, MemberState};
use crate::message::GossipMessage;

/// For how many ticks a helper waits for the target's `Ack`.
const RELAY_TICKS: u64 = 2;

/// A `Ping` of this member's own that has not been answered yet.
pub(super) struct Probe {
    seq: u64,
    /// The target's incarnation when it was pinged.
    incarnation: Incarnation,
    /// Whether helpers have been asked.
    is_indirect: bool,
}

/// A `PingReq` for which this member has pinged the target.
pub(super) struct Relay {
    target: MemberId,
    requester: SocketAddr,
    requester_seq: u64,
    received_at_tick: u64,
}

impl GossipProtocol {
    /// The next member in turn that has no open probe. A second `Ping` would replace the timer of
    /// the first, and then no probe would ever fail.
    pub(super) fn next_probe_target(&mut self) -> Option<Member> {
        // The rest of this pass and one whole pass visit every live member.
        for _ in 0..2 * self.peers.live_count() {
            let member = self.peers.next_in_turn(&mut self.random)?;
            if !self.probes.contains_key(&member.id) {
                return Some(member.clone());
            }
        }
        None
    }

    pub(super) fn start_probe(&mut self, target: &Member) {
        let probe = Probe {
            seq: self.send_ping(target.address),
            incarnation: target.incarnation,
            is_indirect: false,
        };
        self.probes.insert(target.id.clone(), probe);
        let timeout = Duration::from_millis(self.config.probe_timeout);
        self.set_timer("probe_timeout_", &target.id, timeout);
        self.piggyback_gossip(&target.id, target.address);
    }

    /// Starts the indirect probe, because only the link to the target may be broken.
    pub(super) fn handle_probe_timeout(&mut self, target: &MemberId) {
        let probe = self.probes.get_mut(target);
        let Some(probe) = probe.filter(|probe| !probe.is_indirect) else {
            return;
        };
        probe.is_indirect = true;
        let request = GossipMessage::PingReq {
            seq: probe.seq,
            from: self.me.id.clone(),
            target: target.clone(),
        };
        let helpers = self.select_members(self.config.indirect_probes, |member| {
            member.state == MemberState::Alive && member.id != *target
        });
        if helpers.is_empty() {
            return self.fail_probe(target);
        }
        for helper in helpers {
            self.send(helper, request.clone());
        }
        self.set_timer("indirect_timeout_", target, self.config.indirect_timeout());
    }

    pub(super) fn handle_indirect_timeout(&mut self, target: &MemberId) {
        // If the open probe has not asked helpers yet, the timer belongs to an earlier probe.
        if let Some(probe) = self.probes.get(target)
            && probe.is_indirect
        {
            self.fail_probe(target);
        }
    }

    /// Suspects the incarnation that was pinged. If the target has announced a newer one since,
    /// that one overrides the suspicion.
    fn fail_probe(&mut self, target: &MemberId) {
        if let Some(probe) = self.probes.remove(target) {
            self.declare(target, MemberState::Suspect, probe.incarnation);
        }
    }

    pub(super) fn handle_ping(&mut self, seq: u64, sender: &MemberId, address: SocketAddr) {
        self.send_ack(address, seq, self.me.id.clone());
        self.piggyback_gossip(sender, address);
        // An unknown sender may know more members that are missing from the list.
        if self.member(sender).is_none() && !self.has_left() {
            self.request_sync(address);
        }
    }

    pub(super) fn handle_ping_req(&mut self, seq: u64, target: MemberId, requester: SocketAddr) {
        if target == self.me.id {
            return self.send_ack(requester, seq, target);
        }
        if self.has_left() {
            return;
        }
        let Some(member) = self.peers.get(&target) else {
            return;
        };
        // Two requesters may use the same `seq`, so the `Ping` gets one of this member's own.
        let own_seq = self.send_ping(member.address);
        let relay = Relay {
            target,
            requester,
            requester_seq: seq,
            received_at_tick: self.ticks,
        };
        self.relays.insert(own_seq, relay);
    }

    /// An `Ack` ends a probe, but not a suspicion: only this member has seen the `Ack`, whereas a
    /// refutation reaches all members.
    pub(super) fn handle_ack(&mut self, seq: u64, sender: MemberId) {
        if let Some(probe) = self.probes.get(&sender)
            && probe.seq == seq
        {
            self.probes.remove(&sender);
        } else if let Some(relay) = self.relays.get(&seq)
            && relay.target == sender
        {
            self.send_ack(relay.requester, relay.requester_seq, sender);
            self.relays.remove(&seq);
        }
    }

    pub(super) fn expire_relays(&mut self) {
        self.relays
            .retain(|_, relay| relay.received_at_tick + RELAY_TICKS >= self.ticks);
    }

    /// Returns the `seq` of the `Ping`.
    fn send_ping(&mut self, to: SocketAddr) -> u64 {
        self.last_seq += 1;
        let (seq, from) = (self.last_seq, self.me.id.clone());
        self.send(to, GossipMessage::Ping { seq, from });
        seq
    }

    fn send_ack(&mut self, to: SocketAddr, seq: u64, from: MemberId) {
        self.send(to, GossipMessage::Ack { seq, from });
    }
}
