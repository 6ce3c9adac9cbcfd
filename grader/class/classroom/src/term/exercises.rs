//! Shows a student's calculation for an exercise as a cell of the final marks.

use gradebook::Ungraded;
use gradebook::calculation::{Lateness, Step, difference};
use gradebook::scheme::Score;
use verdict::score::Outcome;

use super::Cell;
use crate::doubt::Kind;
use crate::results::Entry;

pub(super) fn cell(entry: &Entry) -> Cell {
    if entry.is_excused {
        return Score::Excused.into();
    }
    let doubt = entry.doubts.first().map(|(kind, _)| *kind);
    let mut cell = Cell::from(match (entry.calculation.result(), doubt) {
        (Some(points), None) => Score::Earned(points.into()),
        // These points still count towards the mark so far.
        (Some(points), Some(_)) => Score::Provisional(points.into()),
        (None, None) => Score::Missing,
        (None, Some(_)) => Score::Open,
    });
    cell.remarks = remarks(entry);
    if let Some(doubt) = doubt.filter(|kind| *kind != Kind::NotGraded) {
        cell.remarks
            .push(format!("open, because {}", doubt.reason()));
    }
    cell
}

fn remarks(entry: &Entry) -> Vec<String> {
    if entry.calculation.correction().is_some() {
        return vec!["corrected".to_owned()];
    }
    let Some(standing) = entry.standing() else {
        let draft = entry
            .pending
            .iter()
            .filter(|it| it.reason == Ungraded::LeftAside);
        return draft.map(|it| it.reason.outcome().to_owned()).collect();
    };
    let is_tested = standing.attempt.verdict.outcome == Outcome::Graded;
    let remarks = entry
        .calculation
        .steps()
        .filter_map(|(step, before, after)| {
            let cost = difference(before, after);
            Some(match step {
                Step::Late(Lateness::Closed(_)) => "handed in after closing".to_owned(),
                Step::Late(_) if after < before => format!("after a late penalty of {cost}"),
                Step::Late(Lateness::Late(..)) if !is_tested => {
                    "the submission could not be tested".to_owned()
                }
                Step::Check(check) if check.is_failed() => {
                    format!("the required check {} was not passed", check.name)
                }
                Step::PlatformPenalty => format!("after a late penalty of {cost} in Canvas"),
                _ => return None,
            })
        });
    remarks.collect()
}
