//! The flags of `book`.

use std::path::PathBuf;

use clap::Args;

/// Says which version of the book to build, and where.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct BookArgs {
    /// Open the book in the browser
    #[arg(long)]
    pub open: bool,
    /// Write into this folder, which must be new, empty or an earlier book. The first page is DIR/book/index.html
    #[arg(long, value_name = "DIR")]
    pub to: Option<PathBuf>,
    /// Add notes on the mistakes that make each exercise fail. The default folder is then target/book-for-instructors
    #[arg(long)]
    pub for_instructors: bool,
    /// Leave out the hunts, in which a reader finds the mistake in a running cluster
    #[arg(long)]
    pub no_hunts: bool,
}
