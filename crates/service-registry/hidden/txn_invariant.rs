//! Checks that a transaction takes the right branch, and makes all of its writes or none.

use super::calls::{Call, Comparison, Relation, Target, bytes};
use super::snapshots::{Outcome, Snapshot, Step};

pub(crate) fn check(step: Step<'_>) -> Result<(), String> {
    let Call::Txn { compare, .. } = step.call else {
        return Ok(());
    };
    check_atomicity(step)?;
    check_branch(step, compare)
}

fn check_atomicity(step: Step<'_>) -> Result<(), String> {
    let changes = step.after.changes_since(step.before);
    if step.outcome == Outcome::Refused && !changes.is_empty() {
        return Err(format!(
            "the transaction was refused, but wrote {changes:?}. A transaction must make all its \
             writes, or none if it is refused. (1.5)"
        ));
    }
    Ok(())
}

fn check_branch(step: Step<'_>, comparisons: &[Comparison]) -> Result<(), String> {
    let holds = |comparison| evaluate(comparison, step.before);
    let broken = comparisons.iter().find(|it| holds(**it) == Some(false));
    let all_hold = comparisons.iter().all(|it| holds(*it) == Some(true));
    match (step.outcome, broken) {
        (Outcome::Succeeded, Some(broken)) => Err(format!(
            "`succeeded` is true, expected false, because the comparison {broken:?} did not hold \
             (1.5)"
        )),
        (Outcome::ComparisonFailed, _) if all_hold => {
            Err("`succeeded` is false, expected true, because all comparisons held (1.5)".into())
        }
        _ => Ok(()),
    }
}

/// Returns whether a comparison holds in `state`. Returns `None` for leases and for the order of
/// two values, which only the comparison with the reference checks.
fn evaluate((key, target, relation): Comparison, state: &Snapshot) -> Option<bool> {
    let kv = state.keys.get(key);
    let order = match (target, kv) {
        (Target::Version(other), _) => kv.map_or(0, |kv| kv.version).cmp(&other),
        (Target::CreateRevision(other), _) => kv.map_or(0, |kv| kv.create_revision).cmp(&other),
        (Target::ModRevision(other), _) => kv.map_or(0, |kv| kv.mod_revision).cmp(&other),
        (Target::Value(_), None) => return Some(false),
        (Target::Value(other), Some(kv))
            if matches!(relation, Relation::Equal | Relation::NotEqual) =>
        {
            kv.value.cmp(&bytes(other))
        }
        _ => return None,
    };
    Some(match relation {
        Relation::Equal => order.is_eq(),
        Relation::Greater => order.is_gt(),
        Relation::Less => order.is_lt(),
        Relation::NotEqual => order.is_ne(),
    })
}
