//! The checker's verdict on random histories.

use std::collections::BTreeMap;
use std::fmt::Debug;

use rand::RngExt;
use rand::rngs::StdRng;

use super::cases::{for_seeds, pick};
use super::histories::{read, write};
use super::timeline::{GAP, Operation, Outcome, Timeline};
use crate::RegisterRet::{Value, Written};
use crate::{LinearizabilityChecker, Model, RegisterModel, RegisterOp, Verdict};

const REGISTER: RegisterModel = RegisterModel { initial: 1 };

/// A dial with three positions, which starts at 0. Each turn returns whether it ended there.
#[derive(Debug, Clone)]
struct Dial;

#[derive(Debug, Clone, PartialEq)]
struct Turn(u8);

impl Model for Dial {
    type State = u8;
    type Op = Turn;
    type Ret = bool;

    fn init(&self) -> u8 {
        0
    }

    fn apply(&self, position: &u8, Turn(steps): &Turn) -> (u8, bool) {
        let position = (position + steps) % 3;
        (position, position == 0)
    }
}

fn turns(rng: &mut StdRng, count: usize) -> Vec<Turn> {
    (0..count).map(|_| Turn(rng.random_range(0..3))).collect()
}

fn register_ops(rng: &mut StdRng, count: usize) -> Vec<RegisterOp> {
    let keys = pick(rng, &[["x", "x"], ["x", "x"], ["x", "y"]]);
    let random_op = |_| {
        let key = pick(rng, &keys);
        let new = rng.random_range(0..3);
        match rng.random_range(0..3) {
            0 => read(key),
            1 => write(key, new),
            _ => RegisterOp::CompareAndSet {
                key: key.to_owned(),
                expected: rng.random_range(0..3),
                new,
            },
        }
    };
    (0..count).map(random_op).collect()
}

/// Checks one verdict. It may be `Unknown` only if the test sets a `budget`.
fn check<M: Model + Clone + Debug>(
    seed: usize,
    model: &M,
    timeline: &Timeline<M>,
    is_linearizable: bool,
    budget: Option<u64>,
) {
    let mut checker = LinearizabilityChecker::new(model.clone());
    if let Some(budget) = budget {
        checker = checker.with_budget(budget);
    }
    let verdict = checker.check(&timeline.record());
    let is_right = match verdict {
        Verdict::Linearizable => is_linearizable,
        Verdict::Violation { .. } => !is_linearizable,
        Verdict::Unknown => budget.is_some(),
    };
    let focus = match verdict {
        Verdict::Violation { operation, .. } => operation,
        _ => timeline.0.len(),
    };
    assert!(
        is_right,
        "expected `{}`, the verdict of an exhaustive search{} (1.12); got {verdict:?}.\n\
         Seed {seed}, {model:?}:\n{}",
        if is_linearizable {
            "Linearizable"
        } else {
            "Violation"
        },
        budget.map_or(String::new(), |calls| format!(
            ", or `Unknown` after {calls} calls"
        )),
        timeline.describe(focus)
    );
}

/// Lists every order of every subset of `0..count`. With 10 numbers, there would be ten million.
fn all_orders(count: usize) -> Vec<Vec<usize>> {
    let mut orders = vec![Vec::new()];
    for number in 0..count {
        for order in orders.clone() {
            for at in 0..=order.len() {
                orders.push([&order[..at], &[number], &order[at..]].concat());
            }
        }
    }
    orders
}

/// Whether this one order meets the definition in section 1.12.
fn explains<M: Model>(order: &[usize], model: &M, operations: &[Operation<M>]) -> bool {
    let mut latest_start = 0;
    let keeps_real_time = |&number: &usize| {
        let operation = &operations[number];
        latest_start = operation.start.max(latest_start);
        matches!(operation.outcome, Outcome::Open) || operation.end >= latest_start
    };
    let is_accounted_for = |number: usize| match operations[number].outcome {
        Outcome::Returned(_) => order.contains(&number),
        Outcome::Failed => !order.contains(&number),
        Outcome::Open => true,
    };
    let mut states = BTreeMap::new();
    let gives_its_result = |&number: &usize| {
        let Operation { op, outcome, .. } = &operations[number];
        let state = states.entry(model.key(op)).or_insert_with(|| model.init());
        let (next, result) = model.apply(state, op);
        *state = next;
        !matches!(outcome, Outcome::Returned(recorded) if *recorded != result)
    };
    order.iter().all(keeps_real_time)
        && (0..operations.len()).all(is_accounted_for)
        && order.iter().all(gives_its_result)
}

/// Checks histories of five operations, some of which answer from one of the `states` at random.
fn check_unreliable<M>(
    model: M,
    states: [M::State; 3],
    random_ops: fn(&mut StdRng, usize) -> Vec<M::Op>,
) where
    M: Model<State: Send> + Clone + Debug + Send + 'static,
{
    let orders = all_orders(5);
    for_seeds(500, move |seed, rng| {
        let ops = random_ops(rng, 5);
        let mut timeline = Timeline::random(rng, &model, ops, 0.2);
        for Operation { op, outcome, .. } in &mut timeline.0 {
            if let Outcome::Returned(result) = outcome
                && rng.random()
            {
                (_, *result) = model.apply(&pick(rng, &states), op);
            }
        }
        let expected = orders.iter().any(|it| explains(it, &model, &timeline.0));
        for budget in [None, Some(rng.random_range(0..10))] {
            check(seed, &model, &timeline, expected, budget);
        }
    });
}

/// Section 1.12, hints 1, 2 and 3.
#[test]
fn short_histories_are_judged_by_the_definition() {
    check_unreliable(REGISTER, [0, 1, 2], register_ops);
    check_unreliable(Dial, [0, 1, 2], turns);
}

/// Section 1.12, hints 2 and 3.
#[test]
fn a_correct_system_is_never_accused() {
    for_seeds(1_200, |seed, rng| {
        // The histories grow, so that the first failure is a short one.
        let count = 3 + seed / 100;
        let ops = register_ops(rng, count);
        let timeline = Timeline::random(rng, &REGISTER, ops, 0.3);
        check(seed, &REGISTER, &timeline, true, None);

        let ops = turns(rng, count);
        let timeline = Timeline::random(rng, &Dial, ops, 0.3);
        check(seed, &Dial, &timeline, true, None);
    });
}

/// Section 1.12, hint 2.
#[test]
fn the_last_read_of_a_long_history_counts() {
    for_seeds(4, |seed, rng| {
        let ops = register_ops(rng, 300);
        let mut timeline = Timeline::random(rng, &REGISTER, ops, 0.005);
        check(seed, &REGISTER, &timeline, true, Some(50_000));

        // Long after the others, 7 is written for the only time, overwritten, and then read.
        let mut start = 400 * GAP;
        for (op, result) in [
            (write("x", 7), Written),
            (write("x", 8), Written),
            (read("x"), Value(7)),
        ] {
            timeline.0.push(Operation {
                op,
                start,
                end: start + 1,
                outcome: Outcome::Returned(result),
            });
            start += GAP;
        }
        check(seed, &REGISTER, &timeline, false, Some(50_000));
    });
}
