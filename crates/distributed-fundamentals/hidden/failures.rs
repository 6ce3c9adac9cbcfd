//! Criterion "failures": the failure mode that explains the observations.

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};

use crate::{FailureMode, Observation, failure_mode};

/// The next observation of the machine.
#[derive(Debug, Clone)]
enum Call {
    Answered { question: u32, answer: u32 },
    Silent { question: u32 },
    Announced,
}

testbed::sides!("failures_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let question = || select(vec![1_u32, 2, 3, 0, 64, 65_537, u32::MAX]);
    // Most machines always give the same answer to a question.
    let honest = question().prop_map(|question| Call::Answered {
        question,
        answer: question / 2,
    });
    let any_answer = (question(), select(vec![0, 1, 2, 65_536, u32::MAX]))
        .prop_map(|(question, answer)| Call::Answered { question, answer });
    let call = prop_oneof![
        12 => honest,
        1 => any_answer,
        4 => question().prop_map(|question| Call::Silent { question }),
        2 => Just(Call::Announced),
    ];
    vec(call, 1..16)
}

#[test]
fn the_mildest_explanation_counts() {
    testbed::compare_sides!("failures", 500, calls, Machine::default());
    no_observations_mean_no_failure();
}

#[test]
fn a_long_history_is_read_to_its_end() {
    a_contradiction_is_found_in_a_long_history();
    an_omission_is_found_in_a_long_history();
}

fn no_observations_mean_no_failure() {
    let rule =
        "If nothing has been observed, there is no sign of a failure, so the mode is `None`. (1.7)";
    check_eq(
        "failure_mode(&[])",
        failure_mode(&[]),
        FailureMode::None,
        rule,
    );
}

fn a_contradiction_is_found_in_a_long_history() {
    let rule = "Two different answers to the same question mean `Byzantine`, however many \
                observations lie between them. (1.7)";
    let mode = FailureMode::Byzantine;
    // These defeat a solution that remembers only the latest 4,096 answers, or the first 1,024.
    check_long_history(answer(0, 0), 4_200, answer(0, 1), mode, rule);
    check_long_history(answer(0, 0), 1_100, answer(1_100, 1), mode, rule);
}

fn an_omission_is_found_in_a_long_history() {
    let rule =
        "An answer after a silence means `Omission`, however many observations follow. (1.7)";
    let mode = FailureMode::Omission;
    let silence = Observation::Silent { question: 0 };
    check_long_history(silence, 1_100, answer(0, 0), mode, rule);
}

fn answer(question: u32, answer: u32) -> Observation {
    Observation::Answered { question, answer }
}

/// Checks the mode of a machine that answers `count` questions between `first` and `last`.
fn check_long_history(
    first: Observation,
    count: u32,
    last: Observation,
    expected: FailureMode,
    rule: &str,
) {
    let action = format!(
        "failure_mode() of {first:?}, then the answer 0 to each of the questions 1 to {count}, \
         then {last:?}"
    );
    let mut seen = vec![first];
    seen.extend((1..=count).map(|question| answer(question, 0)));
    seen.push(last);
    check_eq(&action, failure_mode(&seen), expected, rule);
}
