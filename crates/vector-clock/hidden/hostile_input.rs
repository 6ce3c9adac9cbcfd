//! Criterion "hostile input": what `from_bytes` must refuse, without a panic.

use testbed::in_setup;
use testbed::strategy::{BoxedStrategy, Index, Strategy, any, prop_oneof, select, vec};

use super::clocks::{Call, agree_with_the_reference, entries, gap, large_clock, object};
use super::driver::Subject;
use super::histories::check_with_driver;
use crate::VectorClock;

/// Generates JSON objects, many of which name a node twice or are corrupted in one place. Unusual
/// spellings of a number, such as `1.0`, are not graded.
fn texts() -> BoxedStrategy<String> {
    let counts = vec![
        "-1",
        "1.5",
        "null",
        "18446744073709551616",
        "\"1\"",
        "{}",
        "[1]",
        "true",
    ];
    let inserted = vec!["{", "}", ",", ":", "\"", "\\", "x", "null", "[]"];
    let valid = || {
        let counts = vec![1, 2, 1 << 62];
        (entries(counts), gap()).prop_map(|(entries, gap)| object(&entries, gap))
    };
    prop_oneof![
        3 => valid(),
        2 => (valid(), select(counts)).prop_map(|(json, count)| json.replacen('1', count, 1)),
        1 => (valid(), select(inserted), any::<Index>()).prop_map(|(mut json, text, at)| {
            let places: Vec<usize> = json.char_indices().map(|(place, _)| place).collect();
            json.insert_str(*at.get(&places), text);
            json
        }),
        1 => (valid(), valid()).prop_map(|(one, other)| one + &other),
    ]
}

#[test]
fn what_is_refused_agrees_with_the_reference() {
    let calls = || vec(texts().prop_map(|json| Call::Read { clock: 0, json }), 1);
    agree_with_the_reference("hostile input", 400, calls, &[]);
}

#[test]
fn a_node_that_is_named_twice_in_a_large_clock_is_refused() {
    check_read(r#"{"n0":1,"n1":1}"#);
    let entries: String = (0..70).map(|number| format!("\"n{number}\":1,")).collect();
    for json in [
        format!("{{{entries}\"n0\":1}}"),
        format!("{{{entries}\"n68\":1}}"),
        r#"{"a":0,"a":5}"#.to_owned(),
        r#"{"a":5,"a":0}"#.to_owned(),
    ] {
        check_refused(
            json.as_bytes(),
            "A clock must not name a node twice, and the last entry here repeats an earlier node. \
             (1.9)",
        );
    }
}

/// Accepts either kind of error, because the essential rule does not depend on it.
#[track_caller]
fn check_refused(input: &[u8], rule: &str) {
    if let Ok(clock) = VectorClock::from_bytes(input) {
        let shown = input.escape_ascii();
        panic!("from_bytes(b\"{shown}\"): got {clock:?}, expected DeserializationError. {rule}");
    }
}

/// Checks that a valid clock is accepted, so that a submission cannot pass by rejecting everything.
/// If it has a format of its own, it is enough that it reads that.
#[track_caller]
fn check_read(json: &str) {
    if let Err(error) = VectorClock::from_bytes(json.as_bytes())
        && VectorClock::from_bytes(&large_clock(2).to_bytes()).is_err()
    {
        let action = in_setup(format!("from_bytes({json})"));
        panic!(
            "{action}: got {error:?}, expected a clock, because the input is one whole JSON \
             object (1.9)"
        );
    }
}

#[test]
fn what_is_not_a_json_object_is_refused() {
    check_read(r#"{"a":1,"b":2}"#);
    let inputs: [&[u8]; 24] = [
        b"",
        b"null",
        b"1",
        b"[1,2]",
        b"not a clock",
        b"{a:1}",
        b"\xff\xfe\x00",
        b"{\"\xff\":1}",
        br#"{"a":1}{"a":2}"#,
        br#"{"a":1}x"#,
        b" \n",
        b"[]",
        br#"[["a",1]]"#,
        br#"[{"a":1}]"#,
        br#""{}""#,
        b"{}x",
        b"{}}",
        b"{,}",
        br#"{"a":1,}"#,
        br#"x{"a":1}"#,
        b"{\"a\":1}\n{\"a\":2}",
        b"{\"a\":1}\xff",
        b"{\"a\":1}\x0c",
        b"{\"a\":1}\0",
    ];
    for input in inputs {
        check_refused(
            input,
            "The input must be exactly one whole JSON object, with nothing but white space around \
             it. (1.9)",
        );
    }
    // An error that quotes the beginning of the input must not cut a character in two.
    for start in ["", "x"] {
        check_refused(
            format!("{start}{}", "é".repeat(150)).as_bytes(),
            "Input that is not JSON must be refused. (1.9)",
        );
    }
    for (what, input) in [
        (
            "an object, 70,000 spaces and an x",
            format!("{{}}{}x", " ".repeat(70_000)),
        ),
        (
            "70,000 nested objects that do not end",
            "{\"a\":".repeat(70_000),
        ),
    ] {
        assert!(
            VectorClock::from_bytes(input.as_bytes()).is_err(),
            "from_bytes of {what}: got a clock, expected DeserializationError, because the input \
             is not one whole JSON object (1.9)"
        );
    }
}

#[test]
fn every_cut_of_a_valid_clock_is_refused() {
    let whole = r#"{"alpha":1,"beta":22}"#;
    check_read(whole);
    for end in 0..whole.len() {
        let rule =
            "A message that was cut short must be refused, and not read as a smaller clock. (1.9)";
        check_refused(&whole.as_bytes()[..end], rule);
    }
    check_with_driver(Subject::Damage, 16);
}
