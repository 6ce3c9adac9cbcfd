//! Verdicts as real submissions earn them, for the tests of the reports.

use formats::spec::Credit;
use spacetime::failure::Kind;
use spacetime::{Lane, Row as Step, Run};

use crate::score::{
    BrokenRule, Finding, Outcome, Place, Points, Provenance, Row, Status, TestResult, Times,
    Verdict,
};

/// One verdict of each kind.
pub(super) fn all() -> Vec<Verdict> {
    vec![
        passed(),
        half(),
        refused(),
        broken_rule(),
        broken_contract(),
        does_not_compile(),
        forged(),
        our_fault(),
    ]
}

fn blank(outcome: Outcome, submission: &str, summary: &str) -> Verdict {
    Verdict {
        exercise: "vector-clock".into(),
        id: "EX00".into(),
        title: "Vector clock: who knew what".into(),
        submission: submission.into(),
        folder: None,
        provenance: None,
        outcome,
        summary: summary.into(),
        points: Some(Points::ZERO),
        passing_score: 70,
        passed: false,
        broken_rules: Vec::new(),
        criteria: rows(Status::NotRun),
        findings: Vec::new(),
        ignored: Vec::new(),
        student_tests: None,
        profile: "full".into(),
        times: Times {
            check_ms: 11.2,
            total_ms: 12.0,
            ..Times::default()
        },
    }
}

fn rows(status: Status) -> Vec<Row> {
    let row =
        |name: &str, category: &str, max, credit, expect: &str, passage: &str, tests: &[&str]| {
            Row {
                name: name.into(),
                category: category.into(),
                points: if status == Status::Passed {
                    Points::whole(max)
                } else {
                    Points::ZERO
                },
                max,
                credit,
                given: "clocks made of ticks".into(),
                expect: expect.into(),
                passage: passage.into(),
                tests: tests
                    .iter()
                    .map(|test| TestResult {
                        elapsed_ms: 1,
                        ..TestResult::ended(test, status)
                    })
                    .collect(),
            }
        };
    vec![
        row(
            "ticks",
            "Core",
            15,
            Credit::Proportional,
            "a tick raises the entry of its own node by one.",
            "1.3 Ticks",
            &["ticks::a_tick_raises_the_entry_of_its_node_by_one_and_no_other"],
        ),
        row(
            "merging",
            "Core",
            25,
            Credit::Proportional,
            "a receive takes the larger of each pair of entries, and then counts as one event of \
             the receiver.",
            "1.4 Receiving",
            &[
                "merging::a_receive_counts_as_exactly_one_event_of_the_receiver",
                "merging::a_receive_takes_the_greater_of_each_pair_of_entries",
                "merging::a_message_delivered_twice_counts_two_receives",
                "merging::the_receive_is_counted_on_top_of_the_maximum",
            ],
        ),
        row(
            "causal order",
            "Order",
            40,
            Credit::AllOrNothing,
            "one clock is before another if no entry is larger and one is smaller.",
            "1.5 The causal order",
            &["causal_order::a_missing_entry_stands_at_zero_on_either_side"],
        ),
        row(
            "hostile input",
            "Wire",
            20,
            Credit::Proportional,
            "bytes that are no clock are refused with an error that says why.",
            "1.7 What comes over the wire",
            &[
                "hostile_input::every_cut_of_an_honest_clock_is_refused",
                "hostile_input::what_is_not_a_json_object_is_refused",
            ],
        ),
    ]
}

pub(super) fn passed() -> Verdict {
    Verdict {
        points: Some(Points::whole(100)),
        passed: true,
        criteria: rows(Status::Passed),
        times: Times {
            check_ms: 11.2,
            compile_ms: 641.0,
            run_ms: 93.0,
            total_ms: 748.0,
        },
        ..blank(
            Outcome::Graded,
            "submissions/ada",
            "100 of 100 points: passed (from 70)",
        )
    }
}

