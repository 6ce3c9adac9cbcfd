//! A deterministic class for the page's tests, with a wide range of outcomes.

use classroom::Totals;
use classroom::explanation::Line;
use classroom::frequent_mistakes::Mistakes;
use classroom::page::{
    Criterion, Exercise, HandIn, Overview, REPORT_HEADING, Scale, Student, Test,
};
use formats::spec::Credit;
use verdict::report::html::details;
use verdict::score::{Outcome, Place, Points, Row, Status, TestResult, Times, Verdict};

/// A name that attempts HTML injection.
pub const HOSTILE: &str = "<script>alert(1)</script>";

const FIRST: [&str; 10] = [
    "Zoë", "Bao", "Chidi", "Dana", "Émile", "Farah", "Gün", "Hana", "Iker", "Jōji",
];
const LAST: [&str; 10] = [
    "Abara", "Brandt", "Costa", "Díaz", "Eriksen", "Fofana", "García", "Horvat", "Ivanova",
    "Jensen",
];
const TITLES: [&str; 4] = [
    "Vector clock: a causal ordering engine",
    "Consistent hash: elastic partitioning",
    "Raft core: a minimal consensus",
    "Gossip mesh: membership by rumour",
];
const CRITERIA: [(&str, u32); 8] = [
    ("ticks", 12),
    ("merging", 18),
    ("causal order", 24),
    ("events", 10),
    ("wire format", 10),
    ("zero entries", 8),
    ("hostile input", 8),
    ("Lamport clocks", 10),
];
/// Tests in each criterion.
const TESTS: usize = 5;

pub fn class(students: usize, exercises: usize) -> Overview {
    let names = (0..students).map(|at| match at {
        7 => HOSTILE.to_owned(),
        _ => format!("{} {}", FIRST[at % 10], LAST[(at / 10 + at) % 10]),
    });
    let students: Vec<Student> = names
        .enumerate()
        .map(|(at, name)| Student {
            key: format!("{:05}", 41_000 + at * 37),
            ids: Vec::new(),
            name,
        })
        .collect();
    Overview {
        similar: Vec::new(),
        to_review: Vec::new(),
        title: "Distributed systems, winter 2026".into(),
        made_at: Some("23 December 2026, 16:00".into()),
        exercises: (0..exercises).map(|at| exercise(at, &students)).collect(),
        students,
        without_names: false,
    }
}

fn exercise(number: usize, students: &[Student]) -> Exercise {
    let verdicts: Vec<(usize, Verdict)> = (0..students.len())
        .filter(|student| !(student * 7 + number).is_multiple_of(23))
        .map(|student| (student, verdict(student, number)))
        .collect();
    let graded: Vec<&Verdict> = verdicts
        .iter()
        .map(|(_, verdict)| verdict)
        .filter(|verdict| verdict.outcome == Outcome::Graded)
        .collect();
    let rows = |at: usize| graded.iter().map(move |verdict| &verdict.criteria[at]);
    let criteria = CRITERIA.iter().enumerate();
    let criteria = criteria.map(|(at, (name, maximum))| Criterion {
        name: (*name).into(),
        maximum: f64::from(*maximum),
        average: rows(at).map(|row| f64::from(row.points)).sum::<f64>() / graded.len() as f64,
        full: rows(at).filter(|row| row.points.reaches(row.max)).count(),
        graded: graded.len(),
    });
    let tests = (0..CRITERIA.len() * TESTS).map(|at| {
        let results = rows(at / TESTS).map(|row| &row.tests[at % TESTS]);
        Test {
            name: test_name(at / TESTS, at % TESTS),
            criterion: CRITERIA[at / TESTS].0.into(),
            passed: results.filter(|test| test.status == Status::Passed).count(),
            ran: graded.len(),
        }
    });
    Exercise {
        id: format!("EX{number:02}"),
        title: TITLES[number % TITLES.len()].into(),
        scale: Scale {
            maximum: 100.0,
            passing: 70.0,
        },
        graded_at: Some("22 December 2026, 03:12".into()),
        totals: Totals {
            graded: verdicts.len(),
            passed: graded.iter().filter(|verdict| verdict.passed).count(),
            ..Totals::default()
        },
        mistakes: Mistakes::default(),
        criteria: criteria.collect(),
        tests: tests.collect(),
        hand_ins: verdicts
            .iter()
            .map(|(student, verdict)| hand_in(*student, &students[*student], verdict))
            .collect(),
    }
}

