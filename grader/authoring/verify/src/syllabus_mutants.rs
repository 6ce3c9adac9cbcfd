//! Holds a syllabus version to the mutants of its full exercise: each must pass in both or fail in
//! both, unless `syllabus.json` excuses it.
//!
//! `verify --update` records which tests each mutant fails, and `verify` grades that record with
//! the current spec. A version without a record is not checked.

use std::collections::BTreeMap;

use builds::report::{Check, ExerciseReport};
use builds::under_test::{ExerciseUnderTest, Options, for_each_mutant};
use course::{Course, Exercise};
use mutation::mutant::{self, Cost, Mutant};
use serde::{Deserialize, Serialize};
use verdict::grade::HIDDEN;

use super::costs::points_left;
use super::digest::current_digest;

const FILE: &str = "mutants/syllabus-failures.json";

#[derive(Default, Serialize, Deserialize)]
struct Record {
    /// A digest of the reference and the version's tests, without their comments.
    made_from: String,
    /// The tests that each mutant fails, by the mutant's name.
    failures: BTreeMap<String, Vec<String>>,
}

impl Record {
    /// Returns the record if it covers today's code and all of the `mutants`.
    fn read_current(exercise: &Exercise, mutants: &[Mutant]) -> Option<Self> {
        let text = formats::text::read(&exercise.folder.join(FILE)).ok()?;
        let record: Self = serde_json::from_str(&text).ok()?;
        let is_complete = mutants
            .iter()
            .all(|it| record.failures.contains_key(&it.name));
        (is_complete && record.made_from == current_digest(exercise)?).then_some(record)
    }
}

/// Returns the mutants. The checks of the full exercise report faulty files.
fn mutants_of(exercise: &Exercise) -> Vec<Mutant> {
    mutant::load_folder(&exercise.folder.join("mutants")).0
}

pub(super) fn is_measured(exercise: &Exercise) -> bool {
    Record::read_current(exercise, &mutants_of(exercise)).is_some()
}

/// Runs all tests of the version on every mutant, and writes the record. The `course` must have
/// the syllabus version of `name`.
pub(super) fn measure(course: &Course, name: &str, options: &Options) -> Result<(), String> {
    let mut report = ExerciseReport::new(name);
    let Some(mut exercise) = ExerciseUnderTest::open(course, name, options, &mut report) else {
        let breaches = report.breaches.into_iter().map(|it| it.message);
        return Err(breaches.chain(report.fault).collect::<Vec<_>>().join("\n"));
    };
    exercise.load_all_mutants().map_err(|it| it.to_string())?;

    let mut failures = BTreeMap::new();
    let suites = [(HIDDEN, &exercise.kit.hidden)];
    let errors = for_each_mutant(&exercise, &suites, |runnable, mutant| {
        let results = runnable.run_in_parallel(&runnable.cases(|_| true))?;
        let failed = results.into_iter().filter(|it| !it.passed());
        failures.insert(mutant.name.clone(), failed.map(|it| it.name).collect());
        Ok(())
    });
    if !errors.is_empty() {
        return Err(errors.join("\n"));
    }

    let exercise = &exercise.kit.exercise;
    let record = Record {
        made_from: current_digest(exercise).unwrap_or_default(),
        failures,
    };
    let text = serde_json::to_string_pretty(&record).expect("it has only strings") + "\n";
    std::fs::write(exercise.folder.join(FILE), text).map_err(|error| format!("{FILE}: {error}"))
}

/// Checks the record of `exercise`, whose spec excuses some mutants, each group under its reason.
pub(super) fn check(
    exercise: &Exercise,
    excused: &BTreeMap<String, Vec<String>>,
    report: &mut ExerciseReport,
) {
    if !exercise.folder.join(FILE).exists() {
        return;
    }
    let mutants = mutants_of(exercise);
    let Some(record) = Record::read_current(exercise, &mutants) else {
        let message = format!(
            "is outdated; run `cargo xtask verify {} --update`",
            exercise.name
        );
        return report.breach(Check::Costs, FILE, message);
    };
    let excused: Vec<&String> = excused.values().flatten().collect();
    for name in excused
        .iter()
        .filter(|name| mutants.iter().all(|it| it.name != ***name))
    {
        let message = format!("excuses `{name}`, which is not a mutant; remove it");
        report.breach(Check::Costs, "syllabus.json", message);
    }

    for mutant in &mutants {
        let failed = &record.failures[&mutant.name];
        let fails_here = !points_left(&exercise.spec, failed).reaches(exercise.spec.passing_score);
        let fails_there = mutant.costs == Some(Cost::Fails);
        let is_public = failed.iter().any(|test| test.starts_with("public::"));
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
            (_, true, _) if !is_public => {
                "fails this version, but passes `check`; add a public test that rejects it"
            }
            _ => continue,
        };
        let tests = match failed.join("`, `") {
            tests if tests.is_empty() => "It fails no test".to_owned(),
            tests => format!("It fails `{tests}`"),
        };
        let culprit = format!("mutants/{}.patch", mutant.name);
        report.breach(Check::Costs, &culprit, format!("{problem}. {tests}"));
    }
}
