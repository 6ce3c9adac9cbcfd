//! Seeded random settings and claims.

use std::cell::Cell;
use std::collections::HashSet;

use super::calls::{List, Status, address_of, id_of, list_of};
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipConfig, GossipMessage, MemberId, MemberSelector, MemberUpdate};

/// Makes the random choices for a cluster of the members 1 to `size`.
#[derive(Clone)]
pub struct Random {
    state: Cell<u64>,
    size: u16,
}

impl Random {
    pub fn new(seed: u64, size: u16) -> Self {
        Self {
            state: Cell::new(seed),
            size,
        }
    }

    pub fn below(&self, bound: usize) -> usize {
        let product = self.state.get().wrapping_mul(6_364_136_223_846_793_005);
        self.state
            .set(product.wrapping_add(1_442_695_040_888_963_407));
        (self.state.get() >> 33) as usize % bound
    }

    fn pick<T: Copy>(&self, items: &[T]) -> T {
        items[self.below(items.len())]
    }

    /// Picks a member other than node1. It may be the newcomer `size` + 1.
    pub fn peer(&self) -> u16 {
        2 + self.below(self.size.into()) as u16
    }

    pub fn config(&self) -> GossipConfig {
        GossipConfig {
            probe_interval: 1000,
            probe_timeout: self.pick(&[300, 500, 800, 1000]),
            indirect_probes: self.pick(&[1, 3]),
            suspicion_multiplier: self.pick(&[2, 3]),
            fanout: self.pick(&[1, 2, 3]),
            max_piggyback: self.pick(&[4, 10]),
            dead_retention: self.pick(&[6_000, 30_000]),
        }
    }

    /// Builds a `Gossip` or a `Sync`, whose claims are mostly close to the entries of `list`.
    pub fn rumours(&self, list: &List) -> GossipMessage {
        let is_sync = self.below(3) == 0;
        let mut updates: Vec<MemberUpdate> = Vec::new();
        for _ in 0..=self.below(4) {
            let member = if self.below(5) == 0 { 1 } else { self.peer() };
            let claim = self.claim(member, list);
            // A later `Alive` about node1 could be identical to its refutation of the first claim.
            let must_be_first = is_sync || (member == 1 && claim.state == Alive);
            if !must_be_first || updates.iter().all(|other| other.id != claim.id) {
                updates.push(claim);
            }
        }
        if is_sync {
            list_of(updates)
        } else {
            GossipMessage::Gossip { updates }
        }
    }

    fn claim(&self, member: u16, list: &List) -> MemberUpdate {
        let Some(known) = list.get(&member).map(|status| status.incarnation) else {
            return Status::new(Alive, self.pick(&[0, 3])).claim_about(member);
        };
        let incarnation = match self.below(100) {
            0 => known + u64::from(u32::MAX),
            _ => known.saturating_add_signed(self.pick(&[-1, 0, 0, 0, 1, 1, 7])),
        };
        let state = self.pick(&[Alive, Alive, Alive, Alive, Suspect, Suspect, Dead, Left]);
        let mut claim = Status::new(state, incarnation).claim_about(member);
        match self.below(4) {
            0 => claim.address = Some(([127, 0, 0, 2], address_of(member).port()).into()),
            1 => claim.metadata = Some([("role".to_string(), "db".to_string())].into()),
            _ => {}
        }
        claim
    }
}

impl MemberSelector for Random {
    fn select_random(&self, exclude: &HashSet<MemberId>, count: usize) -> Vec<MemberId> {
        let first = self.peer();
        let peers = (first..=self.size + 1).chain(2..first).map(id_of);
        peers
            .filter(|id| !exclude.contains(id))
            .take(count)
            .collect()
    }
}
