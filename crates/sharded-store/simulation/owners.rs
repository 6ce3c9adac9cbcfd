//! The checker of `Move` and `Owners`. A run has few of them, so it tries their orders.

use std::collections::BTreeSet;

use super::history::{Operation, label};
use super::violation::{OWNERS, Outcome, Violation};
use crate::{GroupId, Reply, Request};

pub(crate) fn check(operations: &[Operation], first_owners: &[GroupId]) -> Outcome {
    let mut places = Vec::new();
    for (place, operation) in operations.iter().enumerate() {
        match (&operation.request, operation.reply()) {
            (Request::Move(_), _) | (Request::Owners, Some(_)) => places.push(place),
            _ => {}
        }
    }
    let is_question = |place: &usize| operations[*place].request == Request::Owners;
    let questions = Vec::from_iter(places.iter().copied().filter(is_question));
    if questions.is_empty() || has_order(operations, places, first_owners, &mut BTreeSet::new()) {
        return Ok(());
    }
    let names = Vec::from_iter(questions.iter().map(|place| label(*place))).join(", ");
    let text = format!(
        "the shards began with the owners {first_owners:?}, and no order of the moves explains the answers to \
         {names}\na move must take effect for all its shards at a single moment between its start and its answer"
    );
    Err(Violation::new(OWNERS, text, &questions))
}

/// Whether the operations that are `left` can follow each other from these `owners` on.
fn has_order(
    operations: &[Operation],
    left: Vec<usize>,
    owners: &[GroupId],
    tried: &mut BTreeSet<(Vec<usize>, Vec<GroupId>)>,
) -> bool {
    let ends = left.iter().map(|place| operations[*place].ended());
    let first_end = ends.min().unwrap_or(u64::MAX);
    if first_end == u64::MAX {
        return true; // An unanswered move need not take effect.
    }
    if !tried.insert((left.clone(), owners.to_vec())) {
        return false;
    }
    left.iter().any(|&place| {
        let operation = &operations[place];
        let mut next = owners.to_vec();
        if let Request::Move(targets) = &operation.request {
            for (shard, group) in targets {
                next[*shard] = *group;
            }
        }
        let fits = !matches!(operation.reply(), Some(Reply::Owners(told)) if told != owners);
        let rest = left.iter().copied().filter(|other| *other != place);
        operation.started <= first_end
            && fits
            && has_order(operations, rest.collect(), &next, tried)
    })
}
