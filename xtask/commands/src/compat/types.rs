//! The argument types of version 0.2.0. Programs may construct and match them exhaustively, so they
//! never change. New flags and commands go into `args`.

use std::path::PathBuf;

use clap::{ArgGroup, Args, Parser, Subcommand};

use crate::args::help::AFTER_HELP;
use crate::args::{BookArgs, Decimal, Platform, ResultsArgs, Shard, points};

/// Splitbrain: the distributed systems course that grades itself.
#[derive(Debug, Parser)]
#[command(
    name = "cargo xtask",
    bin_name = "cargo xtask",
    disable_version_flag = true,
    after_help = AFTER_HELP
)]
pub struct Cli {
    /// The command to run.
    #[command(subcommand)]
    pub verb: Verb,
}

/// A command, together with the flags that its own struct lacks.
#[derive(Debug)]
#[non_exhaustive]
pub struct Invocation {
    /// The command to run.
    pub verb: Verb,
    /// The flags of `export --gradescope` and `grade --format gradescope`.
    pub gradescope: GradescopeArgs,
    /// Whether `mutants --messages` was given.
    pub messages: bool,
    /// Whether `mutants --public` was given.
    pub public: bool,
    /// Whether `mutants --keep-survivors` was given.
    pub keep_survivors: bool,
    /// Whether `verify --update` was given.
    pub(super) update: bool,
    /// Whether `grade --no-diagnosis` was given.
    pub no_diagnosis: bool,
    /// Whether `grade --verbose` was given.
    pub verbose: bool,
    /// The name after `export --plan`.
    pub plan: Option<String>,
    /// The flags `similar --earlier` and `--reference`.
    pub other_work: OtherWorkArgs,
    /// The flags `grade --overwrite` and `--overwrite-all`.
    pub overwrite: OverwriteArgs,
    /// The file after `grade --final`.
    pub final_marks: Option<PathBuf>,
    /// The flags of `book`.
    pub book: BookArgs,
}

/// The commands for instructors and authors.
#[derive(Debug, Subcommand)]
pub enum Verb {
    /// Grade a submission, a whole class, or the reference solutions
    Grade(Box<GradeArgs>),
    /// Override a student's points and record the reason
    #[command(after_help = "Examples:\n  \
        cargo xtask correct ada@example.org vector-clock 85 --reason \"the proof is right\"\n  \
        cargo xtask correct ada@example.org vector-clock --withdraw")]
    Correct(CorrectArgs),
    /// Find submissions that resemble each other (needs copydetect)
    Similar(SimilarArgs),
    /// Generate a class of correct and faulty submissions, to try out grading
    SimulateClass(SimulateArgs),
    /// Check that each reference solution gets 100 points and each mutant is rejected
    #[command(after_help = "Examples:\n  \
        cargo xtask verify\n  \
        cargo xtask verify vector-clock --repeat 25        25 runs, with fresh seeds")]
    Verify(VerifyArgs),
    /// Show which tests reject each mutant (a wrong solution), or record a new mutant
    #[command(after_help = "Examples:\n  \
        cargo xtask mutants raft-core\n  \
        cargo xtask mutants raft-core --record vote-not-persisted\n\n\
        To add a mutant, make the mistake in the reference and record it: the change becomes \
        crates/raft-core/mutants/vote-not-persisted.patch, and the reference is restored. To \
        change a mutant, apply its patch in the exercise's folder with `git apply`, edit, and \
        record it again.")]
    Mutants(MutantsArgs),
    /// Write the workspace that students get, without solutions or hidden tests
    #[command(after_help = "Examples:\n  \
        cargo xtask export --to ../workspace\n  \
        cargo xtask export --to ../workspace --plan 6-weeks\n  \
        cargo xtask export --to ../workspace --overlay ../our-tests\n  \
        cargo xtask export vector-clock --gradescope autograder.zip\n  \
        cargo xtask export vector-clock --gradescope autograder.zip --max-points 25 \
        --visibility after_due_date")]
    Export(ExportArgs),
    /// Create a new exercise; `verify` then lists what is left to fill in
    New(NewArgs),
    /// Check whether this machine can grade
    Doctor,
    /// Show which grading criteria cover each concept of the syllabus
    Concepts(ConceptsArgs),
    /// Build the lessons and handouts as a website in target/book (needs mdBook)
    Book,
    /// Update the generated files, such as the schemas and parts of the handouts
    Generate(GenerateArgs),
    /// Pack the program into target/dist, for machines without a checkout
    Dist,
}

