//! Criterion "search": what the random histories contain.

use std::cell::Cell;

use testbed::{check, check_eq, seed_for};

use super::lab::Lab;
use crate::{Step, find};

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
    let (first, again, other) = (histories(0), histories(0), histories(u64::MAX));
    let rule = "The random histories of `find` must be determined by the seed: equal seeds give equal histories, \
                and different seeds give different ones. (1.5)";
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
    let dead_end = Lab::new(&[("a", &[1]), ("b", &[])], |_| Ok(()))
        .allowing(|steps, step| steps.len() < 2 && step.name == "a");
    let one_step = Lab::new(&[("a", &[])], |_| Ok(()));
    let cases = [0, 1, 2, 3, 7, 100, 1_000].map(|runs| (&lab, runs));
    for (lab, runs) in cases
        .into_iter()
        .chain([(&dead_end, 300), (&one_step, 10_500)])
    {
        let (made, _) = lab.count(|| find(|| lab.system(), 1, runs));
        let action = format!(
            "the number of systems that `find` creates for {runs} runs, none of which fails"
        );
        let range = runs..=runs + 1;
        let expected = format!(
            "{range:?}. `find` creates one system for each run. It may create one extra system in order to call `actions`. (1.5)"
        );
        check(range.contains(&made), &action, &made, &expected);
    }
}

#[test]
fn another_step_is_drawn_if_one_is_not_allowed() {
    const NAMES: [&str; 8] = ["a", "b", "c", "d", "e", "f", "g", "h"];
    let actions = NAMES.map(|name| (name, &[9_u64][..]));
    let lab = Lab::new(&actions, |steps| {
        if steps.len() >= 20 {
            Err("twenty steps".to_owned())
        } else {
            Ok(())
        }
    });
    let lab = lab.allowing(|steps, step| step.name == NAMES[steps.len() % 8]);
    let (_, found) = lab.count(|| find(|| lab.system(), seed_for("allowed").as_u64(), 1_000));
    check_eq(
        "the length of the history that `find` reports, when only one of eight actions is allowed at a time and step 20 fails",
        found.map(|failure| failure.steps.len()),
        Some(20),
        "If a randomly drawn step is not allowed, `find` must draw another step in its place. (1.5)",
    );
    let lab = Lab::new(&[("a", &[11, 9])], |_| Ok(()))
        .allowing(|steps, step| step.args[0] == steps.len() as u64 % 12);
    let histories = lab.record(|| find(|| lab.system(), seed_for("in a row").as_u64(), 240));
    let long = histories.iter().filter(|steps| steps.len() > 20).count();
    check(
        long >= 12,
        "the number of histories with more than 20 steps in 240 runs, when one step in twelve is allowed",
        &long,
        "at least 12. One random history in five must have more than 20 steps. `find` may give up on a history \
         only after `allows` has refused about 100 steps in a row. (1.5)",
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
        "about 100 in each run. `find` ends a history after `allows` has refused about 100 steps in a row. (1.5)",
    );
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
    let share = |what: &str, count: usize, of: usize, least: usize| {
        let action = format!("in the histories of `find`, the percentage of {what}");
        let expected = format!(
            "at least {least}. Random histories must contain this case regularly, or `find` would miss the bugs \
             that depend on it. (1.5)"
        );
        check(
            of > 0 && count * 100 >= of * least,
            &action,
            &(count * 100 / of.max(1)),
            &expected,
        );
    };
    let long = histories.iter().filter(|steps| steps.len() > 20).count();
    share(
        "histories with more than 20 steps",
        long,
        histories.len(),
        10,
    );
    let longest = histories.iter().map(Vec::len).max().unwrap_or(0);
    check(
        longest <= 32,
        "the longest history of `find`",
        &longest,
        "at most 32 steps (1.5)",
    );
    let steps: Vec<&Step> = histories.iter().flatten().collect();
    for (name, _) in actions {
        let count = steps.iter().filter(|step| step.name == name).count();
        share(
            &format!("steps that are `{name}`, one of four actions"),
            count,
            steps.len(),
            10,
        );
    }
    let args = |name: &str| -> Vec<&Vec<u64>> {
        steps
            .iter()
            .filter(|step| step.name == name)
            .map(|step| &step.args)
            .collect()
    };
    let links = args("link");
    for (place, value) in [0, 1]
        .into_iter()
        .flat_map(|place| [0, 1, 2].map(|value| (place, value)))
    {
        let count = links.iter().filter(|args| args[place] == value).count();
        let what = format!(
            "`link` steps that have {value}, one of three possible values, as argument {}",
            place + 1
        );
        share(&what, count, links.len(), 12);
    }
    let gets = args("get");
    for value in 0..=16 {
        let count = gets.iter().filter(|args| args[1] == value).count();
        share(
            &format!("`get` steps that have {value}, one of 17 possible values, as argument 2"),
            count,
            gets.len(),
            2,
        );
    }
    let names = (0..300).map(|number| (&*format!("a{number}").leak(), &[9][..]));
    let lab = Lab::new(&names.collect::<Vec<_>>(), |_| Ok(()));
    let histories = lab.record(|| find(|| lab.system(), seed_for("many actions").as_u64(), 300));
    let steps = histories.concat();
    let late = steps
        .iter()
        .filter(|step| step.name.len() == 4 && step.name >= "a260");
    share(
        "steps that use one of the last 40 of 300 actions",
        late.count(),
        steps.len(),
        4,
    );
    for (name, place, limit) in [
        ("put", 0, u64::MAX),
        ("get", 0, 1_000),
        ("get", 2, 40),
        ("get", 3, 1 << 40),
    ] {
        let numbers = args(name);
        let count =
            |is_so: &dyn Fn(u64) -> bool| numbers.iter().filter(|args| is_so(args[place])).count();
        share(
            &format!("`{name}` steps in which the argument with the limit {limit} is 0"),
            count(&|arg| arg == 0),
            numbers.len(),
            4,
        );
        share(
            &format!(
                "`{name}` steps in which the argument with the limit {limit} equals that limit"
            ),
            count(&|arg| arg == limit),
            numbers.len(),
            4,
        );
        let root = limit.isqrt();
        let small = count(&|arg| 0 < arg && arg < root);
        share(
            &format!(
                "`{name}` steps in which the argument with the limit {limit} is above 0 and below \
                 {root}, the square root of that limit"
            ),
            small,
            numbers.len(),
            4,
        );
        let great = count(&|arg| root < arg && arg < limit);
        share(
            &format!(
                "`{name}` steps in which the argument with the limit {limit} is between {root} and that limit"
            ),
            great,
            numbers.len(),
            4,
        );
    }
}

