//! The tiny course with a test's own changes.

use std::sync::OnceLock;

use course::Course;
use generate::generated;
use sandbox::Profile;
use test_support::files::Folder;
use verify::{Options, Report};

use crate::support;

static ORIGINAL: OnceLock<(Tiny, Report)> = OnceLock::new();

/// Returns the unchanged course and its report. It is verified only once, and its copies reuse its
/// build recipes.
pub fn original() -> &'static (Tiny, Report) {
    ORIGINAL.get_or_init(|| {
        let folder = Folder::tiny_course();
        let tiny = Tiny { folder };
        generated::write(&tiny.course()).expect("a fresh folder can be written");
        let report = tiny.verify(2);
        (tiny, report)
    })
}

/// Removes the folder of [`original`], since a static is never dropped.
pub fn clean_up() {
    if let Some((tiny, _)) = ORIGINAL.get() {
        std::fs::remove_dir_all(tiny.folder.path()).expect("the folder can be removed");
    }
}

pub struct Tiny {
    pub folder: Folder,
}

impl Tiny {
    pub fn with(changes: &[(&str, &str, &str)]) -> Self {
        let folder = original().0.folder.copy_of_course();
        let tiny = Self { folder };
        tiny.change(changes);
        tiny
    }

    /// Each change is a path, a text in that file and its replacement. An empty text stands for the
    /// whole file, which need not exist.
    pub fn change(&self, changes: &[(&str, &str, &str)]) {
        for (path, from, to) in changes {
            match *from {
                "" => self.folder.write(path, to),
                _ => self.folder.change(path, from, to),
            }
        }
    }

    pub fn course(&self) -> Course {
        Course::find(self.folder.path()).expect("the copy is a course")
    }

    pub fn options(&self) -> Options {
        Options::once(support::options(Profile::Off, self.course().seed()))
    }

    pub fn verify_thoroughly(&self) -> Report {
        let options = Options {
            is_thorough: true,
            ..self.options()
        };
        verify::verify(&self.course(), &[], &options).expect("no name is asked for")
    }

    pub fn verify(&self, repeat: u32) -> Report {
        let options = Options {
            repeat,
            ..self.options()
        };
        verify::verify(&self.course(), &[], &options).expect("no name is asked for")
    }
}
