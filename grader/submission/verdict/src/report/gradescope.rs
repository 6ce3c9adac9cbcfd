//! The report as the `results.json` that an autograder leaves for Gradescope.

use serde::Serialize;
use serde_json::Number;

use super::failures::{self, Reason, ShownFailures};
use super::sanitize;
use super::words::{self, Mark};
use super::{json, reasons};
use crate::score::{Outcome, Points, Row, Verdict};

/// The format name for plain text. We set it on every kind of text, because Gradescope has a
/// different default for each.
const TEXT: &str = "text";
/// The maximum points for an exercise.
const FULL_POINTS: f64 = 100.0;

/// The settings that control how a Gradescope assignment shows a verdict.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Presentation {
    /// The score for an exercise with 100 points. All scores are scaled to it.
    pub max_points: f64,
    /// When students see the score and the tests. If no test could run, they always see the reason
    /// immediately.
    pub visibility: Visibility,
}

impl Default for Presentation {
    fn default() -> Self {
        Self {
            max_points: FULL_POINTS,
            visibility: Visibility::Visible,
        }
    }
}

impl Presentation {
    /// Scales `points` to the assignment's maximum, and rounds away floating-point noise.
    fn scale(self, points: Points) -> f64 {
        (f64::from(points) / FULL_POINTS * self.max_points * 1e6).round() / 1e6
    }
}

/// When Gradescope shows results to the student. Instructors always see them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Visibility {
    /// Immediately.
    Visible,
    /// After the due date, or after the late due date if there is one.
    AfterDueDate,
    /// When the instructor has published the grades.
    AfterPublished,
    /// Never.
    Hidden,
}

impl Visibility {
    /// All values, from the most visible to the least.
    pub const ALL: &[Self] = &[
        Self::Visible,
        Self::AfterDueDate,
        Self::AfterPublished,
        Self::Hidden,
    ];

    /// Returns the name that Gradescope uses for this value.
    pub fn name(self) -> &'static str {
        match self {
            Self::Visible => "visible",
            Self::AfterDueDate => "after_due_date",
            Self::AfterPublished => "after_published",
            Self::Hidden => "hidden",
        }
    }

    /// Returns the text that students see while their results are hidden.
    fn notice(self) -> Option<&'static str> {
        match self {
            Self::Visible => None,
            Self::AfterDueDate => Some("The results are shown after the due date."),
            Self::AfterPublished => Some("The results are shown when the grades are published."),
            Self::Hidden => Some("Only instructors see the results."),
        }
    }
}

/// The first line of a result without a verdict. `run_autograder` writes the same line, and
/// recognises it by its first words.
const PROVISIONAL: &str = "NOT GRADED: the 0 is provisional, and says nothing about your work.";

#[derive(Serialize)]
struct Results {
    /// Overrides the sum of the tests' scores, which would be too high if an essential rule is
    /// broken.
    score: f64,
    execution_time: f64,
    output: String,
    output_format: &'static str,
    test_output_format: &'static str,
    test_name_format: &'static str,
    /// The default visibility of the tests. While any test is hidden, Gradescope hides the score
    /// too.
    #[serde(skip_serializing_if = "Option::is_none")]
    visibility: Option<&'static str>,
    /// Omitted if empty, because Gradescope treats an empty list as having no results at all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    tests: Vec<Test>,
}

/// One criterion, or a remark without a score.
#[derive(Default, Serialize)]
struct Test {
    name: String,
    tags: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    score: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    max_score: Option<Number>,
    status: &'static str,
    output: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    visibility: Option<&'static str>,
}

