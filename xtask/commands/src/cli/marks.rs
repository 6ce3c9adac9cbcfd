//! The flag with which `grade` writes the final marks.

use std::path::PathBuf;

use clap::{Arg, ArgMatches, Command, value_parser};

/// The arguments that only make sense when submissions are graded, and so conflict with `--final`.
const FOR_GRADING: &[&str] = &[
    "exercises",
    "submission",
    "tests",
    "overlay",
    "format",
    "output",
    "class",
    "html",
    "feedback",
    "csv",
    "junit",
    "results_of",
    "shard",
    "prefix",
    "limit",
    "without_names",
    "similar",
];

/// Adds `--final` to the subcommand `grade`.
pub(super) fn add_to(command: Command) -> Command {
    let flag = Arg::new("final")
        .long("final")
        .value_name("FILE")
        .value_parser(value_parser!(PathBuf))
        .groups(["of_class", "table"])
        .conflicts_with_all(FOR_GRADING)
        .help_heading("A whole class")
        .help(
            "Compute the final marks as class.toml defines them, without grading anything. By default, the gradebook and \
             class.toml are read from the current folder",
        );
    command.mut_subcommands(|verb| match verb.get_name() {
        "grade" => verb.arg(&flag),
        _ => verb,
    })
}

/// Reads the file name after `--final` from the `matches` of the whole command line.
pub(super) fn read(matches: &ArgMatches) -> Option<PathBuf> {
    matches
        .subcommand_matches("grade")?
        .get_one("final")
        .cloned()
}
