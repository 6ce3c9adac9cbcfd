//! The guarantees that must come true once the faults have ended.

use std::sync::Arc;
use std::time::Duration;

use super::environment::Environment;
use super::history::View;
use super::service::Service;
use super::warning::Warning;
use super::watchdog::Code;

type Condition<S> = Box<dyn Fn(&View<'_, S>) -> Result<(), String>>;

/// A liveness guarantee.
pub(super) struct Goal<S: Service> {
    pub(super) name: Arc<str>,
    pub(super) check: Condition<S>,
    /// Whether the goal has to stay true, or only to be true once.
    pub(super) must_stay: bool,
}

/// How far one run has come towards a goal.
pub(super) struct Progress<'a, S: Service> {
    pub(super) goal: &'a Goal<S>,
    true_since: Option<Duration>,
    /// The goal's latest explanation of why it was false.
    pub(super) reason: String,
}

impl<'a, S: Service> Progress<'a, S> {
    pub(super) fn new(goal: &'a Goal<S>) -> Self {
        Self {
            goal,
            true_since: None,
            reason: String::new(),
        }
    }

    /// Whether nothing can break the guarantee any more.
    pub(super) fn is_final(&self) -> bool {
        !self.goal.must_stay && self.true_since.is_some()
    }

    /// Checks the goal after a step.
    pub(super) fn update(&mut self, view: &View<'_, S>, environment: &Environment<S>) {
        environment
            .activity
            .enter(Code::Guarantee(self.goal.name.clone()));
        match (self.goal.check)(view) {
            Ok(()) => self.true_since = self.true_since.or(Some(view.now())),
            Err(_) if self.is_final() => environment.warn(Warning::Relapse(self.goal.name.clone())),
            Err(reason) => {
                self.true_since = None;
                self.reason = reason;
            }
        }
    }

    /// Whether the goal has been true since `time`. For most goals, any single step will do.
    pub(super) fn holds_since(&self, time: Duration) -> bool {
        self.is_final() || self.true_since.is_some_and(|since| since <= time)
    }
}