/// Renders the contents of `results.json`.
///
/// If the submission contains several exercises, their points are added up. Gradescope requires a
/// score, so if any exercise could not be graded, the score is 0 and the first line of the output
/// calls it provisional.
pub fn render(verdicts: &[Verdict], presentation: Presentation) -> String {
    let points: Option<Points> = verdicts.iter().map(|verdict| verdict.points).sum();
    let alone = verdicts.len() == 1;
    let milliseconds: f64 = verdicts.iter().map(|verdict| verdict.times.total_ms).sum();
    let mut outputs = Vec::new();
    if points.is_none() {
        outputs.push(PROVISIONAL.to_owned());
    }
    outputs.extend(verdicts.iter().map(|verdict| output(verdict, presentation)));
    let scored = if points.is_some() { verdicts } else { &[] };
    let mut results = Results {
        score: points.map_or(0.0, |points| presentation.scale(points)),
        execution_time: milliseconds.round() / 1_000.0,
        output: outputs.join("\n\n"),
        output_format: TEXT,
        test_output_format: TEXT,
        test_name_format: TEXT,
        visibility: None,
        tests: scored
            .iter()
            .flat_map(|verdict| tests(verdict, alone, presentation))
            .collect(),
    };
    if let Some(notice) = presentation.visibility.notice()
        && verdicts.iter().any(was_tested)
    {
        let notice = match points {
            Some(_) => notice.to_owned(),
            None => format!("{PROVISIONAL}\n\n{notice}"),
        };
        results.withhold(verdicts, presentation.visibility, &notice);
    }
    let text = serde_json::to_string_pretty(&results).expect("results are JSON");
    json::printable(&text) + "\n"
}

fn was_tested(verdict: &Verdict) -> bool {
    matches!(verdict.outcome, Outcome::Graded | Outcome::Forged)
}

impl Results {
    /// Hides the results until `visibility` allows them. Gradescope only promises to hide tests, so
    /// the summary moves into a test. Students still see problems that they can fix before the
    /// deadline, such as compiler errors.
    fn withhold(&mut self, verdicts: &[Verdict], visibility: Visibility, notice: &str) {
        let receipts = verdicts.iter().map(|verdict| Test {
            name: sanitize::line(&format!("{} was tested", verdict.exercise)),
            status: status(was_tested(verdict)),
            output: if was_tested(verdict) {
                let ignored = ignored(verdict).map(|text| format!("\n\n{text}"));
                notice.to_owned() + &ignored.unwrap_or_default()
            } else {
                reasons::of_verdict(verdict)
            },
            visibility: Some(Visibility::Visible.name()),
            ..Test::default()
        });
        let summary = Test {
            name: "Result".to_owned(),
            status: status(verdicts.iter().all(|verdict| verdict.passed)),
            output: std::mem::replace(&mut self.output, notice.to_owned()),
            ..Test::default()
        };
        self.tests.splice(..0, receipts.chain([summary]));
        self.visibility = Some(visibility.name());
    }
}

fn status(passed: bool) -> &'static str {
    if passed { "passed" } else { "failed" }
}

fn ignored(verdict: &Verdict) -> Option<String> {
    (!verdict.ignored.is_empty()).then(|| words::ignored(&verdict.ignored))
}

fn output(verdict: &Verdict, presentation: Presentation) -> String {
    let title = format!("{} {}", verdict.id, verdict.title);
    let mut result = format!("{}: {}", words::verdict(verdict), words::score(verdict));
    let max = presentation.max_points;
    if max != FULL_POINTS
        && let Some(points) = verdict.points
    {
        let score = presentation.scale(points);
        result += &format!("; in this assignment that is {score} of {max}");
    }
    let mut paragraphs = vec![format!("{}\n{result}", sanitize::line(&title))];
    paragraphs.push(reasons::of_verdict(verdict));
    paragraphs.extend(words::measurements(verdict));
    paragraphs.extend(ignored(verdict));
    paragraphs.retain(|paragraph| !paragraph.is_empty());
    paragraphs.join("\n\n")
}

fn tests(verdict: &Verdict, alone: bool, presentation: Presentation) -> Vec<Test> {
    let mut shown_failures = ShownFailures::after_findings(verdict);
    let rows = words::rows_to_show(verdict).into_iter();
    rows.map(|row| Test {
        name: sanitize::line(&if alone {
            row.name.clone()
        } else {
            format!("{} {}", verdict.id, row.name)
        }),
        tags: vec![sanitize::line(&row.category)],
        score: Some(presentation.scale(row.points)),
        max_score: number(presentation.scale(Points::whole(row.max))),
        status: status(Mark::of(row) == Mark::Full),
        output: match Mark::of(row) {
            Mark::Full => String::new(),
            _ => explain_loss(row, &mut shown_failures),
        },
        visibility: None,
    })
    .collect()
}

