//! Checks the specs that `class.toml` names, and tells the instructor what to know about them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use classroom::NotApplied;
use commands::exit::Failure;
use course::{BesidesTests, Course};
use gradebook::{Gradebook, Rules};

/// Returns the specs that the rules at `path` name, by exercise.
pub fn named_in(
    rules: &Rules,
    path: &Path,
    course: &Course,
) -> Result<BTreeMap<String, PathBuf>, Failure> {
    classroom::check_names(rules, course).map_err(Failure::usage)?;
    Ok(rules.specs(path))
}

/// Returns the marks by hand and the required checks of each exercise that has any.
pub fn besides_tests(rules: &Rules, course: &Course) -> BTreeMap<String, BesidesTests> {
    let mut all = BTreeMap::new();
    for name in course.written() {
        let criteria = rules.by_hand(name).iter();
        let checks = rules.checks(name).into_iter();
        let besides = BesidesTests {
            by_hand: criteria.map(|it| (it.name.clone(), it.points)).collect(),
            checks: checks.map(|it| (it.name, it.cap)).collect(),
        };
        if besides != BesidesTests::default() {
            all.insert(name.to_owned(), besides);
        }
    }
    all
}

/// Finds each spec beside the rules that is meant for a graded exercise, but that neither the rules
/// nor a flag has named.
pub fn unused(
    course: &Course,
    rules: &Rules,
    rules_path: &Path,
    gradebook: &Gradebook,
) -> Result<Vec<NotApplied>, Failure> {
    let folder = rules_path.with_file_name("");
    let named = rules.specs(rules_path);
    let graded = gradebook.exercises().map_err(Failure::setup)?;
    let unnamed = graded.into_iter().filter(|name| !named.contains_key(name));
    let unused = unnamed.filter_map(|name| {
        let file = course.unused_spec_in(&folder, &name)?;
        let advice = format!(
            "`{name}` is graded with the course's spec, and not with {}. To use that file, add \
             `spec = {:?}` under [exercises.{name}] in {}, and grade `{name}` again. Otherwise, \
             move it to another folder.",
            file.display(),
            file.strip_prefix(&folder).unwrap_or(&file),
            rules_path.display()
        );
        Some(NotApplied {
            exercise: name,
            advice,
        })
    });
    Ok(unused.collect())
}
