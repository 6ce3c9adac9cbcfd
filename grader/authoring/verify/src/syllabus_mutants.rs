//! Holds a syllabus version to the mutants of its full exercise: each must pass in both or fail in
//! both, unless `syllabus.json` excuses it.
//!
//! A record says which tests each mutant fails, and `verify` grades it with the current spec.

use std::collections::BTreeMap;

use builds::report::{Check, ExerciseReport};
use builds::under_test::{ExerciseUnderTest, Options, Runnable, for_each_mutant};
use course::{Course, Exercise};
use mutation::mutant::{self, Cost, Mutant};
use serde::{Deserialize, Serialize};
use verdict::grade::HIDDEN;

use super::costs::points_left;

pub(super) const FILE: &str = "mutants/syllabus-failures.json";

/// How often a test must contradict the record. A race makes some mutants fail only by chance.
const ATTEMPTS: usize = 5;

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Record {
    /// The tests that each mutant fails, by the mutant's name.
    failures: BTreeMap<String, Vec<String>>,
}

impl Record {
    /// A file that is missing or damaged, for example by a merge conflict, counts as empty.
    fn read(exercise: &Exercise) -> Self {
        let text = formats::text::read(&exercise.folder.join(FILE)).unwrap_or_default();
        serde_json::from_str(&text).unwrap_or_default()
    }

    /// Returns the tests that a mutant fails, unless it is new or one of them no longer exists.
    fn failures_of(&self, mutant: &str, exercise: &Exercise) -> Option<&[String]> {
        let tests = exercise.spec.tests();
        let failed = self.failures.get(mutant)?;
        let exists = |test: &String| tests.contains(&test.as_str());
        failed.iter().all(exists).then_some(failed)
    }

    /// Describes each mutant that has another outcome in the `measured` record. Single tests are not
    /// compared, because some notice a mutant only by chance.
    fn changes_in(&self, measured: &Self, exercise: &Exercise) -> Vec<String> {
        let mut changes = Vec::new();
        for (mutant, failed) in &measured.failures {
            let before = self.failures_of(mutant, exercise).unwrap_or_default();
            let outcome = Outcome::of(failed, exercise);
            if outcome == Outcome::of(before, exercise) {
                continue;
            }
            let change = match outcome {
                Outcome::Passes => "passes this version",
                Outcome::Fails => "fails this version and `check`",
                Outcome::FailsOnlyWhenGraded => "fails this version, but passes `check`",
            };
            changes.push(format!("`{mutant}` now {change}. {}", describe(failed)));
        }
        changes
    }
}

/// What happens to a student who makes a mutant's mistake.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Passes,
    Fails,
    /// The grade is a failure, but no public test has warned of it.
    FailsOnlyWhenGraded,
}

impl Outcome {
    fn of(failed: &[String], exercise: &Exercise) -> Self {
        if points_left(&exercise.spec, failed).reaches(exercise.spec.passing_score) {
            Self::Passes
        } else if failed.iter().any(|test| test.starts_with("public::")) {
            Self::Fails
        } else {
            Self::FailsOnlyWhenGraded
        }
    }
}

/// Names the tests that a mutant has `failed`.
fn describe(failed: &[String]) -> String {
    match failed {
        [] => "It failed no test".to_owned(),
        _ => format!("It failed `{}`", failed.join("`, `")),
    }
}

/// Returns the mutants. The checks of the full exercise report faulty files.
fn mutants_of(exercise: &Exercise) -> Vec<Mutant> {
    mutant::load_folder(&exercise.folder.join("mutants")).0
}

/// Measures the mutants that the record lacks, or all if the `options` are thorough, and writes the
/// results. The `course` must have the syllabus version of the `exercise`.
pub(super) fn update(
    course: &Course,
    exercise: &Exercise,
    options: &Options,
) -> Result<(), String> {
    let recorded = Record::read(exercise);
    let measured = measure(course, exercise, &recorded, options)?;
    if measured == recorded {
        return Ok(());
    }
    let text = serde_json::to_string_pretty(&measured).expect("it has only strings") + "\n";
    std::fs::write(exercise.folder.join(FILE), text).map_err(|error| format!("{FILE}: {error}"))
}

/// Measures as [`update`] does, and describes each mutant whose outcome differs from the record's, if
/// the exercise has one.
pub(super) fn differences(
    course: &Course,
    exercise: &Exercise,
    options: &Options,
) -> Result<Vec<String>, String> {
    if !exercise.folder.join(FILE).exists() {
        return Ok(Vec::new());
    }
    let recorded = Record::read(exercise);
    let measured = measure(course, exercise, &recorded, options)?;
    Ok(recorded.changes_in(&measured, exercise))
}

