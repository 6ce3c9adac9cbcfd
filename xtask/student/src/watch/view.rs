//! What `watch` knows about an exercise, and the screen that shows it.

use std::time::Duration;

use formats::catalogue::Exercise;

use super::finding::{self, Retest};
use super::header;
use super::keyboard::Keyboard;
use super::screen::{self, Screen};
use crate::check::{self, Checked, Outcome};
use crate::course::LastGrade;
use crate::exit::Failure;
use crate::lesson::Step;
use crate::state::State;
use crate::terminal::wrap;
use crate::workspace::Workspace;
use crate::{excerpt, next, route};

const MAX_ERROR_LINES: usize = 3;

pub struct View<'a> {
    pub workspace: &'a Workspace,
    pub exercise: &'a Exercise,
    pub state: State,
    /// An error does not end `watch`, because its cause, such as a lost network, may go away.
    pub result: Result<Checked, Failure>,
    /// How long the check took, or `None` while its later stages are still running.
    pub time: Option<Duration>,
    pub step: Option<&'a Step>,
    /// The last grade, if it lost points.
    pub grade: Option<LastGrade>,
    pub retest: Retest,
    /// Whether the grade is newer than the check.
    pub is_just_graded: bool,
    /// The answer to the last key, such as a hint.
    pub message: String,
}

impl View<'_> {
    /// Returns the grade if the screen shows its finding. A failed check comes first, unless the
    /// student has just asked for the grade.
    pub fn shown_grade(&self) -> Option<&LastGrade> {
        if self.is_just_graded || self.is_success() {
            self.grade.as_ref()
        } else {
            None
        }
    }

    pub fn screen(&self, keyboard: &Keyboard) -> Screen {
        // In a small window, a hint needs the rows of the advice.
        let remark = if self.message.is_empty() {
            &wrap(&self.advice(), "")
        } else {
            &self.message
        };
        let mut screen = Screen {
            footer: format!("{remark}{}", self.prompt(keyboard)),
            ..Screen::default()
        };
        let mut tests = None;
        match &self.result {
            Ok(checked) => {
                let outcome = &checked.outcome;
                screen.results = check::first_finding(self.exercise, outcome);
                screen.notes = check::notes(self.exercise, checked);
                screen.add_warnings(&checked.warnings, outcome.is_success());
                if let Outcome::Tested { is_started, .. } = outcome {
                    tests = Some(outcome.score(self.exercise));
                    if !is_started {
                        let introduction =
                            next::describe(self.workspace, self.exercise, &self.state);
                        screen.notes.insert(0, introduction);
                    }
                }
            }
            Err(failure) => screen.results = vec![screen::show_error(&failure.message)],
        }
        if let Some(grade) = self.shown_grade() {
            screen.results = finding::versions(grade, &self.retest);
            screen.notes = match self.retest {
                Retest::Passes => Vec::new(),
                _ => finding::known_mistakes(grade),
            };
        }
        screen.header =
            header::render(self.workspace, self.exercise, &self.state, self.step, tests)
                + &self.route()
                + "\n";
        screen
    }

    /// Names the stop of the route that the learner has just reached, or else the next one.
    fn route(&self) -> String {
        let Some(step) = self.step.map(|step| step.number) else {
            return String::new();
        };
        let finished = if self.is_success() {
            step
        } else {
            step.saturating_sub(1)
        };
        let arrival = route::arrival(self.workspace, self.exercise, finished);
        if arrival.is_empty() {
            route::next_stop(self.workspace, self.exercise, finished + 1)
        } else {
            arrival
        }
    }

    /// Says what to do once the public tests pass.
    fn advice(&self) -> String {
        if !self.is_success() || self.time.is_none() {
            return String::new();
        }
        let has_test = self.grade.as_ref().and_then(LastGrade::test).is_some();
        let advice = match &self.retest {
            _ if !self.workspace.is_learners() => {
                "Your grade comes from the hidden tests, so compare your code with the handout's \
                 rules. Then press s to write the zip file that you upload."
            }
            Retest::Error(failure) => &format!(
                "This finding is from your last grade, since its test could not be rerun: {}",
                excerpt::message(&failure.message, MAX_ERROR_LINES)
            ),
            Retest::Passes => "Other hidden tests may still fail. Press n to run them all.",
            _ if has_test && self.is_done() => {
                "You have passed, so n moves on. If you stay, each save reruns this hidden test."
            }
            _ if has_test => "Each save reruns this hidden test.",
            _ if self.is_done() => {
                "You have passed this exercise. Press n to move on, or g to grade it again."
            }
            _ => "Your grade comes from the hidden tests. Press n to run them.",
        };
        format!("\n{advice}")
    }

    pub fn prompt(&self, keyboard: &Keyboard) -> String {
        let Some(time) = self.time else {
            return "\nThe public tests have run. Still checking…\n".to_owned();
        };
        let has_more = self.workspace.next(&self.state).is_some()
            || self.workspace.absent_core().next().is_some();
        let mut keys = Vec::new();
        if self.needs_grade() {
            keys.push(("n", "grade and move on"));
        } else if self.is_done() && has_more {
            keys.push(("n", "move on"));
        }
        keys.extend([("h", "hint"), ("r", "replay")]);
        if !self.workspace.is_learners() {
            keys.push(("s", "submit"));
        } else if !self.needs_grade() {
            keys.push(("g", "grade"));
        }
        let folder = format!("crates/{}", self.exercise.spec.package);
        screen::prompt(keyboard, &folder, time, &keys)
    }

    pub fn is_success(&self) -> bool {
        matches!(&self.result, Ok(checked) if checked.outcome.is_success())
    }

    fn is_done(&self) -> bool {
        self.workspace.is_done(self.exercise, &self.state)
    }

    /// Whether the key `n` grades before it moves on.
    pub fn needs_grade(&self) -> bool {
        let may_improve = !self.is_done() || matches!(self.retest, Retest::Passes);
        self.workspace.is_learners() && self.is_success() && may_improve
    }
}
