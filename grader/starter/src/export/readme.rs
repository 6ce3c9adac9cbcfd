//! The text that students read first.

use super::exercise::first_page;
use crate::chapter::{self, GLOSSARY};
use course::{Course, Exercise};
use rules::outline::{Chapter, Placement, Step, working_time};
use rules::policy::{RULES, Rule};
use rules::source::Files;

/// The README of the students' workspace. `files` has its chapters and its glossary.
pub(super) fn text(
    course: &Course,
    exercises: &[Exercise],
    files: &Files,
    rust_version: Option<&str>,
    has_commands: bool,
    is_learners: bool,
) -> String {
    let title = course.title();
    let specs: Vec<_> = exercises.iter().map(|it| &it.spec).collect();
    let example = specs
        .first()
        .map_or("vector-clock", |spec| spec.package.as_str());
    let rust = rust_version.map_or("Rust".to_owned(), |it| format!("Rust {it} or newer"));
    let tables = tables(course, exercises, files);
    let mut reading = String::new();
    if !course.outline().chapters.is_empty() {
        reading += " The rows marked \"Read\" are chapters on the theory, with no code to write.";
    }
    if files.contains_key(GLOSSARY) {
        reading += &format!("\nThe [glossary]({GLOSSARY}) explains the terms.");
    }
    let rules: String = RULES.iter().map(|rule| rule_row(rule)).collect();
    let commands = if has_commands {
        commands(example, is_learners)
    } else {
        String::new()
    };
    let hand_in = if is_learners {
        "**Get your grade** for the exercise with `cargo xtask grade`, as often as you like"
            .to_owned()
    } else if has_commands {
        "**Hand in** the zip that `cargo xtask submit` writes, or the exercise's folder".to_owned()
    } else {
        format!("**Hand in** the exercise's folder, such as `crates/{example}`, or a zip of it")
    };
    let with_tests = specs.iter().filter(|it| it.student_tests_percent.is_some());
    let with_tests: String = with_tests
        .map(|it| format!("\n   - `{}`", it.package))
        .collect();
    let graded = match with_tests.as_str() {
        "" => "Only its `src/` is graded.".to_owned(),
        list => format!(
            "Its `src/` is graded. Your own tests, in `src/` and `tests/`, are graded too in:{list}"
        ),
    };
    format!(
        "\
# {title}: your workspace

Each folder in `crates/` is an exercise: a handout that says what is asked for, a starter that
compiles and does nothing yet, and a few tests to start with. You need {rust}.

{commands}## How to work

1. **Follow the lesson**, `LESSON.md`, if the exercise has one: it explains the ideas step by step.
   Then read the handout, its `README.md`, to the end. It holds every rule that you are graded by.
2. **Fill in `src/`.** Every `todo!()` is yours, and you may add items and files. Keep the names and
   signatures of the prototype. Leave `Cargo.toml` as it is: the grader uses the given one. Of an
   earlier exercise, use only the prototype: the grader builds with the course's solution of it.
3. **Run the tests**, as often as you like:

   ```sh
   cargo test -p {example}
   ```

   Those in `public/` help you to start, but passing them is not enough to be sure. The grade comes
   from other tests, which check what the handout says. Write some of your own, in `src/`.
4. {hand_in}.
   {graded}

Do without `unsafe`, files, processes and the environment, and without the network unless the
handout allows it: a solution that uses them is refused, and you are told where it does and what to
do instead. [All that is refused](#what-is-refused) is listed below.

## The exercises

The times are estimates.{reading}
{tables}
## What is refused

A refusal takes no point for good: change the line, and try again.

| Rule | Why | Instead |
|---|---|---|
{rules}"
    )
}

const FOR_LEARNERS: &str = "\
| `grade` | Runs the hidden tests, shows the report, and records the grade. It uses the course that this workspace was started from. |
| `solution` | After a pass, puts the reference solution beside your code. |
| `book --open` | Opens the lessons and handouts in your browser. It needs mdBook. |";
const FOR_A_CLASS: &str = "| `submit` | Writes the zip file to hand in, with your own tests, and checks it. It uploads nothing. |";

fn commands(example: &str, is_learners: bool) -> String {
    let finishing = if is_learners {
        FOR_LEARNERS
    } else {
        FOR_A_CLASS
    };
    format!(
        "\
## Commands

```sh
cargo xtask check {example}
```

| `cargo xtask …` | What it does |
|---|---|
| `next` | Names the next exercise and its lesson. |
| `check` | Checks the grader's rules and the prototype, compiles as the grader does, and runs the public tests and the stories. It shows the first fault, with what the test printed, and the compiler's warnings; `--all` shows all. |
| `replay TEST` | Runs a failed test, a story or the seed from a report again, with your prints and a backtrace. `--debugger gdb`, `lldb` or `editor` stops at your breakpoints. |
| `watch` | Checks again whenever you save a file. |
| `hint` | Gives one more hint for the first failing test. After a grade, name a section or a criterion of your report: `hint 1.4`, `hint merging`. |
| `why` | Lists the stories of an exercise. `why 1.5` shows what goes wrong without a rule, and runs the same moves on your code. |
| `play` | Lets you be the network for your code: deliver, drop and delay its messages. A game that you save becomes a test. |
| `quiz` | Asks the questions of the handout, or of the chapter that you name. |
{finishing}
| `reset EXERCISE` | Brings the starter back, and keeps your version in the exercise's folder, in `.before-reset-1`. |
| `progress` | Shows how far you are. `--add report.json` records a grade, and `--json` is for scripts. |

Without the name of an exercise, a command takes the folder that you are in, else the exercise that
you used last, else the first that is not done. Your progress is in the folder `progress`. Add its new
files to your commits, with `git add --all`, to have it on other computers: it merges without conflicts.

"
    )
}

fn rule_row(rule: &Rule) -> String {
    let capital = |text: &str| {
        let mut letters = text.chars();
        let first = letters.next().into_iter().flat_map(char::to_uppercase);
        String::from_iter(first.chain(letters))
    };
    format!(
        "| `{}` | {} | {} |\n",
        rule.id,
        capital(rule.reason),
        capital(rule.instead)
    )
}

/// One for each part that has an exported exercise. The chapters of other parts go into the next table, or the last.
fn tables(course: &Course, exercises: &[Exercise], files: &Files) -> String {
    let (mut text, mut rows) = (String::new(), String::new());
    let find = |place: &Placement| exercises.iter().find(|it| it.name == place.package);
    for (part, places) in course.outline().by_part() {
        rows.extend(
            course
                .outline()
                .steps(places)
                .filter_map(|step| match step {
                    Step::Exercise(place) => Some(exercise_row(find(place)?, place)),
                    Step::Chapter(chapter) => Some(chapter_row(chapter, files)),
                }),
        );
        if places.iter().any(|place| find(place).is_some()) {
            text.extend(part.map(|it| format!("\n### {}\n\n{}\n", it.title, it.summary)));
            text += "\n| Exercise | Title | Difficulty | Time | To pass |\n|---|---|---|---|---|\n";
            text += &std::mem::take(&mut rows);
        }
    }
    text + &rows
}

fn chapter_row(chapter: &Chapter, files: &Files) -> String {
    let path = chapter.path();
    let title = chapter::title(&files[&path]).unwrap_or(&chapter.name);
    format!("| Read | [{}]({path}) | | | |\n", title.replace('|', "\\|"))
}

fn exercise_row(exercise: &Exercise, place: &Placement) -> String {
    let spec = &exercise.spec;
    let kind = if place.is_elective() {
        " (elective)"
    } else {
        ""
    };
    format!(
        "| `{}` | [{}]({}){kind} | {}/10 | {} | {} of 100 points |\n",
        spec.package,
        spec.title.replace('|', "\\|"),
        first_page(exercise),
        spec.difficulty,
        working_time(spec, Some(place)),
        spec.passing_score
    )
}
