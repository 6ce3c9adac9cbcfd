//! A long history is explained as well as a short one, and in not much more time than its check.

use std::cell::Cell;

use super::{Row, TABLES, Table, has_order, history, random_rows};
use crate::random::Random;
use crate::random::seed::seed_for;
use crate::sim::linearizability::{Apply, Call, Checker, Model, Verdict, Violation};

const CALLS: usize = 10_000;

#[derive(Debug, Clone, Copy, PartialEq)]
enum Request {
    Read,
    Write(u64),
    Increment,
}

thread_local! {
    /// Counts the calls of the model and the steps of the searches.
    static WORK: Cell<u64> = const { Cell::new(0) };
}

fn count_work() {
    WORK.set(WORK.get() + 1);
}

fn apply(value: &mut u64, request: &Request) -> u64 {
    count_work();
    match request {
        Request::Read => {}
        Request::Write(new) => *value = *new,
        Request::Increment => *value += 1,
    }
    *value
}

const MODEL: Model<u64, Request, u64> = Model {
    initial: 0,
    apply: Apply::Computes(apply),
};

/// How the clients of a correct server behave.
#[derive(Debug, Clone, Copy)]
struct Shape {
    is_counter: bool,
    /// A call lasts up to this many steps, and one call starts in each step.
    overlap: u64,
    keys: usize,
    /// The index of the read that returns the initial value.
    stale_read: usize,
}

impl Shape {
    fn rows(self, random: &mut Random) -> Vec<Row<Request, u64>> {
        let mut values = vec![0; self.keys];
        let mut rows = Vec::new();
        for index in 0..CALLS {
            let request = match random.below(2) {
                _ if index == self.stale_read => Request::Read,
                0 => Request::Read,
                _ if self.is_counter => Request::Increment,
                _ => Request::Write(index as u64 + 1),
            };
            let response = apply(&mut values[index % self.keys], &request);
            let finished = index as u64 + random.next() % self.overlap;
            rows.push((request, index as u64, Some((finished, response))));
        }
        rows[self.stale_read].2.as_mut().unwrap().1 = 0;
        rows
    }
}

/// Explains the violation, and asserts that this adds at most three times the work of finding it.
#[track_caller]
fn explain_cheaply(calls: &[Call<'_, Request, u64>], context: &str) -> Violation<u64> {
    WORK.set(0);
    assert_eq!(
        MODEL.check(calls, &count_work),
        Verdict::Violation,
        "{context}"
    );
    let finding = WORK.replace(0) + calls.len() as u64;
    let violation = MODEL.explain(calls, &count_work).unwrap().unwrap();
    let explaining = (WORK.get() + calls.len() as u64) - finding;
    assert!(
        explaining <= 3 * finding,
        "{context}: finding took {finding} steps, but explaining {explaining}"
    );
    violation
}

#[test]
fn a_stale_read_among_ten_thousand_calls_conflicts_with_one_other_call() {
    let seed = seed_for("long histories").as_u64();
    for (is_counter, overlap, keys, stale_read) in [
        (false, 1, 1, CALLS - 1),
        (false, 5, 1, CALLS - 1),
        (false, 5, 1, 90),
        (false, 5, 100, CALLS / 2),
        (true, 8, 1, CALLS / 2),
    ] {
        let shape = Shape {
            is_counter,
            overlap,
            keys,
            stale_read,
        };
        let context = format!("{shape:?} with the seed {seed}");
        let rows = shape.rows(&mut Random::from_seed(seed));
        let mut calls = history(&rows);
        for call in &mut calls {
            call.key = call.index % keys;
        }

        let violation = explain_cheaply(&calls, &context);
        assert_eq!(violation.culprit, stale_read, "{context}");
        assert_eq!(violation.conflict.len(), 2, "{context}");
        assert!(!violation.legal_responses.is_empty(), "{context}");
    }
}

#[test]
fn the_response_that_makes_a_violation_is_blamed_although_the_search_gets_stuck_earlier() {
    let increment = |count| (Request::Increment, 2 * count, Some((2 * count + 1, count)));
    let mut rows: Vec<_> = (1..=1_000).map(increment).collect();
    // Until the increment returns a wrong value, it explains the read.
    rows.push((Request::Increment, 3_000, Some((3_003, 1_000))));
    rows.push((Request::Read, 3_001, Some((3_002, 1_001))));

    let violation = explain_cheaply(&history(&rows), "a repeated value");
    assert_eq!((violation.culprit, violation.step), (1_000, 3_003));
    assert_eq!(violation.conflict, [1_000, 1_001]);
    assert_eq!(violation.legal_responses, [1_001]);
}

#[test]
fn the_first_violation_of_all_keys_is_explained() {
    let mut rows: Vec<_> = (0..300)
        .map(|step| (Request::Read, step, Some((step, 0))))
        .collect();
    for index in [200, 101, 252] {
        rows[index].2 = Some((index as u64, 7));
    }
    let mut calls = history(&rows);
    for call in &mut calls {
        call.key = call.index % 5;
    }
    let violation = MODEL.explain(&calls, &|| {}).unwrap().unwrap();
    assert_eq!((violation.culprit, violation.conflict), (101, vec![101]));
}

#[test]
fn the_explanation_of_a_long_history_agrees_with_brute_force_on_its_end() {
    const PADDING: usize = 101;
    let reset: Table = [(0, 0); 4];
    let first_seed = seed_for("long explanations").as_u64() / 2;
    for seed in first_seed..first_seed + 1_000 {
        let mut end = random_rows(&mut Random::from_seed(seed));
        if has_order(0, &end) {
            continue;
        }
        for (_, started, finished) in &mut end {
            *started += PADDING as u64;
            *finished = finished.map(|(step, response)| (step + PADDING as u64, response));
        }
        let resets = (0..PADDING as u64).map(|step| (reset, step, Some((step, 0))));
        let rows: Vec<_> = resets.chain(end.iter().copied()).collect();
        let violation = TABLES.explain(&history(&rows), &|| {}).unwrap().unwrap();

        // The history as it was at the blamed response has no order, but each legal one gives it one.
        let culprit = violation.culprit - PADDING;
        end.retain(|(_, started, _)| *started <= violation.step);
        for (index, (_, _, finished)) in end.iter_mut().enumerate() {
            finished.take_if(|(step, _)| (*step, index) > (violation.step, culprit));
        }
        assert!(!has_order(0, &end), "seed {seed}");
        for response in violation.legal_responses {
            end[culprit].2 = Some((violation.step, response));
            assert!(has_order(0, &end), "seed {seed}, response {response}");
        }
    }
}
