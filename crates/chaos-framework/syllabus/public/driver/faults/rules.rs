//! Judges which nodes the faults have affected.

use super::super::super::version::FAULTS;

/// The looks of a scenario must have `found` the `expected` groups of nodes affected, in that order.
/// A runner may look more often, so other findings may come between them.
pub(crate) fn check_findings(
    expected: &[Vec<&str>],
    mut found: Vec<Vec<&str>>,
) -> Result<(), String> {
    found.dedup();
    let mut rest = found.iter();
    if expected.iter().all(|nodes| rest.any(|it| it == nodes)) {
        return Ok(());
    }
    Err(format!(
        "the faults must affect the nodes {expected:?}, in that order, but were found on {found:?} \
         ({FAULTS})"
    ))
}