/// Writes a whole number without a fraction, for programs that read it as an integer.
fn number(value: f64) -> Option<Number> {
    value.to_string().parse().ok()
}

/// Explains why `row` lost points, in the same words as the other reports.
fn explain_loss<'a>(row: &'a Row, shown_failures: &mut ShownFailures<'a>) -> String {
    let mut paragraphs = vec![words::passage(row)];
    for reason in shown_failures.reasons(row) {
        let (group, limit) = match reason {
            Reason::Failed(group, limit) => (group, limit),
            Reason::Remark(remark) => {
                paragraphs.push(sanitize::line(&remark));
                continue;
            }
        };
        let mut lines = reasons::names(&group);
        let reasons = reasons::of_test(group[0], limit);
        lines.extend(reasons.into_iter().map(|line| format!("  {line}")));
        paragraphs.push(lines.join("\n"));
    }
    paragraphs.extend(failures::not_run(row));
    paragraphs.join("\n\n")
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::{Presentation, Visibility, render};
    use crate::report::samples;
    use crate::score::Verdict;

    fn results(verdict: Verdict, max_points: f64, visibility: Visibility) -> Value {
        let presentation = Presentation {
            max_points,
            visibility,
        };
        serde_json::from_str(&render(&[verdict], presentation)).unwrap()
    }

    #[test]
    fn all_scores_are_scaled_to_the_maximum() {
        let sum = |results: &Value, field: &str| -> f64 {
            let tests = results["tests"].as_array().unwrap().iter();
            tests.map(|test| test[field].as_f64().unwrap()).sum()
        };
        let scaled = results(samples::half(), 12.5, Visibility::Visible);
        assert_eq!(scaled["score"], 3.4375);
        assert!((sum(&scaled, "score") - 3.4375).abs() < 1e-9);
        assert!((sum(&scaled, "max_score") - 12.5).abs() < 1e-9);
        let output = scaled["output"].as_str().unwrap();
        assert!(output.contains("3.4375 of 12.5"), "{output}");

        let unscaled = results(samples::half(), 100.0, Visibility::Visible);
        assert!(unscaled["tests"][0]["max_score"].is_u64());
        assert!(!unscaled.to_string().contains("visibility"));
    }

    #[test]
    fn hidden_results_look_the_same_for_every_submission_that_was_tested() {
        let seen = |mut verdict: Verdict| {
            verdict.ignored.clear();
            let results = results(verdict, 100.0, Visibility::AfterDueDate);
            assert_eq!(results["visibility"], "after_due_date");
            let (visible, hidden): (Vec<_>, Vec<_>) = (results["tests"].as_array().unwrap().iter())
                .partition(|test| test["visibility"] == "visible");
            let summary = hidden[0]["output"].as_str().unwrap();
            assert!(summary.contains("of 100 points"), "{summary}");
            format!("{} {visible:?}", results["output"])
        };
        let of_a_full_score = seen(samples::passed());
        assert!(of_a_full_score.contains("after the due date"));
        for verdict in [samples::half(), samples::broken_rule(), samples::forged()] {
            let exercise = samples::passed().exercise;
            assert_eq!(
                seen(Verdict {
                    exercise,
                    ..verdict
                }),
                of_a_full_score
            );
        }
    }

    #[test]
    fn a_fault_of_ours_has_the_score_that_the_format_requires_and_calls_it_provisional() {
        let ours = results(samples::our_fault(), 100.0, Visibility::Visible);
        assert_eq!(ours["score"], 0.0);
        let output = ours["output"].as_str().unwrap();
        assert!(output.starts_with("NOT GRADED: "), "{output}");
        let theirs = results(samples::does_not_compile(), 100.0, Visibility::Visible);
        assert!(!theirs.to_string().contains("provisional"), "{theirs}");
    }

    #[test]
    fn why_no_test_ran_is_never_hidden() {
        for verdict in [
            samples::refused(),
            samples::broken_contract(),
            samples::does_not_compile(),
            samples::our_fault(),
        ] {
            assert_eq!(
                results(verdict.clone(), 100.0, Visibility::AfterPublished),
                results(verdict, 100.0, Visibility::Visible)
            );
        }
    }
}
