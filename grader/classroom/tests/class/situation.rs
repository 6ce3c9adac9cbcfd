//! A fixture for a class whose submissions, rosters and rules the test spells out.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use classroom::{Run, Standings, summary, tables, write_feedback};
use gradebook::{Correction, Gradebook, Rules};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use platforms::grades::Flavour;
use platforms::table::Table;
use tempfile::TempDir;

use crate::class::{EXERCISE, copy_course, grade_with};

/// The gradebook of every situation.
const BOOK: &str = "class.db";

pub struct Situation {
    folder: TempDir,
    rules: Rules,
}

/// The outputs of a run.
pub struct Graded {
    pub run: Run,
    pub standings: Vec<Standings>,
    pub summary: String,
    table: Table,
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

impl Situation {
    pub fn new(rules: &str) -> Self {
        let situation = Self::without_results(rules);
        let mut book = situation.gradebook();
        let known = Gradebook::open(graded_before()).expect("it was written");
        book.take_results_of(&known).expect("there is room");
        situation
    }

    fn without_results(rules: &str) -> Self {
        let folder = tempfile::tempdir().expect("there is room");
        copy_course(folder.path());
        std::fs::create_dir(folder.path().join("hand-ins")).expect("there is room");
        let rules = Rules::parse(rules, Path::new("class.toml")).expect("the rules can hold");
        Self { folder, rules }
    }

    fn gradebook(&self) -> Gradebook {
        Gradebook::open(&self.folder.path().join(BOOK)).expect("it can be opened")
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Puts a solution into the folder `name` of the download.
    pub fn hand_in(&self, name: &str, version: Version) -> &Self {
        let from = self.path("course/crates").join(EXERCISE).join("src");
        let to = self.path("hand-ins").join(name).join(EXERCISE).join("src");
        std::fs::create_dir_all(&to).expect("there is room");
        for file in ["lib.rs", "nodes.rs", "votes.rs"] {
            let text = std::fs::read_to_string(from.join(file)).expect("the course has it");
            let text = match version {
                Version::Right => text,
                Version::Worse => text.replace("nodes / 2 + 1", "nodes.div_ceil(2)"),
            };
            std::fs::write(to.join(file), text).expect("there is room");
        }
        self
    }

    /// Removes the folder `name` from the download.
    pub fn remove(&self, name: &str) {
        std::fs::remove_dir_all(self.path("hand-ins").join(name)).expect("it is there");
    }

    /// Gives the student with this id points by hand.
    pub fn correct(&self, id: &str, points: f64, reason: &str) {
        let mut book = self.gradebook();
        let student = book.student(id).expect("the student is known");
        let correction = Correction {
            points: points.into(),
            reason: reason.to_owned(),
            made_at: Timestamp::UNIX_EPOCH,
        };
        let corrected = book.correct(student.key, EXERCISE, &correction);
        corrected.expect("there is room");
    }

    /// Grades the class with rosters that have these contents.
    pub fn grade(&self, lists: &[&str]) -> Graded {
        let files = lists.iter().enumerate().map(|(number, text)| {
            let path = self.path(&format!("list{number}.csv"));
            std::fs::write(&path, text).expect("there is room");
            path
        });
        let files: Vec<PathBuf> = files.collect();
        let class = self.path("hand-ins");
        let (run, standings) = grade_with(self.folder.path(), &class, &files, BOOK, &self.rules);
        let feedback = tempfile::tempdir().expect("there is room");
        write_feedback(&run, &standings, &files, feedback.path()).expect("there is room");
        let table = tables::csv(&standings, Flavour::Plain, &TimeZone::UTC);
        Graded {
            summary: summary(&run, &standings, &standings, std::time::Duration::ZERO),
            table: Table::from_bytes(&table).expect("it is a table"),
            feedback: read_feedback(feedback.path()),
            run,
            standings,
        }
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

    /// How many rows the table has.
    pub fn rows(&self) -> usize {
        self.table.rows().len()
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

/// Returns a gradebook with cached results for both versions, so that they are compiled only once.
fn graded_before() -> &'static Path {
    static GRADED: OnceLock<Situation> = OnceLock::new();
    let situation = GRADED.get_or_init(|| {
        let situation = Situation::without_results("");
        situation.hand_in("right", Version::Right);
        situation.hand_in("worse", Version::Worse);
        situation.grade(&[]);
        situation
    });
    static PATH: OnceLock<PathBuf> = OnceLock::new();
    PATH.get_or_init(|| situation.path(BOOK))
}
