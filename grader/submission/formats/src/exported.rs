//! The records that `export` leaves in a student's workspace: which files it wrote, and the
//! originals of the files that students may change.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use source::Files;

use crate::catalogue;
use crate::version::{Version, Versions};

mod comments;
mod documents;
mod limit;
mod link;
mod projects;
pub mod protocol;

pub use comments::is_same_code;
pub use documents::{LARGEST_DOCUMENT, is_document};
pub use limit::{LARGEST_FILE, read_at_most};
pub use link::CourseLink;
pub use projects::{PROJECT_ANCHOR, PROJECTS, package_name, with_optimised_tests, with_project};

/// The checksums of all files that the last export wrote.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Record {
    /// Whether the first export was started but did not finish.
    pub is_unfinished: bool,
    /// The path of the instructor's overlay, relative to the workspace.
    pub overlay: Option<String>,
    /// The paths of the instructor's single specs, relative to the workspace, by exercise.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub specs: BTreeMap<String, String>,
    /// The path of the instructor's `class.toml`, relative to the workspace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rules: Option<String>,
    /// The version of each exercise that has two.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub versions: Versions,
    /// The version that an exercise had at first, if it has ever moved to the other one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub first_versions: Versions,
    /// Present only in a learner's workspace. No program reads the link, but an update keeps it as it
    /// is, because changing it could cause a merge conflict on another computer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub course: Option<CourseLink>,
    /// The plan that the learner follows, if they have chosen one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plan: Option<String>,
    /// The exercises that a learner has removed, or that the workspace lacked when it became a
    /// learner's. `start` adds them only on request. The list is written even if it is empty,
    /// because an update has to infer a missing one.
    pub left_out: BTreeSet<String>,
    /// The [`checksum`] of `Cargo.lock` after cargo removed the packages that the workspace does
    /// not need.
    pub pruned_lock: Option<String>,
    /// The workspace's `Cargo.toml` as the course wrote it. An update uses it to tell the student's
    /// changes from the course's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub manifest: Option<String>,
    /// For each exercise, the value of [`Record::tests_of`] from before the workspace had a record.
    /// A saved result without a checksum of its tests is assumed to belong to these tests.
    pub earlier_tests: BTreeMap<String, String>,
    /// For each exercise, the earlier values of [`Record::tests_of`] whose tests differ from the
    /// current ones only in comments.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub equivalent_tests: BTreeMap<String, Vec<String>>,
    /// The [`checksum`] of each file, by its path in the workspace.
    pub files: BTreeMap<String, String>,
}

impl Record {
    /// The record's path in the workspace.
    pub const PATH: &str = "tools/exported.json";

    /// Replaces the list of files.
    pub fn set_files(&mut self, files: &Files) {
        self.manifest = files.get("Cargo.toml").cloned();
        self.files = files
            .iter()
            .map(|(path, text)| (path.clone(), checksum(text.as_bytes())))
            .collect();
    }

    /// Returns a combined checksum of an exercise's public tests, stories and prototype.
    pub fn tests_of(&self, exercise: &str) -> String {
        let lines: String = self
            .files
            .iter()
            .filter(|(path, _)| Self::is_test_of(exercise, path))
            .flat_map(|(path, sum)| [path, " ", sum, "\n"])
            .collect();
        checksum(lines.as_bytes())
    }

    /// Whether the file at `path` is one of those that [`Record::tests_of`] covers.
    pub fn is_test_of(exercise: &str, path: &str) -> bool {
        let inside = path
            .strip_prefix("crates/")
            .and_then(|rest| rest.strip_prefix(exercise));
        match inside {
            Some(path) if path.starts_with("/stories/") => path.ends_with(".story"),
            Some(path) => path.starts_with("/public/"),
            None => path.starts_with("tools/") && path == catalogue::contract_path(exercise),
        }
    }

    /// Whether a result that was recorded for the checksum `tests` is still valid for the current
    /// tests.
    pub fn has_tests(&self, exercise: &str, tests: &str) -> bool {
        let mut equivalent = self.equivalent_tests.get(exercise).into_iter().flatten();
        tests == self.tests_of(exercise) || equivalent.any(|earlier| earlier == tests)
    }
}

/// The original packages, as the course provides them. `check` builds from these, and `reset`
/// restores them. They are stored as JSON, because the grader would mistake a second `lib.rs` in
/// the workspace for a second solution.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Given {
    /// The root `Cargo.toml` and `Cargo.lock` for a cargo workspace with some of these packages in
    /// `crates/`.
    pub root: Files,
    /// The exercises and the packages that they depend on, by name.
    pub packages: BTreeMap<String, Package>,
}

impl Given {
    /// The path of this data in the workspace.
    pub const PATH: &str = "tools/given.json";
}

/// One original package, as the course provides it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Package {
    /// The other provided packages that this one depends on, directly or indirectly.
    pub uses: Vec<String>,
    /// For an exercise, all crates that the grader links it with.
    pub linked: Vec<String>,
    /// The files that cargo needs to build the package, by their path inside its folder.
    pub files: Files,
}

/// Whether `path`, relative to an exercise's folder, is something that comes with the exercise and
/// is not part of a solution.
pub fn is_supplied(path: &str) -> bool {
    let files = ["Cargo.toml", "Cargo.lock", "README.md", "LESSON.md"];
    let folders = ["examples/", "proto/", "public/", "simulation/", "stories/"];
    path == Version::FILE
        || files.contains(&path)
        || folders.iter().any(|folder| path.starts_with(folder))
}

/// Hashes a file with FNV-1a, to detect whether it was edited. A byte order mark and the style of
/// line endings are ignored.
pub fn checksum(bytes: &[u8]) -> String {
    let text = crate::text::decode(bytes);
    let bytes = text.as_ref().map_or(bytes, |text| text.as_bytes());
    catalogue::fnv(bytes.iter().copied())
}

#[cfg(test)]
mod tests {
    use super::checksum;

    #[test]
    fn only_an_edit_changes_the_checksum() {
        let sum = checksum(b"a b\nc\n");
        assert_eq!(checksum(b"\xef\xbb\xbfa b\r\nc\r\n"), sum);
        assert_ne!(checksum(b"ab\nc\n"), sum);
        assert_ne!(checksum(b"a b\nc\n\xfc"), sum);
    }
}
