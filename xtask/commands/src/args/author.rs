//! The arguments of the commands for authors.

use std::path::PathBuf;

use clap::Args;

/// Arguments of `new`.
#[derive(Debug, Clone, Default, Args)]
pub struct NewArgs {
    /// The exercise's package name, such as `raft-core`
    pub name: String,
}

/// Arguments of `verify`.
#[derive(Debug, Clone, Default, Args)]
pub struct VerifyArgs {
    /// The exercises [default: all]
    pub exercises: Vec<String>,
    /// Instead of testing, format the exercise and refresh its patches, stories and generated
    /// texts, and measure the results that are missing
    #[arg(long, conflicts_with_all = ["repeat", "counts"])]
    pub update: bool,
    /// Also repeat the slow measurements, and fail if a result differs from the committed one;
    /// with --update, write the new results
    #[arg(long)]
    pub thorough: bool,
    /// Check only the syllabus versions, which are otherwise checked after the full exercises
    #[arg(long)]
    pub syllabus: bool,
    /// Run every hidden test N times, each repetition with a fresh seed
    #[arg(long, default_value_t = 1, value_name = "N")]
    pub repeat: u32,
    /// Run only the first N correct variants of each exercise [default: all]
    #[arg(long, value_name = "N")]
    pub variants: Option<usize>,
    /// How many tests run in parallel [default: one per processor]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
    /// Used by `.ci/verify`. Write the number of rejected mutants of each exercise to this JSON file
    #[arg(long, value_name = "FILE", hide = true)]
    pub counts: Option<PathBuf>,
    /// Used for a release. Verify the references that have not passed yet, and list all of them in
    /// spec/verified.txt
    #[arg(long, exclusive = true, hide = true)]
    pub release: bool,
}

/// Arguments of `mutants`.
#[derive(Debug, Clone, Default, Args)]
pub struct MutantsArgs {
    /// The exercises [default: all]
    pub exercises: Vec<String>,
    /// Update headers whose `Killed by`, `Dies by` or `Costs` is missing or contradicts the test
    /// results, and patches whose lines have moved; review the changes before you commit them
    #[arg(long)]
    pub write: bool,
    /// Save the uncommitted change to the reference as a mutant with this name, restore the
    /// reference, and record which tests fail on the mutant
    #[arg(long, value_name = "NAME", conflicts_with = "write")]
    pub record: Option<String>,
    /// Make small automatic changes to every function of the reference, and list those that pass
    /// all hidden tests
    #[arg(long, conflicts_with_all = ["write", "record"])]
    pub generated: bool,
    /// How many tests run in parallel [default: one per processor]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=256))]
    pub jobs: Option<u16>,
    /// Print the message of each hidden test on one mutant, as a student would read it
    #[arg(long, conflicts_with_all = ["write", "record", "generated"])]
    pub messages: bool,
    /// Show which mutants the public tests and the stories reject; with --write, record the stories
    /// again
    #[arg(long, conflicts_with_all = ["messages", "record", "generated"])]
    pub public: bool,
    /// With --generated, do not try the mutants in survivors.txt again
    #[arg(long, requires = "generated")]
    pub keep_survivors: bool,
}

/// Arguments of `generate`.
#[derive(Debug, Clone, Default, Args)]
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

/// Arguments of `concepts`.
#[derive(Debug, Clone, Default, Args)]
pub struct ConceptsArgs {
    /// The exercises [default: all]
    pub exercises: Vec<String>,
}
