//! The second stage of shrinking. The first removes whole faults, but a single fault may still
//! delay every message of a run. This one splits such faults into the messages that they struck,
//! removes those that the failure does not need, and shortens what is left.

use std::time::Duration;

use crate::faults::instance::{Fault, FaultKind, PlannedFault};
use crate::faults::list::{FaultList, MessageKey};
use crate::faults::messages::Effect;
use crate::faults::source::FaultSource;
use crate::network::fate::Fate;
use crate::report::failure::Broken;
use crate::report::trace::Trace;
use crate::search::shrink::{Rerun, is_same_failure, minimise};
use crate::time::ms;

/// Narrowing stops after this many runs, or after [`MAX_STEPS`] steps in total.
const MAX_RUNS: usize = 3_000;
const MAX_STEPS: u64 = 1_000_000;
/// A delay is offered to this many of the following faults.
const MAX_MERGES: usize = 4;

/// Something that can be removed from a run, and perhaps shortened.
#[derive(Clone, PartialEq)]
enum Part {
    Request(u32),
    /// A planned fault that strikes as it was drawn, which may be on a cue.
    Drawn(u32),
    /// A planned fault that strikes at exactly these times.
    Pinned(PlannedFault),
    /// The loss, the delay or the copy of one message.
    Message(MessageKey, Fate),
}

/// Returns simpler faults than `source` that cause the same failure, and the number of runs that
/// it took to find them.
pub(super) fn narrow(
    source: FaultSource,
    broken: &Broken,
    rerun: Rerun<'_>,
) -> (FaultSource, usize) {
    let outcome = rerun(source, true);
    let trace = outcome.trace.unwrap_or_default();
    let mut shrinker = Shrinker {
        broken,
        rerun,
        parts: parts_of(&trace, |_| false),
        length: outcome.steps,
        runs: 0,
        steps: 0,
    };

    // A loss cannot be split if the failure needs it to strike a response to a client.
    if !shrinker.adopt(parts_of(&trace, |_| true), u64::MAX) {
        shrinker.adopt(parts_of(&trace, |is_loss| !is_loss), u64::MAX);
    }
    shrinker.remove_parts();
    shrinker.pin_faults();
    loop {
        let before = shrinker.parts.clone();
        shrinker.merge_delays();
        shrinker.shorten_parts();
        shrinker.remove_parts();
        if shrinker.parts == before {
            return (source_of(&before), shrinker.runs);
        }
    }
}

struct Shrinker<'a> {
    broken: &'a Broken,
    rerun: Rerun<'a>,
    /// The simplest failing run so far.
    parts: Vec<Part>,
    /// The number of steps in that run.
    length: u64,
    runs: usize,
    steps: u64,
}

