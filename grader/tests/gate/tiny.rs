//! The tiny course with a test's own changes.

use std::path::Path;
use std::sync::OnceLock;

use grader::course::Course;
use grader::generated;
use grader::sandbox::Profile;
use grader::verify::{self, Options, Report};

use super::copy::Copy;
use crate::support;

static ORIGINAL: OnceLock<(Tiny, Report)> = OnceLock::new();

/// Returns the unchanged course and its report. It is verified only once, and its copies reuse its
/// build recipes.
pub fn original() -> &'static (Tiny, Report) {
    ORIGINAL.get_or_init(|| {
        let tiny = Tiny(Copy::without_generated_files());
        generated::write(&tiny.course()).expect("a fresh folder can be written");
        let report = tiny.verify(2);
        (tiny, report)
    })
}

/// Removes the folder of [`original`], since a static is never dropped.
pub fn clean_up() {
    if let Some((tiny, _)) = ORIGINAL.get() {
        std::fs::remove_dir_all(tiny.root()).expect("the folder can be removed");
    }
}

pub struct Tiny(Copy);

impl Tiny {
    /// Each change is a path, a text in that file and its replacement, as for [`Copy::change`].
    pub fn with(changes: &[(&str, &str, &str)]) -> Self {
        let (Self(copy), _) = original();
        let tiny = Self(copy.duplicate());
        tiny.change(changes);
        tiny
    }

    pub fn change(&self, changes: &[(&str, &str, &str)]) {
        for (path, from, to) in changes {
            self.0.change(path, from, to).unwrap();
        }
    }

    pub fn root(&self) -> &Path {
        self.0.root()
    }

    pub fn course(&self) -> Course {
        Course::find(self.root()).expect("the copy is a course")
    }

    pub fn options(&self) -> Options {
        Options::once(support::options(Profile::Off, self.course().seed()))
    }

    pub fn verify(&self, repeat: u32) -> Report {
        let options = Options {
            repeat,
            ..self.options()
        };
        verify::verify(&self.course(), &[], &options).expect("no name is asked for")
    }
}
