//! The layout of `--help`: commands grouped by who uses them, and a summary of `grade` that fits on
//! one screen.

use std::fmt::Write;

use clap::{Arg, ArgAction, Command};

/// The headings of the list of commands. Every command that is not hidden belongs under exactly
/// one.
pub(super) const COMMAND_GROUPS: [(&str, &[&str]); 3] = [
    (
        "For learners",
        &["start", "list", "play", "why", "hunt", "book"],
    ),
    (
        "For instructors",
        &[
            "export",
            "grade",
            "correct",
            "close",
            "collect",
            "hook",
            "similar",
            "exam",
            "simulate-class",
            "doctor",
            "dist",
        ],
    ),
    (
        "For authors",
        &["new", "verify", "mutants", "generate", "concepts"],
    ),
];

/// The end of the program's own `--help`.
pub(crate) const AFTER_HELP: &str = "\
Run a command with --help to see its options. A learner's workspace has further commands.

Exit codes:
  0   Success. For a class, this means that no mark is open.
  1   A submission did not pass, a mark is open, or a check of `verify` failed.
  2   The command line is wrong.
  3   The reference solution or the machine is at fault.
  70  The grader has a bug.";

/// The options that `grade -h` shows, in this order, each with a description of one line.
const GRADE_SUMMARY: [(&str, &str); 9] = [
    ("submission", "Grade this folder, file or archive"),
    ("spec", "Use your own pass mark or weights"),
    ("output", "Write the report to a .json, .md or .html file"),
    ("verbose", "Show every failure in full"),
    ("class", "Grade a whole class's submissions"),
    ("roster", "Read the list of participants from this file"),
    ("html", "Write an overview of the class as a web page"),
    ("grades", "Fill in the platform's grading worksheet"),
    ("final", "Write the final marks, as class.toml defines them"),
];

const GRADE_EXAMPLES: &str = "\
Examples:
  cargo xtask grade vector-clock                    # the reference solution
  cargo xtask grade vector-clock --submission ada   # one student's work
  cargo xtask grade --class class.toml              # whatever is new in a term
  cargo xtask grade --class class.toml --final      # at the end of the term";

const MORE_GRADE_EXAMPLES: &str = "
  cargo xtask grade                                 # every reference solution
  cargo xtask grade --submission ada.zip            # every exercise in the zip
  cargo xtask grade vector-clock --submission ada --output ada.json";

/// The name of the program in the examples of all help texts.
const NAME: &str = "cargo xtask";

/// Lays out the help of `command` and its subcommands, for a program that the user starts by typing
/// `name`.
pub(super) fn arrange(command: Command, name: &str) -> Command {
    let command = command.mut_subcommands(|verb| match verb.get_name() {
        "grade" => summarise_grade(verb, name),
        _ => match verb.get_after_help().map(ToString::to_string) {
            Some(examples) => verb.after_help(examples.replace(NAME, name)),
            None => verb,
        },
    });
    let template = format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{}Options:\n{{options}}{{after-help}}",
        grouped_commands(&command)
    );
    command.help_template(template)
}

/// Renders one list of commands for each group. clap has only one heading for all the subcommands
/// of a command.
fn grouped_commands(command: &Command) -> String {
    let mut text = String::new();
    for (heading, names) in COMMAND_GROUPS {
        let verbs = names
            .iter()
            .filter_map(|name| command.find_subcommand(name));
        let mut group = Command::new("group")
            .subcommands(
                verbs
                    .zip(0..)
                    .map(|(verb, order)| verb.clone().display_order(order)),
            )
            .subcommand_help_heading(heading)
            .disable_help_flag(true)
            .disable_help_subcommand(true)
            .help_template("{all-args}");
        if group.has_subcommands() {
            let _ = writeln!(text, "{}", group.render_help().ansi());
        }
    }
    text
}

/// Puts the examples first, and leaves the less common options to `--help`.
fn summarise_grade(grade: Command, name: &str) -> Command {
    let help = Arg::new("help")
        .short('h')
        .long("help")
        .action(ArgAction::Help)
        .help_heading(None)
        .display_order(usize::MAX)
        .help("Print this summary; --help lists all options")
        .long_help("Print all options; -h prints a summary");
    grade
        .mut_args(summarise_option)
        .disable_help_flag(true)
        .arg(help)
        .before_help(GRADE_EXAMPLES.replace(NAME, name))
        .before_long_help(
            [GRADE_EXAMPLES, MORE_GRADE_EXAMPLES]
                .concat()
                .replace(NAME, name),
        )
        .help_template("{about}\n\n{before-help}{usage-heading} {usage}\n\n{all-args}")
}

fn summarise_option(option: Arg) -> Arg {
    let id = option.get_id().as_str();
    let Some(place) = GRADE_SUMMARY.iter().position(|(name, _)| *name == id) else {
        let order = GRADE_SUMMARY.len() + option.get_display_order();
        return option.hide_short_help(true).display_order(order);
    };
    let description = option.get_help().cloned().unwrap_or_default();
    option
        .help(GRADE_SUMMARY[place].1)
        .long_help(description)
        .display_order(place)
}
