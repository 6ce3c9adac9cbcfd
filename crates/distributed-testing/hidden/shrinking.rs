//! Criterion "shrinking": how small a counterexample becomes, and in how many tries.

use std::cell::{Cell, RefCell};

use testbed::{check, check_eq};

use super::lab::{Lab, fail_if, show};
use super::random_failures::{LETTERS, failing, failing_with_numbers};
use crate::{Action, Failure, Outcome, Step, System, run, shrink};

const LOWERS_FULLY: &str = "`shrink` must lower each number to the smallest value with which the \
    history still fails in the same way. (1.6)";

/// Whether the steps fail with the message of `failure`, ignoring digits.
fn fails_like(lab: &Lab<'_>, steps: &[Step], failure: &Failure) -> bool {
    let without_digits = |text: &str| text.replace(|letter: char| letter.is_ascii_digit(), "");
    lab.fails(steps)
        .is_some_and(|message| without_digits(&message) == without_digits(&failure.message))
}

/// Whether the step has two numbers, and the first is about twice the second. Such numbers can only
/// be lowered a little at a time.
fn is_about_twice(step: &Step) -> bool {
    match step.args[..] {
        [first, second] => matches!((first / 2).checked_sub(second), Some(0 | 1)),
        _ => false,
    }
}

/// Shrinks a history, and checks that the result fails in the same way and is 1-minimal. Returns
/// the result and the number of systems that were created.
#[track_caller]
pub(super) fn shrunk(lab: &Lab<'_>, steps: &[Step]) -> (Failure, usize) {
    let failure = lab.failure(steps);
    let (made, small) = lab.count(|| shrink(|| lab.system(), &failure));
    let action = format!(
        "`shrink` of {}, which fails with {:?}",
        show(steps),
        failure.message
    );

    let ends = match lab.fails(&small.steps) {
        Some(message) => format!("fails with: {message}"),
        None => "does not fail".to_owned(),
    };
    check(
        fails_like(lab, &small.steps, &failure),
        &action,
        &format_args!("{}, which {ends}", show(&small.steps)),
        "a history that fails in the same way (1.6)",
    );

    for index in 0..small.steps.len() {
        let mut shorter = small.steps.clone();
        let left_out = shorter.remove(index);
        let fails = fails_like(lab, &shorter, &failure);
        let left_out = show(&[left_out]);
        let expected = format!(
            "a history without {left_out}, because it fails in the same way without that step (1.6)"
        );
        check(!fails, &action, &show(&small.steps), &expected);
    }
    (small, made)
}

#[test]
fn no_number_of_a_shrunk_history_can_be_lowered() {
    for (lab, steps) in failing_with_numbers("numbers") {
        let (small, _) = shrunk(&lab, &steps);
        let action = format!("`shrink` of {}", show(&steps));
        check_eq(
            &action,
            &small,
            &lab.failure(&small.steps),
            "`shrink` must return the message with which the shrunk history fails, and not the \
             message of the original history. (1.6)",
        );
        for lower in lowered_histories(&small.steps) {
            assert!(
                !fails_like(&lab, &lower, &small),
                "{action}: got {}, expected smaller numbers: {} fails in the same way (1.6)",
                show(&small.steps),
                show(&lower)
            );
        }
    }
    two_distant_numbers_are_lowered_together();
}

/// Every history that results from lowering numbers in one of the ways that the handout lists.
fn lowered_histories(steps: &[Step]) -> Vec<Vec<Step>> {
    let numbers: Vec<u64> = steps.iter().flat_map(|step| step.args.clone()).collect();
    let positive: Vec<usize> = (0..numbers.len())
        .filter(|&index| numbers[index] > 0)
        .collect();
    let lower = |indices: &[usize], amount: u64| {
        let mut steps = steps.to_vec();
        for (index, arg) in steps.iter_mut().flat_map(|step| &mut step.args).enumerate() {
            if indices.contains(&index) {
                *arg -= amount;
            }
        }
        steps
    };

    let mut histories = Vec::new();
    for &one in &positive {
        histories.push(lower(&[one], numbers[one]));

        let mut equal = positive.clone();
        equal.retain(|&other| numbers[other] == numbers[one]);
        histories.push(lower(&equal, 1));

        // Pairing a number with itself lowers it alone.
        for &other in &positive {
            histories.push(lower(&[one, other], 1));
        }
    }
    histories
}

