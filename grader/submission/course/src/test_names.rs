//! Checks that an exercise's spec and its hidden tests fit together.

use std::collections::BTreeSet;
use std::path::PathBuf;

use formats::text::nearest;
use source::names_of_tests;

use super::inherit::file_of;
use super::{CourseError, Exercise, rust_files};

impl Exercise {
    /// Checks that every test in the spec exists, and that every hidden test is in the spec.
    ///
    /// Fails with the first mismatch, or if the tests cannot be read.
    pub fn check_tests(&self) -> Result<(), CourseError> {
        let hidden = names_of_tests(&self.hidden_files()?);
        let existing = hidden.iter().map(String::as_str).collect();
        match self.mismatch(&existing) {
            Some(message) => Err(CourseError::Tests(message)),
            None => Ok(()),
        }
    }

    /// Describes the first way in which the spec does not fit the `existing` hidden tests.
    pub fn mismatch(&self, existing: &BTreeSet<&str>) -> Option<String> {
        let spec = &self.spec;
        let path = self.spec_path();
        let root = self.spec_folder.parent().unwrap_or(&self.spec_folder);
        let file = path.trim_prefix(root).display();
        let name = &self.name;

        let named = spec.tests();
        let essential = spec.essential_rules.iter().flat_map(|rule| &rule.tests);
        let mut all_named = self
            .unknown_tests
            .iter()
            .chain(essential)
            .map(String::as_str)
            .chain(named.iter().copied());
        if let Some(test) = all_named.find(|test| !existing.contains(test)) {
            let files = existing.iter().map(|test| file_of(test));
            let hint = match nearest(test, existing.iter().copied().chain(files)) {
                _ if self.has_unused_tests() && self.own_test_files().contains(file_of(test)) => {
                    "; to use the tests beside the spec, pass their overlay with `--overlay`".into()
                }
                Some(near) => format!("; did you mean `{near}`?"),
                None if self.has_own_spec() => format!(
                    "; correct the name, pass your tests with `--overlay`, or check that the spec \
                     is for the {} version",
                    self.version()
                ),
                None => String::new(),
            };
            return Some(format!(
                "{file} names the test `{test}`, which crates/{name}/hidden does not have{hint}"
            ));
        }

        if let Some(criterion) = spec.criteria.iter().find(|it| it.tests.is_empty()) {
            let advice = if self.has_own_spec() {
                let version = self.version();
                format!(
                    "name some of the {version} version in its `tests`, or pass your own with \
                     `--overlay`"
                )
            } else {
                let own_file = criterion.own_file();
                format!(
                    "write them in crates/{name}/hidden/{own_file}.rs, or name their files in its \
                     `tests`"
                )
            };
            let criterion = &criterion.name;
            return Some(format!(
                "criterion `{criterion}` of {file} has no tests: {advice}"
            ));
        }

        let test = existing.difference(&named).next()?;
        let place = match self.overlay_origin() {
            Some(overlay) if !self.has_own_spec() => overlay.join(format!("{name}.json")),
            _ => file.to_string().into(),
        };
        Some(format!(
            "the hidden test `{test}` of `{name}` earns no points: list it under a criterion of {}",
            place.display()
        ))
    }

    /// Whether the spec was taken out of an overlay without the tests that lie beside it.
    pub fn has_unused_tests(&self) -> bool {
        self.overlay_origin().is_some_and(|it| it.is_file()) && !self.own_test_files().is_empty()
    }

    /// Returns the names of the test files that lie beside the instructor's spec.
    pub(super) fn own_test_files(&self) -> BTreeSet<String> {
        let files = self.own_tests_folder().and_then(|it| rust_files(&it).ok());
        let paths = files.unwrap_or_default().into_keys();
        paths
            .filter_map(|path| Some(path.strip_suffix(".rs")?.to_owned()))
            .collect()
    }

    fn own_tests_folder(&self) -> Option<PathBuf> {
        let overlay = self.overlay.as_ref()?;
        let origin = &overlay.origin;
        Some(if !origin.is_file() {
            overlay.path.join(&self.name)
        } else if origin.ends_with(format!("{}/spec.json", self.name)) {
            origin.with_file_name("")
        } else {
            origin.with_file_name(&self.name)
        })
    }
}
