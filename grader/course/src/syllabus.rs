//! Chooses between the two versions of an exercise: the full one, and the one that the syllabus
//! prints.
//!
//! The syllabus version shares the reference and the mutants. Its contract is `syllabus.rs` and its
//! spec is in `syllabus.json`, both beside the full spec. Its statement and tests are in the
//! exercise's folder `syllabus/`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use rules::catalogue::{self, Catalogue};
use rules::outline::Hours;
use rules::spec::Spec;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::scenarios::Scenario;
use super::{Course, CourseError, read};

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
    /// The full exercise's essential rules that depart from the syllabus. A few words of each rule
    /// map to the id of its erratum.
    pub added_rules: BTreeMap<String, String>,
    /// Essential tests of the full exercise that reject what the syllabus itself demands, each with
    /// a sentence that tells the student so.
    #[serde(default)]
    pub contradictions: BTreeMap<String, String>,
}

impl SyllabusVersion {
    /// Returns this version's spec, given that of the `full` exercise.
    pub(super) fn spec(self, full: &Spec, path: &Path) -> Result<Spec, CourseError> {
        let mut spec = json!(full);
        spec["covered_by"] = json!([]);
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

#[doc(hidden)]
impl Course {
    /// Chooses the syllabus version of the `exercises`, or of all that have one if none is named.
    /// Call this before adding a spec, which is checked against the chosen version.
    ///
    /// # Errors
    ///
    /// Fails if an exercise is unknown, or has no such version.
    pub fn with_syllabus(mut self, exercises: &[String]) -> Result<Self, CourseError> {
        let names = match exercises {
            [] => self.syllabus_exercises(),
            names => names.to_vec(),
        };
        for name in &names {
            self = self.with_version(name, true)?;
        }
        Ok(self)
    }

    /// Adds the `versions` that the file or folder `origin` has chosen, where `true` stands for the
    /// syllabus version.
    ///
    /// # Errors
    ///
    /// Fails if an exercise lacks that version, or if the other one has already been chosen.
    pub fn with_versions(
        mut self,
        origin: &Path,
        versions: impl IntoIterator<Item = (String, bool)>,
    ) -> Result<Self, CourseError> {
        for (name, is_syllabus) in versions {
            if self.chosen_version(&name) == Some(!is_syllabus) {
                let (has, wanted) = match is_syllabus {
                    true => ("syllabus", "full"),
                    false => ("full", "syllabus"),
                };
                return Err(CourseError::Unreadable {
                    path: origin.to_owned(),
                    fault: format!(
                        "has the {has} version of `{name}`, but the {wanted} version was asked \
                         for; use the same version in the command, class.toml and the workspace"
                    ),
                });
            }
            self = self.with_version(&name, is_syllabus)?;
        }
        Ok(self)
    }

    /// Adds the versions that the `workspace` has, if that folder is a workspace.
    ///
    /// # Errors
    ///
    /// Fails as [`with_versions`](Self::with_versions) does.
    pub fn with_versions_of(self, workspace: &Path) -> Result<Self, CourseError> {
        let text = read(&workspace.join(catalogue::PATH)).unwrap_or_default();
        let exercises =
            serde_json::from_str(&text).map_or(Vec::new(), |it: Catalogue| it.exercises);
        let mut versions: BTreeMap<String, bool> = exercises
            .into_iter()
            .map(|it| (it.spec.package.clone(), it.spec.is_of_syllabus()))
            .collect();
        versions.retain(|name, _| self.package_of(name).is_ok());
        self.with_versions(workspace, versions)
    }

    fn with_version(mut self, name: &str, is_syllabus: bool) -> Result<Self, CourseError> {
        let package = self.package_of(name)?.to_owned();
        if is_syllabus {
            let Some(version) = self.syllabus_version(&package)? else {
                return Err(CourseError::Unreadable {
                    path: PathBuf::from(package),
                    fault: format!(
                        "has no syllabus version; these exercises have one: {}",
                        self.syllabus_exercises().join(", ")
                    ),
                });
            };
            let places = self.outline.exercises.iter_mut();
            for place in places.filter(|place| place.package == package) {
                place.hours = Some(version.hours);
                place.prerequisites.clear();
            }
        }
        self.versions.insert(package, is_syllabus);
        Ok(self)
    }

    /// Returns whether an exercise's syllabus version was chosen, or `None` if neither version was.
    #[must_use]
    pub fn chosen_version(&self, package: &str) -> Option<bool> {
        self.versions.get(package).copied()
    }

    /// Whether an exercise is used in its syllabus version.
    #[must_use]
    pub fn uses_syllabus(&self, package: &str) -> bool {
        self.chosen_version(package) == Some(true)
    }

    /// Returns the names of the exercises that have a syllabus version, in course order.
    #[must_use]
    pub fn syllabus_exercises(&self) -> Vec<String> {
        let mut names = self.written();
        names.retain(|name| self.version_path_of(name).is_file());
        names.into_iter().map(str::to_owned).collect()
    }

    /// Reads an exercise's `syllabus.json`, if it has one.
    ///
    /// # Errors
    ///
    /// Fails if the file is invalid.
    pub fn syllabus_version(&self, package: &str) -> Result<Option<SyllabusVersion>, CourseError> {
        let path = self.version_path_of(package);
        if !path.is_file() {
            return Ok(None);
        }
        rules::json::from_str(&read(&path)?).map_err(|error| CourseError::Unreadable {
            path,
            fault: format!("is not valid: {error}"),
        })
    }

    pub(super) fn version_path_of(&self, package: &str) -> PathBuf {
        path(&self.spec_folder(), package)
    }
}

pub(super) fn path(spec_folder: &Path, package: &str) -> PathBuf {
    spec_folder.join(package).join("syllabus.json")
}
