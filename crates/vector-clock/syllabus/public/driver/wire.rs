//! Checks that a clock is neither changed nor invented on its way to another node.

use test_kit::Run;

use super::super::version::{DAMAGED_BYTES, SENDING};
use crate::{NodeId, VectorClock};

const JUNK: &[u8] = b"\xff not a clock";
/// A message describes a wider clock instead of showing it.
const MAX_SHOWN_NODES: usize = 10;

/// Returns the clock as it arrives, if the counts of all `nodes` are still the same.
pub(super) fn through_bytes(clock: &VectorClock, nodes: &[NodeId]) -> Result<VectorClock, String> {
    let copy = VectorClock::from_bytes(&clock.to_bytes());
    check_copy("to_bytes and from_bytes", clock, copy, nodes)
}

/// Works like [`through_bytes`], but uses `Serialize` and `Deserialize`.
pub(super) fn through_serde(clock: &VectorClock, nodes: &[NodeId]) -> Result<VectorClock, String> {
    let copy = serde_json::to_string(clock).and_then(|json| serde_json::from_str(&json));
    check_copy("serde_json", clock, copy, nodes)
}

fn check_copy(
    route: &str,
    clock: &VectorClock,
    copy: Result<VectorClock, impl std::fmt::Debug>,
    nodes: &[NodeId],
) -> Result<VectorClock, String> {
    let copy = copy.map_err(|error| {
        let clock = match nodes.len() {
            0..=MAX_SHOWN_NODES => format!("{clock:?}"),
            count => format!("a clock of up to {count} nodes with long ids"),
        };
        format!(
            "a round trip through {route} must restore {clock}, but gave {error:?} \
             ({SENDING})"
        )
    })?;
    match nodes.iter().find(|node| copy.get(node) != clock.get(node)) {
        None => Ok(copy),
        Some(node) => Err(format!(
            "after a round trip through {route}, the count of {node:?} is {}, expected {} ({SENDING})",
            copy.get(node),
            clock.get(node)
        )),
    }
}

/// Decodes damaged copies of a clock's bytes. Depending on the format, some of them are other
/// clocks, so this objects only to a panic.
pub(super) fn damage(clock: &VectorClock, run: &Run) -> Result<(), String> {
    let bytes = clock.to_bytes();
    run.step("from_bytes gets the last clock's bytes: cut short, followed by junk, or with a 0xff");
    if let Ok(invented) = VectorClock::from_bytes(JUNK) {
        let junk = JUNK.escape_ascii();
        return Err(format!(
            "from_bytes turned `{junk}` into {invented:?}, expected an error ({DAMAGED_BYTES})"
        ));
    }

    let _ = VectorClock::from_bytes(&[&bytes, JUNK].concat());
    for place in (0..bytes.len()).step_by(1 + bytes.len() / 40) {
        let _ = VectorClock::from_bytes(&bytes[..place]);
        let mut changed = bytes.clone();
        changed[place] = 0xff;
        let _ = VectorClock::from_bytes(&changed);
    }
    Ok(())
}
