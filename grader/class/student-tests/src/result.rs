//! The result of grading a student's tests, and its reports.

use serde::Serialize;

use verdict::score::Finding;

/// The result of grading a student's tests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GradedTests {
    /// The exercise's name.
    pub exercise: String,
    /// The percentage of mistakes that the valid tests found, rounded down. A slight mistake has
    /// weight 1, a serious one 2, and one that fails the exercise 4. Mistakes that the public tests
    /// find do not count.
    pub points: u32,
    /// Each test, in the order of files and lines.
    pub tests: Vec<GradedTest>,
    /// The sections of the handout, with how many of their mistakes were found.
    pub sections: Vec<Section>,
    /// Why files or single tests were not graded; each line names a place.
    pub left_out: Vec<String>,
}

/// One test of a student.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GradedTest {
    /// The test's name, as `file::test`.
    pub name: String,
    /// How many mistakes it was the first to find.
    pub found: usize,
    /// The reason why the test was disqualified, if it was.
    pub wrong: Option<String>,
}

/// A section of the handout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Section {
    /// Its heading.
    pub heading: String,
    /// How many of this section's mistakes the tests found.
    pub found: usize,
    /// How many mistakes were tried for this section.
    pub mistakes: usize,
}

impl GradedTests {
    /// Lists the shortcomings of the tests, for a submission's report.
    pub fn findings(&self) -> Vec<Finding> {
        let missed = self.sections.iter().filter(|it| it.found < it.mistakes);
        let missed: Vec<String> = missed
            .map(|it| {
                format!(
                    "{} of {} in \"{}\"",
                    it.mistakes - it.found,
                    it.mistakes,
                    it.heading
                )
            })
            .collect();
        let mut findings = Vec::new();
        if !missed.is_empty() {
            findings.push(finding(
                format!("they pass on wrong solutions: {}", missed.join(", ")),
                "add tests for the rules in these sections of the handout; mistakes that the \
                 public tests already find earn no points",
            ));
        }
        findings.extend(self.left_out.iter().map(|why| not_graded(why)));
        for test in &self.tests {
            if let Some(why) = &test.wrong {
                findings.push(finding(
                    format!(
                        "`{}` counts for nothing, since it {}",
                        test.name,
                        why.trim_end()
                    ),
                    "a test must pass on every correct solution, every time",
                ));
            }
        }
        findings
    }

    /// Formats the result as JSON.
    pub fn json(&self) -> String {
        serde_json::to_string_pretty(self).expect("it has texts and numbers only") + "\n"
    }

    /// Formats the result for a terminal.
    pub fn render(&self) -> String {
        let mistakes: usize = self.sections.iter().map(|section| section.mistakes).sum();
        let found: usize = self.sections.iter().map(|section| section.found).sum();
        let tests = match self.tests.len() {
            1 => "1 test, which finds".to_owned(),
            count => format!("{count} tests, which find"),
        };
        let mut text = format!(
            "{}: {} of 100 points for {tests} {found} of {mistakes} mistakes\n\n",
            self.exercise, self.points,
        );
        for test in &self.tests {
            text.push_str(&match &test.wrong {
                Some(why) => format!(
                    "  ✗ {}: counts for nothing, since it {}\n",
                    test.name,
                    why.trim_end()
                ),
                None => format!("  {:>3} found first by {}\n", test.found, test.name),
            });
        }
        for why in &self.left_out {
            text.push_str(&format!("  ✗ not graded: {why}\n"));
        }
        text.push_str(
            "\nFor the points, a serious mistake counts twice, and one that fails the exercise \
             four times.\nMistakes that the public tests find are not counted.\n\nMistakes by \
             section of the handout:\n",
        );
        for section in &self.sections {
            text.push_str(&format!(
                "  {:>3} of {:<3} {}\n",
                section.found, section.mistakes, section.heading
            ));
        }
        text
    }
}

pub(super) fn finding(message: String, remedy: &str) -> Finding {
    Finding::new("your own tests", message, Some(remedy))
}

pub(super) fn not_graded(why: &str) -> Finding {
    finding(
        format!("not graded: {why}"),
        "your tests run on solutions other than yours, so they can use only the items in the \
         handout's prototype",
    )
}