/// Arguments of `grade`.
#[derive(Debug, Args)]
pub struct GradeArgs {
    /// The exercises, by package name or number [default: all]
    pub exercises: Vec<String>,
    /// The submission: a folder, a .rs file, a .zip, .tar or .tar.gz, or a folder in one of these,
    /// such as ada.zip/v2 [default: the reference solutions]
    #[arg(long, value_name = "PATH")]
    pub submission: Option<PathBuf>,
    /// Grade the tests that a student wrote for one exercise, given as a file or folder. They must
    /// pass on the reference solution, and earn points for the mutants that they reject
    #[arg(long, value_name = "PATH", conflicts_with = "submission")]
    pub tests: Option<PathBuf>,
    /// Also use your own hidden tests and specs from this folder. NAME/*.rs are added to the tests
    /// of the exercise NAME, and NAME.json replaces its spec. The gradebook of a class remembers
    /// the overlay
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
    /// The sandbox profile: full, contained or off [default: full, or contained where the machine
    /// refuses namespaces; for the references, the strictest profile that works]
    #[arg(long, value_name = "PROFILE")]
    pub sandbox: Option<sandbox::Profile>,
    /// How many tests run in parallel [default: one per processor]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
    /// The seed for all random choices [default: the seed in spec/course.json]
    #[arg(long, value_name = "TEXT")]
    pub seed: Option<String>,
    /// The options for grading a whole class.
    #[command(flatten)]
    pub whole: ClassArgs,
}

/// Arguments of `verify`.
#[derive(Debug, Args)]
pub struct VerifyArgs {
    /// The exercises [default: all]
    pub exercises: Vec<String>,
    /// Run every hidden test N times, each repetition with a fresh seed
    #[arg(long, default_value_t = 1, value_name = "N")]
    pub repeat: u32,
    /// Run only the first N correct variants of each exercise [default: all]
    #[arg(long, value_name = "N")]
    pub variants: Option<usize>,
    /// How many tests run in parallel [default: one per processor]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
}

/// Arguments of `mutants`.
#[derive(Debug, Args)]
pub struct MutantsArgs {
    /// The exercises [default: all]
    pub exercises: Vec<String>,
    /// Update headers whose `Killed by`, `Dies by` or `Costs` is missing or contradicts the test
    /// results, and patches whose lines have moved; review the changes before you commit them
    #[arg(long)]
    pub write: bool,
    /// Save the uncommitted change to the reference as a mutant with this name, restore the
    /// reference, and record which tests fail on the mutant
    #[arg(long, value_name = "NAME", conflicts_with_all = ["write", "convert"])]
    pub record: Option<String>,
    /// Convert the `.rs` mutants of release 0.1.0 to patches
    #[arg(long, conflicts_with = "write")]
    pub convert: bool,
    /// Make small automatic changes to every function of the reference, and list those that pass
    /// all hidden tests
    #[arg(long, conflicts_with_all = ["write", "record", "convert"])]
    pub generated: bool,
    /// How many tests run in parallel [default: one per processor]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
}

