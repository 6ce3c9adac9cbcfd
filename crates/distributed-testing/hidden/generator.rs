//! Criterion "search": what the random histories contain.
//!
//! The tests demand smaller shares than the handout does, so that a correct generator passes with
//! any seed.

use std::cell::Cell;

use testbed::{check, check_eq, seed_for};

use super::lab::{Lab, fail_if};
use crate::{Step, find};

/// The largest limit for which every value of an argument must come up.
const MAX_SMALL_LIMIT: u64 = 16;

#[test]
fn a_seed_gives_the_same_histories_each_time_and_another_seed_others() {
    let lab = Lab::new(
        &[
            ("push", &[10_000]),
            ("pop", &[]),
            ("peek", &[1]),
            ("clear", &[]),
        ],
        |_| Ok(()),
    );
    let histories = |seed| lab.record(|| find(|| lab.system(), seed, 100));
    let first = histories(0);
    let again = histories(0);
    let other = histories(u64::MAX);

    let rule = "The random histories of `find` must be determined by the seed: equal seeds give \
                equal histories, and different seeds give different ones. (1.5)";
    check_eq(
        "whether two searches with the same seed run the same histories",
        first == again,
        true,
        rule,
    );
    check_eq(
        "whether two searches with different seeds run the same histories",
        first == other,
        false,
        rule,
    );
}

#[test]
fn no_more_runs_are_made_than_asked_for() {
    let lab = Lab::new(&[("a", &[1]), ("b", &[])], |_| Ok(()));
    for runs in [0, 1, 2, 3, 7, 100, 1_000] {
        check_number_of_runs(&lab, runs);
    }

    let dead_end = lab.allowing(|steps, step| steps.len() < 2 && step.name == "a");
    check_number_of_runs(&dead_end, 300);

    let one_step = Lab::new(&[("a", &[])], |_| Ok(()));
    check_number_of_runs(&one_step, 10_500);
}

fn check_number_of_runs(lab: &Lab<'_>, runs: usize) {
    let (made, _) = lab.count(|| find(|| lab.system(), 1, runs));
    let action =
        format!("the number of systems that `find` creates for {runs} runs, none of which fails");
    let range = runs..=runs + 1;
    let expected = format!(
        "{range:?}. `find` creates one system for each run. It may create one extra system in \
         order to call `actions`. (1.5)"
    );
    check(range.contains(&made), &action, &made, &expected);
}

#[test]
fn another_step_is_drawn_if_one_is_not_allowed() {
    a_late_failure_is_found_although_most_steps_are_refused();
    only_refusals_in_a_row_end_a_history();
    a_dead_end_is_given_up();
}

fn a_late_failure_is_found_although_most_steps_are_refused() {
    const NAMES: [&str; 8] = ["a", "b", "c", "d", "e", "f", "g", "h"];
    let actions = NAMES.map(|name| (name, &[9_u64][..]));
    let lab = Lab::new(&actions, |steps| fail_if(steps.len() >= 20, "twenty steps"))
        .allowing(|steps, step| step.name == NAMES[steps.len() % NAMES.len()]);
    let (_, found) = lab.count(|| find(|| lab.system(), seed_for("allowed").as_u64(), 1_000));
    check_eq(
        "the length of the history that `find` reports, when only one of eight actions is allowed \
         at a time and step 20 fails",
        found.map(|failure| failure.steps.len()),
        Some(20),
        "If a randomly drawn step is not allowed, `find` must draw another step in its place. \
         (1.5)",
    );
}

fn only_refusals_in_a_row_end_a_history() {
    let lab = Lab::new(&[("a", &[11, 9])], |_| Ok(()))
        .allowing(|steps, step| step.args[0] == steps.len() as u64 % 12);
    let histories = lab.record(|| find(|| lab.system(), seed_for("in a row").as_u64(), 240));
    let long = histories.iter().filter(|steps| steps.len() > 20).count();
    check(
        long >= 12,
        "the number of histories with more than 20 steps in 240 runs, when one step in twelve is \
         allowed",
        &long,
        "at least 12. One random history in five must have more than 20 steps. `find` may give up \
         on a history only after `allows` has refused about 100 steps in a row. (1.5)",
    );
}

fn a_dead_end_is_given_up() {
    let no_actions = Lab::new(&[], |_| Ok(()));
    check_eq(
        "`find` on a correct system without actions",
        find(|| no_actions.system(), 1, 250),
        None,
        "`find` returns `None` if no run fails. (1.5)",
    );

    let draws = Cell::new(0);
    let lab = Lab::new(&[("a", &[10_000])], |_| Ok(())).allowing(|_, _| {
        draws.set(draws.get() + 1);
        false
    });
    lab.count(|| find(|| lab.system(), 1, 100));
    check(
        (4_000..50_000).contains(&draws.get()),
        "the number of calls of `allows` in 100 runs, when no step is allowed",
        &draws.get(),
        "about 100 in each run. `find` ends a history after `allows` has refused about 100 steps \
         in a row. (1.5)",
    );
}

/// Checks that at least `min_percent` of the items satisfy the condition.
#[track_caller]
fn check_share<T>(what: &str, min_percent: usize, items: &[T], condition: impl Fn(&T) -> bool) {
    let count = items.iter().filter(|item| condition(item)).count();
    let percent = count * 100 / items.len().max(1);
    let action = format!("in the histories of `find`, the percentage of {what}");
    let expected = format!(
        "at least {min_percent}. Random histories must contain this case regularly, or `find` \
         would miss the bugs that depend on it. (1.5)"
    );
    check(percent >= min_percent, &action, &percent, &expected);
}

