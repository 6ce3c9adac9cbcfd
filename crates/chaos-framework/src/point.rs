//! One registered failpoint: its counters, its condition, and the effect of its next hit.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use crate::rng::Address;
use crate::{Failpoint, FailpointAction, FailpointCondition, FailpointError};

// solution
thread_local! {
    static THREAD_NAME: RefCell<String> = const { RefCell::new(String::new()) };
}
// end solution

pub(crate) fn name_thread(name: &str) {
    THREAD_NAME.set(name.to_string());
}

/// What a hit does. The registry carries it out after it has released its lock.
pub(crate) enum Effect {
    Fail(FailpointError),
    Sleep(Duration),
    Call(Arc<dyn Fn() -> Result<(), String> + Send + Sync>),
}

pub(crate) struct Point {
    failpoint: Failpoint,
    /// A copy of the failpoint's action that hits use up: counted actions count down, and sequences
    /// get shorter.
    remaining: FailpointAction,
    pub(crate) hits: u64,
    /// How many hits had an effect. `Failpoint::count` limits this number.
    pub(crate) triggered: u32,
}

impl Point {
    pub(crate) fn new(failpoint: Failpoint) -> Self {
        Point {
            remaining: failpoint.action.clone(),
            failpoint,
            hits: 0,
            triggered: 0,
        }
    }

    pub(crate) fn set(&mut self, action: FailpointAction) {
        self.failpoint.action = action;
        self.restart_action();
    }

    pub(crate) fn reset(&mut self) {
        self.hits = 0;
        self.restart_action();
    }

    fn restart_action(&mut self) {
        self.triggered = 0;
        self.remaining = self.failpoint.action.clone();
    }

    /// Counts a hit, and returns its effect; `None` if the hit passes.
    pub(crate) fn hit(&mut self, seed: u64) -> Option<Effect> {
        self.hits += 1;
        let Failpoint {
            name,
            condition,
            count,
            ..
        } = &self.failpoint;
        if count.is_some_and(|limit| self.triggered >= limit) {
            return None;
        }
        // Probabilities can be nested, so each draw of a hit has an address of its own.
        let address = Address::new(seed)
            .named("failpoint")
            .named(name)
            .child(self.hits);
        let mut draws = 0;
        let mut happens = |probability| {
            draws += 1;
            address.child(draws).happens(probability)
        };
        if let Some(condition) = condition
            && !holds(condition, self.hits, &mut happens)
        {
            return None;
        }
        let effect = next_effect(&mut self.remaining, &mut happens)?;
        self.triggered += 1;
        Some(effect)
    }
}

fn holds(condition: &FailpointCondition, hit: u64, happens: &mut dyn FnMut(f64) -> bool) -> bool {
    match condition {
        FailpointCondition::Always => true,
        FailpointCondition::OnThread(name) => THREAD_NAME.with_borrow(|own| own == name),
        FailpointCondition::WithProbability(share) => happens(*share),
        FailpointCondition::AfterCount(hits) => hit > u64::from(*hits),
        FailpointCondition::BeforeCount(hits) => hit <= u64::from(*hits),
        FailpointCondition::TimeWindow { start, end } => {
            let now = Instant::now().into_std();
            *start <= now && now < *end
        }
    }
}

/// Takes the effect of one hit out of `action`.
fn next_effect(
    action: &mut FailpointAction,
    happens: &mut dyn FnMut(f64) -> bool,
) -> Option<Effect> {
    match action {
        FailpointAction::Off => None,
        FailpointAction::Return(text) => {
            Some(Effect::Fail(FailpointError::Triggered(text.clone())))
        }
        FailpointAction::Panic(text) => Some(Effect::Fail(FailpointError::Panic(text.clone()))),
        FailpointAction::Sleep(time) => Some(Effect::Sleep(*time)),
        FailpointAction::Callback(call) => Some(Effect::Call(Arc::clone(call))),
        FailpointAction::Probability { percent, action } => {
            let chosen = happens(f64::from(*percent) / 100.0);
            if chosen {
                next_effect(action, happens)
            } else {
                None
            }
        }
        FailpointAction::CountedAction { remaining, action } => {
            *remaining = remaining.checked_sub(1)?;
            next_effect(action, happens)
        }
        FailpointAction::Sequence(actions) if actions.is_empty() => None,
        FailpointAction::Sequence(actions) => next_effect(&mut actions.remove(0), happens),
    }
}
