//! Criterion "runs": one history on one system.

use std::fmt;
use std::panic::resume_unwind;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, vec};
use testbed::{MANY, check_eq};

use super::lab::{Lab, count_steps, fail_if};
use crate::{Failure, Outcome, Step, run};

#[derive(Clone)]
enum Call {
    /// Starts a new history, on a tank that holds this many litres.
    Start(u64),
    /// Appends a step to the history.
    Step(&'static str, Vec<u64>),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Start(litres) => write!(f, "a new history, on a tank with {litres} litres"),
            Call::Step(name, args) => write!(
                f,
                "{name}({})",
                args.first().map_or(String::new(), u64::to_string)
            ),
        }
    }
}

testbed::sides!("runs_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        1 => (0..14_u64).prop_map(Call::Start),
        3 => Just(Call::Step("open", vec![])),
        1 => Just(Call::Step("close", vec![])),
        8 => (0..10_u64).prop_map(|litres| Call::Step("fill", vec![litres])),
    ];
    vec(call, 1..12)
}

#[test]
fn runs_agree_with_the_reference() {
    testbed::compare_sides!("runs", 300, calls, History::default());
}

#[test]
fn a_panic_is_a_failure() {
    a_panic_may_carry_a_str_or_a_string();
    the_text_of_a_panic_is_kept_whole();
}

fn a_panic_may_carry_a_str_or_a_string() {
    // `resume_unwind` panics without the message that a failed test would print.
    let lab = Lab::new(&[("lose", &[9])], |steps| match steps {
        [] => Ok(()),
        [step] if step.args == [0] => resume_unwind(Box::new("nothing is lost")),
        steps => resume_unwind(Box::new(format!("{} is lost", steps[0].args[0]))),
    });
    for (lost, message) in [(0, "panic: nothing is lost"), (3, "panic: 3 is lost")] {
        let steps = [Step::new("lose", &[lost]), Step::new("lose", &[4])];
        let (_, outcome) = lab.count(|| run(|| lab.system(), &steps));
        let failure = Failure {
            steps: steps[..1].to_vec(),
            message: message.to_owned(),
            flaky: false,
        };
        let rule = "`run` must report a panic in `apply` or `check` as a failure. Its message is \
                    `panic: ` followed by the text of the panic. (1.4)";
        check_eq(
            "`run` of a step that panics",
            outcome,
            Outcome::Failed(failure),
            rule,
        );
    }
}

fn the_text_of_a_panic_is_kept_whole() {
    let text = format!(" é\n{}\n", "left and right differ. ".repeat(60));
    let lab = Lab::new(&[], |_| resume_unwind(Box::new(text.clone())));
    let failure = Failure {
        steps: Vec::new(),
        message: format!("panic: {text}"),
        flaky: false,
    };
    check_eq(
        "`run` of a system whose first `check` panics",
        run(|| lab.system(), &[]),
        Outcome::Failed(failure),
        "When `check` panics, the failure's message must be `panic: ` followed by the whole text \
         of the panic, unchanged. (1.4)",
    );
}

#[test]
fn a_rule_that_is_broken_for_a_moment_is_seen() {
    a_run_stops_before_the_state_is_repaired();
    every_step_of_a_long_run_is_checked();
}

fn a_run_stops_before_the_state_is_repaired() {
    let lab = Lab::new(&[("up", &[]), ("down", &[])], |steps| {
        let ups = count_steps(steps, "up");
        let downs = steps.len() - ups;
        fail_if(ups >= downs + 2, "two ups")
    });
    let steps = ["up", "up", "down", "down"].map(|name| Step::new(name, &[]));
    let (made, outcome) = lab.count(|| run(|| lab.system(), &steps));
    check_eq(
        "`run` of up, up, down, down, on a system whose `check` fails after two ups",
        outcome,
        Outcome::Failed(lab.failure(&steps[..2])),
        "`run` must call `check` after every step and stop at the first error, even if later steps \
         would repair the state. (1.4)",
    );
    check_eq(
        "the number of systems that one `run` creates",
        made,
        1,
        "`run` creates exactly one system, and applies all the steps to it. (1.4)",
    );
}

fn every_step_of_a_long_run_is_checked() {
    let lab = Lab::new(&[("up", &[])], |steps| fail_if(steps.len() == MANY + 1, ""));
    let end = match run(|| lab.system(), &vec![Step::new("up", &[]); MANY + 2]) {
        Outcome::Failed(failure) => Some((failure.steps.len(), failure.message)),
        _ => None,
    };
    check_eq(
        "the length and the message of the failure of a long `run`, in which `check` fails once, \
         with an empty message",
        end,
        Some((MANY + 1, String::new())),
        "`run` must call `check` after every step, however long the history is. An error with an \
         empty message is still a failure. (1.4)",
    );
}
