//! Implements `quiz`, which asks the questions of a handout or a chapter.

use std::io::IsTerminal;

use formats::catalogue::Exercise;
use formats::outline::Chapter;
use formats::spec::Question;

use crate::exit::{Failure, SUCCESS};
use crate::state::{self, Change, Score};
use crate::terminal::{self, BAD, BOLD, GOOD, wrap};
use crate::workspace::Workspace;

pub fn command(workspace: &Workspace, exercise: &Exercise) -> Result<u8, Failure> {
    let package = &exercise.spec.package;
    if exercise.spec.quiz.is_empty() {
        return Err(Failure::usage(format!("`{package}` has no quiz")));
    }
    if let Some(score) = ask_all(package, &exercise.spec.quiz)? {
        state::record(workspace.root(), package, Some(Change::Quiz(Some(score))))?;
    }
    Ok(SUCCESS)
}

/// Runs a chapter's quiz. The result is not recorded, since progress is kept only for exercises.
pub fn chapter_command(workspace: &Workspace, chapter: &Chapter) -> Result<u8, Failure> {
    let name = &chapter.name;
    let quiz = workspace.quizzes()?.remove(name).ok_or_else(|| {
        Failure::usage(format!(
            "the chapter `{name}` has no quiz; you can read it in {}",
            chapter.path()
        ))
    })?;
    ask_all(name, &quiz)?;
    Ok(SUCCESS)
}

/// Asks all questions, and returns the score. Returns `None` if the quiz ends early.
fn ask_all(name: &str, quiz: &[Question]) -> Result<Option<Score>, Failure> {
    let total = quiz.len();
    terminal::print(&format!(
        "{BOLD}{name}{BOLD:#}: type a letter and press Enter to answer, or type q to quit\n"
    ));
    let mut passed = 0;
    for (number, question) in (1..).zip(quiz) {
        terminal::print(&format!(
            "\n{}",
            wrap(&format!("{number} of {total}  {}", question.question), "")
        ));
        let Some(answer) = ask(question)? else {
            terminal::print("The quiz ended early, so the result was not recorded.\n");
            return Ok(None);
        };
        let verdict = if answer == question.answer {
            passed += 1;
            format!("{GOOD}Right.{GOOD:#}")
        } else {
            format!(
                "{BAD}Wrong:{BAD:#} the answer is {}.",
                letter(question.answer)
            )
        };
        terminal::print(&format!("{verdict}\n{}", wrap(&question.explanation, "  ")));
    }
    terminal::print(&format!("\n{passed} of {total} answers were right.\n"));
    Ok(Some(Score { passed, total }))
}

/// Returns the index of the student's answer, or `None` if they quit or the input ends.
fn ask(question: &Question) -> Result<Option<usize>, Failure> {
    for (index, choice) in question.choices.iter().enumerate() {
        terminal::print(&format!(
            "  {}  {}",
            letter(index),
            wrap(choice, "     ").trim_start()
        ));
    }
    let count = question.choices.len();
    loop {
        terminal::print("> ");
        let line = terminal::read_line()?;
        if line.is_none() || !std::io::stdin().is_terminal() {
            terminal::print(&format!("{}\n", line.as_deref().unwrap_or_default()));
        }
        let Some(line) = line.filter(|line| line != "q") else {
            return Ok(None);
        };
        let typed = line.trim_end_matches([')', '.']);
        if let Some(answer) = (0..count).find(|index| letter(*index).to_string() == typed) {
            return Ok(Some(answer));
        }
        terminal::print(&format!("Type a letter from a to {}.\n", letter(count - 1)));
    }
}

fn letter(index: usize) -> char {
    ('a'..='z').nth(index).unwrap_or('?')
}
