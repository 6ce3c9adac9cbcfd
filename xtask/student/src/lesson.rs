//! The steps of an exercise's lesson, and the public tests and stories that belong to each.

use std::fmt;

use formats::catalogue::{Exercise, PublicTest};
use formats::text::numbered_heading;

use crate::input;
use crate::workspace::Workspace;

pub struct Lesson {
    package: String,
    text: String,
    steps: Vec<Step>,
}

/// A section of a lesson with a heading like `## 3. Counting votes`.
pub struct Step {
    pub number: usize,
    total: usize,
    title: String,
    line: usize,
    /// The location of the heading, as `file:line`.
    pub place: String,
}

impl Lesson {
    /// Reads the exercise's lesson. If there is none, the result has no steps.
    pub fn read(workspace: &Workspace, exercise: &Exercise) -> Self {
        let text = input::read_optional(&workspace.folder(exercise).join("LESSON.md"));
        Self::parse(&exercise.spec.package, text.unwrap_or_default())
    }

    fn parse(package: &str, text: String) -> Self {
        let mut steps: Vec<Step> = Vec::new();
        for (line, heading) in (1..).zip(text.lines()) {
            if let Some((number, title)) = numbered_heading(heading) {
                steps.push(Step {
                    number,
                    total: 0,
                    title: title.to_owned(),
                    line,
                    place: format!("crates/{package}/LESSON.md:{line}"),
                });
            }
        }
        let total = steps.last().map_or(0, |step| step.number);
        for step in &mut steps {
            step.total = total;
        }
        Self {
            package: package.to_owned(),
            text,
            steps,
        }
    }

    pub fn step(&self, number: usize) -> Option<&Step> {
        self.steps.iter().find(|step| step.number == number)
    }

    pub fn last_step(&self) -> Option<&Step> {
        self.steps.last()
    }

    /// Returns the step that runs the test. A test that no step names belongs to the last one,
    /// which ends by checking everything.
    pub fn step_of(&self, test: &PublicTest) -> Option<&Step> {
        let filters = formats::lesson::filters(&self.package, &self.text);
        let filter = filters.iter().find(|filter| filter.selects(&test.name));
        self.step_at(filter.map(|filter| filter.line))
    }

    /// Whether the test belongs to the step with this `number`, or to an earlier one.
    pub fn has_reached(&self, number: usize, test: &PublicTest) -> bool {
        self.step_of(test).is_none_or(|step| step.number <= number)
    }

    /// Returns the last step that names the story, or else the last of all. A lesson may show a
    /// story long before the reader's code can get through it.
    pub fn step_of_story(&self, name: &str) -> Option<&Step> {
        let mentions = [
            format!("`{name}`"),
            format!("story: {name} "),
            format!("why {} {name}", self.package),
        ];
        let names_it = |text: &str| mentions.iter().any(|mention| text.contains(mention));
        let lines = (1..).zip(self.text.lines());
        let last = lines.filter(|(_, text)| names_it(text)).last();
        self.step_at(last.map(|(line, _)| line))
    }

    /// Returns the step that contains `line`, or the last step if there is no line. The
    /// introduction counts as a part of the first step.
    fn step_at(&self, line: Option<usize>) -> Option<&Step> {
        let line = line.unwrap_or(usize::MAX);
        let step = self.steps.iter().rfind(|step| step.line <= line);
        step.or(self.steps.first())
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Step {} of {}: {}", self.number, self.total, self.title)
    }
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
            "<!-- tests: sums",
            "counts:: --> wins",
            "## 3. Winning",
            "## Read next",
        ];
        let lesson = Lesson::parse("votes", text.join("\r\n"));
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