/// Of 70 numbers, only the first and the last can be lowered, and only together.
fn two_distant_numbers_are_lowered_together() {
    let lab = Lab::new(&[("at", &[99])], |steps| match steps {
        [first, between @ .., last]
            if between.len() == 68
                && last.args[0] == first.args[0] + 5
                && between.iter().all(|step| step.args == [1]) =>
        {
            Err("too late".to_owned())
        }
        _ => Ok(()),
    });
    let mut steps = vec![Step::new("at", &[1]); 70];
    steps[69].args[0] = 6;

    let (small, _) = shrunk(&lab, &steps);
    check_eq(
        "the last number after shrinking 70 steps, which fail only if the last number is 5 more \
         than the first",
        small.steps[69].args[0],
        5,
        "`shrink` must also try to lower each pair of numbers at the same time, however far apart \
         they are in the history. (1.6)",
    );
}

#[test]
fn a_shrunk_history_still_fails_and_needs_each_step() {
    // If `run` overlooks failures that heal, that costs the points of "runs".
    let healing = Lab::new(&LETTERS, |steps| fail_if(steps.len() == 1, "for a moment"));
    let steps = [Step::new("a", &[]), Step::new("b", &[])];
    let overlooks = run(|| healing.system(), &steps) == Outcome::Passed;

    for (lab, steps) in failing("steps", 200)
        .into_iter()
        .chain(failing_with_numbers("steps and numbers"))
    {
        let lab = if overlooks {
            lab.without_healing()
        } else {
            lab
        };
        shrunk(&lab, &steps);
    }
}

#[test]
fn there_are_few_tries() {
    for (lab, steps) in failing("tries", 200) {
        let (_, made) = shrunk(&lab, &steps);
        let n = steps.len();
        let limit = n * n + 3 * n;
        let action =
            format!("the number of systems that `shrink` creates for {n} steps without arguments");
        check(
            made <= limit,
            &action,
            &made,
            &format!("at most {limit}, which is n² + 3n for n steps (1.6)"),
        );
    }
}

#[test]
fn long_histories_are_cut_in_large_parts() {
    let lab = Lab::new(&LETTERS, |steps| {
        fail_if(steps.iter().any(|step| step.name == "c"), "a c")
    });
    let mut steps = vec![Step::new("a", &[]); 1_000];
    steps[999] = Step::new("c", &[]);

    let (small, made) = shrunk(&lab, &steps);
    check_eq(
        "the length of the shrunk history, when only one of 1000 steps matters",
        small.steps.len(),
        1,
        "`shrink` must leave out every step that is not needed for the failure. (1.6)",
    );
    check(
        made <= 100,
        "the number of systems that `shrink` creates, when only one of 1000 steps matters",
        &made,
        "at most 100 (1.6)",
    );
}

#[test]
fn shrinking_does_not_slip_into_another_failure() {
    similar_messages_are_told_apart();
    a_history_that_now_fails_differently_is_not_shrunk();
}

fn similar_messages_are_told_apart() {
    let long = "the logs differ, ".repeat(70);
    let early = format!("{long}early");
    let late = format!("{long}late");
    for (with_a, alone) in [
        ("an a before a c", "a c alone"),
        ("node 1: lost", "node 1: stale"),
        ("wrong\nleft", "wrong\nright"),
        ("panic: one", "panic: other"),
        ("1 < 2", "1 > 2"),
        ("lost", "lost twice"),
        ("Lost", "lost"),
        ("node a1", "node b1"),
        ("é", "ü"),
        ("1 2", "12"),
        ("off by -1", "off by 1"),
        ("", "lost"),
        // Only this pair counts as the same failure.
        ("node", "node7"),
        (&early, &late),
    ] {
        // Without the a, the c fails with the other message.
        let lab = Lab::new(&LETTERS, |steps| {
            let has = |name| steps.iter().any(|step| step.name == name);
            match (has("a"), has("c")) {
                (true, true) => Err(with_a.to_owned()),
                (false, true) => Err(alone.to_owned()),
                _ => Ok(()),
            }
        });
        for name in ["a", "b"] {
            let steps = [name, "b", "b", "c"].map(|name| Step::new(name, &[]));
            shrunk(&lab, &steps);
        }
    }
}

fn a_history_that_now_fails_differently_is_not_shrunk() {
    let lab = Lab::new(&LETTERS, |steps| match steps.last() {
        Some(step) if step.name == "c" => Err("stale".to_owned()),
        _ => Ok(()),
    });
    let mut failure = lab.failure(&["a", "b", "c"].map(|name| Step::new(name, &[])));
    failure.message = "lost".to_owned();
    check_eq(
        "`shrink` of a history that failed with \"lost\", and now fails with \"stale\"",
        show(&shrink(|| lab.system(), &failure).steps),
        show(&failure.steps),
        "A shorter history that fails with a different message does not count as the same failure. \
         If no shorter history has the same failure, `shrink` returns the history unchanged. (1.6)",
    );
}

