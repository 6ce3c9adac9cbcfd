//! Reads and writes `mutants/costs.json`, which holds the cost that each mutant was measured to
//! have. Only a run of every hidden test shows that a mutant costs no more than it says. That takes
//! minutes, so `verify` compares the headers with this record instead.
//!
//! An exercise without the file, and a mutant that it does not list, are not checked.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use builds::report::{Check, ExerciseReport};
use builds::under_test::ExerciseUnderTest;
use course::Exercise;
use formats::spec::Spec;
use mutation::mutant::{self, Cost, Mutant};
use serde::{Deserialize, Serialize};
use verdict::grade::digest_of;

use super::costs::{fails_without_a_rule, names_test_of, points_left, quoted_rule};
use super::digest::{current_digest, digest};

pub(super) const FILE: &str = "mutants/costs.json";

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Record {
    /// A digest of the reference and the hidden tests, without their comments.
    made_from: String,
    /// A digest of the spec's points, which only `verify --update` compares. Older records lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    weights: Option<String>,
    /// The cost of each mutant, by name.
    costs: BTreeMap<String, Cost>,
}

impl Record {
    /// Returns `None` if the exercise has no such file. One that is empty or damaged, for example
    /// by a merge conflict, counts as outdated.
    fn read(exercise: &Exercise) -> Option<Self> {
        let path = exercise.folder.join(FILE);
        if !path.exists() {
            return None;
        }
        let text = formats::text::read(&path).unwrap_or_default();
        Some(serde_json::from_str(&text).unwrap_or_default())
    }
}

/// Checks that the record is up to date, and that no mutant in it understates its cost.
pub(super) fn check(exercise: &ExerciseUnderTest, report: &mut ExerciseReport) {
    let Some(record) = Record::read(&exercise.kit.exercise) else {
        return;
    };
    let remedy = format!("run `cargo xtask verify {} --update`", exercise.name());
    if record.made_from != digest(&exercise.sources, &exercise.kit.hidden) {
        let message =
            format!("has no measurements for the current reference and hidden tests; {remedy}");
        report.breach(Check::Costs, FILE, message);
        return;
    }
    for mutant in &exercise.mutants {
        if let Some(&measured) = record.costs.get(&mutant.name)
            && mutant.costs.is_none_or(|stated| stated < measured)
        {
            let word = measured.word();
            let message = if measured == Cost::Fails && mutant.breaks.is_none() {
                fails_without_a_rule(exercise.kit.spec(), &mutant.killed_by)
            } else {
                format!("should say `Costs: {word}`, as was measured; {remedy}")
            };
            report.breach(Check::Costs, &mutant.file, message);
        }
    }
}

/// Stores the `measured` costs if the exercise has a record, and returns whether it has changed. An
/// outdated record stays outdated unless all mutants were measured.
pub(super) fn update(exercise: &Exercise, measured: BTreeMap<String, Cost>) -> io::Result<bool> {
    let Some(old) = Record::read(exercise) else {
        return Ok(false);
    };
    let (mutants, _) = mutant::load_folder(&exercise.folder.join("mutants"));
    let are_all_measured = mutants.iter().all(|it| measured.contains_key(&it.name));

    let mut record = old.clone();
    if are_all_measured && let Some(made_from) = current_digest(exercise) {
        record.made_from = made_from;
        record.weights = Some(weights_digest(&exercise.spec));
        record.costs.clear();
    }
    record.costs.extend(measured);
    if record == old {
        return Ok(false);
    }
    let text = serde_json::to_string_pretty(&record)? + "\n";
    std::fs::write(exercise.folder.join(FILE), text)?;
    Ok(true)
}

/// Says why the mutants need not be measured, or returns `None` if the record or a header needs it.
pub(super) fn reason_to_skip(exercise: &Exercise, needs_record: bool) -> Option<&'static str> {
    let (mutants, _) = mutant::load_folder(&exercise.folder.join("mutants"));
    let named: BTreeSet<&str> = mutants
        .iter()
        .flat_map(Mutant::kills_by)
        .map(String::as_str)
        .collect();
    let tests: BTreeSet<&str> = exercise.spec.tests().into_iter().collect();
    if named != tests || mutants.iter().any(|it| it.kills_by().is_empty()) {
        return None;
    }
    let Some(record) = Record::read(exercise) else {
        return (!needs_record).then_some("the exercise has no costs.json");
    };
    let is_measured = |mutant: &Mutant| {
        let measured = record.costs.get(&mutant.name);
        let rule = mutant
            .breaks()
            .and_then(|it| quoted_rule(&exercise.spec, it));
        let proves_rule = rule.is_none_or(|rule| names_test_of(mutant.kills_by(), rule));
        proves_rule && measured.is_some() && measured <= mutant.costs.as_ref()
    };
    let is_current = mutants.iter().all(is_measured)
        && record
            .weights
            .is_none_or(|it| it == weights_digest(&exercise.spec))
        && Some(record.made_from) == current_digest(exercise);
    is_current.then_some("costs.json is up to date")
}

/// Hashes the passing score, and what failing each test costs.
fn weights_digest(spec: &Spec) -> String {
    let weigh = |test: &str| {
        let left = points_left(spec, &[test.to_owned()]);
        (test.to_owned(), format!("{left} {}", spec.passing_score))
    };
    digest_of(&spec.tests().into_iter().map(weigh).collect())
}