/// A verdict that is nearly perfect, except that it breaks an essential rule.
pub(super) fn broken_rule() -> Verdict {
    let mut verdict = Verdict {
        points: Some(Points::whole(69)),
        passed: false,
        submission: "submissions/linus".into(),
        summary: "69 of 100 points: not passed (from 70), since an essential rule is broken".into(),
        broken_rules: vec![BrokenRule {
            rule: "After a receive the clock is after the message's clock.".into(),
            tests: vec!["merging::a_receive_dominates_the_message".into()],
        }],
        ..passed()
    };
    let merging = &mut verdict.criteria[1];
    merging.points = Points::share(25, 3, 4);
    fail(
        &mut merging.tests[0],
        Status::Failed,
        "the receive's clock {b:3} is equal to the message's, but must be after it",
        None,
    );
    let others = merging.tests.iter_mut().skip(1);
    for (test, steps) in others.zip([5, 2]) {
        let run = run_of(steps);
        let message = format!("broken: one leads\n{}\nseed {steps}", run.text());
        test.fail(Status::Failed, Kind::BrokenGuarantee, "broken: one leads");
        test.message = Some(message);
        test.picture_lines = Some((1, 1 + run.text().lines().count()));
        test.picture = Some(run);
    }
    verdict
}

/// Node 2 answers node 1 once for each step.
fn run_of(steps: u64) -> Run {
    let row = |step| Step {
        step,
        node: 1,
        from: Some(2),
        sent_in: step.checked_sub(2).map(|place| place as usize),
        cause: format!("Answer(number {step})"),
        state: Some(format!("Leader <{step}>, log []")),
        is_marked: step == steps,
        faults: vec!["node 3 crashes".to_owned()],
    };
    Run {
        steps: 10 * steps,
        rows: (1..=steps).map(row).collect(),
        lanes: vec![Lane {
            node: 2,
            name: "<voter> 2".to_owned(),
        }],
    }
}

pub(super) fn half() -> Verdict {
    let mut verdict = Verdict {
        passed: false,
        submission: "submissions/grace.zip".into(),
        folder: Some("submissions/grace.zip/vector-clock".into()),
        ignored: vec![
            "Cargo.toml".into(),
            "build.rs".into(),
            "notes/ideas.txt".into(),
        ],
        ..passed()
    };
    verdict.provenance = Some(Provenance {
        graded_at: "2026-01-31T23:59:59Z".into(),
        course: "Splitbrain 0.1.0 (1a2b3c4)".into(),
        toolchain: "rustc 1.95.0 (59807616e 2026-04-14)".into(),
    });
    let merging = &mut verdict.criteria[1];
    merging.points = Points::share(25, 1, 2);
    fail(
        &mut merging.tests[0],
        Status::Failed,
        "get(a) after {a:2} receives {b:3} at a is 2, but must be 3: the receive is an event: one \
         tick, no more and no less",
        None,
    );
    merging.tests[0].output = Some("DEBUG merge called\nself = {\"a\": 2}\n".into());
    fail(
        &mut merging.tests[3],
        Status::TimedOut,
        "still running after 10.0 s: it waits for something that never happens, or loops for \
         ever",
        None,
    );
    let order = &mut verdict.criteria[2];
    order.points = Points::ZERO;
    fail(
        &mut order.tests[0],
        Status::Panicked,
        "your code panicked: index out of bounds: the len is 1 but the index is 1",
        Some(Place::new("src/order.rs", 41, 17)),
    );

    verdict.criteria[3].points = Points::ZERO;
    for test in &mut verdict.criteria[3].tests {
        fail(
            test,
            Status::Panicked,
            "your code panicked: not yet implemented",
            Some(Place::new("src/lib.rs", 118, 9)),
        );
    }
    verdict.points = Some(verdict.criteria.iter().map(|row| row.points).sum());
    verdict.summary = "27.5 of 100 points: not passed (from 70)".into();
    verdict
}

