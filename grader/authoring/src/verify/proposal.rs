//! Fills in the headers of mutants from the kill matrix.

use std::collections::BTreeMap;

use rules::spec::Spec;
use verdict::course::Course;
use verdict::score::Status;

use super::costs::{costs_enough, points_left};
use super::rows::{Matrix, MatrixRow};
use crate::mutant::{Cost, DiesBy, with_fields};

/// How many tests a header names, unless more are needed to prove its cost.
const TESTS_TO_NAME: usize = 2;

/// The fields of a header that the matrix can answer.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Proposal {
    mutant: String,
    killed_by: Vec<String>,
    dies_by: DiesBy,
    costs: Cost,
}

/// Proposes new fields for each mutant whose header is incomplete or wrong. Headers that agree with
/// the matrix stay as their author wrote them.
fn proposals(matrix: &Matrix, spec: &Spec) -> Vec<Proposal> {
    let mut wanted: BTreeMap<&str, Proposal> = BTreeMap::new();
    for row in matrix
        .rows
        .iter()
        .filter(|row| !is_complete(matrix, row, spec))
    {
        if let Some(proposal) = proposal(matrix, row, spec) {
            wanted.insert(&row.mutant, proposal);
        }
    }
    if matrix.rows.len() == 1 {
        // With a single row, we cannot know which tests the other mutants name.
        return wanted.into_values().collect();
    }
    // A test that no header names goes to the mutant that the fewest tests kill.
    for (column, test) in matrix.hidden.iter().enumerate() {
        let is_named = matrix
            .rows
            .iter()
            .any(|row| match wanted.get(row.mutant.as_str()) {
                Some(proposal) => proposal.killed_by.contains(test),
                None => row.named[column],
            });
        let killed = matrix.rows.iter().filter(|row| row.kills[column]);
        let least = killed.min_by_key(|row| row.kills.iter().filter(|kills| **kills).count());
        if !is_named && let Some(row) = least {
            let entry = wanted.entry(row.mutant.as_str());
            entry
                .or_insert_with(|| current_header(matrix, row))
                .killed_by
                .push(test.clone());
        }
    }
    wanted.into_values().collect()
}

/// Updates the headers that are incomplete or disagree with the matrix. Returns the changed paths,
/// relative to the checkout's root.
///
/// # Errors
///
/// A mutant cannot be read or written.
pub fn write_proposals(course: &Course, matrix: &Matrix) -> std::io::Result<Vec<String>> {
    let mut written = Vec::new();
    // Without a spec there was nothing to try.
    let Ok(exercise) = course.exercise(&matrix.exercise) else {
        return Ok(written);
    };
    for proposal in proposals(matrix, &exercise.spec) {
        let named = |ending| {
            let name = &proposal.mutant;
            format!("crates/{}/mutants/{name}.{ending}", matrix.exercise)
        };
        let path = if course.root().join(named("patch")).exists() {
            named("patch")
        } else {
            named("rs")
        };
        let file = course.root().join(&path);
        let text = rules::text::read(&file)?;
        let text = with_fields(&text, &proposal.killed_by, proposal.dies_by, proposal.costs);
        std::fs::write(&file, text)?;
        written.push(path);
    }
    Ok(written)
}

/// Whether the header names tests that fail on it, and what it says of the cost is true.
pub(super) fn is_complete(matrix: &Matrix, row: &MatrixRow, spec: &Spec) -> bool {
    let mut named = row
        .named
        .iter()
        .zip(&row.kills)
        .filter(|(named, _)| **named);
    let dies = row.named.contains(&true) && named.all(|(_, kills)| *kills);
    let dies = dies && !row.names_missing_test;
    let left = points_left(spec, &current_header(matrix, row).killed_by);
    dies && costs_enough(spec, row.costs, left)
}

fn current_header(matrix: &Matrix, row: &MatrixRow) -> Proposal {
    let named = matrix.hidden.iter().zip(&row.named);
    Proposal {
        mutant: row.mutant.clone(),
        killed_by: named
            .filter(|(_, named)| **named)
            .map(|(test, _)| test.clone())
            .collect(),
        dies_by: row.dies_by,
        costs: row.costs,
    }
}

