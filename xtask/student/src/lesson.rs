//! The steps of an exercise's lesson, and the public tests that belong to each.

use std::fmt;

use rules::catalogue::{Exercise, PublicTest};
use rules::text::numbered_heading;

use crate::input;
use crate::workspace::Workspace;

pub struct Lesson {
    steps: Vec<Step>,
}

/// A section of a lesson with a heading like `## 3. Counting votes`.
pub struct Step {
    number: usize,
    total: usize,
    title: String,
    /// The location of the heading, as `file:line`.
    pub place: String,
    /// The filters of the step's `cargo test` commands.
    filters: Vec<String>,
}

impl Lesson {
    /// Reads the exercise's lesson. If there is none, the result has no steps.
    pub fn read(workspace: &Workspace, exercise: &Exercise) -> Self {
        let text = input::read_optional(&workspace.folder(exercise).join("LESSON.md"));
        Self::parse(&exercise.spec.package, &text.unwrap_or_default())
    }

    fn parse(package: &str, text: &str) -> Self {
        let command = format!("$ cargo test -p {package} ");
        let mut steps: Vec<Step> = Vec::new();
        // The introduction may run a test too, which then belongs to the first step.
        let mut filters = Vec::new();
        for (line_number, line) in (1..).zip(text.lines()) {
            if let Some((number, title)) = numbered_heading(line) {
                steps.push(Step {
                    number,
                    total: 0,
                    title: title.to_owned(),
                    place: format!("crates/{package}/LESSON.md:{line_number}"),
                    filters: Vec::new(),
                });
            } else if let Some(arguments) = line.strip_prefix(&command) {
                filters.extend(test_filters(arguments));
            }
            if let Some(step) = steps.last_mut() {
                step.filters.append(&mut filters);
            }
        }
        let total = steps.last().map_or(0, |step| step.number);
        for step in &mut steps {
            step.total = total;
        }
        Self { steps }
    }

    /// Returns the step that runs the test. A test that no step names belongs to the last one,
    /// which ends by checking everything.
    pub fn step_of(&self, test: &PublicTest) -> Option<&Step> {
        let named = self.steps.iter().find(|step| step.runs(test));
        named.or(self.last_step())
    }

    pub fn last_step(&self) -> Option<&Step> {
        self.steps.last()
    }
}

impl Step {
    /// Whether one of the step's `cargo test` commands selects the test.
    pub fn runs(&self, test: &PublicTest) -> bool {
        let path = format!("public::{}", test.name);
        self.filters.iter().any(|filter| path.contains(filter))
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Step {} of {}: {}", self.number, self.total, self.title)
    }
}

/// Returns the test filters among the arguments of a `cargo test` command.
fn test_filters(arguments: &str) -> Vec<String> {
    let mut filters = Vec::new();
    let mut words = arguments.split_whitespace();
    while let Some(word) = words.next() {
        match word {
            "--skip" | "--features" | "--test-threads" | "--test" => drop(words.next()),
            comment if comment.starts_with('#') => break,
            flag if flag.starts_with('-') => {}
            filter => filters.push(filter.to_owned()),
        }
    }
    filters
}

#[cfg(test)]
mod tests {
    use super::{Lesson, PublicTest};

    #[test]
    fn a_test_belongs_to_the_step_that_runs_it() {
        let text = [
            "$ cargo test -p votes setup",
            "## 1. Asking",
            "$ cargo test -p votes -- asks --skip wins # not counts",
            "$ cargo test -p other counts",
            "## 2. Counting",
            "$ cargo test -p votes counts::",
            "## 3. Winning",
            "## Read next",
        ];
        let lesson = Lesson::parse("votes", &text.join("\r\n"));
        for (name, expected) in [
            ("first::setup", "Step 1 of 3: Asking"),
            ("first::asks", "Step 1 of 3: Asking"),
            ("counts::once", "Step 2 of 3: Counting"),
            ("last::wins", "Step 3 of 3: Winning"),
        ] {
            let test = PublicTest {
                name: name.to_owned(),
                section: None,
            };
            assert_eq!(lesson.step_of(&test).unwrap().to_string(), expected);
        }
    }
}
