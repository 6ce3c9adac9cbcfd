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
    let rule =
        "If nothing has been observed, there is no sign of a failure, so the mode is `None`. (1.7)";
    check_eq(
        "failure_mode(&[])",
        failure_mode(&[]),
        FailureMode::None,
        rule,
    );
    let answer = |question, answer| Observation::Answered { question, answer };
    for (first, count, last, mode) in [
        (answer(0, 0), 4_200, answer(0, 1), FailureMode::Byzantine),
        (
            answer(0, 0),
            1_100,
            answer(1_100, 1),
            FailureMode::Byzantine,
        ),
        (
            Observation::Announced,
            1_100,
            answer(0, 0),
            FailureMode::Omission,
        ),
    ] {
        let done = format!(
            "failure_mode() of {first:?}, then the answer 0 to each of the questions 1 to {count}, then {last:?}"
        );
        let mut seen = vec![first];
        seen.extend((1..=count).map(|question| answer(question, 0)));
        seen.push(last);
        let rule = match mode {
            FailureMode::Byzantine => {
                "Two different answers to the same question mean `Byzantine`, however many observations lie between \
                 them. (1.7)"
            }
            _ => {
                "An answer after an `Announced` means `Omission`, however many observations follow. (1.7)"
            }
        };
        check_eq(&done, failure_mode(&seen), mode, rule);
    }
}
