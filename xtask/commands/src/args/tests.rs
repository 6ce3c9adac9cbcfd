use clap::error::ErrorKind;
use clap::{CommandFactory, Parser};
use verdict::report::gradescope::Visibility;

use super::Command;
use super::help::COMMAND_GROUPS;

fn parse(line: &str) -> Result<Command, clap::Error> {
    Command::try_parse_from(format!("xtask {line}").split(' '))
}

#[test]
fn the_help_lists_every_visible_command_once() {
    let tree = Command::command();
    let visible = tree.get_subcommands().filter(|it| !it.is_hide_set());
    let mut visible: Vec<_> = visible.map(clap::Command::get_name).collect();
    let mut listed = COMMAND_GROUPS.map(|(_, names)| names).concat();
    visible.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, visible, "update `COMMAND_GROUPS` in args/help.rs");
}

#[test]
fn export_and_grade_both_take_the_flags_for_gradescope() {
    for start in ["export a --gradescope a.zip", "grade --format gradescope"] {
        let line = format!("{start} --max-points 12.5 --visibility after_due_date");
        let presentation = match parse(&line).unwrap() {
            Command::Export(export) => export.autograder.results.presentation(),
            Command::Grade(grade) => grade.results.presentation(),
            other => panic!("`{line}` was parsed as {other:?}"),
        };
        assert_eq!(presentation.max_points, 12.5);
        assert_eq!(presentation.visibility, Visibility::AfterDueDate);
    }
}

#[test]
fn flags_are_refused_where_they_have_no_effect_or_an_invalid_value() {
    use ErrorKind::{ArgumentConflict, MissingRequiredArgument, ValueValidation};

    for (line, expected) in [
        ("export --to a --timeout 5", ArgumentConflict),
        ("grade --class a --max-points 25", ArgumentConflict),
        ("grade --final a --submission b", ArgumentConflict),
        ("grade --tests a --class b", ArgumentConflict),
        ("grade --roster a", MissingRequiredArgument),
        ("export a --gradescope b --max-points 0", ValueValidation),
        ("export a --gradescope b --max-points nan", ValueValidation),
    ] {
        assert_eq!(parse(line).unwrap_err().kind(), expected, "{line}");
    }
}
