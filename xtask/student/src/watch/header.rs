//! The lines at the top of the screen, which show where the student is.

use rules::catalogue::Exercise;

use crate::lesson::Step;
use crate::progress;
use crate::state::{Score, State};
use crate::terminal::{BOLD, FAINT, GOOD};
use crate::workspace::Workspace;

const BAR_WIDTH: usize = 24;

/// Renders the header. `tests` is `None` if the check ended before it could run them.
pub fn render(
    workspace: &Workspace,
    exercise: &Exercise,
    state: &State,
    step: Option<&Step>,
    tests: Option<Score>,
) -> String {
    let mut text = format!("{BOLD}{}{BOLD:#}\n", exercise.spec.title);
    if let Some(step) = step {
        text += &format!("{step}\n");
    }
    let (filled, count) = match tests {
        Some(Score { passed, total }) => (
            BAR_WIDTH * passed / total.max(1),
            format!("{passed} of {total} tests pass"),
        ),
        None => (0, "no tests ran".to_owned()),
    };
    text + &format!(
        "[{GOOD}{}{GOOD:#}{FAINT}{}{FAINT:#}] {count} · {}\n\n",
        "#".repeat(filled),
        "-".repeat(BAR_WIDTH - filled),
        progress::done_summary(workspace, state)
    )
}
