//! Draws the requests of a run. Each seed gets its own proportions, and leaves some kinds of
//! request out, so that the remaining kinds meet more often.

use std::collections::BTreeMap;

use testbed::Random;

use super::layout::Layout;
use super::plan::{Plan, transaction};
use super::scenarios::Stage;
use crate::{GroupId, Key, Request};

/// Draws a time between 0 and `max` ms.
pub(crate) fn time(random: &mut Random, max: u64) -> u64 {
    random.next() % (max + 1)
}

/// Draws requests in proportions that are fixed for one run.
pub(crate) struct Requests {
    stage: Stage,
    /// Transactions use this many keys of each shard.
    keys: usize,
    /// Of four transactions, about this many may name several shards.
    pub(crate) wide: usize,
    /// Such a transaction, or a move, names up to about this many further shards.
    pub(crate) width: usize,
    /// Of twelve transactions, about this many only read.
    reads: usize,
    /// Of twelve transactions, about this many expect a version that does not exist yet.
    refusals: usize,
    /// Of twelve requests, about this many are moves.
    moves: usize,
    /// Of twelve requests, about this many ask for the owners.
    owner_queries: usize,
    /// The owners after the moves that have been drawn so far.
    owners: Vec<GroupId>,
}

impl Requests {
    /// Draws the proportions. A value that a list repeats is picked more often.
    pub(crate) fn new(stage: Stage, layout: &Layout, random: &mut Random) -> Self {
        let mut requests = Self {
            stage,
            keys: random.pick(&[1, 1, 2]),
            wide: random.pick(&[2, 3, 4]),
            width: random.pick(&[2, 2, 2, 16]),
            reads: random.pick(&[0, 3, 6]),
            refusals: random.pick(&[0, 3, 9]),
            moves: match stage {
                Stage::Moves => random.pick(&[3, 5, 7, 10]),
                Stage::Both => random.pick(&[3, 4, 5, 6]),
                Stage::OneGroup | Stage::AcrossGroups => 0,
            },
            owner_queries: random.pick(&[0, 0, 0, 3]),
            owners: layout.setup.owners.clone(),
        };
        if !stage.has_moves() {
            requests.owner_queries = 0;
        }
        requests
    }

    /// Draws the next request of the plan.
    pub(crate) fn draw(&mut self, plan: &Plan, random: &mut Random) -> Request {
        match random.below(12) {
            roll if roll < self.moves => {
                let count = random.pick(&[1, 1, 1, 2, 1 + self.width]);
                self.draw_move(&plan.layout.setup.groups, count, random)
            }
            roll if roll < self.moves + self.owner_queries => Request::Owners,
            _ => self.draw_transaction(plan, random),
        }
    }

    /// Draws a move of up to `count` shards.
    pub(crate) fn draw_move(
        &mut self,
        groups: &[GroupId],
        count: usize,
        random: &mut Random,
    ) -> Request {
        let mut targets = BTreeMap::new();
        for _ in 0..count {
            let shard = random.below(self.owners.len());
            // Most moves change the owner, so a shard often returns to an earlier one.
            let owner = &mut self.owners[shard];
            let candidates: [GroupId; 3] = std::array::from_fn(|_| random.pick(groups));
            if let Some(group) = candidates.into_iter().find(|group| group != owner) {
                *owner = group;
            }
            targets.insert(shard, *owner);
        }
        Request::Move(targets)
    }

    /// Draws a transaction on keys that the stage allows it to combine.
    pub(crate) fn draw_transaction(&self, plan: &Plan, random: &mut Random) -> Request {
        let owners = &plan.layout.setup.owners;
        let first = random.below(owners.len());
        let is_read = random.below(12) < self.reads;
        // Reads are more often within one shard, because designs tend to have a shortcut for those.
        let is_wide = random.below(if is_read { 8 } else { 4 }) < self.wide;

        let mut keys = Vec::new();
        for shard in 0..owners.len() {
            let is_allowed = match self.stage {
                Stage::OneGroup => owners[shard] == owners[first],
                Stage::Moves => false,
                Stage::AcrossGroups | Stage::Both => true,
            };
            if shard == first || (is_wide && is_allowed && random.below(owners.len()) < self.width)
            {
                for _ in 0..random.pick(&[1, 1, 2]) {
                    let row = random.below(self.keys);
                    keys.push((shard + owners.len() * row) as Key);
                }
            }
        }

        // Decide which of the keys are read, expected and written.
        let one = [random.pick(&keys)];
        let value = plan.next_value();
        let mut request = match random.below(10) {
            _ if is_read => transaction(&keys, &[], &[], ""),
            0 | 1 => transaction(&[], &keys, &keys, &value),
            2 => transaction(&[], &one, &keys, &value),
            3 => transaction(&[], &keys, &one, &value),
            4 => transaction(&keys, &[], &one, &value),
            _ => transaction(&[], &[], &keys, &value),
        };

        // A transaction that expects the next version is refused now, but a late copy of it would
        // commit.
        if let Request::Transact { expects, .. } = &mut request
            && random.below(12) < self.refusals
        {
            for version in expects.values_mut() {
                *version = 1;
            }
        }
        request
    }
}

/// Draws requests that start within `span` ms. The last client of the layout makes none of them.
pub(crate) fn workload(stage: Stage, layout: Layout, seed: u64, span: u64) -> Plan {
    let random = &mut Random::from_seed(seed);
    let mut requests = Requests::new(stage, &layout, random);
    let clients = layout.clients - 1;
    let mut plan = Plan::new(layout, seed);
    plan.has_jitter = random.below(8) > 0;

    // The operator is a client that only moves shards, and so is not held up by its own
    // transactions.
    let has_operator = stage.has_moves() && random.below(3) > 0;
    let operator = clients;
    let ordinary_clients = if has_operator { clients - 1 } else { clients };
    // In some runs one client makes most requests, so that its requests meet what its earlier ones
    // have left behind.
    let has_main_client = random.below(3) == 0;

    let count = random.pick(&[3, 4, 6, 6, 9, 14, 22]);
    let mut times: Vec<_> = (0..count).map(|_| time(random, span)).collect();
    times.sort_unstable();
    let mut at = 0;
    for drawn in times {
        // Many requests start while the one before is under way.
        at = match random.below(3) {
            _ if plan.calls.is_empty() => 0,
            0 => drawn.min(at + time(random, 40)),
            _ => drawn,
        };
        let request = requests.draw(&plan, random);
        let client = match request {
            Request::Move(_) if has_operator && random.below(6) > 0 => operator,
            _ if has_main_client && random.below(5) > 0 => 1,
            _ => 1 + random.next() % ordinary_clients,
        };
        plan.ask(at, client, request);
    }
    plan
}
