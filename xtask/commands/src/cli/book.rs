//! The flags of `book`.

use std::path::PathBuf;

use clap::{ArgMatches, Args, Command, FromArgMatches};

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

impl BookArgs {
    /// `command` with these flags on its subcommand `book`.
    pub(super) fn add_to(command: Command) -> Command {
        let flags = Self::augment_args(Command::new("flags"));
        command.mut_subcommands(|verb| match verb.get_name() {
            "book" => verb.args(flags.get_arguments()),
            _ => verb,
        })
    }

    /// Reads the flags of [`add_to`](Self::add_to) from the `matches` of the whole command line.
    pub(super) fn read(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let book = matches.subcommand_matches("book");
        book.map_or_else(|| Ok(Self::default()), Self::from_arg_matches)
    }
}