#[test]
fn a_step_goes_with_the_number_that_needed_it() {
    steps_are_removed_after_a_number_is_lowered();
    steps_are_tried_again_after_the_budget_is_spent();
}

fn steps_are_removed_after_a_number_is_lowered() {
    // Each `grow` makes room for five more units, so lowering `fill` makes the `grow` steps
    // unnecessary.
    let lab = Lab::new(&[("grow", &[]), ("fill", &[1_000])], |steps| {
        let room = 5 * steps.iter().filter(|step| step.name == "grow").count() as u64;
        match steps.last().map(|step| &step.args[..]) {
            Some(&[amount]) if amount <= room => Err("it is filled".to_owned()),
            _ => Ok(()),
        }
    });
    let grow = Step::new("grow", &[]);
    shrunk(&lab, &[grow.clone(), grow, Step::new("fill", &[8])]);
}

/// One number must stay about twice the other, so lowering them exhausts the budget. Even then,
/// `shrink` must try once more to remove `grow`.
fn steps_are_tried_again_after_the_budget_is_spent() {
    let tried_alone = RefCell::new(Vec::new());
    let lab = Lab::new(
        &[("grow", &[]), ("pair", &[u64::MAX; 2])],
        |steps| match steps {
            [_, pair] => fail_if(is_about_twice(pair), "about twice"),
            _ => Ok(()),
        },
    )
    .allowing(|before, step| {
        // Allow every step, but record the pairs that are tried without `grow`.
        if before.is_empty() && step.name == "pair" {
            tried_alone.borrow_mut().push(step.clone());
        }
        true
    });

    let steps = [
        Step::new("grow", &[]),
        Step::new("pair", &[1 << 61, 1 << 60]),
    ];
    let small = shrink(|| lab.system(), &lab.failure(&steps));
    check(
        small
            .steps
            .last()
            .is_some_and(|pair| tried_alone.borrow().contains(pair)),
        &format!(
            "`shrink` of {}, whose numbers can be lowered until the tries run out",
            show(&steps)
        ),
        &show(&small.steps),
        "a history that was also tried without grow(). Lowering a number may make a step \
         unnecessary, so `shrink` must then try again to leave out each step. (1.6)",
    );
}

/// A system that fails after `free` writes. Unlike a `Lab`, it keeps only a counter, so long
/// histories run quickly.
struct Disk {
    free: usize,
}

impl System for Disk {
    fn actions(&self) -> Vec<Action> {
        vec![Action::new("write", &[]), Action::new("read", &[])]
    }

    fn apply(&mut self, step: &Step) {
        if step.name == "write" {
            self.free = self.free.saturating_sub(1);
        }
    }

    fn check(&self) -> Result<(), String> {
        match self.free {
            0 => Err("the disk is full".to_owned()),
            _ => Ok(()),
        }
    }
}

#[test]
fn long_histories_may_need_most_of_their_steps() {
    const NEEDED: usize = 1_200;
    let mut steps = vec![Step::new("write", &[]); NEEDED + 2];
    steps[0] = Step::new("read", &[]);
    steps[NEEDED] = Step::new("read", &[]);
    let failure = Failure {
        message: "the disk is full".to_owned(),
        flaky: false,
        steps,
    };

    let small = shrink(|| Disk { free: NEEDED }, &failure);
    let action = format!(
        "the length of the shrunk history, when it starts with {} steps of which {NEEDED} are \
         needed",
        failure.steps.len()
    );
    let rule = "`shrink` must keep the steps that the failure needs and leave out all others, \
                however long the history is. (1.6)";
    check_eq(&action, small.steps.len(), NEEDED, rule);
}

#[test]
fn shrinking_ends_where_numbers_could_be_lowered_for_ever() {
    // Count only systems that get a step, since attempts to remove the step are not limited.
    let made = Cell::new(0);
    let lab = Lab::new(&[("pair", &[u64::MAX, u64::MAX])], |steps| {
        made.set(made.get() + steps.len());
        fail_if(steps.iter().any(is_about_twice), "about twice")
    });
    let steps = [Step::new("pair", &[1 << 61, 1 << 60])];
    let (_, small) = lab.count(|| shrink(|| lab.system(), &lab.failure(&steps)));

    let action = "the number of systems that `shrink` creates for two 60-bit numbers, one of which \
        must be about twice the other";
    let expected = "at most 100000, plus a few to run the history again (1.6)";
    check(made.get() <= 100_010, action, &made.get(), expected);
    check(
        lab.fails(&small.steps).is_some(),
        "`shrink` of two 60-bit numbers, one of which must be about twice the other",
        &show(&small.steps),
        "a history that still fails (1.6)",
    );
}

