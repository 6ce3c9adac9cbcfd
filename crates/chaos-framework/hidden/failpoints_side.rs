// Makes the calls of `failpoint_calls.rs`. This file is included twice, with `api` as the reference
// and as the submission.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use testbed::{Side, View};
use tokio::time::Instant;

use super::super::PausedTime;
use super::{Action, Call, Condition};
use api::{Failpoint, FailpointAction, FailpointCondition, FailpointError, FailpointRegistry};

/// A registry in a runtime whose time is paused.
pub struct Points {
    runtime: PausedTime,
    registry: FailpointRegistry,
    /// The failpoints that are registered and not disabled: the `hit_count` of others is
    /// unspecified.
    enabled: BTreeSet<&'static str>,
    callbacks: Arc<AtomicU32>,
}

impl Default for Points {
    fn default() -> Self {
        Self {
            runtime: PausedTime::new(),
            registry: FailpointRegistry::with_seed(7),
            enabled: BTreeSet::new(),
            callbacks: Arc::default(),
        }
    }
}

impl Side<Call> for Points {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let registry = &self.registry;
        match call {
            Call::Register {
                name,
                action,
                condition,
                count,
            } => {
                let action = self.api_action(action);
                self.runtime.run(async {
                    let failpoint = Failpoint {
                        name: (*name).to_owned(),
                        action,
                        condition: condition.as_ref().map(api_condition),
                        count: *count,
                    };
                    registry.register(failpoint).await;
                });
                self.enabled.insert(name);
            }
            Call::Set { name, action } => self
                .runtime
                .run(registry.set(name, self.api_action(action))),
            Call::Disable { name } => {
                self.runtime.run(registry.disable(name));
                self.enabled.remove(name);
            }
            Call::Check { name, times } => self.check(name, *times, view),
            Call::ResetCounts => self.runtime.run(registry.reset_counts()),
            Call::RealTimePasses { ms } => {
                let time = Duration::from_millis(*ms);
                self.runtime.run(tokio::time::advance(time));
            }
        }

        // These two calls may keep or reset the count.
        if matches!(call, Call::Register { .. } | Call::Set { .. }) {
            return;
        }
        for name in &self.enabled {
            let count = self.runtime.run(self.registry.hit_count(name));
            let rule = "`hit_count` counts every `check` of an enabled failpoint since the last \
                        `reset_counts`, even a `check` that did not perform the action. (1.13)";
            view.equal(format!("hit_count({name:?})"), count, rule);
        }
    }
}

impl Points {
    fn check(&self, name: &str, times: u32, view: &mut View) {
        self.runtime.run(async {
            for number in 1..=times {
                let start = Instant::now();
                let result = match self.registry.check(name).await {
                    Ok(()) => "Ok".to_owned(),
                    Err(FailpointError::Triggered(text)) => format!("Triggered({text:?})"),
                    Err(FailpointError::Panic(text)) => format!("Panic({text:?})"),
                };
                // A timer may be late, so round down, and let both sides continue at the same
                // multiple of 10 ms.
                let took = start.elapsed().as_millis() as u64 / 10 * 10;
                if took > 0 {
                    tokio::time::sleep_until(start + Duration::from_millis(took + 10)).await;
                }
                view.text(
                    format!("the result of check({name:?}), call {number} of {times},"),
                    format!("{result} after {took} ms"),
                    "`check` performs an enabled failpoint's action only if the failpoint's \
                     condition is true and its `count` is not used up. In every other case, \
                     `check` returns `Ok` at once. (1.13)",
                );
            }
        });

        let callbacks = self.callbacks.load(Ordering::Relaxed);
        view.equal(
            "the number of calls of `Callback` closures",
            callbacks,
            "Each `check` that performs a `Callback` action must call the closure exactly once. \
             (1.13)",
        );
    }

    fn api_action(&self, action: &Action) -> FailpointAction {
        match action {
            Action::Off => FailpointAction::Off,
            Action::Return => FailpointAction::Return("returned".to_owned()),
            Action::Panic => FailpointAction::Panic("panic".to_owned()),
            Action::Sleep { ms } => FailpointAction::Sleep(Duration::from_millis(*ms)),
            Action::Callback { fails } => {
                let callbacks = Arc::clone(&self.callbacks);
                let fails = *fails;
                FailpointAction::Callback(Arc::new(move || {
                    callbacks.fetch_add(1, Ordering::Relaxed);
                    if fails {
                        return Err("callback".to_owned());
                    }
                    Ok(())
                }))
            }
            Action::Probability { percent, action } => FailpointAction::Probability {
                percent: *percent,
                action: Box::new(self.api_action(action)),
            },
            Action::Counted { remaining, action } => FailpointAction::CountedAction {
                remaining: *remaining,
                action: Box::new(self.api_action(action)),
            },
            Action::Sequence(actions) => FailpointAction::Sequence(
                actions
                    .iter()
                    .map(|action| self.api_action(action))
                    .collect(),
            ),
        }
    }
}

fn api_condition(condition: &Condition) -> FailpointCondition {
    match condition {
        Condition::Always => FailpointCondition::Always,
        Condition::WithProbability(share) => FailpointCondition::WithProbability(*share),
        Condition::AfterCount(hits) => FailpointCondition::AfterCount(*hits),
        Condition::BeforeCount(hits) => FailpointCondition::BeforeCount(*hits),
        Condition::TimeWindow { start_ms, end_ms } => {
            let at = |ms| (Instant::now() + Duration::from_millis(ms)).into_std();
            FailpointCondition::TimeWindow {
                start: at(*start_ms),
                end: at(*end_ms),
            }
        }
    }
}
