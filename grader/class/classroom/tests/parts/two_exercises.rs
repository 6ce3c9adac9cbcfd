//! The grader's tiny course with a second exercise, which is the first under another name.

use std::path::{Path, PathBuf};

use classroom::simulation::{self, Expectations, Plan};
use course::Course;
use test_support::files::copy_texts;

/// A course in a folder of its own.
pub struct TwoExercises {
    folder: tempfile::TempDir,
}

impl TwoExercises {
    pub fn new() -> Self {
        let folder = tempfile::tempdir().expect("there is room for a tiny course");
        let course = Self { folder };
        let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/gate/course");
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

    pub fn path(&self, inner: &str) -> PathBuf {
        self.folder.path().join(inner)
    }

    /// Writes a simulated class into the folder `name`, and reads what is expected of it.
    pub fn simulate(&self, plan: &Plan, name: &str) -> Expectations {
        println!("seed {}", plan.seed);
        let to = self.path(name);
        simulation::write(&self.course(), plan, &to).expect("the class can be written");
        Expectations::read(&to).expect("it can be read again")
    }

    pub fn course(&self) -> Course {
        Course::find(self.folder.path()).expect("it is a course")
    }
}
