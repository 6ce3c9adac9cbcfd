//! The guarantees that must hold after every step: invariants and linearizability.
//!
//! A history that is linearizable at the end of a run was so all along, so a search checks it only
//! once. The step that caused a violation is looked for afterwards, when a report needs it.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use super::Sim;
use super::history::{History, Operation, View};
use super::hosted::Hosted;
use super::linearizability::{Checker, Undecided, Verdict, Violation};
use super::panics::catch;
use super::service::Service;
use super::watchdog::{Activity, Code};
use crate::report::failure::Broken;
use crate::rerun;
use crate::world::World;

pub(super) const LINEARIZABLE: &str = "linearizable";
/// Precedes the timeline of a violation that disappears without keys.
pub(super) const WRONG_KEYS: &str = "\
`keyed_by` is probably wrong: without it, this history is linearizable.
  Remove it if a request can affect another key, as a transaction can.
  If your model describes just one key, check whether your nodes mix up keys.
  The timeline shows one key; the list at the end has the requests for all keys.
";

type Invariant<S> = Box<dyn FnMut(&View<'_, S>) -> Result<(), String>>;
type Model<S> = Rc<dyn Checker<<S as Service>::Request, <S as Service>::Response>>;
/// Returns a number for the key of each request.
pub(super) type Keys<S> = Rc<dyn Fn(&[&<S as Service>::Request]) -> Vec<usize>>;

pub(super) enum Safety<S: Service> {
    Invariant {
        name: Arc<str>,
        /// An invariant can remember earlier steps, so each run needs one of its own.
        new_check: Box<dyn Fn() -> Invariant<S>>,
    },
    Linearizable(Model<S>),
}

/// Gives the same number to requests that have the same key.
pub(super) fn number_keys<Q, K: Ord>(requests: &[&Q], key: impl Fn(&Q) -> K) -> Vec<usize> {
    let mut numbers = BTreeMap::new();
    requests
        .iter()
        .enumerate()
        .map(|(index, request)| *numbers.entry(key(request)).or_insert(index))
        .collect()
}

/// The check of linearizability for one model.
struct Linearizability<S: Service> {
    model: Model<S>,
    keys: Option<Keys<S>>,
    activity: Activity,
}

impl<S: Service> Linearizability<S> {
    /// Tells the watchdog and `cargo xtask replay` that the checker is not in an endless loop.
    fn keep_alive(&self) {
        self.activity.enter(Code::Model);
        rerun::heartbeat();
    }

    fn keys(&self, history: &History<S>) -> Vec<usize> {
        match &self.keys {
            Some(keys) => {
                let requests: Vec<_> = history.operations.iter().map(|it| &it.request).collect();
                keys(&requests)
            }
            None => vec![0; history.operations.len()],
        }
    }

    /// Checks the history as it was after `step`.
    fn check(&self, history: &History<S>, step: u64) -> Verdict {
        self.keep_alive();
        let calls = history.calls(&self.keys(history), step);
        self.model.check(&calls, &|| self.keep_alive())
    }

    /// Finds the response to blame among those of the `step` that made the history a violation.
    fn culprit(&self, history: &History<S>, step: u64) -> Option<usize> {
        let mut calls = history.calls(&self.keys(history), step);
        let mut culprit = None;
        for (index, operation) in history.operations.iter().enumerate().rev() {
            if operation.finished == Some(step) {
                culprit = Some(index);
                calls[index].finished = None;
                if self.model.check(&calls, &|| self.keep_alive()) != Verdict::Violation {
                    break;
                }
            }
        }
        culprit
    }

    /// Fails if the world's last step had a response that no order explains.
    fn check_last_step(
        &self,
        history: &History<S>,
        world: &World<Hosted<S>>,
    ) -> Result<(), String> {
        let step = world.steps();
        let has_response = history
            .operations
            .iter()
            .any(|operation| operation.finished == Some(step));
        if has_response
            && self.check(history, step) == Verdict::Violation
            && let Some(culprit) = self.culprit(history, step)
            && let operation @ Operation {
                response: Some(response),
                ..
            } = &history.operations[culprit]
        {
            world.mark(step);
            return Err(format!(
                "request {operation:?} returned {response:?}, which no order of the requests \
                 explains"
            ));
        }
        Ok(())
    }

    fn first_violation(
        &self,
        history: &History<S>,
    ) -> Result<Option<Violation<S::Response>>, Undecided> {
        self.keep_alive();
        let calls = history.calls(&self.keys(history), u64::MAX);
        self.model.explain(&calls, &|| self.keep_alive())
    }
}

impl<S: Service> Sim<S> {
    pub(super) fn models(&self) -> impl Iterator<Item = &Model<S>> {
        self.safety.iter().filter_map(|guarantee| match guarantee {
            Safety::Linearizable(model) => Some(model),
            Safety::Invariant { .. } => None,
        })
    }

    fn linearizability(&self, model: &Model<S>, activity: &Activity) -> Linearizability<S> {
        Linearizability {
            model: model.clone(),
            keys: self.keys.clone(),
            activity: activity.clone(),
        }
    }

    /// Makes the world keep `history` up to date, and check the invariants after every step. From
    /// the step `check_from` on, if there is one, it also checks linearizability after each
    /// response.
    pub(super) fn enforce_safety(
        &self,
        world: &mut World<Hosted<S>>,
        history: &Rc<RefCell<History<S>>>,
        check_from: Option<u64>,
        activity: &Activity,
    ) {
        let observed = history.clone();
        world.set_observer(move |world| observed.borrow_mut().observe(world));

        for guarantee in &self.safety {
            let history = history.clone();
            match (guarantee, check_from) {
                (Safety::Invariant { name, new_check }, _) => {
                    let mut check = new_check();
                    let code = Code::Guarantee(name.clone());
                    let activity = activity.clone();
                    world.invariant(name, move |world| {
                        activity.enter(code.clone());
                        check(&history.borrow().view(world))
                    });
                }
                (Safety::Linearizable(model), Some(first_step)) => {
                    let linearizability = self.linearizability(model, activity);
                    world.invariant(LINEARIZABLE, move |world| {
                        if world.steps() < first_step {
                            return Ok(());
                        }
                        linearizability.check_last_step(&history.borrow(), world)
                    });
                }
                (Safety::Linearizable(_), None) => {}
            }
        }
    }

    /// Checks the history of a run that has ended in `last_step`, perhaps with a `broken`
    /// guarantee.
    pub(super) fn check_history(
        &self,
        history: &History<S>,
        mut last_step: u64,
        broken: Option<&Broken>,
        activity: &Activity,
    ) -> Verdict {
        let mut verdict = Verdict::Linearizable;
        for guarantee in &self.safety {
            match guarantee {
                // If two guarantees break in the same step, the one that was added first counts.
                Safety::Invariant { name, .. } => {
                    if broken.is_some_and(|broken| broken.rule == **name) {
                        last_step = last_step.saturating_sub(1);
                    }
                }
                Safety::Linearizable(model) => match self
                    .linearizability(model, activity)
                    .check(history, last_step)
                {
                    Verdict::Linearizable => {}
                    Verdict::Violation => return Verdict::Violation,
                    Verdict::Undecided => verdict = Verdict::Undecided,
                },
            }
        }
        verdict
    }

    /// Whether a history that is a violation would be linearizable without `keyed_by`.
    pub(super) fn passes_without_keys(&self, history: &History<S>, activity: &Activity) -> bool {
        let passes = |model| {
            let unkeyed = Linearizability {
                keys: None,
                ..self.linearizability(model, activity)
            };
            // A model of a single key may panic on the requests of several.
            catch(activity, || unkeyed.check(history, u64::MAX)) == Ok(Verdict::Linearizable)
        };
        self.keys.is_some() && self.models().all(passes)
    }

    /// Checks a whole history, and explains its first violation, if it has one.
    pub(super) fn first_violation(
        &self,
        history: &History<S>,
        activity: &Activity,
    ) -> Result<Option<Violation<S::Response>>, Undecided> {
        let mut violations = Vec::new();
        let mut otherwise = Ok(None);
        for model in self.models() {
            match self
                .linearizability(model, activity)
                .first_violation(history)
            {
                Ok(violation) => violations.extend(violation),
                Err(undecided) => otherwise = Err(undecided),
            }
        }
        match violations.into_iter().min_by_key(|it| it.step) {
            Some(first) => Ok(Some(first)),
            None => otherwise,
        }
    }
}
