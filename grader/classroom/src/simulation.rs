//! A class that never existed: for tests, demonstrations and measurements of class grading.
//!
//! [`write()`] leaves what an instructor has after the due date: the platform's download of every
//! exercise, and the file of names and ids that the platform exports. Beside them lies
//! `expected.json` ([`Expectations`]), which says what a right grader must say about each hand-in,
//! as far as that is certain.
//!
//! A seed decides everything. Each choice is drawn from the seed and the names of what it is about
//! (`chance`), so that an exercise looks the same whichever others are written with it.

use std::fmt;
use std::path::{Path, PathBuf};

use grader::course::Course;
use grader::parallel;
use serde::{Deserialize, Serialize};

mod archive;
mod calendar;
mod canvas;
mod chance;
mod deck;
mod download;
mod error;
mod expected;
mod form;
mod functions;
mod hand_in;
mod kind;
mod leftovers;
mod material;
mod mistakes;
mod moodle;
mod names;
mod packing;
mod shelf;
mod signature;
mod student;
mod text;
mod work;

pub use error::SimulationError;
pub use expected::{Answer, ExerciseExpectations, Expectations, ExpectedHandIn};
pub use kind::Kind;
pub use student::Student;

use expected::SCHEMA_VERSION;

#[doc(hidden)]
pub use SimulationError as SimulationFault;

/// The file that says what a right grader says.
pub const EXPECTED: &str = "expected.json";
/// The most students of one class.
pub const MOST_STUDENTS: usize = 100_000;

/// The learning platform that the hand-ins were downloaded from.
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
    /// What everything is drawn from.
    pub seed: u64,
    /// Where the hand-ins come from.
    pub platform: Platform,
    /// The exercises, by name or number; all that are ready if there are none.
    pub exercises: Vec<String>,
    /// Whether to write each download as the platform's zip too.
    pub zip: bool,
}

/// What was written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Summary {
    /// The folder of it all.
    pub folder: PathBuf,
    /// How many students there are.
    pub students: usize,
    /// The downloads, in the order of the plan.
    pub downloads: Vec<Download>,
}

/// The hand-ins for one exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Download {
    /// The exercise's package.
    pub exercise: String,
    /// The folder of the hand-ins.
    pub folder: PathBuf,
    /// The same as the platform's zip, if that was asked for.
    pub zip: Option<PathBuf>,
    /// The file of names and ids that the platform exports.
    pub roster: PathBuf,
    /// How many students handed in.
    pub handed_in: usize,
    /// How many of them were late.
    pub late: usize,
}

impl fmt::Display for Summary {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            formatter,
            "{} students in {}",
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
            "  {}  the verdicts that a correct grader gives",
            self.folder.join(EXPECTED).display()
        )
    }
}

/// Writes the class of `plan` into the folder `to`, which must be empty or not exist.
///
/// # Errors
///
/// [`SimulationError::is_usage`] tells a wrong command from a fault of the course or the machine.
pub fn write(course: &Course, plan: &Plan, to: &Path) -> Result<Summary, SimulationError> {
    if plan.students == 0 || plan.students > MOST_STUDENTS {
        return Err(SimulationError::Students(plan.students));
    }
    let packages = packages(course, &plan.exercises)?;
    make_empty(to)?;
    let students = student::class(plan.seed, plan.students);
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = threads.min(packages.len());
    let written = parallel::map(threads, &packages, |package| {
        download::write(course, plan, &students, package, to)
    });
    // The first fault, in the order of `packages`, is returned.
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
    std::fs::write(&path, text + "\n").map_err(|error| SimulationError::write(&path, &error))?;
    Ok(Summary {
        folder: to.to_owned(),
        students: plan.students,
        downloads,
    })
}

/// The packages of the exercises that are asked for, each once.
fn packages(course: &Course, names: &[String]) -> Result<Vec<String>, SimulationError> {
    let written = || course.written().into_iter().map(str::to_owned).collect();
    if names.is_empty() {
        return Ok(written());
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

/// What is there may be somebody's real class: nothing is ever written over.
fn make_empty(folder: &Path) -> Result<(), SimulationError> {
    let fault = |error| SimulationError::write(folder, &error);
    std::fs::create_dir_all(folder).map_err(fault)?;
    let mut entries = std::fs::read_dir(folder).map_err(fault)?;
    match entries.next() {
        Some(_) => Err(SimulationError::NotEmpty(folder.to_owned())),
        None => Ok(()),
    }
}
