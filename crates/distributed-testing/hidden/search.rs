//! Criterion "search": `find` detects bugs, and raises no false alarms.

use std::cell::{Cell, RefCell};
use std::collections::HashSet;
use std::panic::resume_unwind;

use testbed::{check, check_eq, no_progress, seed_for};

use super::lab::{Lab, count_steps, fail_if, show};
use super::{broker, raft, sets};
use crate::{Action, Failure, Step, System, find};

/// Actions with three possible steps, which give 121 histories of up to four steps.
const FEW: [(&str, &[u64]); 2] = [("a", &[1]), ("b", &[])];

const NO_FALSE_ALARM: &str = "`find` must not report a failure for a correct system. (1.5)";

#[track_caller]
fn check_no_alarm<S: System>(system: &str, make: impl Fn() -> S) {
    let found = find(make, seed_for(system).as_u64(), 3_000);
    let action = format!("`find` on a {system} without bugs");
    check_eq(&action, found, None, NO_FALSE_ALARM);
    check_reports_anything();
}

/// Rejects a `find` that raises no false alarms only because it raises none at all.
#[track_caller]
fn check_reports_anything() {
    let lab = Lab::new(&FEW, |steps| fail_if(!steps.is_empty(), "broken"));
    let found = find(|| lab.system(), 1, 250);
    let action = no_progress("250 runs of `find` on a system that any step breaks");
    check(found.is_some(), &action, "None", "a failure (1.5)");
}

#[test]
fn a_correct_raft_raises_no_alarm() {
    check_no_alarm("Raft cluster", || raft::Raft::new(None));
}

#[test]
fn a_correct_broker_raises_no_alarm() {
    check_no_alarm("message broker", || broker::Broker::new(None));
    check_dead_ends(&FEW, 250);
    check_dead_ends(&[("a", &[0, 17]), ("b", &[18, 1_000])], 250);
}

#[test]
fn the_number_of_possible_steps_may_exceed_64_bits() {
    for (actions, runs) in [
        (
            &[("a", &[u64::MAX; 3][..]), ("b", &[u64::MAX, 20])][..],
            250,
        ),
        (&[("a", &[0xffff_ffff; 2])], 10),
        (&[("a", &[1; 70])], 10),
    ] {
        let made = check_dead_ends(actions, runs);
        let action =
            format!("the number of systems that `find` creates for the actions {actions:?}");
        check(made >= 10, &action, &made, "one system for each run (1.5)");
    }
}

