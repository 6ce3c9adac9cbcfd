//! The checker of `Move` and `Owners`. A run has few of them, so it tries their orders.

use std::collections::BTreeSet;

use super::history::{Operation, label};
use super::violation::{OWNERS, Outcome, Violation};
use crate::{GroupId, Reply, Request};

/// Checks that `Move` and `Owners` are linearizable.
pub(crate) fn check(operations: &[Operation], first_owners: &[GroupId]) -> Outcome {
    let mut relevant = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        match (&operation.request, operation.reply()) {
            (Request::Move(_), _) | (Request::Owners, Some(_)) => relevant.push(index),
            _ => {}
        }
    }
    let is_query = |index: &usize| operations[*index].request == Request::Owners;
    let queries: Vec<_> = relevant.iter().copied().filter(is_query).collect();
    if queries.is_empty() || has_order(operations, relevant, first_owners, &mut BTreeSet::new()) {
        return Ok(());
    }

    let names: Vec<String> = queries.iter().copied().map(label).collect();
    let names = names.join(", ");
    let text = format!(
        "the shards began with the owners {first_owners:?}, and no order of the moves explains the \
         answers to {names}\na move must take effect for all its shards at a single moment between \
         its start and its answer"
    );
    Err(Violation::new(OWNERS, text, &queries))
}

/// Returns whether some order of the operations that are `left` explains their answers, starting
/// from these `owners`. `tried` holds the states that the search has already visited.
fn has_order(
    operations: &[Operation],
    left: Vec<usize>,
    owners: &[GroupId],
    tried: &mut BTreeSet<(Vec<usize>, Vec<GroupId>)>,
) -> bool {
    let ends = left.iter().map(|index| operations[*index].ended());
    let first_end = ends.min().unwrap_or(u64::MAX);
    if first_end == u64::MAX {
        return true; // An unanswered move need not take effect.
    }
    if !tried.insert((left.clone(), owners.to_vec())) {
        return false;
    }

    for &index in &left {
        let operation = &operations[index];
        let contradicts = matches!(operation.reply(), Some(Reply::Owners(told)) if told != owners);
        if operation.started > first_end || contradicts {
            continue;
        }
        let mut next = owners.to_vec();
        if let Request::Move(targets) = &operation.request {
            for (shard, group) in targets {
                next[*shard] = *group;
            }
        }
        let rest = left.iter().copied().filter(|other| *other != index);
        if has_order(operations, rest.collect(), &next, tried) {
            return true;
        }
    }
    false
}
