//! The steps of a run in which a request gets no answer.

use std::collections::BTreeSet;
use std::time::Duration;

use testbed::stall::{self, Step};
use testbed::{Event, What, ms};

use super::history::{Operation, label};
use super::layout::Layout;
use super::node::describe_entry;
use super::plan::MAX_DELAY;

/// A step counts as an endless retry if a step like it happens within this time before the end of
/// the run.
const RETRY_WINDOW: Duration = ms(5_000);

/// Describes the run without its ticks, and without the log entries that only repeat a received
/// message.
pub(crate) fn describe(layout: &Layout, schedule: &[Event], operations: &[Operation]) -> String {
    // Messages and commands are the student's own types, so only their texts can be compared.
    let mut redundant_entries = BTreeSet::new();
    let mut steps = Vec::new();
    for event in schedule {
        let Event { at, node, .. } = *event;
        let mut is_repeated = false;
        if let What::Received {
            sent_at, message, ..
        } = &event.what
        {
            let is_on_time = at <= *sent_at + MAX_DELAY;
            is_repeated = is_on_time && redundant_entries.contains(&(node, message.clone()));
            redundant_entries.insert((node, describe_entry(message)));
        }
        if !is_repeated {
            steps.extend(Step::of_message(event, |id| layout.name(id), MAX_DELAY));
        }
        for text in milestones(event, operations) {
            steps.push(Step::new(at, layout.name(node), text));
        }
    }

    let end = schedule.last().map_or(Duration::ZERO, |event| event.at);
    stall::describe(&steps, end - RETRY_WINDOW.min(end / 2))
}

/// Describes a crash, or the requests that start or end with this event.
fn milestones(event: &Event, operations: &[Operation]) -> Vec<String> {
    let mut texts = Vec::new();
    match event.what {
        What::Crashed => texts.push("stops".to_owned()),
        What::Received { .. } | What::TimerFired { .. } | What::Input { .. } => {
            for (index, operation) in operations.iter().enumerate() {
                if operation.started == event.step {
                    texts.push(format!("{} starts", label(index)));
                }
                if operation.ended() == event.step {
                    texts.push(format!("{} ends", label(index)));
                }
            }
        }
        _ => {}
    }
    texts
}
