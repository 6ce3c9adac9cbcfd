//! Depth-first search by replay, with sleep sets.
//!
//! A process cannot be copied, so a branch is reached by running its prefix again (Godefroid:
//! Model Checking for Programming Languages using VeriSoft, POPL 1997). A sleep set holds what
//! need not be tried here, because it was tried before a step that commutes with it. Sleep sets
//! alone skip transitions but reach every state (Godefroid: Partial-Order Methods for the
//! Verification of Concurrent Systems, 1996, chapter 5), so a rule on states misses nothing.

use super::bounds::{Bounds, Coverage};
use super::choice::Choice;
use crate::report::failure::Check;

/// The system under test, behind a trait so that the search is compiled only once.
pub(crate) trait System {
    /// Returns to the initial state.
    fn reset(&mut self) -> Check;
    /// Replaces `choices` with the possible next steps, in ascending order.
    fn list_enabled(&self, choices: &mut Vec<Choice>);
    /// Makes a step, and checks the invariants.
    fn take(&mut self, choice: Choice) -> Check;
    /// Checks the rules that must hold when no step remains.
    fn end(&mut self) -> Check;
}

/// A branching point in the current schedule.
struct Fork {
    /// A stack of the choices that remain to be tried here.
    todo: Vec<Choice>,
    /// The choice that the current schedule makes here.
    taken: Option<Choice>,
    /// The choices to skip, here and later, until a step is taken that does not commute with them.
    asleep: Vec<Choice>,
}

pub(crate) struct Search {
    bounds: Bounds,
    path: Vec<Fork>,
    coverage: Coverage,
}

impl Search {
    pub(crate) fn new(bounds: &Bounds) -> Self {
        let coverage = Coverage {
            complete: true,
            ..Coverage::default()
        };
        Self {
            bounds: *bounds,
            path: Vec::new(),
            coverage,
        }
    }

    pub(crate) fn coverage(&self) -> Coverage {
        self.coverage
    }

    /// Returns the choices of the current schedule.
    pub(crate) fn schedule(&self) -> Vec<Choice> {
        self.path.iter().filter_map(|fork| fork.taken).collect()
    }

    /// Runs every schedule, and stops at the first that breaks a rule.
    pub(crate) fn run(&mut self, system: &mut dyn System) -> Check {
        system.reset()?;
        loop {
            self.descend(system)?;
            if !self.backtrack() {
                return Ok(());
            }
            if self.coverage.schedules >= self.bounds.schedules
                || self.coverage.steps >= self.bounds.steps
            {
                self.coverage.complete = false;
                return Ok(());
            }
            self.return_to_fork(system)?;
        }
    }

    /// Extends the current schedule until it ends or is pruned.
    fn descend(&mut self, system: &mut dyn System) -> Check {
        let mut enabled = Vec::new();
        loop {
            system.list_enabled(&mut enabled);
            let depth = self.path.len();
            self.coverage.deepest = self.coverage.deepest.max(depth);
            if enabled.is_empty() {
                self.coverage.schedules += 1;
                return system.end();
            }
            if depth >= self.bounds.depth {
                self.coverage.schedules += 1;
                self.coverage.complete = false;
                return Ok(());
            }

            // Branch on the choices that no earlier schedule has covered.
            let asleep = self.next_sleep_set();
            let mut todo = enabled.clone();
            todo.retain(|choice| !asleep.contains(choice));
            todo.reverse();
            if todo.is_empty() {
                self.coverage.pruned += 1;
                return Ok(());
            }
            self.path.push(Fork {
                todo,
                taken: None,
                asleep,
            });
            self.take_next(system)?;
        }
    }

    /// Takes the next choice of the last fork.
    fn take_next(&mut self, system: &mut dyn System) -> Check {
        let Some(fork) = self.path.last_mut() else {
            return Ok(());
        };
        fork.taken = fork.todo.pop();
        self.coverage.steps += 1;
        fork.taken.map_or(Ok(()), |choice| system.take(choice))
    }

    /// Returns the sleeping choices of the last fork that commute with the choice taken there.
    fn next_sleep_set(&self) -> Vec<Choice> {
        let Some(Fork {
            taken: Some(taken),
            asleep,
            ..
        }) = self.path.last()
        else {
            return Vec::new();
        };
        let mut asleep = asleep.clone();
        asleep.retain(|choice| choice.commutes_with(*taken));
        asleep
    }

    /// Pops forks until one has an untried choice. Returns `false` if none does.
    fn backtrack(&mut self) -> bool {
        while let Some(fork) = self.path.last_mut() {
            if self.bounds.reduce {
                fork.asleep.extend(fork.taken);
            }
            fork.taken = None;
            if !fork.todo.is_empty() {
                return true;
            }
            self.path.pop();
        }
        false
    }

    /// Replays the schedule up to the last fork, and takes its next choice.
    fn return_to_fork(&mut self, system: &mut dyn System) -> Check {
        system.reset()?;
        for choice in self.path.iter().filter_map(|fork| fork.taken) {
            self.coverage.steps += 1;
            system.take(choice)?;
        }
        self.take_next(system)
    }
}
