//! Reads the version of an exercise that the syllabus prints.
//!
//! The syllabus version shares the reference and the mutants. Its contract is `syllabus.rs` and its
//! spec is in `syllabus.json`, both beside the full spec. Its statement and tests are in the
//! exercise's folder `syllabus/`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use formats::outline::Hours;
use formats::spec::Spec;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::scenarios::Scenario;
use super::{Course, CourseError, read_optional};

pub(super) const FOLDER: &str = "syllabus";

/// The contents of an exercise's `syllabus.json`.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyllabusVersion {
    /// The estimated working time.
    pub hours: Hours,
    /// Tells a student who passes what the tests could not show.
    pub not_shown: Option<String>,
    /// The fields that replace those of the full exercise's spec.
    spec: Map<String, Value>,
    /// The mutants that break the syllabus's statement, each with a test that rejects it.
    pub mutants: BTreeMap<String, String>,
    /// The mutants that pass in one version and fail in the other, grouped by the reason.
    #[serde(default)]
    pub excused: BTreeMap<String, Vec<String>>,
    /// The tests that this version takes from the full exercise, by their names there.
    #[serde(default)]
    pub(super) scenarios: BTreeMap<String, Scenario>,
    /// The numbers, from 1, of the quiz's questions about what only the full exercise has.
    #[serde(default)]
    unasked_questions: Vec<usize>,
    /// The full exercise's essential rules that depart from the syllabus. A few words of each rule
    /// map to the id of its erratum.
    pub added_rules: BTreeMap<String, String>,
}

impl SyllabusVersion {
    /// Returns this version's spec, given that of the `full` exercise.
    pub(super) fn spec(self, full: &Spec, path: &Path) -> Result<Spec, CourseError> {
        let mut spec = json!(full);
        spec["covered_by"] = json!([]);
        let questions = (1..).zip(&full.quiz);
        let asked = questions.filter(|(number, _)| !self.unasked_questions.contains(number));
        spec["quiz"] = asked.map(|(_, question)| json!(question)).collect();
        for (field, value) in self.spec {
            spec[field] = value;
        }
        let name = format!("{}.json", full.package);
        Spec::from_json(&spec.to_string(), Path::new(&name)).map_err(|mut error| {
            path.clone_into(&mut error.path);
            error.into()
        })
    }
}

impl Course {
    /// Returns the names of the exercises that have a syllabus version, in course order.
    pub fn syllabus_exercises(&self) -> Vec<String> {
        let mut names = self.written();
        names.retain(|name| self.version_path_of(name).is_file());
        names.into_iter().map(str::to_owned).collect()
    }

    /// Reads an exercise's `syllabus.json`, if it has one.
    ///
    /// Fails if the file is invalid.
    pub fn syllabus_version(&self, package: &str) -> Result<Option<SyllabusVersion>, CourseError> {
        read_optional(&self.version_path_of(package))
    }

    pub(super) fn version_path_of(&self, package: &str) -> PathBuf {
        path(&self.spec_folder(), package)
    }
}

pub(super) fn path(spec_folder: &Path, package: &str) -> PathBuf {
    spec_folder.join(package).join("syllabus.json")
}
