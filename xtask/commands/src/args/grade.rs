//! The arguments of `grade`.

use std::path::{Path, PathBuf};
use std::str::FromStr;

use clap::{ArgGroup, Args};

use super::export::ResultsArgs;

// A flag of this struct is also accepted with `--tests`, `--class` and `--final`, which
// `splitbrain` passes to other modules. Handle a new flag there too, or declare a conflict.
/// Arguments of `grade`.
#[derive(Debug, Clone, Default, Args)]
pub struct GradeArgs {
    /// The exercises, by package name or number [default: all]
    pub exercises: Vec<String>,
    /// The submission: a folder, a .rs file, a .zip, .tar or .tar.gz, or a folder in one of these,
    /// such as ada.zip/v2 [default: the reference solutions]
    #[arg(long, value_name = "PATH")]
    pub submission: Option<PathBuf>,
    /// Grade the tests that a student wrote for one exercise, given as a file or folder. They must
    /// pass on the reference solution, and earn points for the mutants that they reject
    #[arg(
        long,
        value_name = "PATH",
        conflicts_with_all = ["submission", "class", "max_points", "visibility"]
    )]
    pub tests: Option<PathBuf>,
    /// Grade the exercise as the syllabus prints it, without what the course has added. Ten
    /// exercises have such a version. For a class, this is written into class.toml
    #[arg(long, conflicts_with = "tests")]
    pub syllabus: bool,
    /// Use your own pass mark or weights. The file needs only what differs from the course's spec,
    /// as in {"passing_score": 80}. For a class, this is written into class.toml
    #[arg(long, value_name = "FILE", conflicts_with = "overlay")]
    pub spec: Option<PathBuf>,
    /// Also use your own hidden tests and specs from this folder. NAME/*.rs are added to the tests
    /// of the exercise NAME, and NAME.json changes its spec. For a class, this is written into
    /// class.toml
    #[arg(long, value_name = "DIR")]
    pub overlay: Option<PathBuf>,
    /// The report format: terminal, json, markdown, html, junit, gradescope (its results.json) or
    /// github (annotations and the step summary) [default: by the extension of --output, else
    /// terminal]
    #[arg(long, value_name = "FORMAT")]
    pub format: Option<verdict::report::Format>,
    /// Write the report to this file instead of the terminal: .json, .md, .html, .xml (JUnit)
    /// or .txt
    #[arg(long, value_name = "FILE")]
    pub output: Option<PathBuf>,
    /// The sandbox profile: full, contained, unprivileged or off [default: full, or contained where
    /// the machine refuses namespaces; for the references, the strictest profile that works]
    #[arg(long, value_name = "PROFILE")]
    pub sandbox: Option<sandbox::Profile>,
    /// How many tests run in parallel [default: one per processor]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
    /// The seed for all random choices. For a class, it is written into the private file seed.toml
    /// [default: the seed in spec/course.json]
    #[arg(long, value_name = "TEXT")]
    pub seed: Option<String>,
    /// Do not name known mistakes in reports and on the class page
    #[arg(long)]
    pub no_diagnosis: bool,
    /// Show every failure in full, as files and the other formats do [default: only the simplest
    /// failure]
    #[arg(long)]
    pub verbose: bool,
    /// The flags for a whole class.
    #[command(flatten, next_help_heading = "A whole class")]
    pub whole_class: ClassArgs,
    /// The flags for `--format gradescope`.
    #[command(flatten, next_help_heading = "Gradescope")]
    pub results: ResultsArgs,
}

impl GradeArgs {
    /// Whether these arguments ask for one submission's grade, or for those of the references.
    pub(crate) fn is_for_one_solution(&self) -> bool {
        let class = &self.whole_class;
        self.tests.is_none() && class.class.is_none() && class.final_marks.is_none()
    }

    /// Returns the folder of `--overlay` or the file of `--spec`.
    pub fn overlay_or_spec(&self) -> Option<&Path> {
        self.overlay.as_deref().or(self.spec.as_deref())
    }
}

