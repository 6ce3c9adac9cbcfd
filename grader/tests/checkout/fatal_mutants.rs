//! `verify` accepts a fatal mutant without a `Breaks:` line, because earlier releases had no such
//! line. The mutants of our complete exercises must have one.

use mutation::mutant::{Cost, load_folder};

use crate::{course, selected};

#[test]
fn every_fatal_mutant_names_the_rule_that_it_breaks() {
    let course = course();
    let mut exercises = selected(&course);
    exercises.retain(|name| course.outline().is_complete(name));
    let unjustified: Vec<_> = exercises
        .iter()
        .flat_map(|name| load_folder(&course.folder_of(name).join("mutants")).0)
        .filter(|mutant| mutant.costs == Some(Cost::Fails) && mutant.breaks().is_none())
        .map(|mutant| mutant.path)
        .collect();
    assert!(
        unjustified.is_empty(),
        "expected a line `Breaks: WORDS OF AN ESSENTIAL RULE` in {unjustified:#?}"
    );
}
