//! Tries every order of events within given bounds.

mod bounds;
mod choice;
mod search;
mod subject;

use crate::process::Process;
use crate::report::failure::{Broken, Check, Failure, Origin};
use crate::rerun::{self, Task};
use crate::search::shrink::{has_budget, minimise, recorded_failure, unshrunk_failure};
use crate::world::World;

pub use bounds::{Bounds, Coverage};
use choice::Choice;
use search::{Search, System};
use subject::Subject;

/// Implements [`Cluster::exhaust`](crate::Cluster::exhaust).
pub(crate) fn run<P: Process>(
    bounds: &Bounds,
    make_world: &dyn Fn(bool) -> World<P>,
    prepare: &dyn Fn(&mut World<P>) -> Check,
) -> Result<Coverage, Box<Failure>> {
    let search = rerun::Search::begin();
    let subject = || Subject::new(*bounds, make_world, prepare);
    let outcome = match search.task() {
        Task::Search => search_and_shrink(bounds, subject()),
        Task::Skip => Ok(Coverage::default()),
        Task::Only(run) => {
            let choices: Vec<_> = run
                .split_whitespace()
                .filter_map(Choice::from_word)
                .collect();
            match follow(&mut subject(), &choices) {
                Some(broken) => Err(Box::new(unshrunk_failure(broken, 0))),
                None => Ok(Coverage::default()),
            }
        }
    };
    search.end(outcome.is_err());
    outcome
}

fn search_and_shrink<P: Process>(
    bounds: &Bounds,
    mut subject: Subject<'_, P>,
) -> Result<Coverage, Box<Failure>> {
    let mut search = Search::new(bounds);
    let Err(broken) = search.run(&mut subject) else {
        return Ok(search.coverage());
    };
    let schedule = search.schedule();
    let number = search.coverage().schedules + 1;
    let size_before = schedule.len();
    let (shrunk, reruns) = shrink(schedule, &broken.rule, &mut subject);
    let (broken_again, trace) = subject.record(&shrunk);
    Err(Box::new(Failure {
        origin: Origin::Schedule(number),
        faults: Vec::new(),
        size_before,
        reruns,
        ..recorded_failure(broken_again.unwrap_or(broken), 0, trace)
    }))
}

/// Removes the steps of `schedule` that are not needed to break `rule`; their events simply stay
/// pending. Also returns the number of runs that this took.
fn shrink(schedule: Vec<Choice>, rule: &str, system: &mut dyn System) -> (Vec<Choice>, usize) {
    let mut runs = 0;
    let mut steps = 0;

    let shrunk = minimise(schedule, &mut |kept: &[Choice]| {
        if !has_budget(runs, steps) {
            return None;
        }
        runs += 1;
        steps += kept.len() as u64;
        Some(follow(system, kept).is_some_and(|broken| broken.rule == rule))
    });
    (shrunk, runs)
}

/// Replays `choices` from the start, skipping any that are not enabled. Returns the broken rule.
fn follow(system: &mut dyn System, choices: &[Choice]) -> Option<Broken> {
    if let Err(broken) = system.reset() {
        return Some(broken);
    }
    let mut enabled = Vec::new();
    for choice in choices {
        system.list_enabled(&mut enabled);
        if !enabled.contains(choice) {
            continue;
        }
        if let Err(broken) = system.take(*choice) {
            return Some(broken);
        }
    }
    system.list_enabled(&mut enabled);
    if enabled.is_empty() {
        system.end().err()
    } else {
        None
    }
}
