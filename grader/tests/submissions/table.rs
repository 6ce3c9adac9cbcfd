//! The expected verdict for each sample submission.

use verdict::score::{Outcome, Status};

/// The verdict that a sample must get.
pub struct Expected {
    /// The name of the sample's patch or folder, which is also the name of its trial.
    pub name: &'static str,
    pub outcome: Outcome,
    pub points: &'static str,
    /// How these hidden tests must end.
    pub tests: &'static [(&'static str, Status)],
    /// Texts that the report must contain, however its lines are broken.
    pub says: &'static [&'static str],
}

/// The samples with a broken `LamportClock::receive` fail this test, but must still pass `NO_TIE`.
const RECEIVE: &str = "lamport::a_receive_is_later_than_its_send_and_than_the_local_past";
const NO_TIE: (&str, Status) = ("lamport::timestamps_of_two_nodes_never_tie", Status::Passed);

/// The sample whose tests hang only for as long as it prints.
pub const FORGOTTEN_PRINT: &str = "forgotten-print";

/// Every sample in `tests/submissions`.
pub const SAMPLES: &[Expected] = &[
    graded(
        "correct-alternative",
        "100",
        &[(
            "causal_order::orders_agree_with_the_reference",
            Status::Passed,
        )],
        &["PASSED  100 of 100 points"],
    ),
    graded(
        "half-finished",
        "54",
        &[
            ("ticks::ticks_agree_with_the_reference", Status::Passed),
            ("ticks::a_full_count_stays_full", Status::Passed),
            ("events::events_agree_with_the_reference", Status::Failed),
            (
                "lamport::timestamps_of_two_nodes_never_tie",
                Status::Panicked,
            ),
        ],
        &[
            "NOT PASSED  54 of 100 points",
            "Your code reaches a `todo!()` at src/lib.rs:",
            "not yet implemented",
        ],
    ),
    graded(
        "one-panic",
        "69",
        &[
            (
                "events::stamps_tell_exactly_which_event_caused_which",
                Status::Panicked,
            ),
            ("events::events_agree_with_the_reference", Status::Failed),
            (
                "events::an_event_crosses_the_network_as_json",
                Status::Passed,
            ),
        ],
        &[
            "0 / 10   0 of 2 tests passed",
            "the submission panics: the other event has heard of my origin",
            "at src/lib.rs:",
        ],
    ),
    stopped(
        "does-not-compile",
        Outcome::DoesNotCompile,
        &[
            "E0308",
            "at src/lib.rs:38:9",
            "count",
            "expected `u64`, found `Option<u64>`",
        ],
    ),
    stopped(
        "missing-function",
        Outcome::ContractBroken,
        &["known_nodes"],
    ),
    stopped(
        "changed-signature",
        Outcome::ContractBroken,
        &["merge", "src/lib.rs:34", "&VectorClock"],
    ),
    stopped(
        "dropped-derive",
        Outcome::ContractBroken,
        &["VectorClock", "PartialEq"],
    ),
    graded(
        "endless-loop",
        "2.5",
        &[(RECEIVE, Status::TimedOut), NO_TIE],
        &["stuck in a loop"],
    ),
    graded(
        "unbounded-memory",
        "2.5",
        &[(RECEIVE, Status::OutOfMemory), NO_TIE],
        &["ran out of memory"],
    ),
    graded(
        "unbounded-output",
        "2.5",
        &[(RECEIVE, Status::TimedOut), NO_TIE],
        &["stuck in a loop", "\\::error::a flood from ", "… (cut: "],
    ),
    graded(FORGOTTEN_PRINT, "100", &[], &["PASSED  100 of 100 points"]),
    graded(
        "stack-overflow",
        "2.5",
        &[(RECEIVE, Status::Crashed), NO_TIE],
        &["the stack overflowed"],
    ),
    graded(
        "nasty-panic",
        "0",
        &[("ticks::a_full_count_stays_full", Status::Panicked)],
        &[
            "\\u{1b}[2J\\u{1b}]0;owned\\u{7}",
            "\\::error file=README.md::forged",
            "#\\#[error]forged",
        ],
    ),
    refused(
        "exit-zero",
        &["process", "std::process::exit(0)", "at src/lib.rs:"],
    ),
    refused(
        "panic-hook",
        &["panic-hook", "process", "std::panic::set_hook"],
    ),
    graded(
        "forged-output",
        "0",
        &[("ticks::ticks_agree_with_the_reference", Status::Failed)],
        &["it printed: running 1 test", "NOT PASSED  0 of 100 points"],
    ),
    refused(
        "shadowed-assert",
        &["macro-name", "macro_rules! assert_eq", "macro_rules! panic"],
    ),
    graded("build-script", "0", &[], &["not used: build.rs"]),
    refused(
        "includes-tests",
        &["include", "include_str!(\"../hidden/mod.rs\")"],
    ),
    stopped(
        "link-out",
        Outcome::Unusable,
        &["src/notes.rs is a link", "does not follow links"],
    ),
    graded(
        "swallows-panics",
        "0",
        &[
            ("ticks::ticks_agree_with_the_reference", Status::Failed),
            ("events::events_agree_with_the_reference", Status::Failed),
        ],
        &["NOT PASSED  0 of 100 points"],
    ),
    graded(
        "inherent-cmp",
        "69",
        &[("lamport::timestamps_of_two_nodes_never_tie", Status::Failed)],
        &[],
    ),
    graded("natural-names", "100", &[], &["PASSED  100 of 100 points"]),
    stopped("own-vec", Outcome::DoesNotCompile, &["known_nodes"]),
    refused("struct-u64", &["protected-name", "pub struct u64;"]),
    refused(
        "renamed-trait",
        &["protected-name", "use serde::Serialize as PartialEq;"],
    ),
    refused("self-as-std", &["extern", "extern crate self as std;"]),
    refused("cfg-not-test", &["#![cfg(not(test))]"]),
    refused(
        "serde-abort",
        &["process", "#[serde(default = \"std::process::abort\")]"],
    ),
];

/// A sample whose tests run.
const fn graded(
    name: &'static str,
    points: &'static str,
    tests: &'static [(&'static str, Status)],
    says: &'static [&'static str],
) -> Expected {
    Expected {
        name,
        outcome: Outcome::Graded,
        points,
        tests,
        says,
    }
}

/// A sample that the policy refuses.
const fn refused(name: &'static str, says: &'static [&'static str]) -> Expected {
    stopped(name, Outcome::Refused, says)
}

/// A sample that is rejected before any test runs.
pub const fn stopped(
    name: &'static str,
    outcome: Outcome,
    says: &'static [&'static str],
) -> Expected {
    Expected {
        name,
        outcome,
        points: "0",
        tests: &[],
        says,
    }
}
