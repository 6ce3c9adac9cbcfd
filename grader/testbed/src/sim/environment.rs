//! The state that all nodes of a run share with the simulator. Unlike a node, it outlives crashes.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use super::seed::Generation;
use super::service::Service;
use super::warning::Warning;
use super::watchdog::Activity;
use crate::faults::instance::{FaultKind, PlannedFault};
use crate::faults::list::hash;
use crate::process::NodeId;
use crate::random::draws::{below, mix};
use crate::report::event::{Event, What};
use crate::time::micros;

/// What a node did in one step, as far as can be seen without knowing the protocol.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Actions {
    /// The number of messages to other nodes.
    pub(super) sent: usize,
    pub(super) has_responded: bool,
    pub(super) has_unsynced_records: bool,
}

/// Identifies the message, timer or request that causes a step. Unlike the step's number, this stays
/// the same when unrelated steps are left out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Trigger {
    at: Duration,
    node: NodeId,
    from: Option<NodeId>,
    text_hash: u64,
}

impl Trigger {
    pub(super) fn of_event(event: &Event) -> Option<Self> {
        let (from, text) = match &event.what {
            What::Received { from, message, .. } => (Some(*from), message),
            What::TimerFired { timer } => (None, timer),
            What::Input { input } => (None, input),
            _ => return None,
        };
        Some(Self {
            at: event.at,
            node: event.node,
            from,
            text_hash: hash(text),
        })
    }
}

pub(super) struct Environment<S: Service> {
    pub(super) generation: Generation,
    pub(super) activity: Activity,
    /// While a report looks for the steps that a failure needs, the nodes react only to these.
    pub(super) only_triggers: RefCell<Option<BTreeSet<Trigger>>>,
    /// The faults that slow down disks and timers in this run.
    pub(super) slowdowns: RefCell<Vec<PlannedFault>>,
    /// What the node did in the last step, for the faults that wait for something to aim at.
    pub(super) actions: Cell<Actions>,
    /// Each timer that has been set, and whether it has ever fired.
    pub(super) timers: RefCell<BTreeMap<S::Timer, bool>>,
    pub(super) has_read_clock: AtomicBool,
    pub(super) warnings: RefCell<Vec<Warning>>,
}

impl<S: Service> Environment<S> {
    pub(super) fn new(generation: Generation, activity: Activity) -> Self {
        Self {
            generation,
            activity,
            only_triggers: RefCell::default(),
            slowdowns: RefCell::default(),
            actions: Cell::default(),
            timers: RefCell::default(),
            has_read_clock: AtomicBool::default(),
            warnings: RefCell::default(),
        }
    }

    /// Adds a warning, unless the run already has one like it.
    pub(super) fn warn(&self, warning: Warning) {
        let mut warnings = self.warnings.borrow_mut();
        if !warnings.iter().any(|known| known.is_like(&warning)) {
            warnings.push(warning);
        }
    }

    /// Whether `node` has to ignore a message, timer or request that is due `at` this time.
    pub(super) fn ignores(
        &self,
        at: Duration,
        node: NodeId,
        from: Option<NodeId>,
        cause: &dyn Debug,
    ) -> bool {
        let Some(only) = &*self.only_triggers.borrow() else {
            return false;
        };
        // Formatting is slow, and the time alone rules out most steps.
        let trigger = |text_hash| Trigger {
            at,
            node,
            from,
            text_hash,
        };
        only.range(trigger(0)..=trigger(u64::MAX)).next().is_none()
            || !only.contains(&trigger(hash(&format!("{cause:?}"))))
    }

    pub(super) fn record_timer_set(&self, timer: &S::Timer) {
        self.timers.borrow_mut().entry(timer.clone()).or_default();
    }

    pub(super) fn record_timer_fired(&self, timer: &S::Timer) {
        self.timers.borrow_mut().insert(timer.clone(), true);
    }

    /// Returns how late a timer of `node` will be. The lateness changes gradually with the time
    /// at which the timer is `due`, so that a node's timers keep their order.
    pub(super) fn timer_lateness(&self, node: NodeId, due: Duration) -> Duration {
        for fault in self.slowdowns.borrow().iter() {
            if let FaultKind::LateTimers(max) = fault.kind
                && (fault.begins..fault.ends).contains(&due)
            {
                // Draw the lateness at regular points in time, and interpolate between them.
                let position = due.div_duration_f64(2 * max);
                let before = draw_delay(node, position as u64, max);
                let after = draw_delay(node, position as u64 + 1, max);
                let lateness =
                    before.mul_f64(1.0 - position.fract()) + after.mul_f64(position.fract());
                return lateness.min(fault.ends - due);
            }
        }
        Duration::ZERO
    }

    /// Returns how much longer than usual a sync will take that `node` starts now.
    pub(super) fn disk_slowdown(&self, node: NodeId, now: Duration) -> Duration {
        for fault in self.slowdowns.borrow().iter() {
            if let FaultKind::SlowDisk(slow, max) = fault.kind
                && slow == node
                && (fault.begins..fault.ends).contains(&now)
            {
                return draw_delay(node, micros(now), max);
            }
        }
        Duration::ZERO
    }
}

/// Draws a delay of up to `max`. It depends only on the arguments, so it stays the same when the
/// shrinker removes earlier events.
fn draw_delay(node: NodeId, moment: u64, max: Duration) -> Duration {
    let bits = mix(mix(micros(max) << 16 | node) ^ moment);
    Duration::from_micros(below(bits, micros(max) + 1))
}
