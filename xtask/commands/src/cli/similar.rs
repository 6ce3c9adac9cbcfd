//! The flags that `similar` has beside its own arguments.

use std::path::PathBuf;

use clap::Args;

/// What `similar` compares a class with, besides itself.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct OtherWorkArgs {
    /// Also compare with the hand-ins of an earlier term, as for `--class`; may be given more than once
    #[arg(long, value_name = "DIR|ZIP")]
    pub earlier: Vec<PathBuf>,
    /// Also compare with the reference solution
    #[arg(long)]
    pub reference: bool,
}
