//! The arguments of the commands for a class, other than `grade`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};

/// Arguments of `correct`.
#[derive(Debug, Clone, Default, Args)]
pub struct CorrectArgs {
    /// The student, by an email address, a student number or any other id, or else a team
    pub student: String,
    /// The exercise, by package name or number
    pub exercise: String,
    /// The new points, from 0 to 100, or a change such as +2 or -5
    #[arg(
        value_parser = new_points,
        allow_negative_numbers = true,
        requires = "reason",
        required_unless_present = "withdraw",
        conflicts_with = "withdraw"
    )]
    pub points: Option<NewPoints>,
    /// The reason, which the student can read
    #[arg(long, value_name = "TEXT", conflicts_with = "withdraw")]
    pub reason: Option<String>,
    /// Withdraw the correction: the points from the tests count again
    #[arg(long)]
    pub withdraw: bool,
    /// Where the term is.
    #[command(flatten)]
    pub term: TermArgs,
}

/// The flags that say where a term is.
#[derive(Debug, Clone, Default, Args)]
pub struct TermArgs {
    /// The term's class.toml [default: the one beside the gradebook, or in the current folder]
    #[arg(long, alias = "rules", value_name = "TOML")]
    pub class: Option<PathBuf>,
    /// The gradebook [default: gradebook.db beside class.toml]
    #[arg(long, value_name = "FILE")]
    pub gradebook: Option<PathBuf>,
}

/// Arguments of `close`.
#[derive(Debug, Clone, Default, Args)]
pub struct CloseArgs {
    /// The exercise, by package name or number
    pub exercise: String,
    /// Where the term is.
    #[command(flatten)]
    pub term: TermArgs,
}

/// Arguments of `collect`.
#[derive(Debug, Clone, Default, Args)]
pub struct CollectArgs {
    /// The organisation on GitHub that owns the repositories
    pub organisation: String,
    /// The term's class.toml [default: the one in the current folder]
    #[arg(long, value_name = "TOML")]
    pub class: Option<PathBuf>,
}

/// Arguments of `hook`.
#[derive(Debug, Clone, Default, Args)]
pub struct HookArgs {
    /// The term's class.toml
    #[arg(long, value_name = "TOML")]
    pub class: PathBuf,
}

/// The points that `correct` gives.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum NewPoints {
    /// These points replace the student's.
    Exactly(f64),
    /// These points are added to the student's. They may be negative.
    ChangedBy(f64),
}

fn new_points(text: &str) -> Result<NewPoints, String> {
    let text = text.trim();
    if let Some(more) = text.strip_prefix('+') {
        points(more).map(NewPoints::ChangedBy)
    } else if let Some(fewer) = text.strip_prefix('-') {
        points(fewer).map(|fewer| NewPoints::ChangedBy(-fewer))
    } else {
        points(text).map(NewPoints::Exactly)
    }
}

fn points(text: &str) -> Result<f64, String> {
    // Half of the world writes 87,5.
    let points = text.replace(',', ".").parse::<f64>();
    points
        .ok()
        .filter(|points| (0.0..=100.0).contains(points))
        .ok_or_else(|| "expected a number from 0 to 100".to_owned())
}

/// Arguments of `similar`.
#[derive(Debug, Clone, Default, Args)]
pub struct SimilarArgs {
    /// The exercises [default: those that the submissions are named after]
    pub exercises: Vec<String>,
    /// The term's class.toml or one download, as for `grade`
    #[arg(long, value_name = "TOML|DIR|ZIP")]
    pub class: PathBuf,
    /// The list of participants; may be given more than once
    #[arg(long, value_name = "FILE")]
    pub roster: Vec<PathBuf>,
    /// The file that says which version and which of a student's submissions count [default:
    /// class.toml beside the class, if there is one]
    #[arg(long, value_name = "FILE")]
    pub rules: Option<PathBuf>,
    /// Ignore the starter of the syllabus version [default: as the rules say]
    #[arg(long)]
    pub syllabus: bool,
    /// The prefix of every folder name that is not part of the student's name, such as hw1-
    #[arg(long, value_name = "TEXT")]
    pub prefix: Option<String>,
    /// The folder for the prepared sources and the result [default: similarity beside the class]
    #[arg(long, value_name = "DIR")]
    pub to: Option<PathBuf>,
    /// Also compare with the submissions of an earlier term, as for `--class`; may be given more
    /// than once
    #[arg(long, value_name = "DIR|ZIP")]
    pub earlier: Vec<PathBuf>,
    /// Also compare with the reference solution
    #[arg(long)]
    pub reference: bool,
}

/// Arguments of `exam`.
#[derive(Debug, Args)]
pub struct ExamArgs {
    /// The exercise, by package name or number
    pub exercise: String,
    /// The list of participants, as for `grade`; may be given more than once
    #[arg(long, value_name = "FILE", required_unless_present = "class")]
    pub roster: Vec<PathBuf>,
    /// A secret text from which the questions are drawn [default: the seed of the earlier exam in
    /// the folder, or a random one]
    #[arg(
        long,
        value_name = "TEXT",
        value_parser = clap::builder::NonEmptyStringValueParser::new()
    )]
    pub seed: Option<String>,
    /// The plan that the class follows, such as 6-weeks: questions may use its earlier exercises
    /// [default: only the prerequisites]
    #[arg(long, value_name = "NAME")]
    pub plan: Option<String>,
    /// The term's class.toml or one download, as for `grade`. Each student is then asked three
    /// questions about their own code
    #[arg(long, value_name = "TOML|DIR|ZIP")]
    pub class: Option<PathBuf>,
    /// The file that says which version and which of a student's submissions count [default:
    /// class.toml beside the class or else the first roster, if there is one]
    #[arg(long, value_name = "FILE")]
    pub rules: Option<PathBuf>,
    /// Ask only about the syllabus version [default: as the rules say]
    #[arg(long)]
    pub syllabus: bool,
    /// The prefix of every folder name that is not part of the student's name, such as hw1-
    #[arg(long, value_name = "TEXT", requires = "class")]
    pub prefix: Option<String>,
    /// The folder for EXERCISE-sheets.html, EXERCISE-key.html and EXERCISE-exam.json [default:
    /// exams beside the first roster]
    #[arg(long, value_name = "DIR")]
    pub to: Option<PathBuf>,
    /// How many submissions are examined in parallel [default: one per processor]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
}

/// Arguments of `simulate-class`.
#[derive(Debug, Clone, Default, Args)]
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
