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

/// What has to hold: always, and at the end.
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

/// Takes messages that its condition names.
pub(super) type Filter<P> = Box<dyn FnMut(NodeId, NodeId, &<P as Process>::Message) -> bool>;

impl<P: Process> World<P> {
    /// Has `holds` checked now, and after every step. `Err` says how it is broken.
    ///
    /// The closure may keep history (it is `FnMut`, and made anew for every run). With many
    /// nodes, look at [`World::last_stepped`] alone.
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

    pub(crate) fn observer(&mut self, observe: impl Fn(&World<P>) + 'static) {
        self.rules.observer = Some(Box::new(observe));
    }

    /// The names of the invariants, in the order in which they were added.
    pub fn invariant_names(&self) -> impl Iterator<Item = &str> {
        self.rules.always.iter().map(|rule| rule.name.as_str())
    }

    /// Has `holds` checked when the scenario is over; in an exhaustive exploration, at the end of
    /// every schedule that ran until nothing was left to happen.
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

    /// Marks a step that a broken rule is about, for the picture of the failure. A rule that marks none is about the
    /// last step.
    pub fn mark(&self, step: u64) {
        self.marks.borrow_mut().push(step);
    }

    /// The last step broke a rule.
    pub(crate) fn fail_by_step(&mut self, broken: Broken) -> Check {
        let marks = self.marks.get_mut();
        if marks.is_empty() && self.engine.last.is_some() {
            marks.push(self.engine.steps);
        }
        self.fail(broken)
    }

    /// A panic of a process fails its step, so that the run is shrunk and drawn as any other. Another panic goes on.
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
        let outcome = first_broken(&mut rules, self);
        self.rules.always = rules;
        outcome.or_else(|broken| self.fail_by_step(broken))
    }

    /// The scenario is over: what it overlooked, and what holds at the end.
    pub(crate) fn end(&mut self) -> Check {
        self.check_not_broken()?;
        self.check_rules()?;
        let mut rules = std::mem::take(&mut self.rules.finally);
        let outcome = first_broken(&mut rules, self);
        self.rules.finally = rules;
        outcome.or_else(|broken| self.fail(broken))
    }

    /// Loses every message for which `filter` says so, until [`World::lose_nothing`].
    pub fn lose_if(&mut self, filter: impl FnMut(NodeId, NodeId, &P::Message) -> bool + 'static) {
        self.filters.push(Box::new(filter));
    }

    /// Takes back every [`World::lose_if`], and [`World::route`].
    pub fn lose_nothing(&mut self) {
        self.router = None;
        self.filters.clear();
    }

    pub(super) fn is_filtered(&mut self, from: NodeId, to: NodeId, message: &P::Message) -> bool {
        self.filters
            .iter_mut()
            .any(|filter| filter(from, to, message))
    }
}

fn first_broken<P: Process>(rules: &mut [Rule<P>], world: &World<P>) -> Result<(), Broken> {
    for rule in rules {
        (rule.holds)(world).map_err(|message| Broken::new(&rule.name, message))?;
    }
    Ok(())
}