/// The arguments of `grade` that apply only to a whole class.
#[derive(Debug, Clone, Default, Args)]
#[command(
    group = ArgGroup::new("class_or_final").args(["class", "final"]).multiple(true)
)]
pub struct ClassArgs {
    /// Grade a whole class. Name its class.toml to grade the whole term, or else one download: the
    /// folder or zip from the learning platform, or a folder with one folder per student
    #[arg(
        long,
        value_name = "TOML|DIR|ZIP",
        conflicts_with_all = ["submission", "output", "format", "max_points", "visibility"]
    )]
    pub class: Option<PathBuf>,
    /// The list of participants, as the platform exports it; may be given more than once
    #[arg(long, value_name = "FILE", requires = "class_or_final")]
    pub roster: Vec<PathBuf>,
    /// Let the roster replace what earlier ones have shown, such as ids, teams, times and extensions
    #[arg(long, requires = "class_or_final")]
    pub trust_roster: bool,
    /// The file that stores all attempts and grades [default: gradebook.db beside the class]
    #[arg(long, value_name = "FILE", requires = "class_or_final")]
    pub gradebook: Option<PathBuf>,
    /// The file with deadlines, late policy, specs, scale and final marks [default: class.toml
    /// beside the class, if there is one]
    #[arg(long, value_name = "FILE", requires = "class_or_final")]
    pub rules: Option<PathBuf>,
    /// Write an overview of the class as a web page
    #[arg(long, value_name = "FILE", requires = "class")]
    pub html: Option<PathBuf>,
    /// Leave all individual students out of the --html page, so that it can be shared
    #[arg(long, requires = "class")]
    pub without_names: bool,
    /// Add the results that the command `similar` wrote to this folder to the --html page
    #[arg(long, value_name = "DIR", requires = "class")]
    pub similar: Option<PathBuf>,
    /// Write a report for every student, in the folder or zip layout that the platform accepts
    #[arg(long, value_name = "DIR|ZIP", requires = "class")]
    pub feedback: Option<PathBuf>,
    /// Fill the grades into a downloaded grading worksheet or gradebook; the result is written
    /// beside it, to NAME-graded.csv
    #[arg(long, value_name = "FILE", requires = "class_or_final")]
    pub grades: Option<PathBuf>,
    /// The title or number of the assignment to fill in, if the --grades file has several [default:
    /// the only assignment]
    #[arg(long, value_name = "TITLE", requires = "grades")]
    pub column: Option<String>,
    /// Write a table of all grades
    #[arg(long, value_name = "FILE", requires = "class")]
    pub csv: Option<PathBuf>,
    /// Write the tables of grades and marks so that Excel can open them. They have decimal commas,
    /// unless you write --excel=point
    #[arg(
        long,
        value_name = "DECIMAL",
        requires = "class_or_final",
        num_args = 0..=1,
        require_equals = true,
        default_missing_value = "comma"
    )]
    pub excel: Option<Decimal>,
    /// Write the results as JUnit XML
    #[arg(long, value_name = "FILE", requires = "class")]
    pub junit: Option<PathBuf>,
    /// The prefix of every folder name that is not part of the student's name, such as hw1-
    #[arg(long, value_name = "TEXT", requires = "class")]
    pub prefix: Option<String>,
    /// For a git server's hook: grade the last push to this repository and branch, and print what
    /// the student may see
    #[arg(
        long,
        num_args = 2,
        value_names = ["REPOSITORY", "BRANCH"],
        action = clap::ArgAction::Set,
        requires = "class",
        conflicts_with_all = [
            "roster", "html", "feedback", "grades", "csv", "junit", "shard", "retest", "final"
        ]
    )]
    pub push: Vec<String>,
    /// Grade only the K-th of N equal parts of the class; the other parts can run elsewhere
    #[arg(long, value_name = "K/N", requires = "class")]
    pub shard: Option<Shard>,
    /// Import the results from another gradebook, such as one written with --shard, instead of
    /// grading those submissions again. May be given more than once
    #[arg(long, value_name = "FILE", requires = "class")]
    pub results_of: Vec<PathBuf>,
    /// The time limit for one submission, in seconds [default: only each test's own limit]
    #[arg(
        long,
        value_name = "SECONDS",
        requires = "class",
        value_parser = clap::value_parser!(u64).range(1..)
    )]
    pub limit: Option<u64>,
    /// Test this student's submission again, and replace its stored result. The student is named as
    /// for `correct`; may be given more than once
    #[arg(
        long,
        value_name = "STUDENT",
        requires = "class",
        conflicts_with = "shard"
    )]
    pub retest: Vec<String>,
    /// Replace the grade and comment that were entered on the platform for this student, named as
    /// for `correct`; may be given more than once
    #[arg(long, value_name = "STUDENT", requires = "class_or_final")]
    pub overwrite: Vec<String>,
    /// Replace the grades and comments that were entered on the platform for all students
    #[arg(long, requires = "class_or_final", conflicts_with = "overwrite")]
    pub overwrite_all: bool,
    /// Compute the final marks as class.toml defines them, without grading anything [default:
    /// results/marks.csv beside class.toml]
    #[arg(id = "final", long, value_name = "FILE", conflicts_with_all = ONLY_FOR_GRADING)]
    pub final_marks: Option<Option<PathBuf>>,
}

/// The arguments that only make sense when submissions are graded, and so conflict with `--final`.
const ONLY_FOR_GRADING: &[&str] = &[
    "exercises",
    "submission",
    "tests",
    "syllabus",
    "spec",
    "overlay",
    "format",
    "output",
    "html",
    "feedback",
    "csv",
    "junit",
    "results_of",
    "shard",
    "prefix",
    "limit",
    "retest",
    "without_names",
    "similar",
];

/// The decimal separator that the user's Excel expects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Decimal {
    /// `17,5`, and semicolons between cells.
    Comma,
    /// `17.5`, and commas between cells.
    Point,
}

/// One of several parts of a class.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shard {
    /// The number of this part, starting at 1.
    pub part: u32,
    /// How many parts there are.
    pub of: u32,
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let numbers = text
            .split_once('/')
            .and_then(|(part, of)| Some((part.trim().parse().ok()?, of.trim().parse().ok()?)));
        match numbers {
            Some((0, _)) => Err("parts count from 1: the first is 1/N".to_owned()),
            Some((part, of)) if part > of => Err(format!(
                "there is no part {part} of {of}: the last is {of}/{of}"
            )),
            Some((part, of)) => Ok(Self { part, of }),
            None => Err("expected a part and the number of parts, such as 2/8".to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Shard;

    #[test]
    fn a_shard_is_between_one_and_the_number_of_parts() {
        assert_eq!("2/8".parse(), Ok(Shard { part: 2, of: 8 }));
        assert_eq!("8/8".parse(), Ok(Shard { part: 8, of: 8 }));
        for (text, expected) in [
            ("0/8", "from 1"),
            ("9/8", "no part 9 of 8"),
            ("1/0", "no part 1 of 0"),
            ("2", "such as 2/8"),
            ("a/b", "such as 2/8"),
            ("-1/2", "such as 2/8"),
        ] {
            let error = text.parse::<Shard>().unwrap_err();
            assert!(error.contains(expected), "{text}: {error}");
        }
    }
}