/// Checks that `find` reports nothing for a correct system with dead ends, and that it respects the
/// limits and `allows`. Returns the number of systems that it created.
#[track_caller]
fn check_dead_ends(actions: &[(&'static str, &[u64])], runs: usize) -> usize {
    // The dead ends open up in the end, so that a search that never gives up still finishes.
    const MAX_DRAWS: usize = 300_000;
    let draws = Cell::new(0);
    let lab = Lab::new(actions, |_| Ok(())).allowing(|steps, _| {
        draws.set(draws.get() + 1);
        steps.len() < 3 || steps[0].name == "b" || draws.get() > MAX_DRAWS
    });
    let (made, found) = lab.count(|| find(|| lab.system(), seed_for("unusual").as_u64(), runs));
    check_eq(
        &format!("`find` with the actions {actions:?}, where some histories reach a dead end"),
        found,
        None,
        NO_FALSE_ALARM,
    );
    made
}

#[test]
fn a_correct_set_raises_no_alarm() {
    check_no_alarm("replicated set", || sets::Set::new(None));
}

#[track_caller]
fn check_found<S: System>(mistake: &str, make: impl Fn() -> S) {
    // This is ample: a generator that barely meets 1.5 hits the rarest bug once in 900 runs.
    let found = find(&make, seed_for(mistake).as_u64(), 30_000);
    let action = format!("`find` with 30000 runs of a system with the mistake {mistake}");
    check(
        found.is_some(),
        &action,
        "None",
        "a history that fails. Random histories must be long and varied enough to find this bug. \
         They need to include every action, limit values and repeated numbers. (1.5)",
    );
}

#[test]
fn mistakes_in_elections_and_replication_are_found() {
    use raft::{Mistake, Raft};
    for mistake in raft::MISTAKES {
        check_found(&format!("{mistake:?}"), || match mistake {
            Mistake::LogLengthComparedBeforeTerm | Mistake::OlderTermsCommittedByCount => {
                Raft::with_diverged_logs(mistake)
            }
            _ => Raft::new(Some(mistake)),
        });
    }
}

#[test]
fn mistakes_in_a_broker_are_found() {
    for mistake in broker::MISTAKES {
        check_found(&format!("{mistake:?}"), || {
            broker::Broker::new(Some(mistake))
        });
    }
}

#[test]
fn mistakes_in_a_replicated_set_are_found() {
    for mistake in sets::MISTAKES {
        check_found(&format!("{mistake:?}"), || sets::Set::new(Some(mistake)));
    }
}

/// Appends each of the choices to each of the lists.
fn extend_each<T: Clone>(lists: &[Vec<T>], choices: &[T]) -> Vec<Vec<T>> {
    let mut longer = Vec::new();
    for list in lists {
        for choice in choices {
            longer.push([list, std::slice::from_ref(choice)].concat());
        }
    }
    longer
}

fn possible_steps(actions: &[(&'static str, &[u64])]) -> Vec<Step> {
    let mut steps = Vec::new();
    for &(name, limits) in actions {
        let mut arg_lists = vec![Vec::new()];
        for &limit in limits {
            let values: Vec<u64> = (0..=limit).collect();
            arg_lists = extend_each(&arg_lists, &values);
        }
        steps.extend(arg_lists.iter().map(|args| Step::new(name, args)));
    }
    steps
}

/// Checks that `find`, given `runs` runs, tries all histories of up to `length` steps.
#[track_caller]
fn check_exhaustive(actions: &[(&'static str, &[u64])], runs: usize, length: usize) {
    let lab = Lab::new(actions, |_| Ok(()));
    let tried = lab.record(|| find(|| lab.system(), seed_for("short").as_u64(), runs));
    // Running a history also tries all of its prefixes.
    let tried: HashSet<&[Step]> = tried
        .iter()
        .flat_map(|steps| (0..=steps.len().min(length)).map(|end| &steps[..end]))
        .collect();

    let steps = possible_steps(actions);
    let mut histories = vec![Vec::new()];
    for length in 1..=length {
        histories = extend_each(&histories, &steps);
        let missing = histories
            .iter()
            .find(|history| !tried.contains(&history[..]));
        let action = format!(
            "the first history of {length} steps that `find` with {runs} runs does not try, when \
             the actions and their limits are {actions:?}"
        );
        let rule = "`find` must try every history up to the greatest length (at most four steps) \
                    for which the number of such histories is at most half of `runs`. (1.5)";
        testbed::check_text(
            &action,
            missing.map_or("none".to_owned(), |steps| show(steps)),
            "none",
            rule,
        );
    }
}

#[test]
fn every_history_of_up_to_four_steps_is_tried() {
    // In each case, the histories up to the given length take exactly half of the runs.
    check_exhaustive(&FEW, 2 * 121, 4);
    check_exhaustive(&[("a", &[]), ("b", &[])], 2 * 31, 4);
    check_exhaustive(&[("a", &[1, 1])], 2 * 341, 4);
    a_large_search_with_refused_steps_is_exhaustive();
}

/// Twelve possible steps give 22,621 histories, but only the ten steps of `a` may come first. To
/// end the search early, the system fails once all allowed histories of four steps have been tried.
fn a_large_search_with_refused_steps_is_exhaustive() {
    let all = 10 * 12 * 12 * 12;
    // To save time, a history is recorded as a number in base 12, with a digit for each step.
    let digit = |step: &Step| match step.args[..] {
        [first, _, third] => 2 * first + third,
        _ => 10 + step.args[0],
    };
    let encode = |steps: &[Step]| steps.iter().fold(0, |code, step| 12 * code + digit(step));
    let tried = RefCell::new(HashSet::new());
    let lab = Lab::new(&[("b", &[1]), ("a", &[4, 0, 1])], |steps| {
        if steps.len() == 4 && steps[0].name == "a" {
            tried.borrow_mut().insert(encode(steps));
        }
        fail_if(tried.borrow().len() == all, "all were tried")
    })
    .allowing(|steps, step| step.name == "a" || !steps.is_empty());

    find(|| lab.system(), 1, 2 * 22_621);
    check_eq(
        "the number of allowed four-step histories that 45,242 runs try, when b has the limits \
         [1], a has [4, 0, 1], and b is not allowed as the first step",
        tried.borrow().len(),
        all,
        "`find` must try every history of up to four steps if the number of such histories (here \
         22,621) is at most half of `runs`. (1.5)",
    );
}

#[test]
fn as_many_lengths_are_tried_as_fit() {
    // In each case, the histories up to the given length take exactly half of the runs.
    check_exhaustive(&[("a", &[4]), ("b", &[])], 2 * 259, 3);
    check_exhaustive(&[("a", &[8]), ("b", &[])], 2 * 111, 2);
    check_exhaustive(&[("a", &[19])], 2 * 421, 2);
    check_exhaustive(&[("a", &[1_099])], 2 * 1_101, 1);
}

#[test]
fn the_shortest_failure_is_reported() {
    three_steps_are_preferred_to_four();
    a_system_that_starts_broken_fails_without_steps();
}

fn three_steps_are_preferred_to_four() {
    let lab = Lab::new(&FEW, |steps| {
        let a = count_steps(steps, "a");
        let b = count_steps(steps, "b");
        fail_if((a >= 2 && b >= 1) || a >= 4, "too many")
    });
    for seed in 0..10 {
        let (_, found) = lab.count(|| find(|| lab.system(), seed, 250));
        let length = found.map(|failure| failure.steps.len());
        let rule = "`find` must try short histories before longer ones, so that it reports the \
                    shortest failure. (1.5)";
        check_eq(
            "the length of the history that `find` reports, when three steps are enough to fail",
            length,
            Some(3),
            rule,
        );
    }
}

fn a_system_that_starts_broken_fails_without_steps() {
    let lab = Lab::new(&FEW, |_| Err("broken".to_owned()));
    for runs in [1, 2, 100_000] {
        let found = find(|| lab.system(), 1, runs);
        check_eq(
            &format!("`find` with {runs} runs of a system that is broken from the start"),
            found,
            Some(lab.failure(&[])),
            "Every run must call `check` before its first step, so a system that starts out broken \
             fails with an empty history. (1.4)",
        );
    }
}

#[test]
fn what_is_reported_fails_again() {
    check_reports_anything();
    the_reported_steps_fail();
    for length in [0, 2, 9, 20] {
        a_failure_repeats_or_is_flaky(length, 1);
    }
    a_failure_repeats_or_is_flaky(20, usize::MAX);
}

fn the_reported_steps_fail() {
    // Every history of five steps fails, and some steps are refused on the way.
    let lab = Lab::new(&[("push", &[10_000])], |steps| {
        fail_if(steps.len() == 5, "full")
    })
    .allowing(|steps, step| steps.len() % 2 == 0 || step.args[0] != 0);

    for seed in 0..50 {
        let (_, found) = lab.count(|| find(|| lab.system(), seed, 100));
        check_repeats_or_is_flaky(&lab, "in which each history of five steps fails", found);
    }
}

#[track_caller]
fn check_repeats_or_is_flaky(lab: &Lab<'_>, system: &str, found: Option<Failure>) {
    let is_honest = found
        .as_ref()
        .is_none_or(|it| it.flaky || lab.fails(&it.steps).is_some());
    check(
        is_honest,
        &format!("`find` on a system {system}"),
        &found,
        "a history that fails again, or is marked as flaky (1.5)",
    );
}

/// Searches a system that fails after `length` steps, but only the first `failures` times.
fn a_failure_repeats_or_is_flaky(length: usize, failures: usize) {
    let left = Cell::new(failures);
    let lab = Lab::new(&FEW, |steps| {
        if steps.len() < length || left.get() == 0 {
            return Ok(());
        }
        left.set(left.get() - 1);
        Err("a failure".to_owned())
    });

    let found = find(|| lab.system(), 1, 500);
    let system = format!("that fails after {length} steps, in at most {failures} runs");
    check_repeats_or_is_flaky(&lab, &system, found);
}

#[test]
fn a_history_that_ends_differently_the_second_time_is_flaky() {
    // The exhaustive search finds the shorter failure, and a random history the longer one.
    for length in [2, 9] {
        for (second, is_flaky) in [
            (None, true),
            (Some("another failure"), true),
            (Some("a failure12"), false),
        ] {
            check_second_run(length, second, is_flaky);
        }
    }
}

/// Searches a system that fails once with "a failure", and from then on with `second`, if at all.
fn check_second_run(length: usize, second: Option<&str>, is_flaky: bool) {
    let failures = Cell::new(0);
    let lab = Lab::new(&FEW, |steps| {
        if steps.len() < length {
            return Ok(());
        }
        failures.set(failures.get() + 1);
        match (failures.get(), second) {
            (1, _) => Err("a failure".to_owned()),
            (_, Some(other)) => Err(other.to_owned()),
            _ => Ok(()),
        }
    });

    let (_, found) = lab.count(|| find(|| lab.system(), 1, 250));
    let expected = Some(("a failure".to_owned(), is_flaky));
    check_eq(
        &format!(
            "the message and `flaky` of a failure whose first run gives the error \"a failure\", \
             and whose second run gives the error {second:?}"
        ),
        found.map(|Failure { message, flaky, .. }| (message, flaky)),
        expected,
        "`find` runs a failing history a second time. The failure is flaky unless the second run \
         fails with the same message, ignoring digits. (1.5)",
    );
}

#[test]
fn a_history_that_fails_sooner_the_second_time_is_flaky() {
    let has_failed = Cell::new(false);
    let lab = Lab::new(&FEW, |steps| {
        let failing_length = if has_failed.get() { 2 } else { 3 };
        if steps.len() < failing_length {
            return Ok(());
        }
        has_failed.set(true);
        Err("a failure".to_owned())
    });
    let (_, found) = lab.count(|| find(|| lab.system(), 1, 250));
    check_eq(
        "the length and `flaky` of a history that fails after three steps the first time, and \
         after two steps the second time",
        found.map(|failure| (failure.steps.len(), failure.flaky)),
        Some((3, true)),
        "`find` runs a failing history a second time. If the second run fails after a different \
         number of steps, `find` must mark the failure as flaky. (1.5)",
    );
}

/// The method of a [`Glitch`] that panics.
#[derive(Clone, Copy, PartialEq)]
enum PanicSite {
    Apply,
    Check,
    Neither,
}

/// A system that is broken after exactly `steps_left` steps, and recovers with the next one.
struct Glitch {
    steps_left: i32,
    site: PanicSite,
}

impl System for Glitch {
    fn actions(&self) -> Vec<Action> {
        vec![Action::new("a", &[1])]
    }

    fn apply(&mut self, _: &Step) {
        self.steps_left -= 1;
        if self.steps_left == 0 && self.site == PanicSite::Apply {
            resume_unwind(Box::new("broken"));
        }
    }

    fn check(&self) -> Result<(), String> {
        match (self.steps_left, self.site) {
            (0, PanicSite::Check) => resume_unwind(Box::new("broken")),
            (0, _) => Err("panic: broken".to_owned()),
            _ => Ok(()),
        }
    }
}

#[test]
fn a_panic_or_a_passing_error_is_found_after_any_step() {
    for (site, panics_in) in [
        (PanicSite::Apply, "`apply`"),
        (PanicSite::Check, "`check`"),
        (PanicSite::Neither, "neither"),
    ] {
        for steps_left in 0..=21 {
            let found = find(|| Glitch { steps_left, site }, 1, 500);
            check_eq(
                &format!(
                    "the length, message and `flaky` of the failure that `find` reports, when only \
                     step {steps_left} fails ({panics_in} panics)"
                ),
                found.map(|it| (it.steps.len(), it.message, it.flaky)),
                Some((steps_left as usize, "panic: broken".to_owned(), false)),
                "In every history, including the random ones, `find` must call `check` before the \
                 first step and after each step. A panic in `apply` or `check` counts as a \
                 failure. (1.4, 1.5)",
            );
        }
    }
}
