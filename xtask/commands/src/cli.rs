//! The commands and options of the command line. Their doc comments are the help texts.

mod book;
mod class;
mod exam;
mod gradescope;
mod help;
mod learner;
mod marks;
mod overwrite;
mod similar;

use std::path::PathBuf;

use clap::{
    Arg, ArgAction, ArgMatches, Args, Command, CommandFactory, FromArgMatches, Parser, Subcommand,
};

pub use book::BookArgs;
pub use class::{ClassArgs, CorrectArgs, Decimal, Platform, Shard, SimilarArgs, SimulateArgs};
pub use exam::ExamArgs;
pub use gradescope::{GradescopeArgs, ResultsArgs};
pub(crate) use learner::{DiagnoseArgs, LearnerVerb, refuse_workspace_command};
pub use overwrite::OverwriteArgs;
pub use similar::OtherWorkArgs;

/// Splitbrain: the distributed systems course that grades itself.
#[derive(Debug, Parser)]
#[command(
    name = "cargo xtask",
    bin_name = "cargo xtask",
    disable_version_flag = true,
    after_help = "Run a command with --help to see its options. A learner's workspace has further commands.

\
                  Exit codes:
  \
                  0   Success. For a class, this means that every submission was graded.
  \
                  1   A submission did not pass or needs your decision, or a check of `verify` failed.
  \
                  2   The command line is wrong.
  \
                  3   The reference solution or the machine is at fault.
  \
                  70  The grader has a bug."
)]
pub struct Cli {
    /// The command to run.
    #[command(subcommand)]
    pub verb: Verb,
}

/// The whole command line. The released argument structs cannot get new fields, so newer flags are kept here.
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

/// Parses this process's arguments. Exits the process if they are invalid or ask for help.
///
/// `name` is what the user types to start this program, and `version` is the text for `--version`, if there is one.
pub fn parse(name: &'static str, version: Option<&'static str>) -> Cli {
    parse_with(Cli::command(), name, version, Cli::from_arg_matches)
}

/// Like [`parse`], but also accepts the flags that [`Cli`] does not have.
pub fn parse_invocation(name: &'static str, version: Option<&'static str>) -> Invocation {
    let messages = Arg::new("messages")
        .long("messages")
        .action(ArgAction::SetTrue)
        .conflicts_with_all(["write", "record", "convert", "generated"])
        .help("Print the message of each hidden test on one mutant, as a student would read it");
    let public = Arg::new("public")
        .long("public")
        .action(ArgAction::SetTrue)
        .conflicts_with_all(["messages", "record", "convert", "generated"])
        .help("Show which mutants the public tests and the stories reject; with --write, record the stories again");
    let keep_survivors = Arg::new("keep-survivors")
        .long("keep-survivors")
        .action(ArgAction::SetTrue)
        .requires("generated")
        .help("With --generated, do not try the recorded survivors again");
    let no_diagnosis = Arg::new("no-diagnosis")
        .long("no-diagnosis")
        .action(ArgAction::SetTrue)
        .help("Do not name known mistakes in reports and on the class page");
    let verbose = Arg::new("verbose")
        .long("verbose")
        .action(ArgAction::SetTrue)
        .help("Show every failure in full, as files and the other formats do [default: only the simplest failure]");
    let plan = Arg::new("plan").long("plan").value_name("NAME").conflicts_with("gradescope")
        .help("Also export the exercises of this plan from spec/course.json: 6-weeks, 14-weeks or core");
    let command =
        GradescopeArgs::add_to(Cli::command()).mut_subcommands(|verb| match verb.get_name() {
            "mutants" => verb.args([&messages, &public, &keep_survivors]),
            "grade" => verb.next_help_heading(None).args([&no_diagnosis, &verbose]),
            "export" => verb.arg(&plan),
            _ => verb,
        });
    let command = add_flags::<BookArgs>(command, "book", None);
    let command = LearnerVerb::augment_subcommands(command);
    let command = add_flags::<OtherWorkArgs>(command, "similar", None);
    let command = add_flags::<OverwriteArgs>(command, "grade", Some("A whole class"));
    let command = marks::add_to(command);
    parse_with(command, name, version, |matches| {
        let is_set = |verb, flag| {
            matches
                .subcommand_matches(verb)
                .is_some_and(|verb| verb.get_flag(flag))
        };
        Ok(Invocation {
            verb: Cli::from_arg_matches(matches)?.verb,
            gradescope: GradescopeArgs::read(matches)?,
            book: read_flags(matches, "book")?,
            other_work: read_flags(matches, "similar")?,
            overwrite: read_flags(matches, "grade")?,
            final_marks: marks::read(matches),
            messages: is_set("mutants", "messages"),
            keep_survivors: is_set("mutants", "keep-survivors"),
            no_diagnosis: is_set("grade", "no-diagnosis"),
            verbose: is_set("grade", "verbose"),
            plan: matches
                .subcommand_matches("export")
                .and_then(|matches| matches.get_one("plan").cloned()),
            public: is_set("mutants", "public"),
        })
    })
}

