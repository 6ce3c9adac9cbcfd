//! The arguments of the commands that work on a whole class.

use std::path::PathBuf;
use std::str::FromStr;

use clap::{ArgGroup, Args, ValueEnum};

/// The arguments of `grade` that apply only to a whole class.
#[derive(Debug, Clone, Default, Args)]
#[command(
    next_help_heading = "A whole class",
    // `--final` is added to both groups later.
    group = ArgGroup::new("of_class").arg("class").multiple(true),
    group = ArgGroup::new("table").arg("csv").multiple(true)
)]
pub struct ClassArgs {
    /// Grade the submissions of a whole class: the folder or zip downloaded from the learning
    /// platform, or a folder with one folder per student
    #[arg(
        long,
        value_name = "DIR|ZIP",
        conflicts_with_all = ["submission", "output", "format"]
    )]
    pub class: Option<PathBuf>,
    /// The list of participants, as the platform exports it; may be given more than once
    #[arg(long, value_name = "FILE", requires = "of_class")]
    pub roster: Vec<PathBuf>,
    /// Trust the list of participants where its ids contradict the gradebook
    #[arg(long, requires = "roster")]
    pub trust_roster: bool,
    /// The file that stores all attempts and grades [default: gradebook.db beside the class]
    #[arg(long, value_name = "FILE", requires = "of_class")]
    pub gradebook: Option<PathBuf>,
    /// The file with deadlines, late policy, scale and final marks [default: class.toml beside the class, if there is one]
    #[arg(long, value_name = "FILE", requires = "of_class")]
    pub rules: Option<PathBuf>,
    /// Write an overview of the class as a web page
    #[arg(long, value_name = "FILE", requires = "class")]
    pub html: Option<PathBuf>,
    /// Leave all individual students out of the --html page, so that it can be shared
    #[arg(long, requires = "html")]
    pub without_names: bool,
    /// Add the results that the command `similar` wrote to this folder to the --html page
    #[arg(long, value_name = "DIR", requires = "html")]
    pub similar: Option<PathBuf>,
    /// Write a report for every student, in the folder or zip layout that the platform accepts
    #[arg(long, value_name = "DIR|ZIP", requires = "class")]
    pub feedback: Option<PathBuf>,
    /// Fill the grades into a downloaded grading worksheet or gradebook; the result is written
    /// beside it, to NAME-graded.csv
    #[arg(long, value_name = "FILE", requires = "of_class")]
    pub grades: Option<PathBuf>,
    /// The title or number of the assignment to fill in, if the --grades file has several [default:
    /// the only assignment]
    #[arg(long, value_name = "TITLE", requires = "grades")]
    pub column: Option<String>,
    /// Write a table of all grades
    #[arg(long, value_name = "FILE", requires = "class")]
    pub csv: Option<PathBuf>,
    /// Write the table of --csv or --final so that Excel can open it. It has decimal commas, unless you write --excel=point
    #[arg(
        long,
        value_name = "DECIMAL",
        requires = "table",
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
    /// Grade only the K-th of N equal parts of the class; the other parts can run elsewhere
    #[arg(long, value_name = "K/N", requires = "class")]
    pub shard: Option<Shard>,
    /// Import the results from another gradebook, such as one written with --shard, instead of grading those submissions
    /// again. May be given more than once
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
}

/// Arguments of `similar`.
#[derive(Debug, Clone, Args)]
pub struct SimilarArgs {
    /// The exercises [default: those that the submissions are named after]
    pub exercises: Vec<String>,
    /// The submissions, as for `grade`
    #[arg(long, value_name = "DIR|ZIP")]
    pub class: PathBuf,
    /// The list of participants; may be given more than once
    #[arg(long, value_name = "FILE")]
    pub roster: Vec<PathBuf>,
    /// The file that says which of a student's submissions counts [default: class.toml beside the class, if there is one]
    #[arg(long, value_name = "FILE")]
    pub rules: Option<PathBuf>,
    /// The prefix of every folder name that is not part of the student's name, such as hw1-
    #[arg(long, value_name = "TEXT")]
    pub prefix: Option<String>,
    /// The folder for the prepared sources and the result [default: similarity beside the class]
    #[arg(long, value_name = "DIR")]
    pub to: Option<PathBuf>,
}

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

/// Arguments of `correct`.
#[derive(Debug, Clone, Args)]
pub struct CorrectArgs {
    /// The student: an e-mail address, a student number or any other id that the gradebook knows
    pub student: String,
    /// The exercise, by package name or number
    pub exercise: String,
    /// The new points, from 0 to 100
    #[arg(
        value_parser = points,
        requires = "reason",
        required_unless_present = "withdraw",
        conflicts_with = "withdraw"
    )]
    pub points: Option<f64>,
    /// The reason, which the student can read
    #[arg(long, value_name = "TEXT", conflicts_with = "withdraw")]
    pub reason: Option<String>,
    /// Withdraw the correction: the points from the tests count again
    #[arg(long)]
    pub withdraw: bool,
    /// The gradebook
    #[arg(long, value_name = "FILE", default_value = "gradebook.db")]
    pub gradebook: PathBuf,
}

fn points(text: &str) -> Result<f64, String> {
    // Half of the world writes 87,5.
    let points = text.replace(',', ".").parse::<f64>();
    points
        .ok()
        .filter(|points| (0.0..=100.0).contains(points))
        .ok_or_else(|| "expected a number from 0 to 100".to_owned())
}

/// Arguments of `simulate-class`.
#[derive(Debug, Clone, Args)]
pub struct SimulateArgs {
    /// The exercises that the class submits [default: all]
    pub exercises: Vec<String>,
    /// How many students the class has
    #[arg(
        long,
        value_name = "N",
        default_value_t = 30,
        value_parser = clap::value_parser!(u32).range(1..=20_000)
    )]
    pub students: u32,
    /// The seed for all random choices: the same seed generates the same class
    #[arg(long, value_name = "S", default_value_t = 1)]
    pub seed: u64,
    /// The folder to write, which must be new or empty
    #[arg(long, value_name = "DIR")]
    pub to: PathBuf,
    /// The platform whose file names and participant lists are imitated: moodle or canvas
    #[arg(long, value_enum, default_value_t, hide_possible_values = true)]
    pub platform: Platform,
    /// Pack the submissions into one zip, as the platform does
    #[arg(long)]
    pub zip: bool,
}

/// A learning platform that a class can be written for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum Platform {
    /// Moodle.
    #[default]
    Moodle,
    /// Canvas.
    Canvas,
}

#[cfg(test)]
mod tests {
    use super::Shard;

    #[test]
    fn a_part_is_counted_from_one_and_is_one_of_those_that_there_are() {
        assert_eq!("2/8".parse(), Ok(Shard { part: 2, of: 8 }));
        assert_eq!("8/8".parse(), Ok(Shard { part: 8, of: 8 }));
        for (text, says) in [
            ("0/8", "from 1"),
            ("9/8", "no part 9 of 8"),
            ("1/0", "no part 1 of 0"),
            ("2", "such as 2/8"),
            ("a/b", "such as 2/8"),
            ("-1/2", "such as 2/8"),
        ] {
            let said = text.parse::<Shard>().unwrap_err();
            assert!(said.contains(says), "{text}: {said}");
        }
    }
}
