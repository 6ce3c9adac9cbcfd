//! Closes an exercise, and lists what the instructor confirms by doing so.

use std::collections::BTreeMap;

use gradebook::rules::end_of_minute;
use gradebook::standing::end_of_time;
use gradebook::{Closing, Gradebook, GradebookError, Rules, Ungraded, short_commit};
use jiff::Timestamp;

use crate::doubt::Kind;
use crate::message::{local_time, one_line, truncate};
use crate::people::display_name;
use crate::results::{Closed, Entry, Loss, Standings};

/// Why an exercise cannot be closed.
#[derive(Debug, thiserror::Error)]
pub enum Refusal {
    /// No download has been graded.
    #[error("no submission for `{0}` has been graded, so it cannot be closed; grade it first")]
    NotGraded(String),
    /// The class can still submit.
    #[error(
        "students can submit `{exercise}` until {until}, so it cannot be closed yet; download and \
         grade the submissions after that time"
    )]
    TooEarly {
        /// The exercise's package.
        exercise: String,
        /// The local time at which the class's time ends.
        until: String,
    },
}

/// Fails if students without an extension can still submit the `exercise` at the time `now`.
pub fn check_time(rules: &Rules, exercise: &str, now: Timestamp) -> Result<(), Refusal> {
    match end_of_time(&rules.conditions(exercise, &[])) {
        Some(end) if end >= now => Err(Refusal::TooEarly {
            exercise: exercise.to_owned(),
            until: local_time(end, &rules.zone()),
        }),
        _ => Ok(()),
    }
}

impl Entry {
    /// Returns when the student's time ends, if a submission after `now` could still count.
    pub fn has_time_until(&self, now: Timestamp) -> Option<Timestamp> {
        match self.calculation.correction() {
            Some(_) => None,
            None => self.end_of_time.filter(|end| *end >= now),
        }
    }

    /// Returns whether the student has to do the exercise, and it has been graded for them.
    pub fn is_listed_for_closing(&self) -> bool {
        self.is_expected() && self.doubts.iter().all(|(kind, _)| *kind != Kind::NotGraded)
    }

    /// Returns whether closing the exercise at the time `now` would include this student.
    pub fn can_be_closed(&self, now: Timestamp) -> bool {
        self.is_listed_for_closing() && self.has_time_until(now).is_none()
    }
}

/// Records that the submissions are complete, for all students whose time is up at `now`. Returns
/// their number.
pub fn close(
    gradebook: &mut Gradebook,
    standings: &Standings,
    now: Timestamp,
) -> Result<usize, GradebookError> {
    let entries = standings.entries.iter().filter(|it| it.can_be_closed(now));
    let closings: BTreeMap<_, _> = entries
        .map(|it| {
            let closing = Closing {
                at: Some(now),
                ..it.closing.clone()
            };
            (it.student.key, closing)
        })
        .collect();
    gradebook.keep_closings(&standings.exercise.name, &closings)?;
    Ok(closings.len())
}

/// Lists those of the `entries` who have lost points through absence or time, each with the evidence.
/// The list is never shortened.
pub fn losses<'a>(standings: &Standings, entries: impl Iterator<Item = &'a Entry>) -> String {
    let mut text = String::new();
    for entry in entries {
        let Some((headline, evidence)) = describe(standings, entry) else {
            continue;
        };
        let name = one_line(&display_name(&entry.student.person));
        text += &format!("  {name}: {headline}\n");
        for line in evidence {
            text += &format!("    {}\n", one_line(&line));
        }
    }
    if text.is_empty() {
        return text;
    }
    format!(
        "\nLost points through absence or time in {}\n{text}",
        standings.exercise.name
    )
}

fn describe(standings: &Standings, entry: &Entry) -> Option<(String, Vec<String>)> {
    let format = |time| local_time(time, &standings.zone);
    let mut evidence = Vec::new();
    let mut headline = match entry.loss.as_ref()? {
        Loss::Absent => {
            evidence.extend(entry.pending.as_ref().map(|it| match it.reason {
                Ungraded::LeftAside => "the platform has only a draft, or only text".to_owned(),
                reason if it.detail.is_empty() => reason.outcome().to_owned(),
                _ => it.detail.clone(),
            }));
            if evidence.is_empty() && !entry.open_because().any(|kind| kind == Kind::UnreadPush) {
                "submitted nothing"
            } else {
                "nothing was graded"
            }
            .to_owned()
        }
        Loss::Late { points, attempts } => {
            evidence.extend(attempts.iter().map(|attempt| {
                let what = match &attempt.commit {
                    Some(commit) => format!("pushed commit {}", short_commit(commit)),
                    None => format!("uploaded `{}`", truncate(&attempt.label)),
                };
                let when = attempt.time.map_or("at an unknown time".to_owned(), |it| {
                    format!("on {}", format(it))
                });
                let platform = match attempt.late {
                    Some(true) => "; the platform marks it as late",
                    Some(false) => "; the platform does not mark it as late",
                    None => "",
                };
                format!("{what} {when}{platform}")
            }));
            format!("lost {points} of 100 points")
        }
    };
    if let Some(due) = &entry.conditions.due {
        headline += &format!("; due {}", format(end_of_minute(due).timestamp()));
        if Some(due) > standings.due.as_ref() {
            headline += ", with an extension";
        }
    }
    if matches!(entry.closed, Closed::Reopened(_)) {
        evidence.push("this has changed since the exercise was closed".to_owned());
    }
    Some((headline, evidence))
}