/// Proposes a header for one mutant, or returns `None` if it survives every test.
fn proposal(matrix: &Matrix, row: &MatrixRow, spec: &Spec) -> Option<Proposal> {
    let ways = [
        (DiesBy::Assertion, Status::Failed),
        (DiesBy::Panic, Status::Panicked),
        (DiesBy::Timeout, Status::TimedOut),
    ];
    let (dies_by, status) = ways
        .into_iter()
        .find(|(_, status)| row.ends.contains(status))?;
    let costs = if row.says_cost {
        row.costs
    } else {
        let is_true = |cost: &Cost| costs_enough(spec, *cost, row.points);
        Cost::ALL.into_iter().rfind(is_true).unwrap_or_default()
    };
    let mut killers: Vec<usize> = (0..row.ends.len())
        .filter(|column| row.ends[*column] == status)
        .collect();
    // Prefer tests of essential rules for a fatal mistake, then tests that the header already
    // names, and then those that kill the fewest mutants.
    killers.sort_by_key(|column| {
        let test = &matrix.hidden[*column];
        let is_essential = spec
            .essential_rules
            .iter()
            .any(|rule| rule.tests.contains(test));
        let kills = matrix.rows.iter().filter(|row| row.kills[*column]).count();
        (
            costs != Cost::Fails || !is_essential,
            !row.named[*column],
            kills,
        )
    });
    let mut killed_by: Vec<String> = Vec::new();
    for column in killers {
        if killed_by.len() >= TESTS_TO_NAME
            && costs_enough(spec, costs, points_left(spec, &killed_by))
        {
            break;
        }
        killed_by.push(matrix.hidden[column].clone());
    }
    Some(Proposal {
        mutant: row.mutant.clone(),
        killed_by,
        dies_by,
        costs,
    })
}

#[cfg(test)]
mod tests {

    use super::proposals;
    use crate::fixtures::quorum_spec;
    use crate::mutant::{Cost, DiesBy};
    use crate::verify::{Matrix, MatrixRow};

    use verdict::score::{Points, Status};

    /// A row whose header names the tests in `named`.
    fn row(mutant: &str, ends: [Status; 2], named: [bool; 2]) -> MatrixRow {
        MatrixRow {
            mutant: mutant.to_owned(),
            kills: ends.map(|end| end == Status::Failed).to_vec(),
            ends: ends.to_vec(),
            named: named.to_vec(),
            names_missing_test: false,
            public_kills: 0,
            points: Points::whole(60),
            dies_by: DiesBy::Assertion,
            costs: Cost::Slight,
            says_cost: true,
        }
    }

    fn matrix(rows: Vec<MatrixRow>) -> Matrix {
        Matrix {
            exercise: "quorum".to_owned(),
            hidden: quorum_spec()
                .tests()
                .into_iter()
                .rev()
                .map(str::to_owned)
                .collect(),
            rows,
            troubles: Vec::new(),
        }
    }

    #[test]
    fn what_is_missing_is_proposed_and_what_holds_is_left_alone() {
        use Status::{Failed, Panicked, Passed};
        let mut silent = row("b-panics", [Passed, Panicked], [false, false]);
        silent.says_cost = false;
        let good = row("a-good", [Failed, Failed], [true, true]);
        let found = proposals(&matrix(vec![good, silent]), &quorum_spec());
        assert_eq!(found.len(), 1, "{found:?}");
        assert_eq!(found[0].mutant, "b-panics");
        assert_eq!(found[0].killed_by, ["decisions::a_majority_decides"]);
        assert_eq!(
            (found[0].dies_by, found[0].costs),
            (DiesBy::Panic, Cost::Fails)
        );
    }

    #[test]
    fn a_test_that_nobody_names_goes_to_a_mutant_that_it_kills() {
        use Status::Failed;
        let alone = row("a-good", [Failed, Failed], [true, false]);
        assert!(proposals(&matrix(vec![alone.clone()]), &quorum_spec()).is_empty());
        let other = row("b-good", [Failed, Status::Passed], [true, false]);
        let found = proposals(&matrix(vec![alone, other]), &quorum_spec());
        assert_eq!(found[0].killed_by.len(), 2, "{found:?}");
    }

    #[test]
    fn a_test_that_is_gone_leaves_the_header() {
        let mut row = row("a-good", [Status::Failed; 2], [true, false]);
        row.names_missing_test = true;
        let found = proposals(&matrix(vec![row]), &quorum_spec());
        assert_eq!(found[0].killed_by.len(), 2, "{found:?}");
    }

    #[test]
    fn nothing_is_proposed_for_a_mutant_that_survives() {
        let alive = row("a-alive", [Status::Passed; 2], [false, false]);
        assert!(proposals(&matrix(vec![alive]), &quorum_spec()).is_empty());
    }
}
