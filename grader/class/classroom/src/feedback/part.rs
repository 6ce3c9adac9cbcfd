//! Renders a student's feedback as Markdown and as HTML, with one part for each exercise.

use std::collections::BTreeSet;

use gradebook::{Gradebook, GradebookError};
use maud::{DOCTYPE, Html, html};
use verdict::report::{self, html};
use verdict::score::Verdict;

use crate::explanation::{self, Line};
use crate::results::{Entry, Standings};

/// The part of a student's feedback that covers one exercise.
pub(super) struct Part<'a> {
    pub(super) standings: &'a Standings,
    pub(super) entry: &'a Entry,
    /// The number and the whole verdict of the attempt that counts, and of the latest if it is another.
    verdicts: Vec<(u32, Verdict)>,
}

/// The readers of a feedback file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reader {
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
        if let Some(standing) = entry.standing() {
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
        })
    }

    /// Returns the test results to show, each with its heading.
    fn reports(&self, reader: Reader) -> Vec<(String, &Verdict)> {
        match &self.verdicts[..] {
            [] => Vec::new(),
            [.., (_, latest)] if reader != Reader::Student => {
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
    pub(super) fn grade(&self) -> (String, &'static str) {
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
    fn calculation(&self, reader: Reader) -> Vec<Line> {
        match reader {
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

pub(super) fn markdown(parts: &[Part<'_>], reader: Reader) -> String {
    let mut blocks = Vec::new();
    for part in parts {
        let spec = &part.standings.exercise.spec;
        let title = report::markdown_text(&format!("{} {}", spec.id, spec.title));
        if parts.len() > 1 {
            blocks.push(format!("# {title}"));
        }
        if reader != Reader::Group {
            blocks.push(format!("**Your grade: {}.**", part.grade().0));
        }
        let calculation = part.calculation(reader);
        if !calculation.is_empty() {
            blocks.push(explanation::markdown(&title, &calculation));
        }
        for (heading, verdict) in part.reports(reader) {
            blocks.push(format!("## {heading}"));
            blocks.push(report::markdown_details(verdict));
        }
    }
    blocks.join("\n\n") + "\n"
}

pub(super) fn page(parts: &[Part<'_>], reader: Reader) -> Html {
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
                        (section(part, reader))
                    } @else {
                        @for part in parts {
                            section {
                                h2 { (part.standings.exercise.spec.title) }
                                (section(part, reader))
                            }
                        }
                    }
                }
            }
        }
    }
}

fn section(part: &Part<'_>, reader: Reader) -> Html {
    let (grade, colour) = part.grade();
    html! {
        @if reader != Reader::Group { p.grade.(colour) { "Your grade: " (grade) "." } }
        (explanation::table(&part.calculation(reader)))
        @for (heading, verdict) in part.reports(reader) {
            h2 { (heading) }
            (Html::from_already_escaped(html::details(verdict, 3)))
        }
    }
}
