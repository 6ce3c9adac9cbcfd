//! What `export` leaves in the students' workspace about its own work: which files it wrote, and the originals of those
//! that students may change.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::catalogue;
use crate::source::Files;

mod comments;
mod limit;
mod link;

pub use comments::is_same_code;
pub use limit::{LARGEST_FILE, read_at_most};
pub use link::CourseLink;

/// The checksums of all that the last export wrote.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Record {
    /// Whether the first export has begun and not ended.
    pub is_unfinished: bool,
    /// The instructor's overlay, seen from the workspace.
    pub overlay: Option<String>,
    /// Only a learner's workspace has it. It names no place, unless an earlier version has put one here. Such a place stays:
    /// another computer may depend on it, and a change could conflict with that computer's own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub course: Option<CourseLink>,
    /// The [`checksum`] of `Cargo.lock` after cargo had dropped what the workspace does not need.
    pub pruned_lock: Option<String>,
    /// By exercise, [`Record::tests_of`] when the workspace had no record yet. Recorded results that name no
    /// tests belong to these.
    pub earlier_tests: BTreeMap<String, String>,
    /// By exercise, the earlier values of [`Record::tests_of`] since which only comments have changed.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub equivalent_tests: BTreeMap<String, Vec<String>>,
    /// The [`checksum`] of each file, by its path in the workspace.
    pub files: BTreeMap<String, String>,
}

impl Record {
    /// Its path in the workspace.
    pub const PATH: &str = "tools/exported.json";

    /// Replaces the list of files.
    pub fn set_files(&mut self, files: &Files) {
        let sums = files.iter();
        self.files = sums
            .map(|(path, text)| (path.clone(), checksum(text.as_bytes())))
            .collect();
    }

    /// One checksum of the public tests, the stories and the prototype of an exercise.
    #[must_use]
    pub fn tests_of(&self, exercise: &str) -> String {
        let files = self.files.iter();
        let tests = files.filter(|(path, _)| Self::is_test_of(exercise, path));
        let lines: String = tests
            .flat_map(|(path, sum)| [path, " ", sum, "\n"])
            .collect();
        checksum(lines.as_bytes())
    }

    /// Whether a file is among those of [`Record::tests_of`].
    #[must_use]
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

    /// Whether a result for the tests with this checksum holds for those of today.
    #[must_use]
    pub fn has_tests(&self, exercise: &str, tests: &str) -> bool {
        let mut equivalent = self.equivalent_tests.get(exercise).into_iter().flatten();
        tests == self.tests_of(exercise) || equivalent.any(|earlier| earlier == tests)
    }
}

/// The packages as the course gives them. `check` builds from these, and `reset` restores them. They are kept as JSON,
/// since the grader would take a second `lib.rs` in the workspace for a second solution.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Given {
    /// `Cargo.toml` and `Cargo.lock` of a workspace that has some of the packages in `crates/`.
    pub root: Files,
    /// The exercises, and the packages that they are built with, by name.
    pub packages: BTreeMap<String, Package>,
}

impl Given {
    /// Its path in the workspace.
    pub const PATH: &str = "tools/given.json";
}

/// One package as the course gives it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Package {
    /// The other given packages that it needs, directly or not.
    pub uses: Vec<String>,
    /// For an exercise, all crates that the grader links it with.
    pub linked: Vec<String>,
    /// What cargo reads, by its path inside the package's folder.
    pub files: Files,
}

/// Tells whether a file was edited. It is FNV-1a; a byte order mark and the kind of line ends do not count.
#[must_use]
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