impl Shrinker<'_> {
    fn has_budget(&self) -> bool {
        self.runs < MAX_RUNS && self.steps < MAX_STEPS
    }

    /// Makes `parts` the simplest run if they fail in the same way within `max_length` steps.
    fn adopt(&mut self, parts: Vec<Part>, max_length: u64) -> bool {
        if !self.has_budget() {
            return false;
        }
        let outcome = (self.rerun)(source_of(&parts), false);
        self.runs += 1;
        self.steps += outcome.steps;
        let is_adopted = outcome.steps <= max_length
            && outcome
                .broken
                .is_some_and(|broken| is_same_failure(&broken, self.broken));
        if is_adopted {
            self.parts = parts;
            self.length = outcome.steps;
        }
        is_adopted
    }

    fn remove_parts(&mut self) {
        minimise(self.parts.clone(), &mut |kept| {
            self.has_budget()
                .then(|| self.adopt(kept.to_vec(), u64::MAX))
        });
    }

    /// Fixes the times of the planned faults, so that no request is needed only to give a cue.
    fn pin_faults(&mut self) {
        let outcome = (self.rerun)(source_of(&self.parts), true);
        for fault in outcome.trace.unwrap_or_default().faults {
            if let Fault::Planned(fault) = fault
                && let Some(place) = self
                    .parts
                    .iter()
                    .position(|part| *part == Part::Drawn(fault.index))
            {
                self.replace(place, Part::Pinned(fault));
            }
        }
    }

    fn replace(&mut self, place: usize, part: Part) -> bool {
        let mut parts = self.parts.clone();
        parts[place] = part;
        self.adopt(parts, self.length)
    }

    /// Replaces two delays by one, because a chain of messages often needs only their sum.
    fn merge_delays(&mut self) {
        for place in (0..self.parts.len()).rev() {
            for other in (place + 1..self.parts.len()).take(MAX_MERGES) {
                if !self.has_budget()
                    || self.move_delay(place, other)
                    || self.move_delay(other, place)
                {
                    break;
                }
            }
        }
    }

    fn move_delay(&mut self, from: usize, to: usize) -> bool {
        let mut parts = self.parts.clone();
        match parts.get_disjoint_mut([from, to]) {
            Ok([Part::Message(_, removed), Part::Message(_, kept)])
                if removed.late_us > 0 && kept.late_us > 0 =>
            {
                kept.late_us += removed.late_us;
            }
            _ => return false,
        }
        parts.remove(from);
        self.adopt(parts, u64::MAX)
    }

    fn shorten_parts(&mut self) {
        for place in 0..self.parts.len() {
            while self.has_budget()
                && shorter_versions(&self.parts[place])
                    .into_iter()
                    .any(|part| self.replace(place, part))
            {}
        }
    }
}

/// Lists the parts of a recorded run. `splits` is told whether a fault loses messages, and decides
/// whether the messages that it struck take its place.
fn parts_of(trace: &Trace, splits: fn(bool) -> bool) -> Vec<Part> {
    let mut parts: Vec<Part> = trace
        .choices
        .iter()
        .map(|(index, _)| Part::Request(*index))
        .collect();
    for fault in &trace.faults {
        if let Fault::Planned(PlannedFault { index, kind, .. }) = fault
            && !matches!(kind, FaultKind::Messages(fault) if splits(fault.effect == Effect::Lose))
        {
            parts.push(Part::Drawn(*index));
        }
    }
    for (key, fate) in trace.strikes.iter().filter(|(_, fate)| splits(fate.lost)) {
        parts.push(Part::Message(*key, *fate));
    }
    parts
}

fn source_of(parts: &[Part]) -> FaultSource {
    let mut list = FaultList::default();
    for part in parts {
        match part {
            Part::Request(index) | Part::Drawn(index) => list.keep(*index),
            Part::Pinned(fault) => list.pin(fault),
            Part::Message(key, fate) => list.strike(*key, *fate),
        }
    }
    FaultSource::Listed(list)
}

/// Returns versions of a fault that last half or three quarters as long, in whole milliseconds.
fn shorter_versions(part: &Part) -> Vec<Part> {
    let shorter = |length: Duration| {
        let millis = length.as_millis() as u64;
        [millis / 2, millis * 3 / 4]
            .into_iter()
            .filter(|millis| *millis > 0)
    };
    let mut versions = Vec::new();
    match part {
        Part::Request(_) | Part::Drawn(_) => {}
        Part::Pinned(fault) => {
            for length in shorter(fault.ends - fault.begins).map(ms) {
                for begins in [fault.begins, fault.ends - length] {
                    versions.push(Part::Pinned(PlannedFault {
                        begins,
                        ends: begins + length,
                        ..fault.clone()
                    }));
                }
            }
        }
        Part::Message(key, fate) => {
            let delay = Duration::from_micros(fate.copy_late_us.unwrap_or(fate.late_us));
            for millis in shorter(delay) {
                let mut fate = *fate;
                *fate.copy_late_us.as_mut().unwrap_or(&mut fate.late_us) = millis * 1_000;
                versions.push(Part::Message(*key, fate));
            }
        }
    }
    versions
}
