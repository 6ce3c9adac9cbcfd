//! Renders a student's feedback as Markdown and as HTML, with one part for each exercise.

use std::collections::BTreeSet;

use gradebook::rules::OnPush;
use gradebook::{Gradebook, GradebookError};
use jiff::Timestamp;
use maud::{DOCTYPE, Html, html};
use verdict::report::{self, html};
use verdict::score::Verdict;

use crate::explanation::{self, Line};
use crate::results::{Entry, Standings};

const NO_GRADE: &str = "Your whole group can read this file, so you get your grade separately.";
const WITHHELD: &str = "The results of the single tests follow after the deadline.";

/// The part of a student's feedback that covers one exercise.
#[derive(Clone)]
pub(super) struct Part<'a> {
    pub(super) standings: &'a Standings,
    pub(super) entry: &'a Entry,
    /// The number and the whole verdict of the attempt that counts, and of the latest if it is another.
    verdicts: Vec<(u32, Verdict)>,
    /// Whether the verdicts are left out, because the student can still push.
    is_withheld: bool,
    reader: Reader,
}

/// The readers of a [`Part`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    Student,
    /// All members of a group who have the same grade, but for different reasons.
    GroupWithOneGrade,
    /// All members of a group with different grades.
    Group,
}

impl<'a> Part<'a> {
    pub(super) fn new(
        standings: &'a Standings,
        entry: &'a Entry,
        gradebook: &Gradebook,
    ) -> Result<Self, GradebookError> {
        let mut verdicts = Vec::new();
        // One file covers all exercises of a repository, so it may go out before a later one is due.
        let is_withheld = standings.on_push != OnPush::Report
            && entry
                .standing()
                .is_some_and(|it| it.latest.commit.is_some())
            && entry.end_of_time > Some(Timestamp::now());
        if let Some(standing) = entry.standing().filter(|_| !is_withheld) {
            let mut attempts = vec![&standing.attempt, &standing.latest];
            attempts.dedup_by_key(|attempt| &attempt.content);
            for attempt in attempts {
                let mut verdict = standings.report(gradebook, attempt)?;
                verdict.address_to(formats::reader::Reader::Student);
                verdicts.push((attempt.number, verdict));
            }
        }
        Ok(Self {
            standings,
            entry,
            verdicts,
            is_withheld,
            reader: Reader::Student,
        })
    }

    /// Returns as much of this part as a file may show that a whole group reads. `others` has the part of
    /// each other member, if they have one.
    pub(super) fn shared_with(&self, others: &[Option<&Self>]) -> Self {
        let text = |part: &Self| markdown(std::slice::from_ref(part));
        let reader = if others.iter().all(|it| it.map(text) == Some(text(self))) {
            Reader::Student
        } else if others
            .iter()
            .all(|it| it.map(Self::grade) == Some(self.grade()))
        {
            Reader::GroupWithOneGrade
        } else {
            Reader::Group
        };
        Self {
            reader,
            ..self.clone()
        }
    }

    pub(super) fn shows_grade(&self) -> bool {
        self.reader != Reader::Group
    }

    /// Returns the test results to show, each with its heading.
    fn reports(&self) -> Vec<(String, &Verdict)> {
        match &self.verdicts[..] {
            [] => Vec::new(),
            [.., (_, latest)] if self.reader != Reader::Student => {
                let heading = "Test results of your group's latest submission";
                vec![(heading.to_owned(), latest)]
            }
            [(_, only)] => vec![("Test results".to_owned(), only)],
            both => {
                let roles = both.iter().zip(["counts", "does not count"]);
                let reports = roles.map(|((number, verdict), role)| {
                    (
                        format!("Test results of attempt {number}, which {role}"),
                        verdict,
                    )
                });
                reports.collect()
            }
        }
    }

    /// Returns the grade on the platform's scale, as in "17.5 of 20 points: passed", and the CSS
    /// class for its colour.
    fn grade(&self) -> (String, &'static str) {
        let doubts: BTreeSet<_> = self.entry.open_because().collect();
        if !doubts.is_empty() {
            let reasons: Vec<&str> = doubts.iter().map(|kind| kind.reason()).collect();
            return (
                format!("not final yet, because {}", reasons.join(", and ")),
                "half",
            );
        }
        let (passed, colour) = if self.standings.has_passed(self.entry) {
            ("passed", "good")
        } else {
            ("not passed", "bad")
        };
        let grade = self.standings.grade(self.entry).unwrap_or_default();
        let maximum = self.standings.scale.maximum;
        (format!("{grade} of {maximum} points: {passed}"), colour)
    }

    /// Explains the grade. The members of a group see only what they have in common.
    fn calculation(&self) -> Vec<Line> {
        match self.reader {
            Reader::Student => explanation::of_entry(self.standings, self.entry),
            _ => self
                .entry
                .standing()
                .map(|it| explanation::tests(&it.latest))
                .into_iter()
                .collect(),
        }
    }
}

pub(super) fn markdown(parts: &[Part<'_>]) -> String {
    let mut blocks = Vec::new();
    for part in parts {
        let spec = &part.standings.exercise.spec;
        let title = report::markdown_text(&format!("{} {}", spec.id, spec.title));
        if parts.len() > 1 {
            blocks.push(format!("# {title}"));
        }
        blocks.push(if part.shows_grade() {
            format!("**Your grade: {}.**", part.grade().0)
        } else {
            format!("**{NO_GRADE}**")
        });
        let calculation = part.calculation();
        if !calculation.is_empty() {
            blocks.push(explanation::markdown(&title, &calculation));
        }
        blocks.extend(part.is_withheld.then(|| WITHHELD.to_owned()));
        for (heading, verdict) in part.reports() {
            blocks.push(format!("## {heading}"));
            blocks.push(report::markdown_details(verdict));
        }
    }
    blocks.join("\n\n") + "\n"
}

pub(super) fn page(parts: &[Part<'_>]) -> Html {
    let title = match parts {
        [part] => part.standings.exercise.spec.title.as_str(),
        _ => "Your grades",
    };
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy"
                    content="default-src 'none'; img-src data:; style-src 'unsafe-inline'";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                style { (Html::from_already_escaped([html::STYLE, html::PAGE, explanation::STYLE].concat())) }
            }
            body {
                main {
                    h1 { (title) }
                    @if let [part] = parts {
                        (section(part))
                    } @else {
                        @for part in parts {
                            section {
                                h2 { (part.standings.exercise.spec.title) }
                                (section(part))
                            }
                        }
                    }
                }
            }
        }
    }
}

fn section(part: &Part<'_>) -> Html {
    let (grade, colour) = part.grade();
    html! {
        @if part.shows_grade() { p.grade.(colour) { "Your grade: " (grade) "." } } @else { p { (NO_GRADE) } }
        (explanation::table(&part.calculation()))
        @if part.is_withheld { p { (WITHHELD) } }
        @for (heading, verdict) in part.reports() {
            h2 { (heading) }
            (Html::from_already_escaped(html::details(verdict, 3)))
        }
    }
}