/// Adds the flags of `A` to the subcommand `verb`. Calling `augment_args` on it would also replace its description.
fn add_flags<A: Args>(command: Command, verb: &str, heading: Option<&'static str>) -> Command {
    let flags = A::augment_args(Command::new("flags").next_help_heading(heading));
    command.mut_subcommands(|other| {
        if other.get_name() == verb {
            let own = other.get_arguments().count();
            let flags = flags.get_arguments().cloned().zip(own..);
            other.args(flags.map(|(flag, order)| flag.display_order(order)))
        } else {
            other
        }
    })
}

/// Reads the flags of [`add_flags`] from the `matches` of the whole command line.
fn read_flags<A: Args + Default>(matches: &ArgMatches, verb: &str) -> Result<A, clap::Error> {
    let verb = matches.subcommand_matches(verb);
    verb.map_or_else(|| Ok(A::default()), A::from_arg_matches)
}

fn parse_with<T>(
    command: Command,
    name: &'static str,
    version: Option<&'static str>,
    read: impl FnOnce(&ArgMatches) -> Result<T, clap::Error>,
) -> T {
    let mut command = help::arrange(command, name).name(name).bin_name(name);
    if let Some(version) = version {
        command = command.disable_version_flag(false).version(version);
    }
    let matches = command.get_matches_mut();
    read(&matches).unwrap_or_else(|error| error.format(&mut command).exit())
}

/// The commands, except those of `LearnerVerb`.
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
        crates/raft-core/mutants/vote-not-persisted.patch, and the reference is restored. To change a \
        mutant, apply its patch in the exercise's folder with `git apply`, edit, and record it again.")]
    Mutants(MutantsArgs),
    /// Write the workspace that students get, without solutions or hidden tests
    #[command(after_help = "Examples:\n  \
        cargo xtask export --to ../workspace\n  \
        cargo xtask export --to ../workspace --plan 6-weeks\n  \
        cargo xtask export --to ../workspace --overlay ../our-tests\n  \
        cargo xtask export vector-clock --gradescope autograder.zip\n  \
        cargo xtask export vector-clock --gradescope autograder.zip --max-points 25 --visibility after_due_date")]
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
    /// Grade the tests that a student wrote for one exercise, given as a file or folder. They must pass on the reference
    /// solution, and earn points for the mutants that they reject
    #[arg(long, value_name = "PATH", conflicts_with = "submission")]
    pub tests: Option<PathBuf>,
    /// Also use your own hidden tests and specs from this folder. NAME/*.rs are added to the tests of the exercise NAME, and
    /// NAME.json replaces its spec. The gradebook of a class remembers the overlay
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
    /// Make small automatic changes to every function of the reference, and list those that pass all hidden tests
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
    /// The folder to write. It must be new, empty except for .git, or an earlier export, which is updated and keeps your edits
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
    /// First write this exercise's contract from the public items of its reference. Only a missing contract or the placeholder
    /// from `new` is replaced. Review the result, since submissions are checked against it
    #[arg(long, value_name = "EXERCISE", conflicts_with = "check")]
    pub contract: Option<String>,
}