fn hand_in(at: usize, student: &Student, verdict: &Verdict) -> HandIn {
    let corrected = at % 61 == 5;
    let points = verdict.points.map(f64::from);
    HandIn {
        student: student.key.clone(),
        points: points.map(|points| {
            if corrected {
                (points + 5.0).min(100.0)
            } else {
                points
            }
        }),
        passed: verdict.passed,
        is_open: points.is_none(),
        is_late: at % 17 == 3,
        is_corrected: corrected,
        remark: None,
        calculation: vec![Line {
            label: "Tests".into(),
            text: verdict.summary.clone(),
            ..Line::default()
        }],
        seconds: Some(verdict.times.total_ms / 1_000.0),
        report: details(verdict, REPORT_HEADING),
    }
}

/// Returns a pseudo-random number below 100.
fn draw(student: usize, number: usize, more: usize) -> usize {
    let mixed = (student * 2_654_435_761 + number * 40_503 + more * 69_069 + 12_345) % 1_000_003;
    mixed * 31 % 100
}

fn verdict(student: usize, number: usize) -> Verdict {
    let outcome = match draw(student, number, 999) {
        0 => Outcome::GraderFault,
        1 => Outcome::Forged,
        2 => Outcome::Unusable,
        3..6 => Outcome::DoesNotCompile,
        6 => Outcome::ContractBroken,
        _ => Outcome::Graded,
    };
    // Roughly the percentage of tests that this student passes.
    let skill = 45 + draw(student, 0, 7) * 6 / 10;
    let criteria: Vec<Row> = (0..CRITERIA.len())
        .map(|at| {
            row(at, outcome, |test| {
                let hard = at * 2 + number % 3;
                draw(student, number, at * TESTS + test) < skill.saturating_sub(hard)
            })
        })
        .collect();
    let sum: Points = criteria.iter().map(|row| row.points).sum();
    let points = (outcome != Outcome::GraderFault).then_some(sum);
    Verdict {
        exercise: "vector-clock".into(),
        id: format!("EX{number:02}"),
        title: TITLES[number % TITLES.len()].into(),
        submission: format!("hand-ins/{student}"),
        folder: None,
        provenance: None,
        outcome,
        summary: "The sources could not be tested.".into(),
        points,
        passing_score: 70,
        passed: points.is_some_and(|points| points.reaches(70)),
        broken_rules: Vec::new(),
        criteria,
        findings: Vec::new(),
        ignored: vec!["Cargo.toml".into()],
        student_tests: None,
        profile: "full".into(),
        times: Times {
            check_ms: 20.0,
            compile_ms: 2_000.0,
            run_ms: 1_000.0,
            total_ms: 3_000.0 + draw(student, number, 3) as f64 * 40.0,
        },
    }
}

fn test_name(criterion: usize, test: usize) -> String {
    let file = CRITERIA[criterion].0.replace(' ', "_");
    format!("{file}::rule_{}_of_the_handout_holds_for_{file}", test + 1)
}

fn row(at: usize, outcome: Outcome, passes: impl Fn(usize) -> bool) -> Row {
    let (name, max) = CRITERIA[at];
    let tests: Vec<TestResult> = (0..TESTS)
        .map(|test| {
            let mut result = TestResult::not_run(&test_name(at, test));
            // Nobody passes the last test of all.
            let passed = passes(test) && (at, test) != (CRITERIA.len() - 1, TESTS - 1);
            match (outcome, passed) {
                (Outcome::Graded, true) => result.status = Status::Passed,
                (Outcome::Graded, false) => {
                    result.status = Status::Failed;
                    result.failure = Some(Default::default());
                    result.message = Some(format!(
                        "{{q:1, z:1, a:{test}}} against {{q:1, z:1, a:2}} is compare Equal, \
                         happened_before true, but must be compare Equal, happened_before false: \
                         before means that no count is greater, and at least one is smaller"
                    ));
                    result.place = Some(Place {
                        file: "src/lib.rs".into(),
                        line: 40 + test as u32,
                        column: 9,
                    });
                }
                _ => {}
            }
            result
        })
        .collect();
    let passed = tests
        .iter()
        .filter(|test| test.status == Status::Passed)
        .count();
    Row {
        name: name.into(),
        category: "Core".into(),
        points: Points::share(max, passed, TESTS),
        max,
        credit: Credit::Proportional,
        given: "two clocks".into(),
        expect: "Before means: no count is greater and at least one is smaller.".into(),
        passage: "1.5 Causal order".into(),
        tests,
    }
}
