//! Criterion "replay": failures as text.

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};
use testbed::{MANY, check, check_eq, check_items};

use crate::{Action, Failure, Step, parse};

/// One line of input for `parse`, which may be malformed.
#[derive(Debug, Clone)]
struct Line(String);

testbed::sides!("replay_side.rs");

fn valid_line() -> BoxedStrategy<&'static str> {
    select(vec![
        "add(0, 7)",
        "add( 2,18446744073709551615 )",
        "  crash()  ",
        "crash( )",
        "merge(9, 0)",
        "merge (1, 1)",
        "merge(0000000000000000000000009, 00)",
        "add_2(0)",
        "add  (1  ,  7)",
        "#crash()",
        "   ",
        "#",
        "",
        "# add(9)",
        "  # a comment",
    ])
}

/// Generates a line from parts, any of which may be wrong.
fn suspect_line() -> BoxedStrategy<String> {
    let name = select(vec![
        "add", "crash", "merge", "Add", "remove", "", "ad", "adds",
    ]);
    let argument = select(vec![
        "0",
        "1",
        "3",
        "9",
        "10",
        "18446744073709551616", // 2^64
        "4294967296",           // 2^32
        "1000000000000000000000000000000000000000",
        "18446744073709551616x",
        "٣", // a digit, but not in ASCII
        "+1",
        "-1",
        "x",
        "",
        "1 2",
    ]);
    let end = select(vec![")", ")", ")", ")", "", "))", ") x", ") # x", "é"]);
    let assembled = (name, vec(argument, 0..4), end)
        .prop_map(|(name, arguments, end)| format!("{name}({}{end}", arguments.join(", ")));
    let bad_brackets = select(vec!["crash", "crash)(", "crash(()"]).prop_map(str::to_owned);
    prop_oneof![9 => assembled, 1 => bad_brackets]
}

fn lines() -> BoxedStrategy<Vec<Line>> {
    (vec(valid_line(), 0..4), vec(suspect_line(), 0..3)).prop_map(|(valid, suspect)| {
        let valid = valid.into_iter().map(str::to_owned);
        valid.chain(suspect).map(Line).collect()
    })
}

#[test]
fn texts_are_read_as_by_the_reference() {
    testbed::compare_sides!("replay", 1_100, lines, Text::default());
}

#[test]
fn what_is_printed_can_be_read() {
    short_failures_are_read_back();
    a_long_failure_is_printed_in_full();
}

fn short_failures_are_read_back() {
    let actions = [
        Action::new("add", &[2, u64::MAX]),
        Action::new("crash", &[]),
    ];
    let steps = [
        Step::new("add", &[2, u64::MAX]),
        Step::new("crash", &[]),
        Step::new("add", &[0, 0]),
    ];
    let messages = [
        "an element is lost",
        "node 1 differs:\ncrash()\n\n  left: [1]",
        "",
    ];

    for message in messages {
        for length in 0..=steps.len() {
            let failure = Failure {
                steps: steps[..length].to_vec(),
                message: message.to_owned(),
                // One of the failures is flaky, which must not change how its text is read.
                flaky: length == 2,
            };
            let text = failure.to_string();
            check_eq(
                &format!("`parse` of the text {text:?}"),
                parse(&text, &actions),
                Ok(failure.steps),
                "The text of a `Failure` must have one step on each line. Each line of the message \
                 must start with `#`, so that `parse` skips it. (1.7)",
            );

            let has_message = message.lines().all(|line| text.contains(line.trim()));
            let expected = format!("a text with the message {message:?} (1.7)");
            check(has_message, "the text of a failure", &text, &expected);
        }
    }
}

fn a_long_failure_is_printed_in_full() {
    let actions = [Action::new("Réseau.cut-2", &[u64::MAX; 5])];
    let steps = (0..MANY as u64).map(|number| Step::new(actions[0].name, &[number / 2; 5]));
    let failure = Failure {
        steps: steps.collect(),
        message: "lost\n".repeat(MANY),
        flaky: false,
    };
    let text = failure.to_string();

    let rule = "The text of a `Failure` must contain all of its steps and its whole message, \
                however long they are. (1.7)";
    check_items(
        "`parse` of the text of a long failure",
        &parse(&text, &actions).unwrap_or_default(),
        &failure.steps,
        rule,
    );
    check_eq(
        "the number of message lines in the text of a long failure",
        text.matches("lost").count(),
        MANY,
        rule,
    );
}