fn measure(
    course: &Course,
    exercise: &Exercise,
    recorded: &Record,
    options: &Options,
) -> Result<Record, String> {
    let mut failures = BTreeMap::new();
    let mut wanted = Vec::new();
    for Mutant { name, .. } in mutants_of(exercise) {
        match recorded.failures_of(&name, exercise) {
            Some(failed) if !options.is_thorough => {
                failures.insert(name, failed.to_vec());
            }
            _ => wanted.push(name),
        }
    }
    if wanted.is_empty() {
        return Ok(Record { failures });
    }

    let name = &exercise.name;
    let mut report = ExerciseReport::new(name);
    let Some(mut under_test) = ExerciseUnderTest::open(course, name, options, &mut report) else {
        let breaches = report.breaches.into_iter().map(|it| it.message);
        return Err(breaches.chain(report.fault).collect::<Vec<_>>().join("\n"));
    };
    under_test
        .load_mutants(&wanted)
        .map_err(|it| it.to_string())?;
    let suites = [(HIDDEN, &under_test.kit.hidden)];
    let errors = for_each_mutant(&under_test, &suites, |runnable, mutant| {
        let expected = recorded.failures_of(&mutant.name, exercise);
        failures.insert(mutant.name.clone(), failed_tests(runnable, expected)?);
        Ok(())
    });
    if errors.is_empty() {
        Ok(Record { failures })
    } else {
        Err(errors.join("\n"))
    }
}

/// Runs all tests on a mutant, and repeats those that contradict the `expected` failures.
fn failed_tests(mutant: &Runnable<'_>, expected: Option<&[String]>) -> Result<Vec<String>, String> {
    let cases = mutant.cases(|_| true);
    let mut failed = Vec::new();
    for (case, mut result) in cases.iter().zip(mutant.run_in_parallel(&cases)?) {
        for _ in 1..ATTEMPTS {
            if expected.is_some_and(|it| it.contains(&result.name) == result.passed()) {
                result = mutant.run_case(case.clone())?;
            }
        }
        if !result.passed() {
            failed.push(result.name);
        }
    }
    Ok(failed)
}

/// Checks the record of `exercise`, whose spec excuses some mutants, each group under its reason.
pub(super) fn check(
    exercise: &Exercise,
    excused: &BTreeMap<String, Vec<String>>,
    report: &mut ExerciseReport,
) {
    let mutants = mutants_of(exercise);
    let record = Record::read(exercise);
    let excused: Vec<&String> = excused.values().flatten().collect();
    for name in excused
        .iter()
        .filter(|name| mutants.iter().all(|it| it.name != ***name))
    {
        let message = format!("excuses `{name}`, which is not a mutant; remove it");
        report.breach(Check::Versions, "syllabus.json", message);
    }

    for mutant in &mutants {
        let Some(failed) = record.failures_of(&mutant.name, exercise) else {
            let message = format!(
                "has no result for `{}`; run `cargo xtask verify {} --update`",
                mutant.name, exercise.name
            );
            report.breach(Check::Versions, FILE, message);
            continue;
        };
        let outcome = Outcome::of(failed, exercise);
        let fails_here = outcome != Outcome::Passes;
        let fails_there = mutant.costs == Some(Cost::Fails);
        let problem = match (fails_there, fails_here, excused.contains(&&mutant.name)) {
            (true, false, false) => {
                "fails the full exercise, but passes this version; let an essential test reject \
                 it, or give the reason under `excused` in syllabus.json"
            }
            (false, true, false) => {
                "passes the full exercise, but fails this version; an essential test must need \
                 only essential rules"
            }
            (true, true, true) | (false, false, true) => {
                "has the same verdict in both versions; remove it from `excused` in syllabus.json"
            }
            _ if outcome == Outcome::FailsOnlyWhenGraded => {
                "fails this version, but passes `check`; add a public test that rejects it"
            }
            _ => continue,
        };
        let tests = describe(failed);
        let culprit = format!("mutants/{}.patch", mutant.name);
        let message = format!("{problem}. {tests}, and `--thorough --update` measures it again");
        report.breach(Check::Versions, &culprit, message);
    }
}

#[cfg(test)]
mod tests {
    use course::Course;

    use super::Record;

    const PUBLIC: &str = "public::guarantees::a_lock_has_one_holder_at_a_time";
    const HIDDEN: &str = "histories::a_lock_has_one_holder_at_a_time";
    const OTHER: &str = "histories::guards_keep_to_their_own_leases";

    #[test]
    fn a_measurement_differs_only_if_a_mutant_has_another_outcome() {
        let name = "distributed-lock";
        let course = Course::find(env!("CARGO_MANIFEST_DIR").as_ref()).unwrap();
        let course = course.with_syllabus(&[name.to_owned()]).unwrap();
        let exercise = course.exercise(name).unwrap();
        let record = |tests: &[&str]| {
            let tests = tests.iter().map(ToString::to_string).collect();
            Record {
                failures: [("bug".to_owned(), tests)].into(),
            }
        };
        let changes = |before, now| record(before).changes_in(&record(now), &exercise);

        assert_eq!(changes(&[PUBLIC, OTHER], &[PUBLIC, HIDDEN]), [""; 0]);
        assert_eq!(
            changes(&[PUBLIC], &[]),
            ["`bug` now passes this version. It failed no test"]
        );
        assert_eq!(
            changes(&[], &[PUBLIC]),
            [format!(
                "`bug` now fails this version and `check`. It failed `{PUBLIC}`"
            )]
        );
        assert_eq!(
            changes(&[PUBLIC], &[HIDDEN]),
            [format!(
                "`bug` now fails this version, but passes `check`. It failed `{HIDDEN}`"
            )]
        );
    }
}
