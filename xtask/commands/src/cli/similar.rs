//! The flags that are added to `similar`.

use std::path::PathBuf;

use clap::Args;

/// The other work that `similar` compares a class's submissions with.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct OtherWorkArgs {
    /// Also compare with the submissions of an earlier term, as for `--class`; may be given more than once
    #[arg(long, value_name = "DIR|ZIP")]
    pub earlier: Vec<PathBuf>,
    /// Also compare with the reference solution
    #[arg(long)]
    pub reference: bool,
}
