//! The manual lists the commands of a workspace as `--help` does.

use test_support::manual;

use std::path::Path;

use crate::workspace::Workspace;

#[test]
fn the_manual_shows_the_help_of_both_kinds_of_workspace() {
    let workspace = Workspace::new();
    let help = || manual::console("cargo xtask --help", &workspace.run("--help").text);
    let for_students = help();
    workspace.start(&workspace.root().join("uninstalled"));
    workspace.update();
    let text = format!(
        "## For a learner, after `start`\n\n{}\n\n## For a student in a class, after `export`\n\n\
         {for_students}",
        help()
    );
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let page = checkout.join("docs/reference/workspace-commands.md");
    manual::check_generated(&page, "workspace commands", &text);
}
