//! The lines at the top of the screen, which show where the student is.

use formats::catalogue::Exercise;

use crate::lesson::Step;
use crate::progress;
use crate::state::{Score, State};
use crate::terminal::{BAD, BOLD, FAINT, GOOD};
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
    text += &format!(
        "[{GOOD}{}{GOOD:#}{FAINT}{}{FAINT:#}] {count} · {}\n",
        "#".repeat(filled),
        "-".repeat(BAR_WIDTH - filled),
        progress::done_summary(workspace, state)
    );
    if let Some(grade) = state.progress(&exercise.spec.package).graded {
        let (style, result) = if grade.passed {
            (GOOD, "passed")
        } else {
            (BAD, "not passed")
        };
        text += &format!(
            "Last grade: {} of 100 points, {style}{result}{style:#}\n",
            grade.points
        );
    }
    text
}
