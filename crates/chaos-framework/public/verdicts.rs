//! The checker's verdict on random histories.

use std::collections::BTreeMap;
use std::fmt::Debug;

use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;

use super::cases::{for_seeds, pick};
use super::histories::{compare_and_set, read, write};
use super::timeline::{Operation, Outcome, Timeline};
use crate::RegisterRet::{Value, Written};
use crate::{LinearizabilityChecker, Model, RegisterModel, RegisterOp, Verdict};

const REGISTER: RegisterModel = RegisterModel { initial: 1 };
/// A history of this length is short enough to try all of its orders.
const SHORT_LEN: usize = 5;
/// Shares of the operations that never return.
const MANY_OPEN: f64 = 0.3;
const FEW_OPEN: f64 = 0.005;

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
    let keys: &[&str] = if rng.random_ratio(1, 3) {
        &["x", "y"]
    } else {
        &["x"]
    };
    let random_op = |_| {
        let key = pick(rng, keys);
        let new = rng.random_range(0..3);
        match rng.random_range(0..3) {
            0 => read(key),
            1 => write(key, new),
            _ => compare_and_set(key, rng.random_range(0..3), new),
        }
    };
    (0..count).map(random_op).collect()
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Expected {
    Linearizable,
    Violation,
}

/// Checks one verdict. It may be `Unknown` only if the test sets a `budget`.
fn check<M: Model + Clone + Debug>(
    model: &M,
    timeline: &Timeline<M>,
    expected: Expected,
    budget: Option<u64>,
) {
    let mut checker = LinearizabilityChecker::new(model.clone());
    if let Some(budget) = budget {
        checker = checker.with_budget(budget);
    }
    let verdict = checker.check(&timeline.record());
    let is_right = match verdict {
        Verdict::Linearizable => expected == Expected::Linearizable,
        Verdict::Violation { .. } => expected == Expected::Violation,
        Verdict::Unknown => budget.is_some(),
    };
    let focus = match verdict {
        Verdict::Violation { operation, .. } => operation,
        _ => timeline.operations.len(),
    };
    let or_unknown = match budget {
        Some(calls) => format!(", or `Unknown` after {calls} calls"),
        None => String::new(),
    };
    assert!(
        is_right,
        "expected `{expected:?}`, the verdict of an exhaustive search{or_unknown} (1.12); got \
         {verdict:?}.\n{model:?}:\n{}",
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
    let is_accounted_for = |number: usize| match operations[number].outcome {
        Outcome::Returned(_) => order.contains(&number),
        Outcome::Failed => !order.contains(&number),
        Outcome::Open => true,
    };
    if !(0..operations.len()).all(is_accounted_for) {
        return false;
    }

    let mut latest_start = 0;
    let mut states = BTreeMap::new();
    for &number in order {
        let operation = &operations[number];
        let state = states
            .entry(model.key(&operation.op))
            .or_insert_with(|| model.init());
        let (next, result) = model.apply(state, &operation.op);
        *state = next;

        if let Outcome::Returned(recorded) = &operation.outcome {
            let breaks_real_time = operation.end < latest_start;
            if breaks_real_time || *recorded != result {
                return false;
            }
        }
        latest_start = latest_start.max(operation.start);
    }
    true
}

/// Checks short histories, in which some operations answer from one of the `states` at random.
fn check_short_histories<M>(
    model: M,
    states: [M::State; 3],
    random_ops: fn(&mut StdRng, usize) -> Vec<M::Op>,
) where
    M: Model<State: Send> + Clone + Debug + Send + 'static,
{
    let orders = all_orders(SHORT_LEN);
    for_seeds(500, move |_, rng| {
        let ops = random_ops(rng, SHORT_LEN);
        let mut timeline = Timeline::random(rng, &model, ops, MANY_OPEN);
        for Operation { op, outcome, .. } in &mut timeline.operations {
            if let Outcome::Returned(result) = outcome
                && rng.random()
            {
                (_, *result) = model.apply(&pick(rng, &states), op);
            }
        }

        let is_explained = orders
            .iter()
            .any(|order| explains(order, &model, &timeline.operations));
        let expected = if is_explained {
            Expected::Linearizable
        } else {
            Expected::Violation
        };
        for budget in [None, Some(rng.random_range(0..10))] {
            check(&model, &timeline, expected, budget);
        }
    });
}

/// Section 1.12, hints 1, 2 and 3.
#[test_kit::test]
fn short_histories_are_judged_by_the_definition() {
    check_short_histories(REGISTER, [0, 1, 2], register_ops);
    check_short_histories(Dial, [0, 1, 2], turns);
}

/// Section 1.12, hints 2 and 3.
#[test_kit::test]
fn a_correct_system_is_never_accused() {
    for_seeds(1_200, |seed, rng| {
        // The histories grow, so that the first failure is a short one.
        let count = 3 + seed / 100;
        let ops = register_ops(rng, count);
        let timeline = Timeline::random(rng, &REGISTER, ops, MANY_OPEN);
        check(&REGISTER, &timeline, Expected::Linearizable, None);

        let ops = turns(rng, count);
        let timeline = Timeline::random(rng, &Dial, ops, MANY_OPEN);
        check(&Dial, &timeline, Expected::Linearizable, None);
    });
}

/// Section 1.12, hints 2 and 3.
#[test_kit::test]
fn open_operations_may_take_effect_in_any_order() {
    for_seeds(1_000, |_, rng| {
        let mut open = register_ops(rng, 4);
        open.retain(|op| REGISTER.key(op) == "x");
        let mut timeline = Timeline {
            operations: Vec::new(),
        };
        for op in &open {
            timeline.append(op.clone(), Outcome::Open);
        }

        // Each effect is read and then overwritten. Several operations may explain an early read,
        // but a later read may need one of them in particular.
        open.shuffle(rng);
        let mut value = REGISTER.initial;
        for op in &open {
            let (seen, _) = REGISTER.apply(&value, op);
            timeline.append(read("x"), Outcome::Returned(Value(seen)));
            value = rng.random_range(0..3);
            timeline.append(write("x", value), Outcome::Returned(Written));
        }
        check(&REGISTER, &timeline, Expected::Linearizable, None);
    });
}

/// Section 1.12, hint 2.
#[test_kit::test]
fn the_last_read_of_a_long_history_counts() {
    for_seeds(4, |_, rng| {
        // The budget keeps the test fast, even with a slow search.
        let budget = Some(50_000);
        let ops = register_ops(rng, 300);
        let mut timeline = Timeline::random(rng, &REGISTER, ops, FEW_OPEN);
        check(&REGISTER, &timeline, Expected::Linearizable, budget);

        // After all the others, 7 is written for the only time, overwritten, and then read.
        timeline.append(write("x", 7), Outcome::Returned(Written));
        timeline.append(write("x", 8), Outcome::Returned(Written));
        timeline.append(read("x"), Outcome::Returned(Value(7)));
        check(&REGISTER, &timeline, Expected::Violation, budget);
    });
}
