//! Invariants, and filters on messages.

use std::any::Any;
use std::panic::resume_unwind;

use spacetime::failure::Kind;

use super::World;
use crate::panics::panic_message;
use crate::process::{NodeId, Process};
use crate::report::failure::{Broken, Check, NO_PANICS};

type Holds<P> = Box<dyn FnMut(&World<P>) -> Result<(), String>>;

/// A named condition.
struct Rule<P: Process> {
    name: String,
    holds: Holds<P>,
}

/// The rules that are checked after every step, and those that are checked at the end.
pub(super) struct Rules<P: Process> {
    always: Vec<Rule<P>>,
    finally: Vec<Rule<P>>,
    /// Is called after every step, before the invariants are checked.
    observer: Option<Observer<P>>,
}

type Observer<P> = Box<dyn Fn(&World<P>)>;

impl<P: Process> Default for Rules<P> {
    fn default() -> Self {
        Self {
            always: Vec::new(),
            finally: Vec::new(),
            observer: None,
        }
    }
}

/// Returns `true` for the messages to drop.
pub(super) type Filter<P> = Box<dyn FnMut(NodeId, NodeId, &<P as Process>::Message) -> bool>;

impl<P: Process> World<P> {
    /// Adds a rule that is checked after every step. The error of `holds` explains a violation.
    ///
    /// The closure may keep history, since every run creates its own. In a large cluster, save time
    /// by checking only [`World::last_stepped`].
    pub fn invariant(
        &mut self,
        name: &str,
        holds: impl FnMut(&World<P>) -> Result<(), String> + 'static,
    ) {
        self.rules.always.push(Rule {
            name: name.to_string(),
            holds: Box::new(holds),
        });
    }

    pub(crate) fn set_observer(&mut self, observe: impl Fn(&World<P>) + 'static) {
        self.rules.observer = Some(Box::new(observe));
    }

    /// The names of the invariants, in the order in which they were added.
    pub fn invariant_names(&self) -> impl Iterator<Item = &str> {
        self.rules.always.iter().map(|rule| rule.name.as_str())
    }

    /// Adds a rule that is checked when the scenario ends. An exhaustive exploration checks it
    /// whenever a schedule has no events left.
    pub fn finally(
        &mut self,
        name: &str,
        holds: impl FnMut(&World<P>) -> Result<(), String> + 'static,
    ) {
        self.rules.finally.push(Rule {
            name: name.to_string(),
            holds: Box::new(holds),
        });
    }

    /// Marks a step that a broken rule is about, for the picture of the failure. A rule that marks
    /// none is about the last step.
    pub fn mark(&self, step: u64) {
        self.marks.borrow_mut().push(step);
    }

    /// Fails the run, and marks the last step unless the rule has marked others.
    pub(crate) fn fail_by_step(&mut self, broken: Broken) -> Check {
        let marks = self.marks.get_mut();
        if marks.is_empty() && self.engine.last_stepped.is_some() {
            marks.push(self.engine.steps);
        }
        self.fail(broken)
    }

    /// Turns a panic of a process into a broken rule, so that it is shrunk and drawn like any
    /// other. Panics from elsewhere are resumed.
    pub(crate) fn fail_by_panic(&mut self, panic: Box<dyn Any + Send>) -> Check {
        if !std::mem::take(&mut self.is_acting) {
            resume_unwind(panic);
        }
        let message = Kind::Panic.mark(panic_message(&*panic));
        self.fail_by_step(Broken::of_kind(Kind::Panic, NO_PANICS, message))
    }

    pub(crate) fn check_rules(&mut self) -> Check {
        if let Some(observe) = &self.rules.observer {
            observe(self);
        }
        if self.rules.always.is_empty() {
            return Ok(());
        }
        let mut rules = std::mem::take(&mut self.rules.always);
        let outcome = check_each(&mut rules, self);
        self.rules.always = rules;
        outcome.or_else(|broken| self.fail_by_step(broken))
    }

    /// Checks all rules at the end of a scenario, and returns any failure that it ignored.
    pub(crate) fn end(&mut self) -> Check {
        self.check_not_broken()?;
        self.check_rules()?;
        let mut rules = std::mem::take(&mut self.rules.finally);
        let outcome = check_each(&mut rules, self);
        self.rules.finally = rules;
        outcome.or_else(|broken| self.fail(broken))
    }

    /// Drops every message for which `filter` returns `true`, until [`World::lose_nothing`].
    pub fn lose_if(&mut self, filter: impl FnMut(NodeId, NodeId, &P::Message) -> bool + 'static) {
        self.filters.push(Box::new(filter));
    }

    /// Undoes [`World::lose_if`] and [`World::route`].
    pub fn lose_nothing(&mut self) {
        self.router = None;
        self.filters.clear();
    }

    /// Shows a message to the filters, which may keep state, and returns whether one drops it.
    pub(super) fn apply_filters(&mut self, from: NodeId, to: NodeId, message: &P::Message) -> bool {
        self.filters
            .iter_mut()
            .any(|filter| filter(from, to, message))
    }
}

fn check_each<P: Process>(rules: &mut [Rule<P>], world: &World<P>) -> Result<(), Broken> {
    for rule in rules {
        (rule.holds)(world).map_err(|message| Broken::new(&rule.name, message))?;
    }
    Ok(())
}
