//! The flags of `book`.

use std::path::PathBuf;

use clap::Args;

/// Which book is written, and where.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct BookArgs {
    /// Open the book in the browser
    #[arg(long)]
    pub open: bool,
    /// Write into this folder, which is new, empty or an earlier book; the first page is DIR/book/index.html
    #[arg(long, value_name = "DIR")]
    pub to: Option<PathBuf>,
    /// Add notes on the mistakes that fail each exercise, and write to target/book-for-instructors by default
    #[arg(long)]
    pub for_instructors: bool,
    /// Leave out the hunts, in which a reader finds the mistake in a running cluster
    #[arg(long)]
    pub no_hunts: bool,
}
