//! Applies what a class's `class.toml` says about the rubrics, and finds the specs that it should
//! name.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::{Course, CourseError, overlay};

/// What a class assesses in an exercise besides its tests.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BesidesTests {
    /// The name and the points of each criterion that is marked by hand.
    pub by_hand: Vec<(String, u32)>,
    /// The name of each required check, and the most points that a student can get after failing
    /// it.
    pub checks: Vec<(String, u32)>,
}

impl Course {
    /// Uses the `specs`, by exercise, that the file `rules` names. Call this after adding the spec
    /// or overlay from the command line.
    ///
    /// Fails if a spec is invalid, or if the command line has another one for its exercise.
    pub fn with_class_specs(
        mut self,
        rules: &Path,
        specs: &BTreeMap<String, PathBuf>,
    ) -> Result<Self, CourseError> {
        for (package, file) in specs {
            let contradiction = |fault| CourseError::Unreadable {
                path: rules.to_owned(),
                fault: format!(
                    "names the spec `{}` for `{package}`, but {fault}",
                    file.display()
                ),
            };
            if !file.is_file() {
                return Err(contradiction(
                    "there is no such file; write its path with `/`, starting from the folder of \
                     the rules"
                        .to_owned(),
                ));
            }
            let with_spec = self
                .clone()
                .with_spec(file, std::slice::from_ref(package))?;

            let Some(other) = self.overlay_of(package) else {
                self = with_spec;
                continue;
            };
            let other_files = overlay::files(&other.path, package)?;
            let own_files = overlay::files(file, package)?;
            if other_files.is_empty() {
                self = with_spec;
            } else if overlay::spec_text(&other_files) != overlay::spec_text(&own_files) {
                let advice = if other.path.is_dir() {
                    format!("keep the spec in that folder as {package}.json, and name that file")
                } else {
                    "leave out --spec, or name that file".to_owned()
                };
                return Err(contradiction(format!(
                    "{} does not have the same spec; {advice} in the rules",
                    other.origin.display()
                )));
            }
        }
        self.class_rules = Some(rules.to_owned());
        Ok(self)
    }

    /// Records that the class's rules name these specs or overlays.
    pub fn with_class_files<'a>(mut self, files: impl IntoIterator<Item = &'a PathBuf>) -> Self {
        let files = files.into_iter().filter_map(|it| it.canonicalize().ok());
        self.class_files = files.collect();
        self
    }

    /// Returns whether the class's rules name this spec or overlay.
    pub fn is_class_file(&self, path: &Path) -> bool {
        path.canonicalize()
            .is_ok_and(|it| self.class_files.contains(&it))
    }

    /// Records what the class assesses besides the tests, by exercise, so that handouts can show
    /// it.
    pub fn with_besides_tests(mut self, besides_tests: BTreeMap<String, BesidesTests>) -> Self {
        self.besides_tests = besides_tests;
        self
    }

    /// Returns what the class assesses in `package` besides the tests, if anything.
    pub fn besides_tests(&self, package: &str) -> Option<&BesidesTests> {
        self.besides_tests.get(package)
    }

    /// Returns the file that was passed to [`with_class_specs`](Self::with_class_specs), if any.
    pub fn class_rules(&self) -> Option<&Path> {
        self.class_rules.as_deref()
    }

    /// Returns a file in `folder` that is meant as the spec of `package`, if the exercise has the
    /// course's spec instead.
    pub fn unused_spec_in(&self, folder: &Path, package: &str) -> Option<PathBuf> {
        if self.has_own_spec(package) {
            return None;
        }
        let entries = Path::new(".").join(folder).read_dir().ok()?.flatten();
        let mut files: Vec<PathBuf> = entries.map(|it| folder.join(it.file_name())).collect();
        files.retain(|file| {
            file.extension()
                .is_some_and(|it| it.eq_ignore_ascii_case("json"))
        });
        files.sort();
        files.push(folder.join(package).join("spec.json"));

        // A report may have the exercise's name too, but it is not a valid spec.
        let own = self.exercise(package).ok()?.spec;
        files.into_iter().find(|file| {
            let course = self.clone().with_spec(file, &[]);
            let exercise = course.and_then(|course| course.exercise(package));
            exercise.is_ok_and(|exercise| exercise.spec != own)
        })
    }
}
