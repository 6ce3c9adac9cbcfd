//! Chooses and words the rows of the diagram in a `Sim`'s report.

use std::collections::{BTreeMap, BTreeSet};

use spacetime::{Row, Run};

use crate::faults::instance::{Fault, FaultKind};
use crate::network::LATENCY;
use crate::process::NodeId;
use crate::report::change::Change;
use crate::report::event::{Event, What};
use crate::report::failure::Failure;
use crate::report::fold::{Diagram, Role, RowDetails};
use crate::report::picture::{describe_cause, describe_fault};
use crate::sim::environment::Trigger;

/// If a failure needs more steps than this, those of the most frequent kinds are left out.
pub(super) const MAX_ROWS: usize = 80;
/// A diagram with fewer rows than this also shows steps that the failure does not need.
pub(super) const SHORT_ROWS: usize = 22;

/// The changed facts and the responses of each step that has any, by its number and node.
pub(super) type Changes = BTreeMap<(u64, NodeId), Change>;

struct Step<'a> {
    /// The place of `event` in the schedule.
    place: usize,
    event: &'a Event,
    row: Row,
    /// The index of the step that sent this step's message or set its timer.
    origin: Option<usize>,
    is_needed: bool,
    is_copy: bool,
    /// The place in the schedule of the fault that delayed this step's message.
    delayed_by: Option<usize>,
}

impl Step<'_> {
    fn is_first_boot(&self) -> bool {
        self.event.what == What::Started { restarts: 0 }
    }

    fn shows_fault(&self) -> bool {
        self.is_copy
            || self.delayed_by.is_some()
            || matches!(self.event.what, What::Started { restarts: 1.. })
    }

    fn role(&self, responses: &BTreeSet<u64>) -> Role {
        let row = &self.row;
        if self.shows_fault() {
            Role::Fault
        } else if !self.is_needed {
            Role::Context
        } else if responses.contains(&row.step) || matches!(self.event.what, What::Input { .. }) {
            Role::Client
        } else if row.state.is_some() {
            Role::Change
        } else if row.from.is_some_and(|from| from != row.node) {
            Role::Message
        } else {
            Role::Local
        }
    }

    /// Returns the names in the row, which steps of the same kind have in common.
    fn kind(&self) -> BTreeSet<&str> {
        let texts = self.row.state.iter().chain([&self.row.cause]);
        texts
            .flat_map(|text| text.split(|letter: char| !letter.is_alphabetic()))
            .collect()
    }
}

/// Draws the run of a failure. Returns `None` if no step of a node is marked, as after a stall.
/// `responses` has the steps in which a client got its response.
pub(super) fn draw(
    failure: &Failure,
    changes: &Changes,
    unneeded: &BTreeSet<Trigger>,
    responses: &BTreeSet<u64>,
) -> Option<Diagram> {
    let schedule = &failure.schedule;
    let steps = collect_steps(schedule, &failure.marks, changes, unneeded);
    if !steps.iter().any(|step| step.row.is_marked) {
        return None;
    }
    let mut kept = select_needed(&steps);
    add_context(&steps, schedule, &mut kept);

    // A delay gets a line of its own if it is the absence of its message that matters.
    let arrived: BTreeSet<usize> = kept
        .iter()
        .filter(|index| steps[**index].is_needed)
        .filter_map(|index| steps[*index].delayed_by)
        .collect();
    let mut previous = 0;
    let mut rows = Vec::new();
    let mut details = Vec::new();
    for step in kept.iter().map(|index| &steps[*index]) {
        let between = (previous..step.place).filter(|place| !arrived.contains(place));
        rows.push(Row {
            from: step.row.from.filter(|from| *from != step.row.node),
            cause: format!("{}{}", step.row.cause, describe_lateness(step)),
            faults: describe_faults(between.map(|place| &schedule[place])),
            ..step.row.clone()
        });
        details.push(RowDetails {
            role: step.role(responses),
            change: changes.get(&(step.row.step, step.row.node)).cloned(),
            is_boot: matches!(step.event.what, What::Started { .. }),
        });
        previous = step.place;
    }

    // A clock that is ahead from the start has no event.
    let offsets = failure.faults.iter().filter(|fault| {
        matches!(fault, Fault::Planned(planned) if matches!(planned.kind, FaultKind::ClockAhead(..)))
    });
    rows[0].faults.splice(..0, offsets.map(Fault::to_string));
    Some(Diagram {
        run: Run {
            steps: schedule.last()?.step,
            rows,
            lanes: Vec::new(),
        },
        details,
    })
}

fn collect_steps<'a>(
    schedule: &'a [Event],
    marks: &[u64],
    changes: &Changes,
    unneeded: &BTreeSet<Trigger>,
) -> Vec<Step<'a>> {
    let mut steps = Vec::new();
    // After a power failure, several nodes restart in one step.
    let mut indices = BTreeMap::new();
    let mut delays = BTreeMap::new();
    let mut copy_step = None;
    for (place, event) in schedule.iter().enumerate() {
        let Event { step, node, .. } = *event;
        match &event.what {
            What::Delayed { to, message, .. } => {
                delays.insert(((step, node), *to, message.clone()), place);
            }
            What::Late { is_copy: true, .. } => copy_step = Some(step + 1),
            _ => {}
        }
        let Some((from, cause)) = describe_cause(event) else {
            continue;
        };

        let sent_in = event.caused_by.zip(from);
        let is_copy = copy_step == Some(step);
        indices.insert((step, node), steps.len());
        steps.push(Step {
            place,
            event,
            origin: event
                .caused_by
                .and_then(|by| indices.get(&(by, from.unwrap_or(node))).copied()),
            is_needed: marks.contains(&step)
                || Trigger::of_event(event).is_some_and(|it| !unneeded.contains(&it)),
            is_copy,
            delayed_by: match sent_in {
                Some(sent_in) if !is_copy => delays.remove(&(sent_in, node, cause.clone())),
                _ => None,
            },
            row: Row {
                step,
                node,
                from,
                cause,
                state: changes.get(&(step, node)).and_then(Change::describe),
                is_marked: marks.contains(&step),
                ..Row::default()
            },
        });
    }
    steps
}

