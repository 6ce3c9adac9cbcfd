//! A simulated class for a copy of the tiny course.

use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex};

use classroom::simulation::{self, Expectations, Plan, Platform};
use classroom::{Order, Part, Run, Standings};
use gradebook::{Gradebook, Rules};
use grader::compile::Recipe;
use grader::course::Course;
use grader::grade::Options;
use grader::sandbox::Profile;
use test_support::files::copy_texts;

/// The exercise of the tiny course.
pub const EXERCISE: &str = "quorum";
const TINY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/gate/course");
const STUDENTS: usize = 16;

/// A course and a class in a folder of their own.
pub struct Class {
    folder: tempfile::TempDir,
    pub expected: Expectations,
}

impl Class {
    /// Generates a class on Moodle from `seed`.
    pub fn invented(seed: u64) -> Self {
        Self::on(Platform::Moodle, seed)
    }

    pub fn on(platform: Platform, seed: u64) -> Self {
        println!("class of seed {seed} on {platform:?}");
        let folder = tempfile::tempdir().expect("there is room");
        copy_course(folder.path());
        let plan = Plan {
            students: STUDENTS,
            seed,
            platform,
            exercises: Vec::new(),
            zip: false,
        };
        let to = folder.path().join("class");
        let course = Course::find(&folder.path().join("course")).expect("it is a course");
        simulation::write(&course, &plan, &to).expect("a class can be written");
        let expected = Expectations::read(&to).expect("it was just written");
        Self { folder, expected }
    }

    pub fn at(&self, inner: &str) -> PathBuf {
        self.folder.path().join(inner)
    }

    /// Grades the class into the gradebook called `book`.
    pub fn grade(&self, book: &str) -> (Run, Vec<Standings>) {
        self.grade_by(book, &Rules::default())
    }

    pub fn grade_by(&self, book: &str, rules: &Rules) -> (Run, Vec<Standings>) {
        grade(self.folder.path(), book, rules)
    }
}

/// Replaces `from` by `to` in a file.
pub fn replace_in(path: &Path, from: &str, to: &str) {
    let text = std::fs::read_to_string(path).expect("the course has it");
    assert!(text.contains(from), "{} has no `{from}`", path.display());
    std::fs::write(path, text.replace(from, to)).expect("it can be written");
}

/// Works like [`Class::grade`], but needs only the folder, so that a child process can call it.
pub fn grade(folder: &Path, book: &str, rules: &Rules) -> (Run, Vec<Standings>) {
    let roster = folder.join("class").join(format!("{EXERCISE}.csv"));
    grade_with(
        folder,
        &folder.join("class").join(EXERCISE),
        &[roster],
        book,
        rules,
    )
}

/// Grades the submissions in `class` with the course and the gradebook in `folder`.
pub fn grade_with(
    folder: &Path,
    class: &Path,
    rosters: &[PathBuf],
    book: &str,
    rules: &Rules,
) -> (Run, Vec<Standings>) {
    let course = Course::find(&folder.join("course")).expect("it is a course");
    let order = Order {
        course: &course,
        exercises: &[EXERCISE.to_owned()],
        class,
        rosters,
        trust_rosters: false,
        rules,
        prefix: None,
        part: Part::ALL,
        limit: None,
        options: Options {
            // The submissions are our own code, so they need no sandbox.
            profile: Profile::Off,
            jobs: 2,
            seed: course.seed().to_owned(),
            shrink: false,
            progress: None,
        },
    };
    let gradebook = Mutex::new(Gradebook::open(&folder.join(book)).expect("it can be opened"));
    let run = classroom::run(&order, &gradebook, &|_| ()).expect("the class can be graded");
    let mut gradebook = gradebook.into_inner().expect("nobody panicked");
    let standings = classroom::standings(&mut gradebook, rules, &run.exercises);
    (run, standings.expect("the gradebook can be read"))
}

/// Copies the tiny course into `folder`. All copies share one recipe, so Cargo runs only once.
pub fn copy_course(folder: &Path) {
    static FIRST: LazyLock<Course> = LazyLock::new(|| {
        let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("there is room");
        let course = course_in(&folder.keep());
        let exercise = course.exercise(EXERCISE).expect("the course has it");
        Recipe::of(&course, &exercise).expect("it compiles");
        course
    });
    let recipes = |course: &Course| course.work_folder().join("recipes");
    let to = recipes(&course_in(folder));
    copy_texts(&recipes(&FIRST), &to, &str::to_owned);
}

fn course_in(folder: &Path) -> Course {
    let root = folder.join("course");
    copy_texts(Path::new(TINY), &root, &str::to_owned);
    Course::find(&root).expect("it is a course")
}
