//! Runs the search of `explore`, and reports a failure with a space-time diagram.

use testbed::Recording;

use super::explore::{Copies, Event, Keys, Move, NODES, OWNER};
use crate::Delta;

/// Fails if some order of deltas and of the owner's `history` leaves a copy with wrong keys, as
/// judged by `is_wrong(owner, copy)`. Returns the number of states that it has visited.
#[track_caller]
pub(super) fn check_every_order(
    history: &'static [Event],
    max_states: usize,
    is_wrong: fn(&Keys, &Keys) -> bool,
    rule: &str,
) -> usize {
    let (mut copies, start) = Copies::new(history);
    let covered = testbed::try_every_state_with_labels(start, max_states, |state, steps| {
        copies.check(state, is_wrong, rule)?;
        copies.next(state, steps);
        Ok(())
    });

    match covered {
        Ok(covered) => {
            println!("{history:?}: {covered}");
            covered.states
        }
        Err(mut failure) => {
            failure.steps.extend(copies.failed);
            let picture = draw(&copies, &failure.steps);
            panic!(
                "{} This is the shortest run that shows it.\n{picture}",
                failure.message
            );
        }
    }
}

/// Draws the moves, and marks the last delivery, which shows the mistake.
fn draw(copies: &Copies, moves: &[Move]) -> Recording {
    let mut run = Recording::default();
    for (node, name) in (0..).zip(NODES) {
        run.name(node, name);
    }
    let describe_state = |state| {
        let keys = copies.keys(state);
        let pairs: Vec<String> = keys
            .iter()
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        format!("[{}] v{}", pairs.join(" "), copies.version(state))
    };

    let mut last_receiver = OWNER;
    for &step in moves {
        match step {
            Move::Owner(event, state) => {
                run.step(OWNER as _, describe_event(event));
                run.set_state(OWNER as _, describe_state(state));
            }
            Move::Restart(node) => {
                run.step(node as _, "a restart");
                run.set_state(node as _, "[] v0");
            }
            Move::Delta {
                from,
                to,
                delta,
                is_sent_now,
                after,
            } => {
                let text = describe_delta(copies.delta(delta));
                if is_sent_now {
                    run.step(from as _, format!("asked by {}", NODES[to]));
                    run.send(from as _, &text);
                }
                if let Some(state) = after {
                    run.receive(to as _, from as _, text);
                    run.set_state(to as _, describe_state(state));
                    last_receiver = to;
                }
            }
        }
    }
    run.mark(last_receiver as _);
    run
}

fn describe_event(event: Event) -> String {
    match event {
        Event::Set(key) => format!("set {key}"),
        Event::Delete(key) => format!("delete {key}"),
        Event::ForgetTombstones => "purge".to_owned(),
        Event::Restart => "a restart".to_owned(),
    }
}

/// Describes a delta that is about one node at most.
pub(super) fn describe_delta(delta: &Delta) -> String {
    let Some(delta) = delta.first() else {
        return "no changes".to_owned();
    };
    let changes = delta.changes.iter().map(|change| match &change.value {
        Some(value) => format!("{}={value}", change.key),
        None => format!("{} deleted", change.key),
    });
    format!(
        "[{}](v{} to v{}, generation {}, purged {})",
        changes.collect::<Vec<_>>().join(" "),
        delta.after,
        delta.version,
        delta.generation,
        delta.purged
    )
}
