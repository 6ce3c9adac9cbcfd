//! Reads and writes `mutants/costs.json`, which holds the cost that each mutant was measured to
//! have. Only a run of every hidden test shows that a mutant costs no more than it says. That takes
//! minutes, so `verify` compares the headers with this record instead.
//!
//! An exercise without the file, and a mutant that it does not list, are not checked.

use std::collections::BTreeMap;
use std::io;

use serde::{Deserialize, Serialize};
use verdict::course::Exercise;
use verdict::stage::Suite;

use super::digest::digest;
use crate::mutant::{self, Cost};
use crate::report::{ExerciseReport, Law};
use crate::under_test::ExerciseUnderTest;

pub(super) const FILE: &str = "mutants/costs.json";

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Record {
    /// A digest of the reference and the hidden tests, without their comments.
    made_from: String,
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
        let text = rules::text::read(&path).unwrap_or_default();
        Some(serde_json::from_str(&text).unwrap_or_default())
    }
}

/// Checks that the record is up to date, and that no mutant in it understates its cost.
pub(super) fn check(exercise: &ExerciseUnderTest, report: &mut ExerciseReport) {
    let Some(record) = Record::read(&exercise.kit.exercise) else {
        return;
    };
    let remedy = format!("run `cargo xtask mutants {} --write`", exercise.name());
    if record.made_from != digest(&exercise.sources, &exercise.kit.hidden) {
        let message =
            format!("has no measurements for the current reference and hidden tests; {remedy}");
        report.breach(Law::Costs, FILE, message);
        return;
    }
    for mutant in &exercise.mutants {
        if let Some(&measured) = record.costs.get(&mutant.name)
            && mutant.costs.is_none_or(|stated| stated < measured)
        {
            let word = measured.word();
            let message = format!("should say `Costs: {word}`, as was measured; {remedy}");
            report.breach(Law::Costs, &mutant.file, message);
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

/// Returns `None` if the reference or the hidden tests cannot be read.
fn current_digest(exercise: &Exercise) -> Option<String> {
    let reference = exercise.reference().ok()?.without_tests();
    let files = exercise.hidden_files().ok()?;
    let hidden = Suite::read(&files, &exercise.folder.join("hidden")).ok()?;
    Some(digest(&reference.texts(), &hidden))
}
