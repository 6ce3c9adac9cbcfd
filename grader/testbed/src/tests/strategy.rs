//! Tests that our strategies draw the same values as proptest's, and shrink them at least as far.

use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use crate::panics::outcome_of;
use crate::strategy::{self, BoxedStrategy, edge};
use crate::{Difference, compare};

/// Uses every combinator, from whichever library is in scope.
macro_rules! of_everything {
    () => {
        vec(
            prop_oneof![
                3 => (0..9u8, any::<bool>(), select(&["a", "b", "c"][..]))
                    .prop_map(|all| format!("{all:?}")),
                1 => Just(String::new()),
                2 => (option::of(1..=70u64), option::weighted(0.9, -5..5i64), bool::weighted(0.2))
                    .prop_map(|all| format!("{all:?}")),
                2 => subsequence(vec![1, 2, 3, 4], 1..=3).prop_shuffle()
                    .prop_map(|all| format!("{all:?}")),
                1 => (1..5usize).prop_flat_map(|length| vec(0.0..1.0, length))
                    .prop_map(|all| format!("{all:?}")),
                1 => (0..9u16)
                    .prop_filter_map("odd", |number| (number % 2 == 0).then(|| number.to_string())),
                1 => vec![0..3i8, 3..9].prop_map(|all| format!("{all:?}")),
                1 => [0..4u32, 4..8].prop_map(|all| format!("{all:?}")),
                1 => prop_oneof![any::<u64>(), any::<Index>().prop_map(|at| at.index(9) as u64)]
                    .prop_map(|number| number.to_string()),
            ],
            0..12,
        )
    };
}

fn of_proptest() -> impl proptest::strategy::Strategy<Value = Vec<String>> {
    use proptest::prelude::{Just, Strategy, any, prop_oneof};
    use proptest::sample::{Index, select, subsequence};
    use proptest::{bool, collection::vec, option};
    of_everything!()
}

fn ours() -> impl proptest::strategy::Strategy<Value = Vec<String>> {
    use crate::strategy::{
        Index, Just, Strategy, any, bool, option, prop_oneof, select, subsequence, vec,
    };
    of_everything!()
}

/// Returns the value for `seed` and every value tried while shrinking it, if 25 characters fail.
fn tried(
    strategy: &impl proptest::strategy::Strategy<Value = Vec<String>>,
    seed: u8,
) -> Vec<Vec<String>> {
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
    let mut runner = TestRunner::new_with_rng(Config::default(), rng);
    let mut tree = strategy.new_tree(&mut runner).unwrap();
    let mut tried = Vec::new();
    loop {
        let value = tree.current();
        let fails = value.concat().len() >= 25;
        tried.push(value);
        let goes_on = if fails {
            tree.simplify()
        } else {
            tree.complicate()
        };
        if !goes_on || tried.len() == 500 {
            return tried;
        }
    }
}

#[test]
fn values_and_their_shrinking_are_those_of_proptest() {
    let mut steps = 0;
    for seed in 0..200 {
        let expected = tried(&of_proptest(), seed);
        assert_eq!(
            tried(&ours(), seed)[..expected.len()],
            expected,
            "seed {seed}"
        );
        steps += expected.len();
    }
    assert!(
        steps > 2_000,
        "{steps} values, expected that most are shrunk"
    );
}

/// The message of a comparison that fails once the `calls` satisfy `fails`.
fn failure_of(calls: fn() -> BoxedStrategy<Vec<u64>>, fails: fn(&[u64]) -> bool) -> String {
    let differs = move |calls: &[u64]| {
        if !fails(calls) {
            return Ok(());
        }
        Err(Difference {
            after: calls.len(),
            message: "wrong".to_owned(),
        })
    };
    outcome_of(|| compare("shrinking", 200, calls, differs)).unwrap_err()
}

#[test]
fn calls_that_only_a_greater_value_needed_are_removed() {
    let calls = || strategy::vec(5..40_u64, 1..60);
    // The last call refers to the call with its number.
    let message = failure_of(calls, |calls| calls[calls.len() - 1] <= calls.len() as u64);
    assert_eq!(
        message,
        "after these calls:\n  5\n  5\n  5\n  5\n  5\nwrong"
    );
}

#[test]
fn an_unusual_value_stays_only_if_the_failure_needs_it_and_then_the_message_says_so() {
    let calls = || strategy::vec(edge::or(strategy::Just(1), vec![1 << 32]), 2);
    let equal = failure_of(calls, |calls| calls.len() == 2 && calls[0] == calls[1]);
    assert_eq!(equal, "after these calls:\n  1\n  1\nwrong");
    let cut = failure_of(calls, |calls| calls[0] as u32 == 0);
    let expected = "after these calls:\n  4294967296\nwrong\nThe test passes with ordinary values, \
                    so look at the edge case 4294967296.";
    assert_eq!(cut, expected);
}

#[test]
fn an_edge_case_that_the_calls_do_not_show_gets_no_advice() {
    use crate::strategy::{Just, Strategy};
    let calls = || strategy::vec(edge::or(Just(1), vec![0]).prop_map(|index| index + 10), 1);
    let message = failure_of(calls, |calls| calls[0] == 10);
    assert_eq!(message, "after these calls:\n  10\nwrong");
}

#[test]
fn the_plainest_failing_level_is_reported() {
    use crate::strategy::{Just, Strategy};
    let calls = || {
        let [small, large, unusual] =
            [vec![1], vec![1, 2], vec![7, 0]].map(|ids| Just(ids).boxed());
        edge::with_plainer(unusual, vec![small, large])
    };
    let always = failure_of(calls, |_| true);
    assert_eq!(always, "after these calls:\n  1\nwrong");
    let of_two = failure_of(calls, |calls| calls.len() == 2);
    assert_eq!(of_two, "after these calls:\n  1\n  2\nwrong");
    let with_zero = failure_of(calls, |calls| calls.contains(&0));
    assert!(
        with_zero.contains("0\nwrong\nThe test passes"),
        "{with_zero}"
    );
}
