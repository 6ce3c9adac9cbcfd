//! Systems under test that are defined by two closures: which steps are allowed, and which
//! histories fail.

use std::cell::{Cell, RefCell};

use crate::{Action, Failure, Step, System};

/// After this many systems, new ones pass every check, so that an endless shrinker stops.
const MAX_FAILING_SYSTEMS: usize = 200_000;

type Allows<'a> = dyn Fn(&[Step], &Step) -> bool + 'a;
type Check<'a> = dyn Fn(&[Step]) -> Result<(), String> + 'a;

/// Creates systems under test, and records how the submission uses them.
pub(crate) struct Lab<'a> {
    actions: Vec<Action>,
    allows: Box<Allows<'a>>,
    check: Box<Check<'a>>,
    /// How many systems were made.
    made: Cell<usize>,
    /// The error message for the first step that was applied although it was unknown or not
    /// allowed.
    impossible: RefCell<Option<String>>,
    /// The history of each system, or `None` unless `record` is running.
    histories: RefCell<Option<Vec<Vec<Step>>>>,
}

impl<'a> Lab<'a> {
    pub(crate) fn new(
        actions: &[(&'static str, &[u64])],
        check: impl Fn(&[Step]) -> Result<(), String> + 'a,
    ) -> Self {
        let actions = actions
            .iter()
            .map(|(name, limits)| Action::new(name, limits));
        Self {
            actions: actions.collect(),
            allows: Box::new(|_, _| true),
            check: Box::new(check),
            made: Cell::new(0),
            impossible: RefCell::default(),
            histories: RefCell::default(),
        }
    }

    /// Restricts the steps that may follow a history. By default, all steps are allowed.
    pub(crate) fn allowing(self, allows: impl Fn(&[Step], &Step) -> bool + 'a) -> Self {
        Self {
            allows: Box::new(allows),
            ..self
        }
    }

    /// Makes each failure last, whatever steps follow it.
    pub(crate) fn without_healing(self) -> Self {
        let check = self.check;
        let first_error =
            move |steps: &[Step]| (0..=steps.len()).try_for_each(|end| check(&steps[..end]));
        Self {
            check: Box::new(first_error),
            ..self
        }
    }

    pub(crate) fn system(&self) -> InLab<'_, 'a> {
        self.made.set(self.made.get() + 1);
        InLab {
            lab: self,
            number: self.made.get(),
            steps: Vec::new(),
        }
    }

    /// Runs `search`, and returns the number of systems it created along with its result. Fails the
    /// test if it applied an impossible step.
    #[track_caller]
    pub(crate) fn count<T>(&self, search: impl FnOnce() -> T) -> (usize, T) {
        self.made.set(0);
        let result = search();
        if let Some(message) = self.impossible.take() {
            panic!("{}", testbed::in_setup(message));
        }
        (self.made.get(), result)
    }

    /// Runs `search`, and returns the history of each system that it created.
    #[track_caller]
    pub(crate) fn record<T>(&self, search: impl FnOnce() -> T) -> Vec<Vec<Step>> {
        self.histories.replace(Some(Vec::new()));
        self.count(search);
        self.histories.take().unwrap_or_default()
    }

    /// Builds the `Failure` for a history. Its message is empty if the history passes.
    pub(crate) fn failure(&self, steps: &[Step]) -> Failure {
        let message = (self.check)(steps).err().unwrap_or_default();
        Failure {
            steps: steps.to_vec(),
            message,
            flaky: false,
        }
    }

    /// Runs a history as the handout specifies, and returns the message of its first failure.
    /// Returns `None` if it passes, or reaches a step that is not allowed.
    pub(crate) fn fails(&self, steps: &[Step]) -> Option<String> {
        for length in 0..=steps.len() {
            if length > 0 && !(self.allows)(&steps[..length - 1], &steps[length - 1]) {
                return None;
            }
            if let Err(message) = (self.check)(&steps[..length]) {
                return Some(message);
            }
        }
        None
    }
}

/// One system of a [`Lab`].
pub(crate) struct InLab<'l, 'a> {
    lab: &'l Lab<'a>,
    number: usize,
    steps: Vec<Step>,
}

impl System for InLab<'_, '_> {
    fn actions(&self) -> Vec<Action> {
        self.lab.actions.clone()
    }

    fn allows(&self, step: &Step) -> bool {
        (self.lab.allows)(&self.steps, step)
    }

    fn apply(&mut self, step: &Step) {
        let mut actions = self.lab.actions.iter();
        let is_known = actions.any(|Action { name, limits }| {
            let mut args = step.args.iter().zip(limits);
            *name == step.name
                && step.args.len() == limits.len()
                && args.all(|(arg, limit)| arg <= limit)
        });

        if !is_known || !self.allows(step) {
            let what = if is_known {
                "does not allow"
            } else {
                "does not have"
            };
            let steps = show(&self.steps);
            let step = show(std::slice::from_ref(step));
            let message = format!(
                "after {steps}, `apply` was called with {step}, a step that the system {what} (1.4)"
            );
            self.lab.impossible.borrow_mut().get_or_insert(message);
        }
        self.steps.push(step.clone());
    }

    fn check(&self) -> Result<(), String> {
        if self.number >= MAX_FAILING_SYSTEMS {
            return Ok(());
        }
        (self.lab.check)(&self.steps)
    }
}

impl Drop for InLab<'_, '_> {
    fn drop(&mut self) {
        if let Some(histories) = &mut *self.lab.histories.borrow_mut() {
            histories.push(std::mem::take(&mut self.steps));
        }
    }
}

/// The result of a `check` that fails with `message` if the system is broken.
pub(crate) fn fail_if(is_broken: bool, message: &str) -> Result<(), String> {
    if is_broken {
        Err(message.to_owned())
    } else {
        Ok(())
    }
}

/// The number of steps of the action `name`.
pub(crate) fn count_steps(steps: &[Step], name: &str) -> usize {
    steps.iter().filter(|step| step.name == name).count()
}

/// Formats a history on one line, abbreviating it if it is long.
pub(crate) fn show(steps: &[Step]) -> String {
    let show = |Step { name, args }: &Step| {
        let args: Vec<String> = args.iter().map(u64::to_string).collect();
        format!("{name}({})", args.join(", "))
    };
    let steps: Vec<String> = steps.iter().map(show).collect();
    if steps.len() > 60 {
        return format!(
            "[{}, ... {} steps in all]",
            steps[..20].join(", "),
            steps.len()
        );
    }
    format!("[{}]", steps.join(", "))
}