#[test]
fn messages_may_differ_in_their_digits() {
    let lab = Lab::new(&[("add", &[9]), ("remove", &[9])], |steps| {
        let has = |name| steps.iter().find(|step| step.name == name);
        match (has("add"), has("remove")) {
            (Some(add), Some(_)) => Err(format!("element {} returns", add.args[0])),
            (None, Some(_)) => Err("an unknown element is removed".to_owned()),
            _ => Ok(()),
        }
    });
    let steps = [("add", 7), ("add", 3), ("add", 3), ("remove", 7)];
    let steps = steps.map(|(name, arg)| Step::new(name, &[arg]));
    let (small, _) = shrunk(&lab, &steps);
    check_eq(
        "`shrink` of add(7), add(3), add(3), remove(7), which fails with \"element 7 returns\"",
        (show(&small.steps), small.message.as_str()),
        ("[add(0), remove(0)]".to_owned(), "element 0 returns"),
        "Messages that differ only in their digits count as the same failure. `shrink` must return \
         the message with which the shrunk history fails, and not the original message. (1.6)",
    );
}

#[test]
fn what_does_not_fail_again_stays_as_it_is() {
    let always = Lab::new(&LETTERS, |_| Err("always".to_owned()));
    let never = Lab::new(&LETTERS, |_| Ok(()));
    let in_part = Lab::new(&LETTERS, |steps| match steps.first() {
        Some(step) if step.name == "a" => Err("always".to_owned()),
        _ => Ok(()),
    });

    let at_start = always.failure(&[]);
    check_eq(
        "`shrink` of a failure without steps",
        &shrink(|| always.system(), &at_start),
        &at_start,
        "A failure without steps cannot get any shorter, so `shrink` returns it unchanged. (1.6)",
    );

    let steps = ["b", "a", "a", "a", "a"]
        .map(|name| Step::new(name, &[]))
        .to_vec();
    for (name, lab, flaky) in [
        ("is flaky", always, true),
        ("passes", never, false),
        ("passes, but fails without its first step", in_part, false),
    ] {
        let failure = Failure {
            steps: steps.clone(),
            message: "always".to_owned(),
            flaky,
        };
        let (_, small) = lab.count(|| shrink(|| lab.system(), &failure));
        let action = format!("`shrink` of a history that {name}");
        check_eq(
            &action,
            small,
            failure,
            "`shrink` must return a history unchanged if it is marked as flaky or does not fail \
             again. (1.6)",
        );
    }
}

#[test]
fn great_numbers_are_lowered_in_few_tries() {
    one_large_number_is_lowered_quickly();
    ten_numbers_above_63_bits_are_lowered();
}

fn one_large_number_is_lowered_quickly() {
    let lab = Lab::new(&[("wait", &[u64::MAX])], |steps| {
        let late = steps.iter().any(|step| step.args[0] >= 123_456_789);
        fail_if(late, "the lease has expired")
    });
    let (small, made) = shrunk(&lab, &[Step::new("wait", &[u64::MAX - 5])]);
    check_eq(
        "`shrink` of wait(u64::MAX - 5), when every wait of 123456789 or more fails",
        show(&small.steps),
        "[wait(123456789)]".to_owned(),
        LOWERS_FULLY,
    );
    check(
        made <= 1_010,
        "the number of systems that `shrink` creates to lower one 64-bit number",
        &made,
        "at most 1000, plus a few to leave the step out or run it again (1.6)",
    );
}

fn ten_numbers_above_63_bits_are_lowered() {
    let least = (1 << 63) + 12_345;
    let lab = Lab::new(&[("wait", &[u64::MAX; 10])], |steps| match steps {
        [step] if step.args.iter().all(|arg| *arg >= least) => Err("too late".to_owned()),
        _ => Ok(()),
    });
    let (small, _) = shrunk(&lab, &[Step::new("wait", &[u64::MAX; 10])]);
    check_eq(
        &format!("`shrink` of ten numbers that must be at least {least}"),
        &small.steps[0].args[..],
        &[least; 10],
        LOWERS_FULLY,
    );
}
