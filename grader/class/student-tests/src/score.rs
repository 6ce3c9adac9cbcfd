//! Counts the points for the mutants that a student's tests have found.

use std::collections::{BTreeMap, BTreeSet};

use builds::under_test::ExerciseUnderTest;
use mutation::mutant::Cost;
use verdict::report::sanitize;

use super::result::{GradedTest, GradedTests, Section};
use super::suite::Suite;
use super::versions::Version;

/// The maximum number of removed pieces that a report lists.
const MAX_NAMED: usize = 50;
const MAX_REASON_LEN: usize = 600;

/// Computes the result. `found` maps each rejected mutant to the index of the test that found it.
pub(super) fn compute(
    exercise: &ExerciseUnderTest,
    suite: &Suite<'_>,
    found: &BTreeMap<Version, usize>,
) -> GradedTests {
    let spec = exercise.kit.spec();
    let mut found_weight = 0;
    let mut total_weight = 0;
    let mut sections: Vec<Section> = Vec::new();
    for row in &spec.criteria {
        if sections
            .iter()
            .all(|section| section.heading != row.passage)
        {
            sections.push(Section {
                heading: row.passage.clone(),
                found: 0,
                mistakes: 0,
            });
        }
    }

    // Add up the weights, and count each mutant under the handout section that it breaks.
    for (version, index) in &suite.versions.mutants {
        let mutant = &exercise.mutants[*index];
        let weight = weight(mutant.costs.unwrap_or_default());
        let is_found = found.contains_key(version);
        total_weight += weight;
        found_weight += if is_found { weight } else { 0 };
        let about = mutant
            .killed_by
            .iter()
            .find_map(|test| spec.criterion_of(test));
        let section =
            about.and_then(|row| sections.iter_mut().find(|it| it.heading == row.passage));
        if let Some(section) = section {
            section.mistakes += 1;
            section.found += usize::from(is_found);
        }
    }
    sections.retain(|section| section.mistakes > 0);
    let tests = suite
        .tests
        .iter()
        .enumerate()
        .map(|(index, test)| GradedTest {
            name: test.name.clone(),
            found: found.values().filter(|by| **by == index).count(),
            wrong: test.wrong.clone(),
        });
    GradedTests {
        exercise: exercise.name().to_owned(),
        points: 100 * found_weight / total_weight.max(1),
        tests: tests.collect(),
        sections,
        left_out: for_the_report(&suite.left_out),
    }
}

/// Formats the reasons for a report, one per line. Duplicates are dropped, because crates that
/// share a file report the same errors in it.
pub(super) fn for_the_report(left_out: &[String]) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let distinct: Vec<&String> = left_out.iter().filter(|why| seen.insert(*why)).collect();
    let limit = sanitize::Limit {
        lines: 4,
        chars: MAX_REASON_LEN,
    };
    let named = distinct
        .iter()
        .take(MAX_NAMED)
        .map(|why| sanitize::lines(why, limit).join(" "));
    let more = distinct.len().saturating_sub(MAX_NAMED);
    named
        .chain((more > 0).then(|| format!("{more} more pieces are left out")))
        .collect()
}

fn weight(costs: Cost) -> u32 {
    match costs {
        Cost::Slight => 1,
        Cost::Serious => 2,
        Cost::Fails => 4,
    }
}
