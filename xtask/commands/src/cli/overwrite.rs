//! The flags that let `grade --grades` replace what was entered on the platform.

use clap::Args;

/// Selects the students whose grades and comments are replaced even though they were entered on the platform by hand.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct OverwriteArgs {
    /// Replace the grade and comment that were entered on the platform for this student, named as for `correct`; may be
    /// given more than once
    #[arg(long, value_name = "STUDENT", requires = "grades")]
    pub overwrite: Vec<String>,
    /// Replace the grades and comments that were entered on the platform for all students
    #[arg(long, requires = "grades", conflicts_with = "overwrite")]
    pub overwrite_all: bool,
}