/// The argument at `index` of every step of an action.
fn arguments(steps: &[Step], name: &str, index: usize) -> Vec<u64> {
    let steps = steps.iter().filter(|step| step.name == name);
    steps.map(|step| step.args[index]).collect()
}

#[test]
fn random_histories_are_varied() {
    let actions: [(&str, &[u64]); 4] = [
        ("tick", &[]),
        ("link", &[2, 2]),
        ("put", &[u64::MAX]),
        ("get", &[1_000, 16, 40, 1 << 40, 0]),
    ];
    let lab = Lab::new(&actions, |_| Ok(()));
    let histories = lab.record(|| find(|| lab.system(), seed_for("varied").as_u64(), 2_000));
    many_histories_are_long(&histories);

    let steps = histories.concat();
    for (name, _) in actions {
        let what = format!("steps that are `{name}`, one of four actions");
        check_share(&what, 10, &steps, |step| step.name == name);
    }
    every_value_of_a_small_argument_is_drawn(&steps);
    the_last_of_many_actions_are_drawn();

    for (name, limits) in actions {
        for (index, &limit) in limits.iter().enumerate() {
            if limit > MAX_SMALL_LIMIT {
                a_large_argument_covers_its_range(name, limit, &arguments(&steps, name, index));
            }
        }
    }
}

fn many_histories_are_long(histories: &[Vec<Step>]) {
    let what = "histories with more than 20 steps";
    check_share(what, 10, histories, |steps| steps.len() > 20);

    let longest = histories.iter().map(Vec::len).max().unwrap_or(0);
    check(
        longest <= 32,
        "the longest history of `find`",
        &longest,
        "at most 32 steps (1.5)",
    );
}

fn every_value_of_a_small_argument_is_drawn(steps: &[Step]) {
    for index in 0..2 {
        let drawn = arguments(steps, "link", index);
        for value in 0..=2 {
            let what = format!(
                "`link` steps that have {value}, one of three possible values, as argument {}",
                index + 1
            );
            check_share(&what, 12, &drawn, |&arg| arg == value);
        }
    }

    let drawn = arguments(steps, "get", 1);
    for value in 0..=MAX_SMALL_LIMIT {
        let what =
            format!("`get` steps that have {value}, one of 17 possible values, as argument 2");
        check_share(&what, 2, &drawn, |&arg| arg == value);
    }
}

/// A generator that picks the action with a single byte never reaches these.
fn the_last_of_many_actions_are_drawn() {
    let names: Vec<&'static str> = (0..300)
        .map(|number| &*format!("a{number}").leak())
        .collect();
    let actions: Vec<_> = names.iter().map(|&name| (name, &[9][..])).collect();
    let lab = Lab::new(&actions, |_| Ok(()));
    let histories = lab.record(|| find(|| lab.system(), seed_for("many actions").as_u64(), 300));

    let what = "steps that use one of the last 40 of 300 actions";
    let is_late = |step: &Step| names[260..].contains(&step.name);
    check_share(what, 4, &histories.concat(), is_late);
}

fn a_large_argument_covers_its_range(name: &str, limit: u64, drawn: &[u64]) {
    let root = limit.isqrt();
    for (case, range) in [
        ("is 0", 0..=0),
        ("equals that limit", limit..=limit),
        (
            &format!("is above 0 and below {root}, the square root of that limit"),
            1..=root - 1,
        ),
        (
            &format!("is between {root} and that limit"),
            root + 1..=limit - 1,
        ),
    ] {
        let what = format!("`{name}` steps in which the argument with the limit {limit} {case}");
        check_share(&what, 4, drawn, |arg| range.contains(arg));
    }
}

#[test]
fn numbers_of_a_history_come_up_again() {
    let actions: [(&str, &[u64]); 2] = [("write", &[u64::MAX - 1]), ("read", &[u64::MAX])];
    let lab = Lab::new(&actions, |_| Ok(()));
    let histories = lab.record(|| find(|| lab.system(), seed_for("again").as_u64(), 3_000));

    // 0 and the limits do not count, because a generator picks them anyway.
    let is_ordinary = |key: &u64| (1..u64::MAX - 1).contains(key);
    let mut reads = 0;
    let mut repeats = 0;
    let mut neighbours = 0;
    for steps in &histories {
        let mut written = Vec::new();
        for step in steps {
            let key = step.args[0];
            reads += usize::from(step.name == "read");
            if !is_ordinary(&key) {
                continue;
            }
            if step.name == "write" {
                written.push(key);
            } else {
                repeats += usize::from(written.contains(&key));
                neighbours += usize::from(written.iter().any(|earlier| earlier.abs_diff(key) == 1));
            }
        }
    }

    for (what, count) in [
        ("the key of an earlier write", repeats),
        (
            "one more or less than the key of an earlier write",
            neighbours,
        ),
    ] {
        let action =
            format!("of {reads} reads in the histories of `find`, the number whose key is {what}");
        let expected = "at least one in 60. When an argument has a large limit, `find` must often \
            reuse a number from earlier in the same history, or pick a number next to it. (1.5)";
        check(reads > 0 && count * 60 >= reads, &action, &count, expected);
    }
}
