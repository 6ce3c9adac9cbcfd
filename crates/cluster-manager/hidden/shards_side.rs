// Included once for the submission and once for the reference. `api` names the crate under test.

use std::collections::BTreeMap;

use testbed::{Side, View};

use super::Call;
use api::{NodeId, ShardId, ShardManager, ShardMove};

const ONE_OWNER: &str = "After `assign` or `rebalance`, every shard must have exactly one owner, \
                         which is one of the given nodes. (1.5)";

pub struct Shards {
    manager: ShardManager,
    /// The owner of each shard after the last call.
    owners: Vec<Option<NodeId>>,
}

impl Shards {
    pub fn new() -> Self {
        Self {
            manager: ShardManager::new(0),
            owners: Vec::new(),
        }
    }

    /// Reports what `shards_of` and `get_owner` say after the shards have moved to `nodes`.
    fn show_lookups(&self, before: &[Option<NodeId>], nodes: &[NodeId], view: &mut View) {
        let gone = before.iter().flatten().find(|owner| !nodes.contains(owner));
        view.at_most(
            "shards_of().len() of a node that is no longer listed",
            gone.map_or(0, |gone| self.manager.shards_of(*gone).len()) as f64,
            ONE_OWNER,
        );

        let after = &self.owners;
        let node = nodes[0];
        let owned = (0..).zip(after).filter(|(_, owner)| **owner == Some(node));
        let owned: Vec<ShardId> = owned.map(|(shard, _)| ShardId(shard)).collect();
        let is_right = owned == self.manager.shards_of(node);
        let rule = "`shards_of` must list exactly the shards that the node owns, in ascending \
                    order. (1.2)";
        view.equal(
            "whether shards_of() agrees with get_owner()",
            is_right,
            rule,
        );

        for shard in [after.len() as u32, u32::MAX].map(ShardId) {
            let rule = "The shards are numbered from 0 to `num_shards` - 1, so any other shard \
                        has no owner. (1.2)";
            view.equal(
                format!("get_owner({shard:?})"),
                self.manager.get_owner(shard),
                rule,
            );
        }
    }
}

/// The shard counts of these nodes, the greatest first.
fn counts(owners: &[Option<NodeId>], nodes: &[NodeId]) -> Vec<usize> {
    let mut counts: BTreeMap<NodeId, usize> = nodes.iter().map(|&node| (node, 0)).collect();
    for owner in owners.iter().flatten() {
        counts.entry(*owner).and_modify(|count| *count += 1);
    }
    let mut counts: Vec<usize> = counts.into_values().collect();
    counts.sort_unstable_by(|a, b| b.cmp(a));
    counts
}

fn has_move(sorted: &[ShardMove], wanted: &ShardMove) -> bool {
    let found = sorted.binary_search_by_key(&wanted.shard, |moved| moved.shard);
    found.is_ok_and(|index| sorted[index] == *wanted)
}

/// How many shards must change their owner so that these nodes have equal shares.
fn fewest_moves(before: &[Option<NodeId>], nodes: &[NodeId]) -> usize {
    let kept = counts(before, nodes);
    let lost = before.iter().flatten().count() - kept.iter().sum::<usize>();
    let share = |rank| before.len() / nodes.len() + usize::from(rank < before.len() % nodes.len());
    let surplus = kept
        .iter()
        .enumerate()
        .map(|(rank, count)| count.saturating_sub(share(rank)));
    lost + surplus.sum::<usize>()
}

impl Side<Call> for Shards {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let ids = |nodes: &[u64]| -> Vec<NodeId> { nodes.iter().copied().map(NodeId).collect() };
        let (nodes, moves) = match call {
            Call::New { num_shards: count } => {
                self.manager = ShardManager::new(*count);
                self.owners = vec![None; *count as usize];
                (Vec::new(), None)
            }
            Call::Assign(nodes) => {
                self.manager.assign(&ids(nodes));
                (ids(nodes), None)
            }
            Call::Rebalance(nodes) => (ids(nodes), Some(self.manager.rebalance(&ids(nodes)))),
        };

        let shards = 0..self.owners.len() as u32;
        let after = shards
            .map(|shard| self.manager.get_owner(ShardId(shard)))
            .collect();
        let before = std::mem::replace(&mut self.owners, after);
        let after = &self.owners;

        if nodes.is_empty() {
            let rule = "Shards have no owner at first. If the list of nodes is empty, `assign` \
                        and `rebalance` must change nothing. (1.2)";
            view.holds(
                "all shards have the same owner as before",
                before == *after,
                rule,
            );
            view.equal("the list of moves", moves.unwrap_or_default(), rule);
            return;
        }

        show_balance(after, &nodes, view);
        if let Some(moves) = moves {
            let fewest = fewest_moves(&before, &nodes);
            show_moves(moves, &changes(&before, after), fewest, view);
        }
        self.show_lookups(&before, &nodes, view);
    }
}

fn show_balance(owners: &[Option<NodeId>], nodes: &[NodeId], view: &mut View) {
    let counts = counts(owners, nodes);
    let others = owners.len() - counts.iter().sum::<usize>();
    let name = "number of shards that none of these nodes owns";
    view.at_most(name, others as f64, ONE_OWNER);

    let difference = counts[0] - counts[counts.len() - 1];
    let name = "difference between the greatest and the smallest shard count";
    view.at_most(
        name,
        difference as f64,
        "After `assign` or `rebalance`, the shard counts of any two of the given nodes may differ \
         by at most one. (1.5)",
    );
}

/// The moves that have really happened, sorted by shard.
fn changes(before: &[Option<NodeId>], after: &[Option<NodeId>]) -> Vec<ShardMove> {
    let mut changes = Vec::new();
    for (shard, owners) in (0..).map(ShardId).zip(before.iter().zip(after)) {
        if let (&Some(from), &Some(to)) = owners
            && from != to
        {
            changes.push(ShardMove { shard, from, to });
        }
    }
    changes
}

/// Compares the `moves` that `rebalance` has returned with the real `changes`, and both with the
/// `fewest` possible.
fn show_moves(mut moves: Vec<ShardMove>, changes: &[ShardMove], fewest: usize, view: &mut View) {
    let unnecessary = changes.len().saturating_sub(fewest);
    let rule = "`rebalance` must move as few shards as possible. If the shards do not divide \
                evenly, the extra shards stay with the nodes that already have the most. (1.5)";
    view.at_most(
        "number of shards that move unnecessarily",
        unnecessary as f64,
        rule,
    );

    // Which shards move is open, so only the difference is shown.
    moves.sort_by_key(|moved| moved.shard);
    let missing: Vec<_> = changes
        .iter()
        .filter(|change| !has_move(&moves, change))
        .collect();
    let rule = "`rebalance` must return a `ShardMove` for each shard that changes its owner. (1.2)";
    view.equal("moves that rebalance() does not return", missing, rule);

    moves.retain(|moved| !has_move(changes, moved));
    let rule = "Each `ShardMove` must name the old and the new owner of a shard that really \
                moved. A shard that had no owner is assigned without a `ShardMove`. (1.5)";
    view.equal(
        "moves that rebalance() returns, but that did not happen",
        moves,
        rule,
    );
}
