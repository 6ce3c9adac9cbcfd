//! Checks the specs that `class.toml` names, and tells the instructor what to know about them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use classroom::NotApplied;
use commands::exit::Failure;
use course::Course;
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
