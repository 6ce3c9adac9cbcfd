//! Applies a lesson's checks of links, figures and quizzes to the chapters and the glossary.

use std::io;

use builds::report::{Breach, Check};
use course::Course;
use formats::spec::Question;
use starter::chapter::{self, GLOSSARY, QUIZZES};
use texts::handout::{Handout, HandoutBreach};
use texts::lesson;

use super::static_checks::in_page;

pub(super) fn breaches(course: &Course) -> Vec<Breach> {
    let outline = course.outline();
    if outline.chapters.is_empty() {
        return Vec::new();
    }
    let mut breaches = Vec::new();
    let mut report = |path: &str, found| breaches.extend(in_page(Check::Handout, path, found));
    let quizzes = chapter::quizzes(course).unwrap_or_else(|error| {
        let remedy = "give each chapter's name a list of questions, as in a spec's `quiz`";
        report(QUIZZES, unreadable(&error, remedy));
        Default::default()
    });
    for (name, quiz) in &quizzes {
        report(QUIZZES, check_quiz(course, name, quiz));
    }
    for chapter in &outline.chapters {
        let found = match chapter::read(course, chapter) {
            Ok(text) => {
                let command = format!("cargo xtask quiz {}", chapter.name);
                let unmentioned = quizzes.contains_key(&chapter.name) && !text.contains(&command);
                let mut found = check_page(course, &chapter.path(), text);
                if unmentioned {
                    let remedy = format!("end it with a sentence that names `{command}`");
                    found.push(HandoutBreach::missing(
                        "the chapter does not mention its quiz",
                        remedy,
                    ));
                }
                found
            }
            Err(error) => unreadable(&error, "write it, or correct its name in spec/course.json"),
        };
        report(&chapter.path(), found);
    }
    match formats::text::read(&course.root().join(GLOSSARY)) {
        Ok(text) => report(GLOSSARY, check_page(course, GLOSSARY, text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => report(GLOSSARY, unreadable(&error, "repair or delete it")),
    }
    breaches
}

fn unreadable(error: &io::Error, remedy: &str) -> Vec<HandoutBreach> {
    let message = format!("cannot be read ({error})");
    vec![HandoutBreach::missing(message, remedy)]
}

fn check_page(course: &Course, path: &str, text: String) -> Vec<HandoutBreach> {
    lesson::check_chapter(&Handout::from_markdown(text, path.as_ref()), course)
}

fn check_quiz(course: &Course, name: &str, quiz: &[Question]) -> Vec<HandoutBreach> {
    let mut found = lesson::quiz::check(quiz);
    if course.outline().chapter(name).is_none() {
        let remedy = "name one of the `chapters` in spec/course.json";
        found.push(HandoutBreach::missing("there is no such chapter", remedy));
    }
    for (number, question) in (1..).zip(quiz) {
        let answer = question.answer;
        let count = question.choices.len();
        if answer >= count {
            let message =
                format!("question {number} has the answer {answer}, but only {count} choices");
            found.push(HandoutBreach::missing(message, "number the choices from 0"));
        }
    }
    for breach in &mut found {
        breach.message = format!("`{name}`: {}", breach.message);
    }
    found
}

#[cfg(test)]
mod tests {
    use course::Course;
    use serde_json::json;
    use starter::chapter::{GLOSSARY, QUIZZES};
    use test_support::fixtures::write;

    const PAGE: &str = "docs/book/votes.md";

    /// The breaches of a course with one chapter, after `old` has become `new` in the file at
    /// `path`.
    fn breaches(path: &str, old: &str, new: &str) -> String {
        let folder = tempfile::tempdir().unwrap();
        let question = |answer, choices| json!({"question": "?", "choices": choices, "answer": answer, "explanation": ""});
        let quiz = [question(0, ["xx", "y", "z"]), question(1, ["x", "y", "z"])];
        let course =
            json!({"title": "", "seed": "", "chapters": [{"name": "votes"}], "exercises": []});
        for (file, mut text) in [
            ("spec/course.json", course.to_string()),
            (QUIZZES, json!({"votes": quiz}).to_string()),
            (GLOSSARY, "[vote](votes.md#votes)".to_owned()),
            ("crates/a/LESSON.md", "## 1. Who?".to_owned()),
            (
                PAGE,
                "# Votes\n[a](../../crates/a/LESSON.md#1-who)\n```text\nfigure\n```\n\
                 `cargo xtask quiz votes`"
                    .to_owned(),
            ),
        ] {
            if file == path {
                assert!(text.contains(old), "{old} is not in {text}");
                text = text.replace(old, new);
            }
            write(folder.path(), file, &text);
        }
        let found = super::breaches(&Course::find(folder.path()).unwrap());
        String::from_iter(
            found
                .iter()
                .map(|it| format!("{}: {}\n", it.culprit, it.message)),
        )
    }

    #[test]
    fn the_glossary_may_be_missing_but_not_unreadable() {
        let folder = tempfile::tempdir().unwrap();
        let plan =
            json!({"title": "", "seed": "", "chapters": [{"name": "votes"}], "exercises": []});
        write(folder.path(), "spec/course.json", &plan.to_string());
        let course = Course::find(folder.path()).unwrap();
        let is_reported = || {
            super::breaches(&course)
                .iter()
                .any(|breach| breach.culprit == GLOSSARY)
        };
        assert!(!is_reported());

        std::fs::create_dir_all(folder.path().join(GLOSSARY)).unwrap();
        assert!(is_reported());
    }

    #[test]
    fn each_fault_of_a_chapter_or_its_quiz_is_reported() {
        assert_eq!(breaches(PAGE, "figure", &"─".repeat(80)), "");
        let cases = [
            (
                PAGE,
                "figure",
                &*"─".repeat(81),
                "votes.md:4: the figure is 81 columns wide",
            ),
            (
                PAGE,
                "1-who",
                "2-who",
                "votes.md:2: the page links to `../../crates/a/LESSON.md#2-who`, \
                 which is not a heading",
            ),
            (PAGE, "/a/", "/b/", "which does not exist"),
            (
                PAGE,
                "# Votes\n",
                "# Votes\n![Votes.](drawings/a.svg)",
                "votes.md:2: the page shows `drawings/a.svg`, which does not exist",
            ),
            (PAGE, "[a]", "![]", "#1-who` has no description"),
            (PAGE, "quiz votes", "quiz", "does not mention its quiz"),
            (
                GLOSSARY,
                "#votes",
                "#vote",
                "glossary.md:1: the page links to",
            ),
            (
                "spec/course.json",
                "votes",
                "vote",
                "docs/book/vote.md: cannot be read",
            ),
            (
                "spec/course.json",
                "votes",
                "../book/votes",
                "only lowercase letters",
            ),
            (QUIZZES, "votes", "vote", "`vote`: there is no such chapter"),
            (
                QUIZZES,
                "\"answer\":1",
                "\"answer\":0",
                "`votes`: option A is the right answer to the quiz's questions 1, 2",
            ),
            (
                QUIZZES,
                "\"x\",\"y\"",
                "\"x\",\"yy\"",
                "the longest option is the right answer",
            ),
            (
                QUIZZES,
                "\"answer\":1",
                "\"answer\":3",
                "question 2 has the answer 3, but only 3 choices",
            ),
            (
                QUIZZES,
                "choices",
                "options",
                "cannot be read (unknown field `options`",
            ),
        ];
        for (path, old, new, expected) in cases {
            let found = breaches(path, old, new);
            assert!(found.contains(expected), "expected {expected} in: {found}");
        }
    }
}
