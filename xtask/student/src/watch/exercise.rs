//! Watches an exercise: shows the result of each check, and acts on the student's keys.

use formats::catalogue::Exercise;

use super::events::{Event, Watcher};
use super::finding::{self, Retest};
use super::keyboard::{Key, Keyboard};
use super::view::View;
use crate::check::{self, Checked, IsObsolete, Outcome};
use crate::course::{self, LastGrade};
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::lesson::Lesson;
use crate::terminal::{self, wrap};
use crate::workspace::Workspace;
use crate::{hint, replay, state, submit};

/// Watches this exercise, and then those that the student moves on to.
pub fn watch<'a>(workspace: &'a Workspace, first: &'a Exercise) -> Result<u8, Failure> {
    let keyboard = Keyboard::open()?;
    terminal::clear();
    let mut next = Some(first);
    while let Some(exercise) = next {
        next = watch_exercise(workspace, exercise, &keyboard)?;
    }
    Ok(SUCCESS)
}

/// Returns the exercise to move on to, or `None` if the student quits.
fn watch_exercise<'a>(
    workspace: &'a Workspace,
    exercise: &'a Exercise,
    keyboard: &'a Keyboard,
) -> Result<Option<&'a Exercise>, Failure> {
    let given = workspace.given(exercise)?;
    let folders = given.packages[&exercise.spec.package]
        .uses
        .iter()
        .filter_map(|name| workspace.find_exercise(name))
        .chain([exercise])
        .map(|watched| workspace.folder(watched));
    let mut watcher = Watcher::new(keyboard, workspace.root(), folders.collect());
    let lesson = Lesson::read(workspace, exercise);
    let mut session = Session {
        workspace,
        exercise,
        keyboard,
        lesson: &lesson,
        view: View {
            workspace,
            exercise,
            state: state::load(workspace.root())?,
            result: Err(Failure::bug("nothing has been checked yet")),
            time: None,
            step: None,
            grade: None,
            retest: Retest::NotRun,
            is_just_graded: false,
            message: String::new(),
        },
        is_first_screen: true,
        shows_report: false,
    };

    while let Some((checked, time)) = watcher.run(|is_obsolete| session.check(is_obsolete)) {
        checked?;
        session.view.time = Some(time);
        session.draw();
        match session.interact(&watcher)? {
            Action::Rerun => {}
            Action::MoveTo(next) => return Ok(Some(next)),
            Action::Quit => break,
        }
    }
    Ok(None)
}

enum Action<'a> {
    Rerun,
    MoveTo(&'a Exercise),
    Quit,
}

/// The student's work on one exercise.
struct Session<'a, 'lesson> {
    workspace: &'a Workspace,
    exercise: &'a Exercise,
    keyboard: &'a Keyboard,
    lesson: &'lesson Lesson,
    view: View<'lesson>,
    is_first_screen: bool,
    /// Whether the window shows a report, such as a replay, which redrawing would wipe out.
    shows_report: bool,
}

