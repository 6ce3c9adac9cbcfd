//! The steps of a run in which a request gets no answer.

use std::collections::BTreeSet;
use std::time::Duration;

use testbed::stall::{self, Step};
use testbed::{Event, What, ms};

use super::history::{Operation, label};
use super::layout::Layout;
use super::node::describe_entry;
use super::plan::MAX_DELAY;

/// A step counts as an endless retry if a step like it happens within this time before the end of the run.
const RETRY_WINDOW: Duration = ms(5_000);

/// Describes the run without its ticks, and without the log entries that only repeat a received message.
pub(crate) fn describe(layout: &Layout, schedule: &[Event], operations: &[Operation]) -> String {
    // Messages and commands are the student's own types, so only their texts can be compared.
    let mut redundant_entries = BTreeSet::new();
    let mut steps = Vec::new();
    for event in schedule {
        let (at, node) = (event.at, event.node);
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
        let mut add = |text| steps.push(Step::new(at, layout.name(node), text));
        if event.what == What::Crashed {
            add("stops".to_owned());
        }
        let is_step = matches!(
            event.what,
            What::Received { .. } | What::TimerFired { .. } | What::Input { .. }
        );
        for (place, operation) in operations.iter().enumerate().filter(|_| is_step) {
            for (step, verb) in [(operation.started, "starts"), (operation.ended(), "ends")] {
                if step == event.step {
                    add(format!("{} {verb}", label(place)));
                }
            }
        }
    }
    let end = schedule.last().map_or(Duration::ZERO, |event| event.at);
    stall::describe(&steps, end - RETRY_WINDOW.min(end / 2))
}
