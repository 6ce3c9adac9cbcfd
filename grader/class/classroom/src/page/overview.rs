//! The data that the class page shows.

use std::collections::BTreeMap;

use maud::{Html, html};

use super::text;
use crate::explanation::Line;
use crate::frequent_mistakes::Mistakes;
use crate::results::Totals;

/// A class and its submissions.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Overview {
    /// The page's title, such as the course and its term.
    pub title: String,
    /// When the data was read, formatted for display.
    pub made_at: Option<String>,
    /// All students, including those who submitted nothing.
    pub students: Vec<Student>,
    /// The exercises, in their order in the course.
    pub exercises: Vec<Exercise>,
    /// Whether to omit everything about individual students, so that the page can be shared.
    pub without_names: bool,
    /// The results of the similarity check, for each exercise that it compared.
    pub similar: Vec<crate::similar::Similarity>,
    /// What the instructor should look at.
    pub to_review: Vec<ReviewGroup>,
}

/// The things to review that have one cause.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReviewGroup {
    /// The cause.
    pub heading: String,
    /// What to do about it. It may be empty.
    pub advice: String,
    /// The cases.
    pub items: Vec<ReviewItem>,
}

/// One thing to review.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReviewItem {
    /// The keys of the students whom it concerns.
    pub students: Vec<String>,
    /// The index of the exercise that it concerns.
    pub exercise: Option<usize>,
    /// The particulars, which may be empty.
    pub text: String,
}

/// A student in the class.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Student {
    /// An id that distinguishes the student from all others.
    pub key: String,
    /// All of the student's ids, for the search.
    pub ids: Vec<String>,
    /// The student's name, or their key if the name is unknown.
    pub name: String,
}

/// One exercise of the whole class.
#[derive(Debug, Clone, PartialEq)]
pub struct Exercise {
    /// The exercise's number in the course, such as `EX00`.
    pub id: String,
    /// The exercise's title.
    pub title: String,
    /// The scale of its points.
    pub scale: Scale,
    /// When it was last graded, formatted for display.
    pub graded_at: Option<String>,
    /// The submission that counts for each student, in any order.
    pub hand_ins: Vec<HandIn>,
    /// The statistics of the grades.
    pub totals: Totals,
    /// The most frequent known mistakes.
    pub mistakes: Mistakes,
    /// How the class did in each criterion, in the handout's order.
    pub criteria: Vec<Criterion>,
    /// How the class did in each hidden test.
    pub tests: Vec<Test>,
}

/// The scale of an exercise's points.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Scale {
    /// The points for full marks.
    pub maximum: f64,
    /// The points needed to pass.
    pub passing: f64,
}

/// One student's submission for one exercise, with its result.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct HandIn {
    /// The student's key.
    pub student: String,
    /// The points on the exercise's scale that count in the end, after lateness and corrections;
    /// none while there is no verdict.
    pub points: Option<f64>,
    /// Whether the points reach the passing score.
    pub passed: bool,
    /// Whether the points are in doubt.
    pub is_open: bool,
    /// Whether the attempt that counts was late.
    pub is_late: bool,
    /// Whether the instructor has set the points.
    pub is_corrected: bool,
    /// A sentence that says why the points are open or missing.
    pub remark: Option<String>,
    /// How the points came about.
    pub calculation: Vec<Line>,
    /// The seconds that grading it took, if it was graded.
    pub seconds: Option<f64>,
    /// The HTML from [`verdict::report::html::details`], with headings at level
    /// [`super::REPORT_HEADING`]. It is inserted without escaping.
    pub report: String,
}

impl HandIn {
    /// Creates a submission without a verdict, by the student with this key.
    pub(crate) fn without_verdict(student: String) -> Self {
        Self {
            student,
            ..Self::default()
        }
    }
}

/// How a class did in one criterion.
#[derive(Debug, Clone, PartialEq)]
pub struct Criterion {
    /// Its name.
    pub name: String,
    /// The criterion's points in the exercise's spec.
    pub maximum: f64,
    /// The average points of the submissions that were tested.
    pub average: f64,
    /// The number of submissions with full points.
    pub full: usize,
    /// The number of submissions that were tested.
    pub graded: usize,
}

/// How a class did in one hidden test.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Test {
    /// The test's name, as `file::test`.
    pub name: String,
    /// The criterion that it belongs to.
    pub criterion: String,
    /// The number of submissions that passed the test.
    pub passed: usize,
    /// The number of submissions on which the test ran.
    pub ran: usize,
}

/// Assigns each student an index on the page. Anyone who submitted without being in the class comes
/// last.
pub(super) struct StudentIndex<'a> {
    /// Keys and names in the page's order.
    pub students: Vec<(&'a str, &'a str)>,
    by_key: BTreeMap<&'a str, usize>,
    /// How many students have each name.
    namesakes: BTreeMap<&'a str, usize>,
    /// The submissions, indexed by exercise and then by student.
    submissions: Vec<Vec<Option<&'a HandIn>>>,
}

impl<'a> StudentIndex<'a> {
    pub(crate) fn new(overview: &'a Overview) -> Self {
        let mut students: Vec<(&str, &str)> = Vec::new();
        let mut by_key = BTreeMap::new();
        let known = overview.students.iter();
        let known = known.map(|student| (student.key.as_str(), student.name.as_str()));
        let submissions = overview
            .exercises
            .iter()
            .flat_map(|exercise| &exercise.hand_ins);
        let strangers = submissions
            .map(|submission| (submission.student.as_str(), submission.student.as_str()));
        for (key, name) in known.chain(strangers) {
            by_key.entry(key).or_insert_with(|| {
                students.push((key, if name.trim().is_empty() { key } else { name }));
                students.len() - 1
            });
        }
        let submissions = overview.exercises.iter().map(|exercise| {
            let mut row = vec![None; students.len()];
            for submission in &exercise.hand_ins {
                row[by_key[submission.student.as_str()]] = Some(submission);
            }
            row
        });
        let submissions = submissions.collect();
        let mut namesakes = BTreeMap::new();
        for (_, name) in &students {
            *namesakes.entry(*name).or_default() += 1;
        }
        Self {
            students,
            namesakes,
            by_key,
            submissions,
        }
    }

    /// Looks up a submission by the indices of its student and exercise.
    pub(crate) fn submission(&self, student: usize, exercise: usize) -> Option<&'a HandIn> {
        self.submissions[exercise][student]
    }

    /// Links to the reports of the students with these `keys`, or to their sections if they have no
    /// report in the `exercise`.
    pub(super) fn links(&self, keys: &[String], exercise: Option<usize>) -> Html {
        let students = keys.iter().filter_map(|key| self.by_key.get(key.as_str()));
        let has_report = |student, exercise| self.submission(student, exercise).is_some();
        html! {
            @for (nth, &student) in students.enumerate() {
                @let target = match exercise {
                    Some(at) if has_report(student, at) => report_anchor(student, at),
                    _ => anchor(student),
                };
                @if nth > 0 { ", " }
                @let (key, name) = self.students[student];
                a href={ "#" (target) } { (text(name)) }
                @if self.namesakes[name] > 1 { " (" (text(key)) ")" }
            }
        }
    }

    /// Returns a student's index and name.
    pub(crate) fn student(&self, key: &str) -> (usize, &'a str) {
        let index = self.by_key[key];
        (index, self.students[index].1)
    }
}

/// Returns the HTML id of a student's section.
pub(super) fn anchor(student: usize) -> String {
    format!("s{student}")
}

/// Returns the HTML id of one report.
pub(super) fn report_anchor(student: usize, exercise: usize) -> String {
    format!("s{student}e{exercise}")
}
