//! The help texts, and the command reference that is generated from them.

use test_support::manual;

use crate::program::Program;
use crate::{cargo_xtask, checkout, xtask};

/// Returns what the program prints for these `arguments` in a terminal with this many `columns`.
fn help(arguments: &[&str], columns: &str) -> String {
    let output = xtask(arguments).env("COLUMNS", columns).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the commands that `--help` lists under its headings, in order.
fn listed_commands(overview: &str) -> Vec<&str> {
    let groups = overview.split("\n\n").filter(|it| it.starts_with("For "));
    let lines = groups.flat_map(|group| group.lines().skip(1));
    let names = lines.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    names.filter(|name| !name.is_empty()).collect()
}

#[test]
fn the_summary_of_grade_fits_on_one_screen_and_starts_with_examples() {
    let summary = help(&["grade", "-h"], "80");
    assert!(summary.lines().count() <= 24, "{summary}");
    assert_eq!(summary.lines().nth(2), Some("Examples:"), "{summary}");
    let full = help(&["grade", "--help"], "80");
    let place = |flag| full.find(&format!("      {flag} <")).expect(flag);
    assert!(place("--class") < place("--overwrite"), "{full}");
}

#[test]
fn the_manual_shows_the_help_of_every_command() {
    let overview = help(&["--help"], "100");
    let mut parts = vec![manual::console("cargo xtask --help", &overview)];
    for name in listed_commands(&overview) {
        let text = help(&[name, "--help"], "100");
        parts.push(format!("## `{name}`"));
        parts.push(manual::console(
            &format!("cargo xtask {name} --help"),
            &text,
        ));
    }
    let page = checkout().join("docs/reference/commands.md");
    manual::check_generated(&page, "commands", &parts.join("\n\n"));
}

#[test]
fn the_launcher_sends_xtask_only_the_commands_that_it_has() {
    let overview = help(&["--help"], "100");
    let mut commands = listed_commands(&overview);
    commands.retain(|name| Program::choose(&checkout(), &[name.into()]) == Program::Xtask);
    assert_eq!(
        commands,
        ["play", "why", "grade", "doctor"],
        "update the table in xtask/launcher/src/program.rs"
    );
}

#[test]
fn list_shows_the_number_of_each_exercise() {
    let output = cargo_xtask(&["list"]).output().unwrap();
    let list = String::from_utf8(output.stdout).unwrap();
    let row = list.lines().find(|line| line.starts_with("  EX07 "));
    assert!(
        row.is_some_and(|row| row.contains(" tracing-context ")),
        "{list}"
    );
}

#[test]
fn a_command_of_the_workspace_says_where_it_belongs() {
    for arguments in [&["next"][..], &["check", "--all"], &["help", "watch"]] {
        crate::check(
            &xtask(arguments).output().unwrap(),
            2,
            "is a command of your workspace",
        );
    }
}
