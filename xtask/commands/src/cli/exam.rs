//! The arguments of `exam`.

use std::path::PathBuf;

use clap::Args;

/// Arguments of `exam`.
#[derive(Debug, Args)]
#[non_exhaustive]
pub struct ExamArgs {
    /// The exercise, by package name or number
    pub exercise: String,
    /// The list of participants, as for `grade`; may be given more than once
    #[arg(long, value_name = "FILE", required = true)]
    pub roster: Vec<PathBuf>,
    /// A secret text; the same seed gives the same sheets again [default: the seed of the earlier exam in the folder, or a random one]
    #[arg(long, value_name = "TEXT", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub seed: Option<String>,
    /// The plan that the class follows, such as 6-weeks: questions may use its earlier exercises [default: only the prerequisites]
    #[arg(long, value_name = "NAME")]
    pub plan: Option<String>,
    /// The submissions, as for `grade`. The answer key then lists three places in each student's code to ask about
    #[arg(long, value_name = "DIR|ZIP")]
    pub class: Option<PathBuf>,
    /// The file that says which of a student's submissions counts [default: class.toml beside the class, if there is one]
    #[arg(long, value_name = "FILE", requires = "class")]
    pub rules: Option<PathBuf>,
    /// The prefix of every folder name that is not part of the student's name, such as hw1-
    #[arg(long, value_name = "TEXT", requires = "class")]
    pub prefix: Option<String>,
    /// The folder for EXERCISE-sheets.html and EXERCISE-key.html [default: exams beside the first roster]
    #[arg(long, value_name = "DIR")]
    pub to: Option<PathBuf>,
}
