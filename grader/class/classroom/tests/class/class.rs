//! A class that takes a copy of the tiny course.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex};

use classroom::{
    Assessments, ClassError, Intake, Order, Part, Reports, Results, Run, Sandbox, Setup, Standings,
    summary, tables,
};
use course::{Course, Exercise};
use gradebook::{Details, Gradebook};
use jiff::Timestamp;
use platforms::grades::Flavour;
use platforms::table::Table;
use sandbox::Profile;
use simulated_class::{Expectations, ExpectedHandIn, Plan, Platform};
use tempfile::TempDir;
use test_support::files::{copy_texts, write};
use verdict::compile::Recipe;
use verdict::grade::Options;
use verdict::score::Verdict;

/// The exercise of the tiny course.
const EXERCISE: &str = "quorum";
const TINY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/gate/course");
pub const GRADEBOOK: &str = "class.db";
pub const SIMULATED_ROSTER: &str = "simulated/quorum.csv";

/// A folder with the `course`, the download `submissions`, the rules and the gradebook.
pub struct Class {
    folder: TempDir,
}

/// The outputs of a run.
pub struct Graded {
    pub run: Run,
    pub results: Results,
    /// The whole verdicts that count, in the order of the students' names.
    pub verdicts: Vec<Verdict>,
    pub summary: String,
    pub table: Table,
    /// The Markdown files by their folders.
    pub feedback: BTreeMap<String, String>,
}

/// What a student hands in.
#[derive(Clone, Copy)]
pub enum Version {
    /// 100 points.
    Right,
    /// Wrongly treats two of four nodes as a majority.
    Worse,
}

impl Class {
    /// Creates a class whose gradebook has the results of both [`Version`]s, so that these are
    /// compiled only once.
    pub fn new(rules: &str) -> Self {
        static GRADED: LazyLock<Class> = LazyLock::new(|| {
            let class = Class::without_results();
            class.hand_in("right", Version::Right);
            class.hand_in("worse", Version::Worse);
            class.grade(&[]);
            class
        });
        let class = Self::without_results();
        class.write("class.toml", rules);
        let known = GRADED.gradebook();
        class.gradebook().take_results_of(&known).unwrap();
        class
    }

    pub fn without_results() -> Self {
        let folder = tempfile::tempdir().unwrap();
        copy_course(folder.path());
        std::fs::create_dir(folder.path().join("submissions")).unwrap();
        Self { folder }
    }

    /// Generates a class from `seed`, and returns it with the results that it should get.
    pub fn simulated(platform: Platform, seed: u64) -> (Self, Vec<ExpectedHandIn>) {
        println!("class of seed {seed} on {platform:?}");
        let class = Self::without_results();
        let plan = Plan {
            students: 16,
            seed,
            platform,
            exercises: Vec::new(),
            zip: false,
        };
        let to = class.path("simulated");
        simulated_class::write(&class.course(), &plan, &to).unwrap();
        std::fs::rename(to.join(EXERCISE), class.path("submissions")).unwrap();
        let mut expected = Expectations::read(&to).unwrap();
        (class, expected.exercises.remove(0).hand_ins)
    }

    pub fn course(&self) -> Course {
        Course::find(&self.path("course")).unwrap()
    }

    pub fn gradebook(&self) -> Gradebook {
        Gradebook::open(&self.path(GRADEBOOK)).unwrap()
    }

    pub fn path(&self, inner: &str) -> PathBuf {
        self.folder.path().join(inner)
    }

    pub fn read(&self, file: &str) -> String {
        std::fs::read_to_string(self.path(file)).expect(file)
    }

    pub fn write(&self, file: &str, text: &str) {
        write(&self.path(file), text);
    }

    pub fn replace_in(&self, file: &str, from: &str, to: &str) {
        let text = self.read(file);
        assert!(text.contains(from), "{file} has no `{from}`");
        self.write(file, &text.replace(from, to));
    }

    /// Puts a solution into the folder `name` of the download.
    pub fn hand_in(&self, name: &str, version: Version) {
        for file in ["lib.rs", "nodes.rs", "votes.rs"] {
            let text = self.read(&format!("course/crates/{EXERCISE}/src/{file}"));
            let text = match version {
                Version::Right => text,
                Version::Worse => text.replace("nodes / 2 + 1", "nodes.div_ceil(2)"),
            };
            self.write(&format!("submissions/{name}/{EXERCISE}/src/{file}"), &text);
        }
    }

    /// Removes the folder `name` from the download.
    pub fn remove(&self, name: &str) {
        std::fs::remove_dir_all(self.path("submissions").join(name)).unwrap();
    }

