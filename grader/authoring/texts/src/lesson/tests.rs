use formats::spec::Question;
use test_support::fixtures::{real_course, write};

use super::{Context, check, check_in, quiz};
use crate::handout::Handout;

const LESSON: &str = "\
# Lesson: votes
Run `cargo test -p votes`, and read [logs](../logs/LESSON.md) and [below](#2-who-wins).
## 1. Who votes?
<!-- story: twice -->
```text
figure
```
<!-- end story -->
### Your turn
Write `src/lib.rs` after [section 1.5](README.md#15-one-vote), and see `cargo xtask why votes 1.13`.
```console
$ cargo test -p votes ballots::  # both
$ cargo xtask why votes twice
```
## 2. Who wins?
```console
$ cargo xtask check votes --step 2
```
<!-- tests: a_majority_wins -->
## Read next
[A paper](https://example.org/paper.pdf#page=2)
";

/// Returns the problems of [`LESSON`] after `old` has been replaced with `new`.
fn problems(old: &str, new: &str) -> Vec<String> {
    let root = tempfile::tempdir().unwrap();
    let folder = root.path().join("votes");
    for (path, text) in [
        ("README.md", "### 1.5 One `vote`\n"),
        ("stories/twice.story", "sections: 1.9 1.13\n"),
        ("src/private.rs", ""),
        ("../drawings/votes.svg", ""),
        ("hidden/mod.rs", ""),
    ] {
        write(&folder, path, text);
    }
    let tests = [
        "ballots::one_each",
        "ballots::first_wins",
        "count::a_majority_wins",
    ];
    let context = Context {
        root: root.path(),
        folder: &folder,
        exercise: "votes",
        exercises: vec!["votes", "logs"],
        tests: tests.map(str::to_owned).into(),
        starter: Some(["src/lib.rs".to_owned()].into()),
        is_complete: true,
    };
    assert!(LESSON.contains(old), "the lesson has no {old}");
    let lesson = Handout::from_markdown(LESSON.replace(old, new), &folder);
    let found = check_in(&lesson, &context).into_iter();
    found
        .map(|it| format!("{}: {}", it.line.unwrap_or(0), it.message))
        .collect()
}

#[test]
fn a_correct_lesson_passes() {
    for (old, new) in [
        ("figure", &*"─".repeat(80)),
        (" --step 2", ""),
        ("ballots::", "-- _wins --skip count"),
        ("ballots::", "-- one_each first_wins"),
    ] {
        assert_eq!(problems(old, new), [""; 0]);
    }
}

#[test]
fn each_step_has_tests_of_its_own() {
    for (old, new, problem) in [
        (
            "a_majority_wins",
            "wins",
            "19: steps 1 and 2 both select the test `ballots::first_wins`",
        ),
        ("a_majority_wins", "", "15: step 2 has no test"),
        (
            "--step 2",
            "--step 1",
            "15: step 2 has no command that runs its tests",
        ),
        (
            " -->\n## Read",
            "\ntwo -->\n## Read",
            "19: the filter `two` selects no public test",
        ),
        (
            "ballots::",
            "-- one_each two",
            "12: the filter `two` selects no public test",
        ),
        (
            "ballots::",
            "one_each first",
            "12: cargo refuses the second filter `first`",
        ),
        ("-p votes`", "-p vote`", "2: `vote` is not an exercise"),
        (LESSON, "# Lesson", "0: the lesson has no steps"),
    ] {
        assert_eq!(problems(old, new), [problem]);
    }
}

#[test]
fn stories_exist_and_figures_fit() {
    for (old, new, problem) in [
        (
            "story: twice",
            "story: once",
            "4: votes has no story `once`",
        ),
        ("<!-- end story -->", "", "4: the story has no end"),
        ("1.13", "1.1", "10: votes has no story `1.1`"),
        ("why votes twice", "why logs", "13: logs has no stories"),
        (
            "figure",
            &"─".repeat(81),
            "6: the figure is 81 columns wide",
        ),
    ] {
        assert_eq!(problems(old, new), [problem]);
    }
}

#[test]
fn files_and_headings_exist_for_students() {
    for (old, new, problem) in [
        ("src/lib.rs", "src/private.rs", "the starter does not have"),
        ("src/lib.rs", "hidden/mod.rs", "students do not get"),
        ("src/lib.rs", "examples/demo.rs", "does not exist"),
        ("../logs/LESSON.md", "../log/LESSON.md", "does not exist"),
        ("#15-one-vote", "#15-votes", "is not a heading on that page"),
        (
            "#2-who-wins",
            "#3-who-wins",
            "is not a heading on that page",
        ),
    ] {
        let found = problems(old, new);
        let end = format!("{new}`, which {problem}");
        assert!(found.len() == 1 && found[0].ends_with(&end), "{found:?}");
    }
}

#[test]
fn a_drawing_exists_and_has_a_description() {
    let shown = |image: &str| problems("## Read next", &format!("{image}\n## Read next"));
    assert_eq!(shown("![Two\n`votes`.](../drawings/votes.svg)"), [""; 0]);
    let missing = "20: the lesson shows `../drawings/vote.svg`, which does not exist";
    assert_eq!(shown("![Votes.](../drawings/vote.svg)"), [missing]);
    let undescribed = "20: the image `../drawings/votes.svg` has no description";
    assert_eq!(shown("![ ](../drawings/votes.svg) Text."), [undescribed]);
}

#[test]
fn a_lesson_names_no_mutant_and_no_hidden_test() {
    let course = real_course();
    let exercise = course.exercise("raft-core").unwrap();
    let test = exercise.spec.tests().into_iter().next().unwrap();
    let text = format!("`src/lib.rs` {test}\n<!-- commit-counts-older-terms -->\n");
    let lesson = Handout::from_markdown(text, &exercise.folder);
    let found = check(&lesson, &course, &exercise);
    assert_eq!(
        found.iter().map(|it| &it.message).collect::<Vec<_>>(),
        [
            "the lesson has no steps",
            &format!("the lesson names the hidden test `{test}`"),
            "the lesson names the mutant `commit-counts-older-terms`"
        ]
    );
}

#[test]
fn no_way_of_guessing_answers_more_than_a_third() {
    let problems = |answers: [usize; 4]| {
        let questions = answers.map(|answer| Question {
            question: String::new(),
            choices: ["a", "bb", "cc", "ddd"].map(str::to_owned).into(),
            answer,
            explanation: String::new(),
        });
        let found = quiz::check(&questions).into_iter();
        found
            .map(|it| {
                it.message
                    .replace(" is the right answer to the quiz's questions", ":")
            })
            .collect::<Vec<_>>()
    };
    assert_eq!(problems([0, 3, 3, 0]), [""; 0]);
    assert_eq!(problems([1, 1, 0, 1]), ["option B: 1, 2, 4"]);
    assert_eq!(problems([3, 3, 3, 1])[0], "the longest option: 1, 2, 3");
    assert_eq!(problems([2, 0, 0, 0])[0], "the shortest option: 2, 3, 4");
}
