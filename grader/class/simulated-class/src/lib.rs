//! Generates a fictional class for tests, demonstrations and benchmarks.
//!
//! [`write()`] creates what an instructor has after a deadline: the platform's download and roster
//! for each exercise. It also writes `expected.json` ([`Expectations`]), which describes the
//! correct verdict for each submission.
//!
//! The output depends only on the seed. Each choice has its own named random stream, so an
//! exercise's download is the same whichever other exercises are generated with it.

#![warn(unreachable_pub)]
#![allow(missing_docs, reason = "the package is internal")]

use std::fmt;
use std::path::{Path, PathBuf};

use course::Course;
use processes::parallel;
use serde::{Deserialize, Serialize};

mod archive;
mod calendar;
mod canvas;
mod deck;
mod download;
mod error;
mod expected;
mod form;
mod functions;
mod kind;
mod leftovers;
mod material;
mod mistakes;
mod moodle;
mod names;
mod packing;
mod random;
mod signature;
mod student;
mod submission;
mod text;
mod work;
mod writer;

pub use error::SimulationError;
pub use expected::{Answer, ExerciseExpectations, Expectations, ExpectedHandIn};
pub use kind::Kind;
pub use student::Student;

use expected::SCHEMA_VERSION;

/// The name of the file with the expected verdicts.
pub const EXPECTED: &str = "expected.json";
/// The maximum size of a class.
pub(crate) const MAX_STUDENTS: usize = 100_000;

/// The learning platform that the submissions were downloaded from.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Platform {
    /// Moodle: one folder per student, and a grading worksheet.
    #[default]
    Moodle,
    /// Canvas: all files in one folder, and a gradebook.
    Canvas,
}

/// The class to write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    /// How many students it has.
    pub students: usize,
    /// The seed for all random choices.
    pub seed: u64,
    /// The platform whose download format is used.
    pub platform: Platform,
    /// The exercises, by name or number. If empty, all exercises are used.
    pub exercises: Vec<String>,
    /// Whether to write each download as the platform's zip too.
    pub zip: bool,
}

/// The files that were generated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Summary {
    /// The output folder.
    pub folder: PathBuf,
    /// How many students there are.
    pub students: usize,
    /// The downloads, in the order of the plan.
    pub downloads: Vec<Download>,
}

/// The submissions for one exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Download {
    /// The exercise's package.
    pub exercise: String,
    /// The folder of the submissions.
    pub folder: PathBuf,
    /// The zipped copy of the folder, if the plan asked for one.
    pub zip: Option<PathBuf>,
    /// The path of the roster.
    pub roster: PathBuf,
    /// How many students submitted.
    pub handed_in: usize,
    /// How many of them were late.
    pub late: usize,
}

impl fmt::Display for Summary {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plural = if self.students == 1 { "" } else { "s" };
        writeln!(
            formatter,
            "{} student{plural} in {}",
            self.students,
            self.folder.display()
        )?;
        for download in &self.downloads {
            write!(
                formatter,
                "  {}  {} submitted, {} of them late; names and ids are in {}",
                download.folder.display(),
                download.handed_in,
                download.late,
                download.roster.display()
            )?;
            match &download.zip {
                Some(zip) => writeln!(formatter, "; a zipped copy is in {}", zip.display())?,
                None => writeln!(formatter)?,
            }
        }
        write!(
            formatter,
            "  {}  the correct verdicts, with the course's weights",
            self.folder.join(EXPECTED).display()
        )
    }
}

/// Writes the class of `plan` into the folder `to`, which must be empty or not exist.
///
/// Fails if the plan is invalid, the course cannot be read, or the folder cannot be written.
pub fn write(course: &Course, plan: &Plan, to: &Path) -> Result<Summary, SimulationError> {
    if plan.students == 0 || plan.students > MAX_STUDENTS {
        return Err(SimulationError::Students(plan.students));
    }
    let packages = packages(course, &plan.exercises)?;
    ensure_empty(to)?;

    let students = student::class(plan.seed, plan.students);
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = threads.min(packages.len());
    let written = parallel::map(threads, &packages, |package| {
        download::write(course, plan, &students, package, to)
    });
    let (downloads, exercises) = written.into_iter().collect::<Result<_, _>>()?;

    let expectations = Expectations {
        schema_version: SCHEMA_VERSION,
        seed: plan.seed,
        platform: plan.platform,
        students,
        exercises,
    };
    let path = to.join(EXPECTED);
    let text = serde_json::to_string_pretty(&expectations).expect("it is plain data");
    fs_err::write(&path, text + "\n")?;
    Ok(Summary {
        folder: to.to_owned(),
        students: plan.students,
        downloads,
    })
}

/// Resolves `names` to packages, without duplicates.
fn packages(course: &Course, names: &[String]) -> Result<Vec<String>, SimulationError> {
    if names.is_empty() {
        return Ok(course.written().into_iter().map(str::to_owned).collect());
    }
    let mut packages: Vec<String> = Vec::new();
    for name in names {
        let package = course.package_of(name).map_err(SimulationError::Exercise)?;
        if !packages.iter().any(|known| known == package) {
            packages.push(package.to_owned());
        }
    }
    Ok(packages)
}

/// Creates `folder`, or checks that it is empty. Existing files might belong to a real class.
fn ensure_empty(folder: &Path) -> Result<(), SimulationError> {
    fs_err::create_dir_all(folder)?;
    let mut entries = fs_err::read_dir(folder)?;
    match entries.next() {
        Some(_) => Err(SimulationError::NotEmpty(folder.to_owned())),
        None => Ok(()),
    }
}
