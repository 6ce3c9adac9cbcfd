//! Watches an exercise: shows the result of each check, and acts on the student's keys.

use std::time::Duration;

use rules::catalogue::Exercise;

use super::events::{Event, Watcher};
use super::header;
use super::keyboard::{Key, Keyboard};
use super::screen::{self, Screen};
use crate::check::{self, Checked, Outcome};
use crate::exit::{Failure, SUCCESS};
use crate::lesson::{Lesson, Step};
use crate::state::{self, State};
use crate::terminal::{self, wrap};
use crate::workspace::Workspace;
use crate::{course, hint, next, replay, submit};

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
    let folders = exercise
        .spec
        .dependencies
        .iter()
        .filter_map(|name| workspace.find_exercise(name))
        .chain([exercise])
        .map(|watched| workspace.folder(watched));
    let mut watcher = Watcher::new(keyboard, folders.collect());
    let lesson = Lesson::read(workspace, exercise);
    let mut step = None;
    let mut is_first = true;

    while let Some((result, time)) = watcher.run(|stop| check::run(workspace, exercise, stop)) {
        if let Ok(Checked { outcome, .. }) = &result {
            check::record(workspace, exercise, outcome)?;
            // Code that does not compile stays at the step that it had reached.
            if let Outcome::Tested { failed, .. } = outcome {
                step = match failed.first() {
                    Some(failure) => lesson.step_of(&failure.test),
                    None => lesson.last_step(),
                };
            }
        }
        let mut view = View {
            workspace,
            exercise,
            keyboard,
            result,
            time,
            step,
            message: String::new(),
            shows_report: false,
        };
        if is_first {
            is_first = false;
            // The previous exercise's grade stays visible above.
            terminal::clear_line();
            view.screen()?.append();
        } else {
            view.screen()?.show();
        }
        match view.interact(&watcher)? {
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

/// What the student sees between two checks.
struct View<'a, 'lesson> {
    workspace: &'a Workspace,
    exercise: &'a Exercise,
    keyboard: &'a Keyboard,
    /// An error does not end `watch`, because its cause, such as a lost network, may go away.
    result: Result<Checked, Failure>,
    time: Duration,
    step: Option<&'lesson Step>,
    /// The answer to the last key, such as a hint.
    message: String,
    /// Whether the window shows a report, such as a grade, which redrawing would wipe out.
    shows_report: bool,
}

impl<'a> View<'a, '_> {
    fn interact(&mut self, watcher: &Watcher<'_>) -> Result<Action<'a>, Failure> {
        loop {
            match watcher.wait()? {
                Event::Saved | Event::Pressed(Key::Rerun) => return Ok(Action::Rerun),
                Event::Resized if self.shows_report => {}
                Event::Resized => self.screen()?.show(),
                Event::Pressed(Key::Quit) => return Ok(Action::Quit),
                Event::Pressed(Key::Next) => {
                    if let Some(next) = self.finish()? {
                        return Ok(Action::MoveTo(next));
                    }
                }
                Event::Pressed(Key::Hint) => self.answer(self.reveal_hint()?)?,
                Event::Pressed(Key::Replay) => self.replay()?,
                Event::Pressed(Key::ShowAll) => self.show_all()?,
                Event::Pressed(Key::Grade) if !self.workspace.is_learners() => {
                    self.say("Your instructor grades this exercise. Press s to submit it.")?;
                }
                Event::Pressed(Key::Grade) => {
                    self.run_command(grade);
                    self.print_prompt()?;
                }
                Event::Pressed(Key::Submit) if self.workspace.is_learners() => {
                    self.say("You need not submit anything. Press g for your grade.")?;
                }
                Event::Pressed(Key::Submit) => {
                    self.run_command(submit::command);
                    self.print_prompt()?;
                }
                Event::Pressed(Key::Unknown(key)) => {
                    self.say(&format!("Unknown key `{key}`. The keys are listed below."))?;
                }
            }
        }
    }

    /// Grades the exercise if it is ready for that. Returns the next one if this one is done.
    fn finish(&mut self) -> Result<Option<&'a Exercise>, Failure> {
        let package = &self.exercise.spec.package;
        if self.needs_grade(&self.load_state()?) {
            self.run_command(grade);
            if !self.is_done(&self.load_state()?) {
                self.print_prompt()?;
                return Ok(None);
            }
        }
        match self.workspace.next(&self.load_state()?) {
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
            ))?,
            None => self.say("You have finished every exercise of this workspace.")?,
        }
        Ok(None)
    }

    fn reveal_hint(&self) -> Result<String, Failure> {
        let Ok(checked) = &self.result else {
            return Ok("There is no hint until the error above is corrected.\n".to_owned());
        };
        let hint = hint::reveal_for_outcome(self.workspace, self.exercise, &checked.outcome)?;
        Ok(hint.unwrap_or_else(|| wrap(hint::why_none(&checked.outcome), "")))
    }

    /// Reruns the first failure: of a public test, of the stories, or else of the last grade.
    fn replay(&mut self) -> Result<(), Failure> {
        let Ok(Checked { outcome, .. }) = &self.result else {
            return self.say("Nothing can be replayed until the error above is corrected.");
        };
        let wanted = if let Some(failure) = outcome.first_failure() {
            Some(format!("public::{}", failure.test.name))
        } else if outcome.story_fails() {
            // Without a story, `replay` searches for the failing run with random faults.
            check::failing_story(self.workspace, self.exercise).map(|story| story.name)
        } else if let Some(test) = course::failed_test(self.workspace, self.exercise) {
            Some(test)
        } else {
            return self.say("There is no failed test to replay.");
        };
        let request = replay::Request {
            wanted,
            ..Default::default()
        };
        self.run_command(|workspace, exercise| replay::command(workspace, exercise, &request));
        self.print_prompt()
    }

    fn show_all(&mut self) -> Result<(), Failure> {
        terminal::clear();
        match &self.result {
            Ok(checked) => terminal::print(&check::findings(self.exercise, checked, true)),
            Err(failure) => terminal::error(&failure.message),
        }
        self.shows_report = true;
        self.print_prompt()
    }

    /// Runs another command of the workspace, which prints its own report.
    fn run_command(&mut self, command: impl FnOnce(&Workspace, &Exercise) -> Result<u8, Failure>) {
        terminal::clear();
        if let Err(failure) = command(self.workspace, self.exercise) {
            terminal::error(&failure.message);
        }
        self.shows_report = true;
        self.keyboard.discard_pending();
    }

    fn say(&mut self, sentence: &str) -> Result<(), Failure> {
        self.answer(wrap(sentence, ""))
    }

    fn answer(&mut self, text: String) -> Result<(), Failure> {
        self.message = format!("\n{text}");
        if terminal::is_screen() && !self.shows_report {
            self.screen()?.show();
            return Ok(());
        }
        terminal::print(&self.message);
        self.print_prompt()
    }

    fn screen(&self) -> Result<Screen, Failure> {
        let state = self.load_state()?;
        let mut screen = Screen {
            footer: self.advice(&state) + &self.message + &self.prompt(&state),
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
                        let introduction = next::describe(self.workspace, self.exercise, &state);
                        screen.notes.insert(0, introduction);
                    }
                }
            }
            Err(failure) => screen.results = vec![screen::show_error(&failure.message)],
        }
        screen.header = header::render(self.workspace, self.exercise, &state, self.step, tests);
        Ok(screen)
    }

    /// Says what to do once the public tests pass.
    fn advice(&self, state: &State) -> String {
        let advice = if !self.is_success() {
            ""
        } else if !self.workspace.is_learners() {
            "\nYour grade comes from the hidden tests, so compare your code with the handout's \
             rules. Then press s to write the zip file that you upload."
        } else if self.is_done(state) {
            "\nYou have passed this exercise. Press n to move on, or g to grade it again."
        } else {
            "\nYour grade comes from the hidden tests. Press n to run them, and to move on if you \
             pass."
        };
        wrap(advice, "")
    }

    fn prompt(&self, state: &State) -> String {
        let mut keys = Vec::new();
        if self.needs_grade(state) {
            keys.push(("n", "grade and move on"));
        } else if self.is_done(state) && self.workspace.next(state).is_some() {
            keys.push(("n", "next exercise"));
        }
        keys.extend([("h", "hint"), ("r", "replay")]);
        keys.push(if self.workspace.is_learners() {
            ("g", "grade")
        } else {
            ("s", "submit")
        });
        let folder = format!("crates/{}", self.exercise.spec.package);
        screen::prompt(self.keyboard, &folder, self.time, &keys)
    }

    fn print_prompt(&self) -> Result<(), Failure> {
        terminal::print(&self.prompt(&self.load_state()?));
        Ok(())
    }

    fn load_state(&self) -> Result<State, Failure> {
        state::load(self.workspace.root())
    }

    fn is_success(&self) -> bool {
        matches!(&self.result, Ok(checked) if checked.outcome.is_success())
    }

    fn is_done(&self, state: &State) -> bool {
        self.workspace.is_done(self.exercise, state)
    }

    fn needs_grade(&self, state: &State) -> bool {
        self.workspace.is_learners() && self.is_success() && !self.is_done(state)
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
