//! Draws m1's configuration, and everything that the other members send to it.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashSet};
use std::net::SocketAddr;

use super::events::{Event, List};
use super::names::{claim, id, list_of};
use super::random::Random;
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipConfig, GossipMessage, MemberId, MemberSelector, MemberUpdate};

const MAX_CLAIMS_PER_MESSAGE: usize = 4;

/// Plays the members 2 to `size`, and the newcomer `size` + 1.
pub struct Inputs {
    size: u16,
    random: Random,
    /// The `Ack`s that are on their way to m1.
    answers: Vec<Event>,
    /// The last `seq` that each member has used.
    seqs: BTreeMap<u16, u64>,
}

impl Inputs {
    pub fn new(seed: u64, size: u16) -> Self {
        Self {
            size,
            random: Random(seed),
            answers: Vec::new(),
            seqs: BTreeMap::new(),
        }
    }

    pub fn config(&mut self) -> GossipConfig {
        GossipConfig {
            probe_interval: 1_000,
            probe_timeout: self.random.pick(&[300, 800, 1_000]),
            indirect_probes: self.random.pick(&[1, 3]),
            suspicion_multiplier: self.random.pick(&[2, 3]),
            fanout: self.random.pick(&[1, 2, 3]),
            // With room for only one update, telling suspects could crowd out all other news.
            max_piggyback: self.random.pick(&[4, 6, 10]),
            dead_retention: self.random.pick(&[4_000, 30_000]),
        }
    }

    pub fn selector(&self) -> Box<dyn MemberSelector + Send> {
        Box::new(RandomSelector {
            size: self.size,
            random: RefCell::new(self.random.clone()),
        })
    }

    /// Draws the next event for a member with this `list`. Returns `None` if nothing more happens
    /// before the next tick or timer.
    pub fn event(&mut self, list: &List) -> Option<Event> {
        let sender = self.peer();
        let percentile = self.random.below(100);
        Some(match percentile {
            0..2 => Event::SetRole(format!("shard {}", self.random.below(1_000))),
            2..4 => Event::Bootstrap(sender),
            4..6 => Event::message(sender, GossipMessage::SyncRequest { from: id(sender) }),
            6..20 => Event::message(sender, self.request(sender)),
            20..32 => Event::message(sender, self.gossip(list)),
            32..38 => Event::message(sender, self.sync(list)),
            38..66 if !self.answers.is_empty() => {
                self.answers.remove(self.random.below(self.answers.len()))
            }
            _ => return None,
        })
    }

    /// Prepares the `Ack` for a `Ping` or `PingReq` of m1. It may be lost or duplicated.
    pub fn plan_answer(&mut self, receiver: SocketAddr, message: &GossipMessage) {
        let (seq, from) = match message {
            // Now and then, another member has taken over the address.
            GossipMessage::Ping { seq, .. } if self.random.one_in(4) => (*seq, id(self.peer())),
            GossipMessage::Ping { seq, .. } => (*seq, id(receiver.port())),
            GossipMessage::PingReq { seq, target, .. } => (*seq, target.clone()),
            _ => return,
        };
        let ack = Event::Message(receiver, GossipMessage::Ack { seq, from });
        let copies = self.random.pick(&[0, 0, 1, 1, 1, 2]);
        self.answers.extend(vec![ack; copies]);
    }

    /// Picks a member other than m1.
    fn peer(&mut self) -> u16 {
        2 + self.random.below(self.size.into()) as u16
    }

    fn request(&mut self, sender: u16) -> GossipMessage {
        let seq = self.seqs.get(&sender).map_or(0, |last| last + 1);
        self.seqs.insert(sender, seq);
        let from = id(sender);
        let target = id(self.peer());
        if target.0 == from.0 || self.random.one_in(4) {
            GossipMessage::Ping { seq, from }
        } else {
            GossipMessage::PingReq { seq, from, target }
        }
    }

    fn gossip(&mut self, list: &List) -> GossipMessage {
        let mut updates = vec![self.claim(list)];
        for _ in 0..self.random.below(MAX_CLAIMS_PER_MESSAGE) {
            let update = self.claim(list);
            // A later `Alive` about m1 could be identical to its refutation of an earlier claim.
            if update.id.0 != "m1" || update.state != Alive {
                updates.push(update);
            }
        }
        GossipMessage::Gossip { updates }
    }

    fn sync(&mut self, list: &List) -> GossipMessage {
        let mut entries: Vec<MemberUpdate> = Vec::new();
        for _ in 0..=self.random.below(MAX_CLAIMS_PER_MESSAGE) {
            let entry = self.claim(list);
            entries.retain(|other| other.id.0 != entry.id.0);
            entries.push(entry);
        }
        list_of(entries)
    }

    /// Draws a claim whose incarnation is usually close to the one in m1's list.
    fn claim(&mut self, list: &List) -> MemberUpdate {
        let n = if self.random.one_in(5) {
            1
        } else {
            self.peer()
        };
        let Some(known) = list.get(&n) else {
            return claim(n, Alive, self.random.pick(&[0, 3]));
        };

        // A rare jump exposes incarnations that are truncated to 32 bits.
        let offset = if self.random.one_in(50) {
            u32::MAX.into()
        } else {
            self.random.pick(&[-3, -1, 0, 0, 0, 1, 1, 1, 7])
        };
        let state = self
            .random
            .pick(&[Alive, Alive, Alive, Alive, Suspect, Suspect, Dead, Left]);
        let mut update = claim(n, state, known.incarnation.saturating_add_signed(offset));

        // Half of the claims have an unusual address or metadata.
        match self.random.below(6) {
            0 => update.address = Some(([127, 0, 0, 2], n).into()),
            1 => update.metadata = Some([("role".to_owned(), "db".to_owned())].into()),
            2 => update.address = None,
            _ => {}
        }
        update
    }
}

/// Proposes the members 2 to `size`, from a random one onwards.
struct RandomSelector {
    size: u16,
    random: RefCell<Random>,
}

impl MemberSelector for RandomSelector {
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId> {
        let first = 2 + self.random.borrow_mut().below(self.size.into()) as u16;
        let peers = (first..=self.size).chain(2..first).map(id);
        peers
            .filter(|peer| !exclude.contains(peer))
            .take(count)
            .collect()
    }
}