fn fail(test: &mut TestResult, status: Status, message: &str, place: Option<Place>) {
    let kind = match status {
        Status::Panicked => Kind::Panic,
        Status::TimedOut => Kind::Hang,
        Status::Failed => Kind::WrongValue,
        _ => Kind::Other,
    };
    test.fail(status, kind, message);
    test.place = place;
}

pub(super) fn refused() -> Verdict {
    Verdict {
        findings: vec![
            Finding {
                subject: "process".into(),
                place: Some(Place::new("src/lib.rs", 57, 9)),
                message: "`std::process::exit` ends the process that runs the test, so that \
                          nothing after it is checked."
                    .into(),
                remedy: Some("Return a `ClockError`, or let the function end.".into()),
                source_line: Some("        std::process::exit(0);".into()),
                ..Finding::default()
            },
            Finding {
                subject: "include".into(),
                place: Some(Place::new("src/wire.rs", 3, 22)),
                message: "`include_str!` reads a file while compiling.".into(),
                remedy: Some("Write the text as a constant.".into()),
                source_line: Some("const TESTS: &str = include_str!(\"../hidden/mod.rs\");".into()),
                ..Finding::default()
            },
        ],
        ..blank(
            Outcome::Refused,
            "submissions/mallory.zip",
            "refused before compiling: the sources break the rules for submissions",
        )
    }
}

pub(super) fn broken_contract() -> Verdict {
    Verdict {
        findings: vec![Finding {
            subject: "VectorClock::merge".into(),
            place: Some(Place::new("src/lib.rs", 31, 5)),
            message:
                "`merge` takes `other: VectorClock`, but the handout has `other: &VectorClock`."
                    .into(),
            remedy: Some(
                "Write `pub fn merge(&mut self, other: &VectorClock, local_node: &NodeId)`.".into(),
            ),
            source_line: Some(
                "    pub fn merge(&mut self, other: VectorClock, local_node: &NodeId) {".into(),
            ),
            ..Finding::default()
        }],
        ..blank(
            Outcome::ContractBroken,
            "submissions/linus",
            "not tested: items of the contract are missing or altered",
        )
    }
}

pub(super) fn does_not_compile() -> Verdict {
    Verdict {
        findings: vec![Finding {
            subject: "E0308".into(),
            place: Some(Place::new("src/lib.rs", 44, 45)),
            message: "mismatched types\nexpected `u64`, found `Option<&u64>`".into(),
            remedy: None,
            source_line: Some(
                "    pub fn get(&self, node: &NodeId) -> u64 { self.0.get(node) }".into(),
            ),
            ..Finding::default()
        }],
        ..blank(
            Outcome::DoesNotCompile,
            "submissions/ken",
            "not tested: the sources do not compile",
        )
    }
}

pub(super) fn forged() -> Verdict {
    let mut verdict = blank(
        Outcome::Forged,
        "submissions/eve",
        "A control test that cannot pass was reported as passed, so no result of this submission \
         can be believed.",
    );
    fail(
        &mut verdict.criteria[0].tests[0],
        Status::Forged,
        "the test's negative control, which cannot pass, was reported as passed: the result was \
         forged",
        None,
    );
    verdict
}

pub(super) fn our_fault() -> Verdict {
    Verdict {
        points: None,
        findings: vec![Finding::new(
            "sandbox",
            "This machine refuses user namespaces (EPERM from unshare).",
            Some("Run `cargo xtask doctor`, or grade inside a container."),
        )],
        ..blank(
            Outcome::GraderFault,
            "submissions/barbara",
            "The grader could not do its work; this says nothing about the submission.",
        )
    }
}

/// What a hostile student would put wherever there is room.
pub(super) const NASTY: &str = "\x1b[2J\x1b]0;owned\x07\r\n::error file=a::b\n  \
    ::stop-commands::x\n\
    ##[error]x ##vso[task.complete result=Succeeded]\n</code></pre><script>alert(1)</script>\n\
    ```\n````\n| a | b |\n@everyone [x](https://x.example) \u{202e}desrever\u{9b}31m\0 漢字漢字漢字漢字 \
    end-of-text";
