//! The grader's tiny course with a second exercise, which is the first under another name.

use std::path::{Path, PathBuf};

use course::Course;

use crate::files::copy_texts;

/// A course in a folder of its own.
pub struct TwoExercises {
    folder: tempfile::TempDir,
}

impl TwoExercises {
    /// Writes the course into a temporary folder.
    pub fn create() -> Self {
        let folder = tempfile::tempdir().expect("there is room for a tiny course");
        let course = Self { folder };
        let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../grader/tests/gate/course");
        copy_texts(&from, course.folder.path(), &str::to_owned);
        let rename = |text: &str| text.replace("quorum", "leases").replace("EX00", "EX01");
        for part in [
            "crates/quorum",
            "spec/quorum.json",
            "spec/quorum.contract.rs",
        ] {
            let to = course.path(&part.replace("quorum", "leases"));
            copy_texts(&from.join(part), &to, &rename);
        }
        course
    }

    /// Returns the path of a file in the course.
    pub fn path(&self, inner: &str) -> PathBuf {
        self.folder.path().join(inner)
    }

    /// Opens the course.
    pub fn course(&self) -> Course {
        Course::find(self.folder.path()).expect("it is a course")
    }
}
