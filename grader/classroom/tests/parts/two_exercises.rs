//! The grader's tiny course with a second exercise, which is the first under another name.

use std::path::{Path, PathBuf};

use grader::course::Course;

/// A course in a folder of its own.
pub struct TwoExercises {
    folder: tempfile::TempDir,
}

impl TwoExercises {
    pub fn new() -> Self {
        let folder = tempfile::tempdir().expect("there is room for a tiny course");
        let course = Self { folder };
        let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/gate/course");
        copy(&from, course.folder.path(), &|text| text);
        let rename = |text: String| text.replace("quorum", "leases").replace("EX00", "EX01");
        for part in [
            "crates/quorum",
            "spec/quorum.json",
            "spec/quorum.contract.rs",
        ] {
            let to = course.path(&part.replace("quorum", "leases"));
            copy(&from.join(part), &to, &rename);
        }
        course
    }

    pub fn path(&self, inner: &str) -> PathBuf {
        self.folder.path().join(inner)
    }

    pub fn course(&self) -> Course {
        Course::find(self.folder.path()).expect("it is a course")
    }
}

/// Copies a file or folder, with `change` made to each text.
pub fn copy(from: &Path, to: &Path, change: &dyn Fn(String) -> String) {
    if from.is_file() {
        let text = std::fs::read_to_string(from).expect("the course can be read");
        std::fs::write(to, change(text)).expect("a fresh folder can be written");
        return;
    }
    std::fs::create_dir_all(to).expect("a fresh folder can be written");
    for entry in std::fs::read_dir(from).expect("the course can be read") {
        let path = entry.expect("the course can be read").path();
        // Skip the build output from grading the course itself.
        if !path.ends_with("target") {
            copy(
                &path,
                &to.join(path.file_name().expect("it has a name")),
                change,
            );
        }
    }
}
