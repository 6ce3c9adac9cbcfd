//! The records of the other members, and the order in which they are probed (SWIM, 4.3).

use std::collections::BTreeMap;

use crate::member::{Member, MemberId};
use crate::random::Random;

#[derive(Default)]
pub(crate) struct MemberList {
    /// By id. The order of a `HashMap` would differ from run to run, and so would the actions.
    records: BTreeMap<String, Member>,
    /// Exactly the live members of `records`, each once, in a random order.
    probe_order: Vec<MemberId>,
    /// The members before this position of `probe_order` have had their turn in the current pass.
    next: usize,
}

impl MemberList {
    pub(crate) fn get(&self, id: &MemberId) -> Option<&Member> {
        self.records.get(&id.0)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Member> {
        self.records.values()
    }

    pub(crate) fn live_count(&self) -> usize {
        self.probe_order.len()
    }

    /// Adds a record, or replaces the one with the same id.
    pub(crate) fn insert(&mut self, member: Member, random: &mut Random) {
        let was_live = self.get(&member.id).is_some_and(|old| old.state.is_live());
        match (was_live, member.state.is_live()) {
            (false, true) => self.add_to_probe_order(&member.id, random),
            (true, false) => self.remove_from_probe_order(&member.id),
            _ => {}
        }
        self.records.insert(member.id.0.clone(), member);
    }

    pub(crate) fn remove(&mut self, id: &MemberId) {
        self.remove_from_probe_order(id);
        self.records.remove(&id.0);
    }

    /// Round-robin probing: each live member has one turn in a pass, and the order is shuffled
    /// between passes. So none of n members waits longer than 2n - 1 turns.
    pub(crate) fn next_in_turn(&mut self, random: &mut Random) -> Option<&Member> {
        if self.next >= self.probe_order.len() {
            random.shuffle(&mut self.probe_order);
            self.next = 0;
        }
        let id = self.probe_order.get(self.next)?;
        self.next += 1;
        self.get(id)
    }

    /// Up to `count` random live members that are suitable. The probe order is shuffled already,
    /// so it is enough to read it from a random position on.
    pub(crate) fn sample(
        &self,
        count: usize,
        random: &mut Random,
        is_suitable: impl Fn(&Member) -> bool,
    ) -> Vec<&Member> {
        if self.probe_order.is_empty() {
            return Vec::new();
        }
        let (front, back) = self.probe_order.split_at(random.below(self.live_count()));
        let live = back.iter().chain(front).filter_map(|id| self.get(id));
        live.filter(|member| is_suitable(member))
            .take(count)
            .collect()
    }

    /// The position is random, so that the members do not all probe a newcomer at the same time.
    fn add_to_probe_order(&mut self, id: &MemberId, random: &mut Random) {
        let position = random.below(self.probe_order.len() + 1);
        self.probe_order.insert(position, id.clone());
        if position < self.next {
            self.next += 1;
        }
    }

    fn remove_from_probe_order(&mut self, id: &MemberId) {
        if let Some(position) = self.probe_order.iter().position(|other| other == id) {
            self.probe_order.remove(position);
            if position < self.next {
                self.next -= 1;
            }
        }
    }
}
