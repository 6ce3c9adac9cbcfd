//! The events and faults of a run. Recording is slow, so only failing runs are repeated with it.

use std::collections::VecDeque;

use crate::faults::instance::Fault;
use crate::faults::list::MessageKey;
use crate::network::fate::Fate;
use crate::report::event::Event;

/// A long run keeps only this many of its most recent events.
const MAX_EVENTS: usize = 20_000;
/// A run with more faults than this is not shrunk.
pub(crate) const MAX_FAULTS: usize = 200_000;

#[derive(Debug, Default)]
pub(crate) struct Trace {
    pub(crate) events: VecDeque<Event>,
    /// The number of old events that have been dropped.
    pub(crate) forgotten: u64,
    pub(crate) faults: Vec<Fault>,
    /// Each loss, delay and copy that the planned faults of a [`Sim`](crate::sim::Sim) have caused.
    pub(crate) strikes: Vec<(MessageKey, Fate)>,
    /// The number and the description of each choice that [`World::keeps`](crate::World::keeps) has
    /// kept.
    pub(crate) choices: Vec<(u32, String)>,
    /// The steps that the broken rule is about.
    pub(crate) marks: Vec<u64>,
    /// A [`Sim`](crate::sim::Sim) keeps ten times as many events, because the cause of a stall is
    /// long before its end.
    pub(crate) is_sim: bool,
}

impl Trace {
    pub(crate) fn record(&mut self, event: Event) {
        let max_events = if self.is_sim {
            10 * MAX_EVENTS
        } else {
            MAX_EVENTS
        };
        if self.events.len() == max_events {
            self.events.pop_front();
            self.forgotten += 1;
        }
        self.events.push_back(event);
    }

    pub(crate) fn record_fault(&mut self, fault: Fault) {
        if self.faults.len() < MAX_FAULTS {
            self.faults.push(fault);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{MAX_EVENTS, MAX_FAULTS, Trace};
    use crate::faults::instance::Fault;
    use crate::report::event::{Event, What};
    use crate::time::ms;

    #[test]
    fn the_last_events_are_kept() {
        let mut trace = Trace::default();
        for step in 0..MAX_EVENTS as u64 + 5 {
            trace.record(Event {
                step,
                at: ms(0),
                node: 1,
                what: What::Crashed,
                caused_by: None,
            });
        }
        assert_eq!(trace.events.len(), MAX_EVENTS);
        assert_eq!((trace.events[0].step, trace.forgotten), (5, 5));
    }

    #[test]
    fn faults_are_kept_up_to_a_bound() {
        let mut trace = Trace::default();
        for nth in 0..MAX_FAULTS as u32 + 3 {
            trace.record_fault(Fault::Lost {
                from: 1,
                to: 2,
                message: String::new(),
                nth,
            });
        }
        assert_eq!(trace.faults.len(), MAX_FAULTS);
    }
}
