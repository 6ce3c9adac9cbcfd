//! Checks the specs that `class.toml` names, and tells the instructor what to know about them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use commands::exit::Failure;
use gradebook::Rules;
use grader::course::Course;

/// Returns the specs that the rules at `path` name, by exercise.
pub fn named_in(
    rules: &Rules,
    path: &Path,
    course: &Course,
) -> Result<BTreeMap<String, PathBuf>, Failure> {
    classroom::check_names(rules, course).map_err(Failure::usage)?;
    Ok(rules.specs(path))
}

/// Warns of each spec beside the rules that is meant for one of the `graded` exercises, but that
/// neither the rules nor a flag has named.
pub fn unused(course: &Course, rules_path: &Path, graded: &[String]) -> Vec<String> {
    let folder = rules_path.with_file_name("");
    let warning = |name: &String| {
        let file = course.unused_spec_in(&folder, name)?;
        Some(format!(
            "`{name}` is graded with the course's spec, and not with {}. To use that file, add \
             `spec = {:?}` under [exercises.{name}] in {}, and grade `{name}` again.",
            file.display(),
            file.strip_prefix(&folder).unwrap_or(&file),
            rules_path.display()
        ))
    };
    graded.iter().filter_map(warning).collect()
}
