//! Chooses between the full version of an exercise and its syllabus version.
//!
//! A flag or `class.toml` makes the choice, and the two must agree. A workspace or a gradebook only
//! remembers an earlier choice, which applies if no new one is made.

use std::path::Path;

use formats::version::{Version, Versions};

use super::{Course, CourseError};

/// What readers see after the title of a syllabus version.
pub(super) const TITLE_SUFFIX: &str = " (syllabus version)";

impl Course {
    /// Works like [`choosing`](Self::choosing) for the syllabus version.
    ///
    /// Fails if an exercise is unknown, or has no such version.
    pub fn with_syllabus(self, exercises: &[String]) -> Result<Self, CourseError> {
        self.choosing(Version::Syllabus, exercises)
    }

    /// Chooses this `version` of the `exercises`, or of all that have two if none is named. Call
    /// this before adding a spec, which is checked against the chosen version.
    ///
    /// Fails if an exercise is unknown, or has no such version.
    pub fn choosing(mut self, version: Version, exercises: &[String]) -> Result<Self, CourseError> {
        let names = match exercises {
            [] => self.syllabus_exercises(),
            names => names.to_vec(),
        };
        for name in &names {
            self.set_version(name, version)?;
        }
        Ok(self)
    }

    /// Adds the `versions` that the `class.toml` at `rules` has chosen.
    ///
    /// Fails if an exercise lacks that version, or if a flag has chosen the other one.
    pub fn with_class_versions(
        mut self,
        rules: &Path,
        versions: &Versions,
    ) -> Result<Self, CourseError> {
        for (name, &version) in versions {
            if let Some(flag) = self.chosen_version(name).filter(|flag| *flag != version) {
                return Err(CourseError::Unreadable {
                    path: rules.to_owned(),
                    fault: format!(
                        "has the {version} version of `{name}`, but the command asks for the \
                         {flag} version; leave out `--{flag}`, or change `syllabus` in that file"
                    ),
                });
            }
            self.set_version(name, version)?;
        }
        Ok(self)
    }

    /// Adds the `remembered` versions of those exercises whose version has not been chosen.
    ///
    /// Fails if a `syllabus.json` is invalid.
    pub fn or_versions(mut self, remembered: &Versions) -> Result<Self, CourseError> {
        for name in self.syllabus_exercises() {
            if let (None, Some(&version)) = (self.chosen_version(&name), remembered.get(&name)) {
                self.set_version(&name, version)?;
            }
        }
        Ok(self)
    }

    /// Forgets which versions were chosen.
    #[must_use]
    pub fn without_versions(mut self) -> Self {
        self.versions.clear();
        self.outline.clone_from(&self.full_outline);
        self
    }

    fn set_version(&mut self, name: &str, version: Version) -> Result<(), CourseError> {
        let package = self.package_of(name)?.to_owned();
        let mut place = self.full_outline.placement(&package).cloned();
        if version == Version::Syllabus {
            let Some(syllabus) = self.syllabus_version(&package)? else {
                return Err(CourseError::Unreadable {
                    path: package.into(),
                    fault: format!(
                        "has no syllabus version; these exercises have one: {}",
                        self.syllabus_exercises().join(", ")
                    ),
                });
            };
            if let Some(place) = &mut place {
                place.title += TITLE_SUFFIX;
                place.hours = Some(syllabus.hours);
                place.prerequisites.clear();
            }
        }
        let mut places = self.outline.exercises.iter_mut();
        if let (Some(old), Some(new)) = (places.find(|it| it.package == package), place) {
            *old = new;
        }
        self.versions.insert(package, version);
        Ok(())
    }

    /// Returns the version that was chosen for an exercise, if any.
    pub fn chosen_version(&self, package: &str) -> Option<Version> {
        self.versions.get(package).copied()
    }

    /// Whether an exercise is used in its syllabus version.
    pub fn uses_syllabus(&self, package: &str) -> bool {
        self.chosen_version(package) == Some(Version::Syllabus)
    }

    /// Returns the version in use of an exercise that has two, and `None` for any other.
    pub fn version_of(&self, package: &str) -> Option<Version> {
        let has_two = self.version_path_of(package).is_file();
        has_two.then(|| self.chosen_version(package).unwrap_or_default())
    }

    /// Returns the exercises that `package` and its programs build on, in course order.
    pub fn parts_of(&self, package: &str) -> Result<Vec<&str>, CourseError> {
        let mut used = self.exercises_used_by(package)?;
        for program in self.spec_of(package)?.programs {
            used.extend(self.exercises_used_by(&program)?);
        }
        let mut parts = self.written();
        parts.retain(|name| used.contains(name));
        Ok(parts)
    }

    /// Returns the [parts](Self::parts_of) of `package` that are in their syllabus version. It
    /// cannot share a workspace with them, because it needs their full API.
    pub fn syllabus_parts_of(&self, package: &str) -> Result<Vec<&str>, CourseError> {
        if !self.versions.values().any(|it| *it == Version::Syllabus) {
            return Ok(Vec::new());
        }
        let mut parts = self.parts_of(package)?;
        parts.retain(|part| self.uses_syllabus(part));
        Ok(parts)
    }
}
