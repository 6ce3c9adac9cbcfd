//! Criterion "shrinking", with the tasks of the shrinking challenge
//! (github.com/jlink/shrinking-challenge) and their known minima. A list is a history of pushes.

use std::ops::RangeInclusive;

use testbed::{Random, check, check_eq};

use super::lab::{Lab, fail_if, show};
use super::shrinking::shrunk;
use crate::{Step, shrink};

/// How many random histories each task shrinks.
const HISTORIES: usize = 10;
const MAX_STEPS: usize = 30;

fn pushed(steps: &[Step]) -> Vec<u64> {
    let pushes = steps.iter().filter(|step| step.name == "push");
    pushes
        .filter_map(|step| step.args.last().copied())
        .collect()
}

fn random_step(name: &'static str, limits: &[u64], random: &mut Random) -> Step {
    let args = limits.iter().map(|limit| random.next() % (limit + 1));
    Step {
        name,
        args: args.collect(),
    }
}

/// Shrinks random histories that fail, and fails unless each becomes one of `minima`.
#[track_caller]
fn check_minima(
    task: &str,
    actions: &[(&'static str, &[u64])],
    property: impl Fn(&[Step]) -> Result<(), String>,
    minima: &[&str],
) {
    let mut random = Random::of(task);
    let lab = Lab::new(actions, &property);
    for _ in 0..HISTORIES {
        let mut steps = Vec::new();
        // Add random steps until the history fails, starting over if it gets too long.
        while property(&steps).is_ok() {
            if steps.len() == MAX_STEPS {
                steps.clear();
            }
            let (name, limits) = random.pick(actions);
            steps.push(random_step(name, limits, &mut random));
        }

        let (_, small) = lab.count(|| shrink(|| lab.system(), &lab.failure(&steps)));
        let actual = show(&small.steps);
        let broken = lab.failure(&steps).message;
        let action = format!(
            "`shrink` of {}, which breaks the property {broken:?}",
            show(&steps)
        );
        check(
            minima.contains(&&actual[..]),
            &action,
            &actual,
            &format!(
                "{}. `shrink` must go on until no step can be left out and no number can be \
                 lowered. (1.6)",
                minima.join(" or ")
            ),
        );
    }
}

#[test]
fn each_number_becomes_as_small_as_it_can() {
    let has_large = |steps: &[Step]| pushed(steps).iter().any(|&number| number >= 900);
    check_minima(
        "length list",
        &[("push", &[1_000])],
        |steps| fail_if(has_large(steps), "all are below 900"),
        &["[push(900)]"],
    );
    check_minima(
        "reverse",
        &[("push", &[1_000])],
        |steps| {
            let list = pushed(steps);
            let reversed: Vec<u64> = list.iter().rev().copied().collect();
            fail_if(list != reversed, "a list equals its reverse")
        },
        &["[push(0), push(1)]", "[push(1), push(0)]"],
    );
    check_minima(
        "nested lists",
        &[("push", &[9, 100])],
        |steps| fail_if(steps.len() > 10, "there are at most ten elements"),
        &[&show(&vec![Step::new("push", &[0, 0]); 11])],
    );
    one_of_two_equal_numbers_is_lowered();
}

fn one_of_two_equal_numbers_is_lowered() {
    let lab = Lab::new(&[("at", &[9])], |steps| match steps {
        [_, second] => fail_if(second.args[0] >= 5, "the second is below 5"),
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
        "`shrink` must also try to lower each number on its own, even if another number is equal \
         to it. (1.6)",
    );
}

#[test]
fn distinct_numbers_become_the_smallest_that_differ() {
    check_distinct_numbers("distinct", 3, &[1_000]);
    check_distinct_numbers("large union list", 5, &[9, 1_000]);
}

/// Shrinks random histories that fail once they have pushed `count` different numbers.
fn check_distinct_numbers(task: &str, count: usize, limits: &[u64]) {
    let distinct = |steps: &[Step]| {
        let mut numbers = pushed(steps);
        numbers.sort_unstable();
        numbers.dedup();
        numbers
    };
    let property = |steps: &[Step]| fail_if(distinct(steps).len() >= count, "few differ");
    let mut random = Random::of(task);
    let lab = Lab::new(&[("push", limits)], property);
    for _ in 0..HISTORIES {
        let mut steps = Vec::new();
        while property(&steps).is_ok() {
            steps.push(random_step("push", limits, &mut random));
        }

        let (_, small) = lab.count(|| shrink(|| lab.system(), &lab.failure(&steps)));
        let is_minimal = small.steps.len() == count
            && distinct(&small.steps).iter().copied().eq(0..count as u64);
        let action = format!(
            "`shrink` of {}, which fails when the last arguments of its steps have {count} \
             different values",
            show(&steps)
        );
        let expected = format!("the numbers 0 to {}, in any order (1.6)", count - 1);
        check(is_minimal, &action, &show(&small.steps), &expected);
    }
}

#[test]
fn equal_numbers_are_lowered_together() {
    check_minima(
        "deletion",
        &[("push", &[9]), ("remove", &[9])],
        removed_elements_are_gone,
        &["[push(0), push(0), remove(0)]"],
    );

    // The last two tasks have two local minima, depending on which number ends up greater.
    check_difference("zero", 0..=0, &["[pair(10, 10)]"]);
    check_difference("small", 1..=4, &["[pair(10, 6)]", "[pair(10, 11)]"]);
    check_difference("one", 1..=1, &["[pair(10, 9)]", "[pair(10, 11)]"]);
}

/// The property of a list whose `remove` deletes only the first of several equal elements.
fn removed_elements_are_gone(steps: &[Step]) -> Result<(), String> {
    let mut list = Vec::new();
    for step in steps {
        let element = step.args[0];
        if step.name == "push" {
            list.push(element);
        } else if let Some(index) = list.iter().position(|other| *other == element) {
            list.remove(index);
            fail_if(list.contains(&element), "a removed element is gone")?;
        }
    }
    Ok(())
}

/// Shrinks pairs that fail if their first number is at least 10, and their difference is
/// `forbidden`.
fn check_difference(name: &str, forbidden: RangeInclusive<u64>, minima: &[&str]) {
    let is_bad = |step: &Step| match step.args[..] {
        [first, second] => first >= 10 && forbidden.contains(&first.abs_diff(second)),
        _ => false,
    };
    let message = format!(
        "a first number of 10 or more is not {} to {} away from the second",
        forbidden.start(),
        forbidden.end()
    );
    check_minima(
        &format!("difference must not be {name}"),
        &[("pair", &[1_000, 1_000])],
        |steps| fail_if(steps.iter().any(is_bad), &message),
        minima,
    );
}

/// An entry on the calculator's stack.
struct Operand {
    value: u64,
    is_literal: bool,
}

/// Runs a stack calculator, which fails when it divides by a computed zero.
fn calculate(steps: &[Step]) -> Result<(), String> {
    let mut stack = Vec::new();
    for step in steps {
        if let [value] = step.args[..] {
            stack.push(Operand {
                value,
                is_literal: true,
            });
            continue;
        }

        let (Some(right), Some(left)) = (stack.pop(), stack.pop()) else {
            return Ok(());
        };
        let value = if step.name == "add" {
            left.value + right.value
        } else {
            fail_if(right.value == 0 && !right.is_literal, "a division by zero")?;
            left.value.checked_div(right.value).unwrap_or_default()
        };
        stack.push(Operand {
            value,
            is_literal: false,
        });
    }
    Ok(())
}

#[test]
fn steps_that_need_earlier_ones_stay_possible() {
    let depth = |steps: &[Step]| {
        let change = |step: &Step| if step.name == "number" { 1 } else { -1 };
        steps.iter().map(change).sum::<i64>()
    };
    let actions: [(&str, &[u64]); 3] = [("number", &[9]), ("add", &[]), ("divide", &[])];
    let lab = Lab::new(&actions, calculate)
        .allowing(|steps, step| step.name == "number" || depth(steps) >= 2);

    // After an unused 8, this computes (5 + (3 / 7 + 0)) / (2 / 9).
    let number = |value| Step::new("number", &[value]);
    let add = || Step::new("add", &[]);
    let divide = || Step::new("divide", &[]);
    let steps = [
        number(8),
        number(5),
        number(3),
        number(7),
        divide(),
        number(0),
        add(),
        add(),
        number(2),
        number(9),
        divide(),
        divide(),
    ];
    shrunk(&lab, &steps);
}
