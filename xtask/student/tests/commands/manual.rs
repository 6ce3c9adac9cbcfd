//! The manual lists the commands of a workspace as `--help` does.

use test_support::manual;

use crate::workspace::{Workspace, checkout};

#[test]
fn the_manual_shows_the_help_of_both_kinds_of_workspace() {
    let workspace = Workspace::new();
    let students_help = workspace.run("--help").text;
    workspace.start(&workspace.root().join("uninstalled"));
    workspace.update();
    let learners_help = workspace.run("--help").text;
    let only_in = |help: &str, other: &str| {
        let lines = help.split_inclusive('\n');
        String::from_iter(lines.filter(|line| !other.contains(line)))
    };
    let text = format!(
        "## For a learner, after `start`\n\n{}\n\n## For a student in a class, after `export`\n\n\
         A class's workspace lacks these commands:\n\n```text\n{}```\n\n\
         It has this one instead:\n\n```text\n{}```",
        manual::console("cargo xtask --help", &learners_help),
        only_in(&learners_help, &students_help),
        only_in(&students_help, &learners_help),
    );
    let page = checkout().join("docs/reference/workspace-commands.md");
    manual::check_generated(&page, "workspace commands", &text);
}