#[test]
fn numbers_of_a_history_come_up_again() {
    let actions: [(&str, &[u64]); 2] = [("write", &[u64::MAX - 1]), ("read", &[u64::MAX])];
    let lab = Lab::new(&actions, |_| Ok(()));
    let histories = lab.record(|| find(|| lab.system(), seed_for("again").as_u64(), 3_000));
    let (mut all, mut again, mut next) = (0, 0, 0);
    for steps in &histories {
        for (index, read) in steps.iter().enumerate() {
            // 0 and the limit do not count.
            let counts = |key: &u64| (1..u64::MAX - 1).contains(key);
            let key = read.args[0];
            if read.name == "read" && counts(&key) {
                let writes = steps[..index].iter().filter(|step| step.name == "write");
                let mut keys = writes.map(|write| write.args[0]).filter(counts);
                again += usize::from(keys.clone().any(|earlier| earlier == key));
                next += usize::from(keys.any(|earlier| earlier.abs_diff(key) == 1));
            }
            all += usize::from(read.name == "read");
        }
    }
    let found = |what: &str, count: usize| {
        let action =
            format!("of {all} reads in the histories of `find`, the number whose key is {what}");
        let expected = "at least one in 60. When an argument has a large limit, `find` must often reuse a number \
                        from earlier in the same history, or pick a number next to it. (1.5)";
        check(all > 0 && count * 60 >= all, &action, &count, expected);
    };
    found("the key of an earlier write", again);
    found("one more or less than the key of an earlier write", next);
}
