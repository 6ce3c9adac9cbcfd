//! Criterion "shrinking", with the tasks of the shrinking challenge
//! (github.com/jlink/shrinking-challenge) and their known minima. A list is a history of pushes.

use testbed::{Random, check, check_eq};

use super::lab::{Lab, show};
use super::shrinking::shrunk;
use crate::{Step, shrink};

fn pushed(steps: &[Step]) -> Vec<u64> {
    let pushes = steps.iter().filter(|step| step.name == "push");
    pushes
        .filter_map(|step| step.args.last().copied())
        .collect()
}

fn holds(rule: &str, holds: bool) -> Result<(), String> {
    if holds { Ok(()) } else { Err(rule.to_owned()) }
}

/// Shrinks random histories that fail, and fails unless each becomes one of `minima`.
#[track_caller]
fn becomes(
    task: &str,
    actions: &[(&'static str, &[u64])],
    rule: impl Fn(&[Step]) -> Result<(), String>,
    minima: &[&str],
) {
    let mut random = Random::of(task);
    let lab = Lab::new(actions, &rule);
    for _ in 0..10 {
        let mut steps = Vec::new();
        // Add random steps until the history fails, starting over if it gets too long.
        while rule(&steps).is_ok() {
            if steps.len() == 30 {
                steps.clear();
            }
            let (name, limits) = actions[random.below(actions.len())];
            let arg = |limit: &u64| random.next() % (limit + 1);
            steps.push(Step::new(
                name,
                &limits.iter().map(arg).collect::<Vec<u64>>(),
            ));
        }
        let (_, small) = lab.count(|| shrink(|| lab.system(), &lab.failure(&steps)));
        let found = show(&small.steps);
        let broken = lab.failure(&steps).message;
        let action = format!(
            "`shrink` of {}, which breaks the property {broken:?}",
            show(&steps)
        );
        check(
            minima.contains(&&found[..]),
            &action,
            &found,
            &format!(
                "{}. `shrink` must go on until no step can be left out and no number can be lowered. (1.6)",
                minima.join(" or ")
            ),
        );
    }
}

#[test]
fn each_number_becomes_as_small_as_it_can() {
    becomes(
        "length list",
        &[("push", &[1_000])],
        |steps| {
            holds(
                "all are below 900",
                pushed(steps).iter().all(|&number| number < 900),
            )
        },
        &["[push(900)]"],
    );
    becomes(
        "reverse",
        &[("push", &[1_000])],
        |steps| {
            let list = pushed(steps);
            let reversed: Vec<u64> = list.iter().rev().copied().collect();
            holds("a list equals its reverse", list == reversed)
        },
        &["[push(0), push(1)]", "[push(1), push(0)]"],
    );
    becomes(
        "nested lists",
        &[("push", &[9, 100])],
        |steps| holds("there are at most ten elements", steps.len() <= 10),
        &[&show(&vec![Step::new("push", &[0, 0]); 11])],
    );
    let lab = Lab::new(&[("at", &[9])], |steps| match pushed_at(steps)[..] {
        [_, second] => holds("the second is below 5", second < 5),
        _ => Ok(()),
    });
    let steps = [Step::new("at", &[5]), Step::new("at", &[5])];
    let small = shrink(|| lab.system(), &lab.failure(&steps));
    let action =
        "`shrink` of at(5), at(5), which fails when the second of two numbers is 5 or more";
    let expected = "[at(0), at(5)]".to_owned();
    check_eq(
        action,
        show(&small.steps),
        expected,
        "`shrink` must also try to lower each number on its own, even if another number is equal to it. (1.6)",
    );
}

#[test]
fn distinct_numbers_become_the_smallest_that_differ() {
    let distinct = |steps: &[Step]| {
        let mut numbers = pushed(steps);
        numbers.sort_unstable();
        numbers.dedup();
        numbers
    };
    for (task, count, limits) in [
        ("distinct", 3, &[1_000][..]),
        ("large union list", 5, &[9, 1_000]),
    ] {
        let rule = |steps: &[Step]| holds("few differ", distinct(steps).len() < count);
        let mut random = Random::of(task);
        let lab = Lab::new(&[("push", limits)], rule);
        for _ in 0..10 {
            let mut steps = Vec::new();
            while rule(&steps).is_ok() {
                let args: Vec<u64> = limits
                    .iter()
                    .map(|limit| random.next() % (limit + 1))
                    .collect();
                steps.push(Step::new("push", &args));
            }
            let (_, small) = lab.count(|| shrink(|| lab.system(), &lab.failure(&steps)));
            let is_least = small.steps.len() == count
                && distinct(&small.steps).iter().copied().eq(0..count as u64);
            let action = format!(
                "`shrink` of {}, which fails when the last arguments of its steps have {count} different values",
                show(&steps)
            );
            let expected = format!("the numbers 0 to {}, in any order (1.6)", count - 1);
            check(is_least, &action, &show(&small.steps), &expected);
        }
    }
}

#[test]
fn equal_numbers_are_lowered_together() {
    becomes(
        "deletion",
        &[("push", &[9]), ("remove", &[9])],
        |steps| {
            // The planted bug is that `remove` deletes only the first of several equal elements.
            let mut list = Vec::new();
            for step in steps {
                let element = step.args[0];
                if step.name == "push" {
                    list.push(element);
                } else if let Some(index) = list.iter().position(|other| *other == element) {
                    list.remove(index);
                    holds("a removed element is gone", !list.contains(&element))?;
                }
            }
            Ok(())
        },
        &["[push(0), push(0), remove(0)]"],
    );
    let difference = |least: u64, most: u64| {
        move |steps: &[Step]| {
            let is_bad = |step: &Step| {
                let [one, other] = step.args[..] else {
                    return false;
                };
                one >= 10 && (least..=most).contains(&one.abs_diff(other))
            };
            let rule = format!(
                "a first number of 10 or more is not {least} to {most} away from the second"
            );
            holds(&rule, !steps.iter().any(is_bad))
        }
    };
    let pair: &[(&'static str, &[u64])] = &[("pair", &[1_000, 1_000])];
    becomes(
        "difference must not be zero",
        pair,
        difference(0, 0),
        &["[pair(10, 10)]"],
    );
    // There are two local minima, depending on which of the two numbers ends up greater.
    let small = ["[pair(10, 6)]", "[pair(10, 11)]"];
    becomes(
        "difference must not be small",
        pair,
        difference(1, 4),
        &small,
    );
    let one = ["[pair(10, 9)]", "[pair(10, 11)]"];
    becomes("difference must not be one", pair, difference(1, 1), &one);
}

fn pushed_at(steps: &[Step]) -> Vec<u64> {
    steps.iter().map(|step| step.args[0]).collect()
}

#[test]
fn steps_that_need_earlier_ones_stay_possible() {
    let depth = |steps: &[Step]| {
        let change = |step: &Step| if step.name == "number" { 1 } else { -1 };
        steps.iter().map(change).sum::<i64>()
    };
    // This is a stack calculator that fails when it divides by a computed zero. Each stack entry
    // records whether it is a literal.
    let rule = |steps: &[Step]| {
        let mut stack: Vec<(u64, bool)> = Vec::new();
        for step in steps {
            if let [number] = step.args[..] {
                stack.push((number, true));
                continue;
            }
            let (Some((right, is_written)), Some((left, _))) = (stack.pop(), stack.pop()) else {
                return Ok(());
            };
            if step.name == "add" {
                stack.push((left + right, false));
            } else {
                if right == 0 && !is_written {
                    return Err("a division by zero".to_owned());
                }
                stack.push((left.checked_div(right).unwrap_or_default(), false));
            }
        }
        Ok(())
    };
    let actions: [(&str, &[u64]); 3] = [("number", &[9]), ("add", &[]), ("divide", &[])];
    let lab =
        Lab::new(&actions, rule).allowing(|steps, step| step.name == "number" || depth(steps) >= 2);
    let steps = [
        ("number", Some(8)),
        ("number", Some(5)),
        ("number", Some(3)),
        ("number", Some(7)),
        ("divide", None),
        ("number", Some(0)),
        ("add", None),
        ("add", None),
        ("number", Some(2)),
        ("number", Some(9)),
        ("divide", None),
        ("divide", None),
    ];
    let steps = steps.map(|(name, arg)| Step::new(name, arg.as_slice()));
    shrunk(&lab, &steps);
}
