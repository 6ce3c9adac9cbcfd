//! What can be asked for.

mod book;
mod class;
mod exam;
mod gradescope;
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
pub(crate) use learner::{DiagnoseArgs, LearnerVerb};
pub use overwrite::OverwriteArgs;
pub use similar::OtherWorkArgs;

/// Splitbrain: the distributed systems course that grades itself.
#[derive(Debug, Parser)]
#[command(
    name = "cargo xtask",
    bin_name = "cargo xtask",
    disable_version_flag = true,
    after_help = "Exit codes: 0 success (for a class: every hand-in has a verdict); 1 a submission \
                  below its passing score, a hand-in that needs your decision, a surviving mutant \
                  or a broken law; 2 a usage error; 3 the reference or the machine is at fault; 70 \
                  a bug in the grader."
)]
pub struct Cli {
    /// What to do.
    #[command(subcommand)]
    pub verb: Verb,
}

/// All that the command line says: the verb, and the flags that are parsed beside its arguments.
#[derive(Debug)]
#[non_exhaustive]
pub struct Invocation {
    /// What to do.
    pub verb: Verb,
    /// The flags of `export --gradescope` and `grade --format gradescope`.
    pub gradescope: GradescopeArgs,
    /// Whether `mutants --messages` is asked for.
    pub messages: bool,
    /// Whether `mutants --public` is asked for.
    pub public: bool,
    /// Whether `mutants --keep-survivors` is asked for.
    pub keep_survivors: bool,
    /// Whether `grade --no-diagnosis` is asked for.
    pub no_diagnosis: bool,
    /// Whether `grade --verbose` is asked for.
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

/// The name that this file writes in texts.
const NAME: &str = "cargo xtask";

/// What this process was asked for. Ends it if that cannot be understood, or was a question for help.
///
/// `name` is what the user types for this program, and `version` what it says of itself, if it has one.
pub fn parse(name: &'static str, version: Option<&'static str>) -> Cli {
    parse_with(Cli::command(), name, version, Cli::from_arg_matches)
}

/// As [`parse`], and with the flags that [`Cli`] does not have.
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
        .help("Show which mutants the public tests and the stories reject; with --write, record the stories anew");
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
        .help("Print every failure in full, as a file or another format has it [default: only the simplest one]");
    let plan = Arg::new("plan").long("plan").value_name("NAME").conflicts_with("gradescope")
        .help("Take the exercises of a plan in spec/course.json, besides those that are named: 6-weeks, 14-weeks or core");
    let command =
        GradescopeArgs::add_to(Cli::command()).mut_subcommands(|verb| match verb.get_name() {
            "mutants" => verb.args([&messages, &public, &keep_survivors]),
            "grade" => verb.args([&no_diagnosis, &verbose]),
            "export" => verb.arg(&plan),
            _ => verb,
        });
    let command = add_flags::<BookArgs>(command, "book", None);
    let command = LearnerVerb::add_to(command);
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

/// `command` with the flags of `A` on one `verb`. `augment_args` would replace the verb's description too.
fn add_flags<A: Args>(command: Command, verb: &str, heading: Option<&'static str>) -> Command {
    let flags = A::augment_args(Command::new("flags").next_help_heading(heading));
    command.mut_subcommands(|other| {
        if other.get_name() == verb {
            other.args(flags.get_arguments())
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
    let mut command = called(command, name).name(name).bin_name(name);
    if let Some(version) = version {
        command = command.disable_version_flag(false).version(version);
    }
    let matches = command.get_matches_mut();
    read(&matches).unwrap_or_else(|error| error.format(&mut command).exit())
}

/// The command with its examples as the user of this program types them.
fn called(command: Command, name: &str) -> Command {
    let command = match command.get_after_help() {
        Some(text) => {
            let text = text.to_string().replace(NAME, name);
            command.after_help(text)
        }
        None => command,
    };
    command.mut_subcommands(|verb| called(verb, name))
}

/// The verbs.
#[derive(Debug, Subcommand)]
pub enum Verb {
    /// Grade a submission, or the reference solutions themselves
    #[command(after_help = "Examples:\n  \
        cargo xtask grade vector-clock                     its reference, which must score 100\n  \
        cargo xtask grade                                  every reference\n  \
        cargo xtask grade vector-clock --submission hand-in/ada\n  \
        cargo xtask grade --submission ada.zip             every exercise found in the archive\n  \
        cargo xtask grade vector-clock --submission ada --output ada.json\n  \
        cargo xtask grade vector-clock --class hand-ins.zip --roster participants.csv\n  \
        cargo xtask grade --final marks.csv                the marks at the end of the term")]
    Grade(Box<GradeArgs>),
    /// Override a student's points and record the reason
    #[command(after_help = "Examples:\n  \
        cargo xtask correct ada@example.org vector-clock 85 --reason \"the proof is right\"\n  \
        cargo xtask correct ada@example.org vector-clock --withdraw")]
    Correct(CorrectArgs),
    /// Find hand-ins of a class that resemble each other (needs copydetect)
    Similar(SimilarArgs),
    /// Generate a class with correct and faulty hand-ins, to try out `grade --class`
    SimulateClass(SimulateArgs),
    /// Check that every exercise is consistent: references, tests, mutants, handouts
    #[command(after_help = "Examples:\n  \
        cargo xtask verify\n  \
        cargo xtask verify vector-clock --repeat 25        25 runs, with fresh seeds")]
    Verify(VerifyArgs),
    /// Run all hidden and public tests on every mutant and show which fail, or record a new mutant
    #[command(after_help = "Examples:\n  \
        cargo xtask mutants raft-core\n  \
        cargo xtask mutants raft-core --record vote-not-persisted\n\n\
        To add a mutant, make the mistake in the reference and record it: the change becomes \
        crates/raft-core/mutants/vote-not-persisted.patch, and the reference is restored. To change a \
        mutant, apply its patch in the exercise's folder with `git apply`, edit, and record it again.")]
    Mutants(MutantsArgs),
    /// Write the students' workspace: starters, handouts and public tests, nothing hidden
    #[command(after_help = "Examples:\n  \
        cargo xtask export --to ../workspace\n  \
        cargo xtask export --to ../workspace --plan 6-weeks\n  \
        cargo xtask export --to ../workspace --overlay ../our-tests\n  \
        cargo xtask export vector-clock --gradescope autograder.zip\n  \
        cargo xtask export vector-clock --gradescope autograder.zip --max-points 25 --visibility after_due_date")]
    Export(ExportArgs),
    /// Scaffold an exercise; `verify` then lists what is left to fill in
    New(NewArgs),
    /// Check whether this machine can grade
    Doctor,
    /// Show which criteria bind which concept codes
    Concepts(ConceptsArgs),
    /// Write lessons, handouts and stories as a book for the browser: target/book/book/index.html (needs mdBook)
    Book,
    /// Update the generated files: the schemas, parts of the handouts, the README's table and
    /// drawing
    Generate(GenerateArgs),
    /// Pack the program for machines without a checkout: target/dist/splitbrain-….tar.gz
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
    /// Grade the tests that a student has written for one exercise, in a file or folder: they run on the reference, then on
    /// each mutant
    #[arg(long, value_name = "PATH", conflicts_with = "submission")]
    pub tests: Option<PathBuf>,
    /// Grade with hidden tests and specs of your own too, from this folder: NAME/*.rs are added to the tests of an exercise,
    /// NAME.json replaces its spec; a class's gradebook remembers them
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
    /// A whole class.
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
    /// Convert mutants in the format of release 0.1.0, Rust files with whole items, to patches
    #[arg(long, conflicts_with = "write")]
    pub convert: bool,
    /// Generate mutants by rule in every function of the reference, and list those that survive all
    /// hidden tests
    #[arg(long, conflicts_with_all = ["write", "record", "convert"])]
    pub generated: bool,
    /// How many tests run in parallel [default: one per processor]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
}

/// Arguments of `export`.
#[derive(Debug, Args)]
pub struct ExportArgs {
    /// The exercises [default: all; for an earlier export, those that it has]
    pub exercises: Vec<String>,
    /// The folder to write: new, empty but for .git, or an earlier export, which is updated without losing an edit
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
    /// First write the contract of this exercise from the public items of its reference, if it has
    /// none or only the one of `new`; review it, since submissions are checked against it
    #[arg(long, value_name = "EXERCISE", conflicts_with = "check")]
    pub contract: Option<String>,
}