impl<'a> Session<'a, '_> {
    /// Runs `check`, and then the hidden test that the last grade has reported first.
    fn check(&mut self, is_obsolete: IsObsolete<'_>) -> Result<(), Failure> {
        self.load_progress()?;
        self.view.time = None;
        self.view.is_just_graded = false;
        self.view.message.clear();
        // A failure stays on the screen during the rerun, but a pass says nothing about new code.
        if self.view.grade.is_none() || matches!(self.view.retest, Retest::Passes) {
            self.view.retest = Retest::NotRun;
        }

        let Self {
            workspace,
            exercise,
            ..
        } = *self;
        let result = check::run_with_preview(workspace, exercise, is_obsolete, &mut |outcome| {
            if terminal::is_screen() {
                self.set_result(Ok(outcome.into()));
                self.draw();
            }
        });
        if is_obsolete() {
            return Ok(());
        }
        if let Ok(checked) = &result {
            check::record(workspace, exercise, &checked.outcome)?;
        }
        self.set_result(result);
        self.load_progress()?;

        if let Some(grade) = self.view.shown_grade() {
            let retest = finding::retest(workspace, exercise, grade, is_obsolete);
            if !is_obsolete() {
                self.view.retest = retest;
            }
        }
        Ok(())
    }

    fn set_result(&mut self, result: Result<Checked, Failure>) {
        // Code that does not compile stays at the step that it had reached.
        if let Ok(checked) = &result
            && let Outcome::Tested { step, .. } = checked.outcome
        {
            self.view.step = step.and_then(|number| self.lesson.step(number));
        }
        self.view.result = result;
    }

    fn load_progress(&mut self) -> Result<(), Failure> {
        self.view.state = state::load(self.workspace.root())?;
        self.view.grade = LastGrade::with_losses(self.workspace, self.exercise, &self.view.state);
        Ok(())
    }

    fn draw(&mut self) {
        let screen = self.view.screen(self.keyboard);
        if self.is_first_screen {
            // The previous exercise's grade stays visible above.
            terminal::clear_line();
            screen.append();
        } else {
            screen.show();
        }
        self.is_first_screen = false;
        self.shows_report = false;
    }

    fn interact(&mut self, watcher: &Watcher<'_>) -> Result<Action<'a>, Failure> {
        loop {
            match watcher.wait()? {
                Event::Saved | Event::Pressed(Key::Rerun) => return Ok(Action::Rerun),
                Event::Resized if self.shows_report => {}
                Event::Resized => self.draw(),
                Event::Pressed(Key::Quit) => return Ok(Action::Quit),
                Event::Pressed(Key::Next) => {
                    if let Some(next) = self.finish()? {
                        return Ok(Action::MoveTo(next));
                    }
                }
                Event::Pressed(Key::Hint) => self.answer(&self.reveal_hint()?),
                Event::Pressed(Key::Replay) => self.replay(),
                Event::Pressed(Key::ShowAll) => self.show_all(),
                Event::Pressed(Key::Grade) if !self.workspace.is_learners() => {
                    self.say("Your instructor grades this exercise. Press s to submit it.");
                }
                Event::Pressed(Key::Grade) => {
                    if self.grade()? {
                        self.print_prompt();
                    }
                }
                Event::Pressed(Key::Submit) if self.workspace.is_learners() => {
                    self.say("You need not submit anything. Press g for your grade.");
                }
                Event::Pressed(Key::Submit) => {
                    self.run_command(submit::command);
                    self.print_prompt();
                }
                Event::Pressed(Key::Unknown(key)) => {
                    self.say(&format!("Unknown key `{key}`. The keys are listed below."));
                }
            }
        }
    }

    /// Grades the exercise, and returns whether it has full points. If not, this shows why.
    fn grade(&mut self) -> Result<bool, Failure> {
        if self.run_command(grade) > FINDINGS {
            self.print_prompt();
            return Ok(false);
        }
        self.load_progress()?;
        self.view.retest = Retest::NotRun;
        self.view.is_just_graded = true;
        self.view.message.clear();
        let Some(grade) = &self.view.grade else {
            return Ok(true);
        };
        if grade.test().is_some() {
            terminal::scroll_away();
            self.draw();
        } else {
            self.print_prompt();
        }
        Ok(false)
    }

    /// Grades the exercise if it is ready for that. Returns the next one if this one is done,
    /// unless the student has a new finding to read first.
    fn finish(&mut self) -> Result<Option<&'a Exercise>, Failure> {
        self.view.state = state::load(self.workspace.root())?;
        if self.view.needs_grade() && !self.grade()? {
            return Ok(None);
        }
        let package = &self.exercise.spec.package;
        match self.workspace.next(&self.view.state) {
            Some(next) if next.spec.package != *package => {
                for chapter in self.workspace.outline().chapters_after(package) {
                    terminal::print(&format!("Before you go on, read {}.\n", chapter.path()));
                }
                terminal::print(&format!("\nMoving on to {}.\n\n", next.spec.package));
                return Ok(Some(next));
            }
            Some(_) => self.say(&format!(
                "{package} is not done yet. To leave it for now, quit and run `cargo xtask watch \
                 EXERCISE`."
            )),
            None => self.answer(&crate::next::at_the_end(self.workspace)),
        }
        Ok(None)
    }

    /// Returns the next hint for the failure on the screen.
    fn reveal_hint(&self) -> Result<String, Failure> {
        if self.view.shown_grade().is_some() {
            if matches!(self.view.retest, Retest::Passes) {
                return Ok("This test passes now. Press n to run the others.\n".to_owned());
            }
            if let Some(hint) = hint::reveal_for_grade(self.workspace, self.exercise)? {
                return Ok(hint);
            }
        }
        let Ok(checked) = &self.view.result else {
            return Ok("There is no hint until the error above is corrected.\n".to_owned());
        };
        let hint = hint::reveal_for_outcome(self.workspace, self.exercise, &checked.outcome)?;
        Ok(hint.unwrap_or_else(|| wrap(hint::why_none(&checked.outcome), "")))
    }

    /// Reruns the failure on the screen: of the last grade, of a public test or of the stories.
    fn replay(&mut self) {
        let Ok(Checked { outcome, .. }) = &self.view.result else {
            return self.say("Nothing can be replayed until the error above is corrected.");
        };
        let wanted = if let Some(test) = self.view.shown_grade().and_then(LastGrade::test) {
            Some(test.to_owned())
        } else if let Some(failure) = outcome.first_failure() {
            Some(format!("public::{}", failure.test.name))
        } else if outcome.failed_run().is_some() {
            // Without a story, `replay` searches for the failing run with random faults.
            check::failing_story(self.workspace, self.exercise)
        } else {
            return self.say("There is no failed test to replay.");
        };
        let request = replay::Request {
            wanted,
            ..Default::default()
        };
        self.run_command(|workspace, exercise| replay::command(workspace, exercise, &request));
        self.print_prompt();
    }

    fn show_all(&mut self) {
        terminal::clear();
        match &self.view.result {
            Ok(checked) => terminal::print(&check::findings(self.exercise, checked, true)),
            Err(failure) => terminal::error(&failure.message),
        }
        if let Some(grade) = self.view.shown_grade() {
            terminal::print(&finding::all(grade, &self.view.retest));
        }
        self.shows_report = true;
        self.print_prompt();
    }

    /// Runs another command of the workspace, which prints its own report. Returns its exit code.
    fn run_command(
        &mut self,
        command: impl FnOnce(&Workspace, &Exercise) -> Result<u8, Failure>,
    ) -> u8 {
        terminal::clear();
        let code = command(self.workspace, self.exercise).unwrap_or_else(|failure| {
            terminal::error(&failure.message);
            failure.code
        });
        self.shows_report = true;
        self.keyboard.discard_pending();
        code
    }

    fn say(&mut self, sentence: &str) {
        self.answer(&wrap(sentence, ""));
    }

    fn answer(&mut self, text: &str) {
        self.view.message = format!("\n{text}");
        if terminal::is_screen() && !self.shows_report {
            self.draw();
        } else {
            terminal::print(&self.view.message);
            self.print_prompt();
        }
    }

    fn print_prompt(&self) {
        terminal::print(&self.view.prompt(self.keyboard));
    }
}

fn grade(workspace: &Workspace, exercise: &Exercise) -> Result<u8, Failure> {
    let package = &exercise.spec.package;
    terminal::print(&format!("Grading {package}…\n"));
    let code = course::record_grade(workspace, exercise, false)?;
    if code == SUCCESS {
        terminal::print(&format!(
            "To read the reference solution: cargo xtask solution {package}\n"
        ));
    }
    Ok(code)
}