/// Arguments of `export`.
#[derive(Debug, Args)]
pub struct ExportArgs {
    /// The exercises [default: all, or the exercises of the earlier export in that folder]
    pub exercises: Vec<String>,
    /// The folder to write. It must be new, empty except for .git, or an earlier export, which is
    /// updated and keeps your edits
    #[arg(long, value_name = "DIR", required_unless_present = "gradescope")]
    pub to: Option<PathBuf>,
    /// Write a Gradescope autograder for one exercise instead of the students' workspace
    #[arg(
        long,
        value_name = "ZIP",
        conflicts_with = "to",
        requires = "exercises"
    )]
    pub gradescope: Option<PathBuf>,
}

/// Arguments of `new`.
#[derive(Debug, Args)]
pub struct NewArgs {
    /// The exercise's package name, such as `raft-core`
    pub name: String,
}

/// Arguments of `concepts`.
#[derive(Debug, Args)]
pub struct ConceptsArgs {
    /// The exercises [default: all]
    pub exercises: Vec<String>,
}

/// Arguments of `generate`.
#[derive(Debug, Args)]
pub struct GenerateArgs {
    /// Only check whether the generated files are up to date
    #[arg(long)]
    pub check: bool,
    /// First write this exercise's contract from the public items of its reference. Only a missing
    /// contract or the placeholder from `new` is replaced. Review the result, since submissions are
    /// checked against it
    #[arg(long, value_name = "EXERCISE", conflicts_with = "check")]
    pub contract: Option<String>,
}

/// The arguments of `grade` that apply only to a whole class.
#[derive(Debug, Clone, Default, Args)]
#[command(
    next_help_heading = "A whole class",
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
    /// The file with deadlines, late policy, scale and final marks [default: class.toml beside the
    /// class, if there is one]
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
    /// Write the table of --csv or --final so that Excel can open it. It has decimal commas, unless
    /// you write --excel=point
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
    /// The file that says which of a student's submissions counts [default: class.toml beside the
    /// class, if there is one]
    #[arg(long, value_name = "FILE")]
    pub rules: Option<PathBuf>,
    /// The prefix of every folder name that is not part of the student's name, such as hw1-
    #[arg(long, value_name = "TEXT")]
    pub prefix: Option<String>,
    /// The folder for the prepared sources and the result [default: similarity beside the class]
    #[arg(long, value_name = "DIR")]
    pub to: Option<PathBuf>,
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

/// The flags of `export --gradescope`. `grade --format gradescope` has only the flags in `results`.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct GradescopeArgs {
    /// The flags that change `results.json`.
    #[command(flatten)]
    pub results: ResultsArgs,
    /// The assignment's timeout on Gradescope, if you have changed it; at most 40 [default: 10]
    #[arg(long, value_name = "MINUTES", value_parser = clap::value_parser!(u16).range(1..))]
    pub timeout: Option<u16>,
    /// Do not name known mistakes in the students' results
    #[arg(long)]
    pub no_diagnosis: bool,
    /// Use your own specs and hidden tests from this folder, as for `grade --overlay`. A workspace
    /// gets only the specs [default: the overlay of the earlier export]
    #[arg(long, value_name = "DIR")]
    pub overlay: Option<PathBuf>,
}

/// Selects the students whose grades and comments are replaced even though they were entered on the
/// platform by hand.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct OverwriteArgs {
    /// Replace the grade and comment that were entered on the platform for this student, named as
    /// for `correct`; may be given more than once
    #[arg(long, value_name = "STUDENT", requires = "grades")]
    pub overwrite: Vec<String>,
    /// Replace the grades and comments that were entered on the platform for all students
    #[arg(long, requires = "grades", conflicts_with = "overwrite")]
    pub overwrite_all: bool,
}

/// The other work that `similar` compares a class's submissions with.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct OtherWorkArgs {
    /// Also compare with the submissions of an earlier term, as for `--class`; may be given more
    /// than once
    #[arg(long, value_name = "DIR|ZIP")]
    pub earlier: Vec<PathBuf>,
    /// Also compare with the reference solution
    #[arg(long)]
    pub reference: bool,
}