    /// Gives the student with this id points by hand.
    pub fn correct(&self, id: &str, points: f64, reason: &str) {
        let mut book = self.gradebook();
        let student = book.student(id).unwrap();
        book.correct(student.key, EXERCISE, points.into(), reason)
            .unwrap();
    }

    /// Grades the class with rosters that have these contents.
    pub fn grade(&self, lists: &[&str]) -> Graded {
        let mut files = Vec::new();
        for (number, text) in lists.iter().enumerate() {
            let name = format!("list{number}.csv");
            self.write(&name, text);
            files.push(self.path(&name));
        }
        let (run, results) = grade(self.folder.path(), &files, GRADEBOOK);
        let gradebook = &self.gradebook();
        let feedback = tempfile::tempdir().unwrap();
        let reports = Reports {
            gradebook,
            results: &results,
        };
        reports
            .write_feedback(&run, &files, feedback.path())
            .unwrap();
        let standings = &results.exercises[0];
        let verdicts = standings
            .submitted()
            .map(|(_, it)| standings.report(gradebook, &it.attempt).unwrap());
        Graded {
            verdicts: verdicts.collect(),
            summary: summary(std::slice::from_ref(&run), &results, Timestamp::MAX),
            table: Table::from_bytes(&tables::csv(&results, Flavour::Plain)).unwrap(),
            feedback: read_feedback(feedback.path()),
            run,
            results,
        }
    }

    pub fn grade_simulated(&self) -> Graded {
        self.grade(&[&self.read(SIMULATED_ROSTER)])
    }
}

impl Graded {
    /// The cell of a student's row; nothing if there is no such row.
    pub fn cell(&self, name: &str, column: &str) -> Option<&str> {
        let column = self.table.column(&[column]).expect("the table has it");
        let row = self.table.rows().find(|row| &row[0] == name)?;
        Some(self.table.cell(row.position(), column))
    }

    /// A student's points of 100, as the table has them.
    pub fn points(&self, name: &str) -> Option<&str> {
        self.cell(name, "points of 100")
    }

    pub fn standings(&self) -> &Standings {
        &self.results.exercises[0]
    }
}

fn read_feedback(folder: &Path) -> BTreeMap<String, String> {
    let folders = std::fs::read_dir(folder).expect("it was written").flatten();
    let folders = folders.filter(|entry| entry.path().is_dir());
    let files = folders.map(|folder| {
        let text = std::fs::read_to_string(folder.path().join("feedback.md"));
        let name = folder.file_name().to_string_lossy().into_owned();
        (name, text.expect("each folder has one"))
    });
    files.collect()
}

/// Permits every exercise, because the submissions are our own code.
struct Trusting;

impl Sandbox for Trusting {
    fn permits(&self, _: &Exercise) -> bool {
        true
    }
}

/// Grades the class in `folder`. It needs no [`Class`], so that a child process can call it.
pub fn grade(folder: &Path, rosters: &[PathBuf], book: &str) -> (Run, Results) {
    let course = Course::find(&folder.join("course")).expect("it is a course");
    let setup = Setup::read(&course, &folder.join("class.toml")).expect("the rules are valid");
    let order = Order {
        course: setup.course(),
        exercises: &[EXERCISE.to_owned()],
        class: &folder.join("submissions"),
        rosters,
        trust_rosters: false,
        rules: setup.rules(),
        prefix: None,
        part: Part::ALL,
        limit: None,
        options: Options {
            profile: Profile::Off,
            jobs: 2,
            seed: course.seed().to_owned(),
            shrink: false,
            progress: None,
        },
    };
    let gradebook = Mutex::new(Gradebook::open(&folder.join(book)).expect("it can be opened"));
    let intake = Intake::read(&order.as_class()).expect("the class can be read");
    let accept = |_: &Run, _: &Gradebook| Ok::<_, ClassError>(());
    let run = classroom::run(&Trusting, &order, intake, &gradebook, &|_| (), accept);
    let run = run
        .expect("the class can be graded")
        .expect("nothing is refused");
    let mut gradebook = gradebook.into_inner().expect("no worker panicked");
    let settings = setup.graded_with(EXERCISE).unwrap();
    gradebook.keep_graded_with(EXERCISE, &settings).unwrap();
    let mut results = calculate(&gradebook, &setup);
    results.store(&mut gradebook).unwrap();
    (run, results)
}

pub fn calculate(gradebook: &Gradebook, setup: &Setup) -> Results {
    Results::calculate(
        gradebook,
        setup,
        &Assessments::default(),
        Details::Summaries,
    )
    .unwrap()
}

/// Copies the tiny course into `folder`. All copies share one recipe, so Cargo runs only once.
fn copy_course(folder: &Path) {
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
