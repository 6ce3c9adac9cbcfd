//! Checks the diagrams in the report on a Raft implementation that elects two leaders.

use mutation::mutant::{Mutant, fit, splice};
use verdict::report::{self, Format, Style};

use super::trials::{terminal_report, verdict_in};
use crate::support::{course, write};

const EXERCISE: &str = "raft-core";
const MAX_ROWS: usize = 12;

pub fn two_leaders_are_drawn() {
    drawings("half-of-votes-elects");
    let first = drawings("several-votes-per-term");
    assert_eq!(drawings("several-votes-per-term"), first, "a second grade");
}

/// Grades a mutant, checks its picture of election safety, and returns all drawings on its page.
fn drawings(name: &str) -> Vec<String> {
    let exercise = course().exercise(EXERCISE).expect("it is in the course");
    let reference = exercise.reference().expect("the reference parses");
    let patch = exercise.folder.join(format!("mutants/{name}.patch"));
    let mutant = Mutant::load(&patch).expect("the mutant exists");
    let fitted = fit(&mutant, &reference).expect("it fits the reference");
    let folder = tempfile::tempdir().unwrap();
    for (path, text) in splice(&reference, &fitted) {
        write(&folder.path().join(path), text);
    }
    let verdict = verdict_in(EXERCISE, folder.path());

    let safety = verdict
        .criteria
        .iter()
        .find(|row| row.name == "election safety");
    let pictures = safety
        .iter()
        .flat_map(|row| &row.tests)
        .flat_map(|test| &test.picture);
    let shortest = pictures.min_by_key(|run| run.rows.len());
    let Some(run) = shortest else {
        let report = terminal_report(&verdict);
        panic!("{name}: election safety has no picture in\n{report}");
    };
    let marked = run.rows.iter().filter(|row| row.is_marked);
    let leaders = marked.filter(|row| {
        row.state
            .as_ref()
            .is_some_and(|it| it.starts_with("Leader"))
    });
    let text = run.text();
    assert_eq!(leaders.count(), 2, "{name}: marked leaders in\n{text}");
    let rows = run.rows.len();
    assert!(rows <= MAX_ROWS, "{name}: over {MAX_ROWS} rows in\n{text}");

    let criteria = verdict.criteria.iter();
    let drawn = criteria
        .filter(|row| row.tests.iter().any(|test| test.picture.is_some()))
        .count();
    let page = report::render(&[verdict], Format::Html, &Style::default());
    let drawings = page.split("<svg class=\"run\"").skip(1);
    let drawings: Vec<String> = drawings
        .filter_map(|rest| Some(rest.split_once("</svg>")?.0.to_owned()))
        .collect();
    assert_eq!(
        drawings.len(),
        drawn,
        "{name}: one drawing for each criterion with a picture"
    );
    drawings
}
