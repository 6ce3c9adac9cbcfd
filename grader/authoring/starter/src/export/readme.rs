//! Generates the workspace's README.

use course::{Course, Exercise};
use formats::exported::Record;
use formats::outline::{Chapter, Placement, Step, Stop, working_time};
use source::Files;
use source_checks::policy::{RULES, Rule};

use super::exercise::first_page;
use crate::chapter::{self, GLOSSARY};

/// Returns the README's text. `files` must contain the chapters and the glossary.
pub(super) fn text(
    course: &Course,
    exercises: &[Exercise],
    files: &Files,
    rust_version: Option<&str>,
    has_commands: bool,
    record: &Record,
) -> String {
    let is_learners = record.course.is_some();
    let title = course.title();
    let specs: Vec<_> = exercises.iter().map(|exercise| &exercise.spec).collect();
    let example = specs
        .first()
        .map_or("vector-clock", |spec| spec.package.as_str());
    let rust = rust_version.map_or("Rust".to_owned(), |version| {
        format!("Rust {version} or newer")
    });
    let plan = record.plan.as_deref().unwrap_or_default();
    let route = route_section(course.outline().stops_of(plan), exercises);
    let tables = exercise_tables(course, exercises, files, !route.is_empty());
    let mut reading = String::new();
    if !course.outline().chapters.is_empty() {
        reading += " The rows marked \"Read\" are chapters on the theory, with no code to write.";
    }
    if files.contains_key(GLOSSARY) {
        reading += &format!("\nThe [glossary]({GLOSSARY}) explains the terms.");
    }
    if exercises.iter().any(Exercise::is_of_syllabus) {
        reading += "\nA *syllabus version* asks only for what the syllabus prints, which is the \
                    description that this course was written from. It has no lesson and no \
                    stories, so `why` and `play` do not apply to it.";
        if is_learners {
            reading += " To move on to the full exercise, run `cargo xtask start WORKSPACE EXERCISE \
                        --full` in the course.";
        }
    }
    if is_learners && exercises.len() < course.written().len() {
        reading += "\nThe course has more exercises, which `cargo xtask list` shows. To add one, \
                    name it in any command, as in `cargo xtask next EXERCISE`.";
    }
    let rules: String = RULES.iter().map(|rule| rule_row(rule)).collect();
    let commands = if has_commands {
        commands_section(example, is_learners)
    } else {
        String::new()
    };

    let final_step = if is_learners {
        "**Get your grade** for the exercise with `cargo xtask grade`, as often as you like"
            .to_owned()
    } else if has_commands {
        "**Submit** as your class asks: push, or upload the zip that `cargo xtask submit` writes"
            .to_owned()
    } else {
        "**Submit** as your class asks: push, or upload the exercise's folder or a zip of it"
            .to_owned()
    };
    let with_tests: String = specs
        .iter()
        .filter(|spec| spec.student_tests_percent.is_some())
        .map(|spec| format!("\n   - `{}`", spec.package))
        .collect();
    let graded = match with_tests.as_str() {
        "" => "Only its `src/` is graded.".to_owned(),
        list => format!(
            "Its `src/` is graded. In these exercises, your own tests in `src/` and `tests/` are \
             graded too:{list}"
        ),
    };
    format!(
        "\
# {title}: your workspace

Each exercise has a folder in `crates/`, with a handout that describes the task, starter code that
compiles but does nothing yet, and a few tests to start with. You need {rust}.

{route}{commands}## How to work

1. **Follow the lesson**, `LESSON.md`, if the exercise has one: it explains the ideas step by step.
   The handout, its `README.md`, lists every rule that is graded. Look things up there as you
   work, and compare your code with all of its rules before you finish.
2. **Fill in `src/`.** Replace every `todo!()`, and add items and files as you need them. Keep the
   names and signatures that the handout's prototype shows. Do not change `Cargo.toml`, because the
   grader uses the original. If the exercise builds on an earlier one, use only the items in that
   exercise's prototype, because the grader replaces your solution of it with the course's.
3. **Run the tests**, as often as you like:

   ```sh
   cargo test -p {example}
   ```

   The tests in `public/` help you get started, but they do not cover everything. Your grade comes
   from hidden tests that check the rules in the handout, so write some tests of your own in
   `src/`.
4. {final_step}.
   {graded}

Do not use `unsafe`, files, processes or environment variables, and use the network only if the
handout allows it. The grader refuses such code, shows you the line, and says what to do instead.
[What is refused](#what-is-refused) has the full list.

## The exercises

The times are estimates.{reading}
{tables}
## What is refused

If your code is refused, change the line that the message names, and try again.

| Rule | Why | Instead |
|---|---|---|
{rules}"
    )
}

/// Returns the section that lists the `stops` of the learner's route, if there are any.
fn route_section(stops: &[Stop], exercises: &[Exercise]) -> String {
    let mut rows = String::new();
    for stop in stops {
        let has_steps = |it: &&Exercise| it.name == stop.exercise && !it.is_of_syllabus();
        if let Some(exercise) = exercises.iter().find(has_steps) {
            rows += &format!(
                "| step {} of [{}]({}) | {} | `{}` |\n",
                stop.step,
                stop.exercise,
                first_page(exercise),
                stop.result,
                stop.command
            );
        }
    }
    if rows.is_empty() {
        return rows;
    }
    format!(
        "## Your route\n\n`cargo xtask watch` takes you along this route. The lessons link to a \
         chapter where you need one.\n\n| After | You have | To see it |\n|---|---|---|\n{rows}\n"
    )
}

const FOR_LEARNERS: &str = "\
| `grade` | Runs the hidden tests, shows the report, and records the grade. It uses the course \
  that this workspace was started from. |
| `solution` | After a pass, puts the reference solution beside your code. |
| `book --open` | Opens the lessons and handouts in your browser. It needs mdBook. |";
const FOR_A_CLASS: &str = "| `submit` | Writes your submission as a zip file, including your own \
                           tests and any documents for markers, and checks it. It uploads \
                           nothing. |";

fn commands_section(example: &str, is_learners: bool) -> String {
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
| `list` | Shows the exercises with their numbers, and your projects. |
| `next` | Shows the next exercise and what to read for it. |
| `check` | Checks your code against the grader's rules and the prototype, compiles it as the \
  grader does, and runs the public tests and the stories. It shows the first failure with the \
  test's output, and the compiler's warnings. `--all` shows every failure. |
| `replay TEST` | Reruns a failed test, a story or the seed from a report, and shows what your \
  code prints and a backtrace. `--debugger gdb`, `lldb` or `editor` stops at your breakpoints. |
| `watch` | Checks whenever you save a file, and shows which step of the lesson you are on. Its \
  keys give hints, finish the exercise and move on to the next. |
| `hint` | Names the functions to read for the first failing test, and gives one more hint. You \
  can also name a section, or a criterion of your report: `hint 1.4`, `hint merging`. |
| `why` | Lists an exercise's stories, which are short scripted runs of a cluster. `why 1.5` \
  shows what goes wrong without the rule in section 1.5 of the handout, and runs the same steps on \
  your code. |
| `play` | Runs a cluster of your code in which you control the network: you deliver, drop and \
  delay its messages. A game that you save becomes a test. |
| `quiz` | Asks the questions of the handout, or of the chapter that you name. |
{finishing}
| `project NAME` | Creates a crate in `projects/`, in which you test a protocol of your own with \
  the simulator. The guide is `docs/own-protocol.md`. |
| `reset EXERCISE` | Restores the starter code, and saves your version in `.before-reset-1` \
  inside the exercise's folder. |
| `progress` | Shows your progress in each exercise. `--add report.json` records a grade, and \
  `--json` is for scripts. |

`docs/reference/workspace.md` describes these commands in full, and `docs/book/stories.md` explains
the moves of `play`.

If you do not name an exercise, a command uses the one whose folder you are in. Outside such a
folder, it uses the exercise that you worked on last, or else the first unfinished one.

Your progress is saved in the folder `progress`. To have it on other computers, run `git add --all`
before you commit, so that its new files are included. They merge without conflicts.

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

/// Returns a table for each part of the course that has an exported exercise. The chapters of other
/// parts are added to the next table, or to the last one. On a route, which does without them, the
/// chapters of absent exercises are listed at the end instead.
fn exercise_tables(
    course: &Course,
    exercises: &[Exercise],
    files: &Files,
    is_route: bool,
) -> String {
    let mut text = String::new();
    let mut rows = String::new();
    let mut further = String::new();
    let is_exported = |package: &String| exercises.iter().any(|it| it.name == *package);
    let find = |place: &Placement| {
        exercises
            .iter()
            .find(|exercise| exercise.name == place.package)
    };
    for (part, places) in course.outline().by_part() {
        for step in course.outline().steps(places) {
            match step {
                Step::Exercise(place) => {
                    if let Some(exercise) = find(place) {
                        rows += &exercise_row(exercise, place);
                    }
                }
                Step::Chapter(chapter) => {
                    let mut neighbours = chapter.before.iter().chain(&chapter.after);
                    if is_route && !neighbours.any(is_exported) {
                        further += &format!("- {}\n", chapter_link(chapter, files));
                    } else {
                        rows += &format!("| Read | {} | | | |\n", chapter_link(chapter, files));
                    }
                }
            }
        }
        if places.iter().any(|place| find(place).is_some()) {
            if let Some(part) = part {
                text += &format!("\n### {}\n\n{}\n", part.title, part.summary);
            }
            text += "\n| Exercise | Title | Difficulty | Time | To pass |\n|---|---|---|---|---|\n";
            text += &std::mem::take(&mut rows);
        }
    }
    text += &rows;
    if !further.is_empty() {
        text += &format!("\n### Further reading, if you like\n\n{further}");
    }
    text
}

fn chapter_link(chapter: &Chapter, files: &Files) -> String {
    let path = chapter.path();
    let title = chapter::title(&files[&path]).unwrap_or(&chapter.name);
    format!("[{}]({path})", title.replace('|', "\\|"))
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