/// Selects the steps that the failure needs, apart from repetitions such as idle heartbeats.
fn select_needed(steps: &[Step<'_>]) -> BTreeSet<usize> {
    let mut kept = BTreeSet::new();
    let mut repetitions: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for (index, step) in steps.iter().enumerate() {
        let row = &step.row;
        if row.is_marked || step.shows_fault() || (step.is_needed && row.state.is_some()) {
            kept.insert(index);
        }
        if step.is_needed {
            repetitions
                .entry((row.node, row.from, &row.cause))
                .or_default()
                .push(index);
        }
    }
    for indices in repetitions.values() {
        kept.extend(indices.last());
        if !matches!(steps[indices[0]].event.what, What::TimerFired { .. }) {
            kept.insert(indices[0]);
        }
    }

    // Even a repetition matters if it causes a step that does, unless it is just the previous tick.
    for (index, step) in steps.iter().enumerate().rev() {
        if step.is_needed
            && kept.contains(&index)
            && let Some(origin) = step.origin
            && !steps[origin].is_first_boot()
            && (step.row.from.is_some() || steps[origin].row.cause != step.row.cause)
        {
            kept.insert(origin);
        }
    }
    let (certain, others): (BTreeSet<_>, BTreeSet<_>) = kept.iter().partition(|index| {
        let step = &steps[**index];
        step.row.is_marked || matches!(step.event.what, What::Started { .. })
    });
    let room = MAX_ROWS.saturating_sub(certain.len());
    rarest_first(steps, others)
        .take(room)
        .chain(certain)
        .collect()
}

/// Orders steps so that the latest of every kind come first, then the last but one, and so on.
fn rarest_first(
    steps: &[Step<'_>],
    indices: BTreeSet<usize>,
) -> impl Iterator<Item = usize> + use<> {
    let mut counts = BTreeMap::new();
    let mut ranked = Vec::new();
    for index in indices.into_iter().rev() {
        let step = &steps[index];
        let count = counts.entry((step.row.node, step.kind())).or_insert(0);
        *count += 1;
        ranked.push((!step.shows_fault(), *count, index));
    }
    ranked.sort_by_key(|(is_ordinary, count, _)| (*is_ordinary, *count));
    ranked.into_iter().map(|(_, _, index)| index)
}

/// Adds steps that the failure does not need, because a mistake can also be that a step does too
/// little. Every node that has changed or suffered a fault gets a row.
fn add_context(steps: &[Step<'_>], schedule: &[Event], kept: &mut BTreeSet<usize>) {
    let mut changes = BTreeSet::new();
    let mut new_messages = BTreeSet::new();
    let mut seen = BTreeSet::new();
    for (index, step) in steps.iter().enumerate() {
        let row = &step.row;
        let is_new = seen.insert((row.node, row.from, &row.cause));
        if row.state.is_some() && !step.is_first_boot() {
            changes.insert(index);
        } else if is_new && row.from.is_some() {
            new_messages.insert(index);
        }
    }

    let faults = schedule.iter().filter(|event| fault_line(event).is_some());
    let mut involved: BTreeSet<NodeId> = faults.map(|event| event.node).collect();
    involved.extend(changes.iter().map(|index| steps[*index].row.node));
    for index in rarest_first(steps, changes).chain(rarest_first(steps, new_messages)) {
        if kept.len() < SHORT_ROWS {
            kept.insert(index);
        }
    }
    for node in involved {
        if kept.iter().all(|index| steps[*index].row.node != node) {
            kept.extend(steps.iter().rposition(|step| {
                step.row.node == node && (step.row.state.is_some() || step.is_first_boot())
            }));
        }
    }
}

fn describe_lateness(step: &Step<'_>) -> String {
    let What::Received { sent_at, .. } = step.event.what else {
        return String::new();
    };
    let late = step.event.at.saturating_sub(sent_at + LATENCY);
    match (step.is_copy, late.as_micros().div_ceil(1_000)) {
        (false, 0) => String::new(),
        (false, millis) => format!(" ({millis} ms late)"),
        (true, millis) => format!(" (a copy, {millis} ms late)"),
    }
}

/// Describes the faults among `events`, with one line for a fault that repeats.
fn describe_faults<'a>(events: impl Iterator<Item = &'a Event>) -> Vec<String> {
    let lines: Vec<String> = events.filter_map(fault_line).collect();
    lines
        .chunk_by(|one, other| one == other)
        .map(|equal| match equal.len() {
            1 => equal[0].clone(),
            count => format!("{} ({count} times)", equal[0]),
        })
        .collect()
}

fn fault_line(event: &Event) -> Option<String> {
    let node = event.node;
    match &event.what {
        What::Late { .. } => None,
        What::Delayed { to, message, .. } => {
            Some(format!("{message} from {node} to {to} is delayed"))
        }
        What::Drifts { .. } | What::Skewed { .. } => Some(format!("node {node}: {}", event.what)),
        _ => describe_fault(event, str::to_owned),
    }
}
