//! Infection-style dissemination (SWIM, 4.1): which updates are sent to which members.

use std::collections::HashSet;
use std::net::SocketAddr;

use super::GossipProtocol;
use crate::member::{Member, MemberId, MemberState, MemberUpdate, dead_as_suspect};
use crate::message::GossipMessage;

impl GossipProtocol {
    /// Sends queued updates to up to `count` live members other than the `pinged` one.
    pub(super) fn disseminate(&mut self, count: usize, pinged: Option<&Member>) {
        if self.queue.is_empty() || count == 0 {
            return;
        }
        let is_other = |member: &Member| pinged.is_none_or(|pinged| pinged.id != member.id);
        for to in self.select_members(count, is_other) {
            self.send_gossip(to, None);
        }
    }

    /// Queues this member's record, and sends it to up to `fanout` members at once. A refutation
    /// goes to the `accuser` first, whose suspicion timer is already running.
    pub(super) fn announce_self(&mut self, accuser: Option<SocketAddr>) {
        let id = self.me.id.clone();
        self.queue.push(&id);
        let count = self.fanout() - usize::from(accuser.is_some());
        let others = self.select_members(count, |member| Some(member.address) != accuser);
        for to in accuser.into_iter().chain(others) {
            self.send_gossip(to, Some(&id));
        }
    }

    /// Sends the `Gossip` that goes with a `Ping` or an `Ack`. A receiver that is not listed as
    /// `Alive` is always told so, and can then refute the claim (Lifeguard's "buddy system").
    pub(super) fn piggyback_gossip(&mut self, receiver: &MemberId, to: SocketAddr) {
        let record = self.member(receiver);
        let is_accused = record.is_some_and(|member| member.state != MemberState::Alive);
        self.send_gossip(to, is_accused.then_some(receiver));
    }

    /// Sends the record of `first`, if given, and fills the message from the queue.
    fn send_gossip(&mut self, to: SocketAddr, first: Option<&MemberId>) {
        let limit = self.config.retransmit_limit(self.cluster_size());
        let ids = self.queue.take(first, self.max_piggyback(), limit);
        let records = ids.iter().filter_map(|id| self.member(id));
        let updates: Vec<MemberUpdate> = records
            .map(|member| dead_as_suspect(member.to_update()))
            .collect();
        if !updates.is_empty() {
            self.send(to, GossipMessage::Gossip { updates });
        }
    }

    /// The addresses of up to `count` other members that are live and suitable. The selector
    /// chooses them if there is one; otherwise the choice is random.
    pub(super) fn select_members(
        &mut self,
        count: usize,
        is_suitable: impl Fn(&Member) -> bool,
    ) -> Vec<SocketAddr> {
        let Some(selector) = &self.selector else {
            let chosen = self.peers.sample(count, &mut self.random, is_suitable);
            return chosen.iter().map(|member| member.address).collect();
        };
        let mut exclude = HashSet::from([self.me.id.clone()]);
        for member in self.peers.iter() {
            if !member.state.is_live() || !is_suitable(member) {
                exclude.insert(member.id.clone());
            }
        }
        let mut proposed = selector.select_random(&exclude, count);
        // The selector may propose members that are excluded or unknown, or the same one twice.
        proposed.retain(|id| exclude.insert(id.clone()));
        let known = proposed.iter().filter_map(|id| self.member(id));
        known.take(count).map(|member| member.address).collect()
    }
}
