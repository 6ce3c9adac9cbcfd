//! Helpers for drawing the space-time diagram of a failed transaction.

use testbed::Recording;

pub(super) const COORDINATOR: u64 = 0;

/// The lane of a participant.
pub(super) fn participant(at: usize) -> u64 {
    at as u64 + 1
}

/// Creates an empty recording with named lanes.
pub(super) fn recording(participants: usize) -> Recording {
    let mut run = Recording::default();
    run.name(COORDINATOR, "coordinator");
    for at in 0..participants {
        run.name(participant(at), format!("participant {at}"));
    }
    run
}

/// Adds a step in which the coordinator sends a message to the participants.
pub(super) fn broadcast(run: &mut Recording, cause: &str, message: &str) {
    run.step(COORDINATOR, cause);
    run.set_state(COORDINATOR, format!("sends {message}"));
    run.send(COORDINATOR, message);
}
