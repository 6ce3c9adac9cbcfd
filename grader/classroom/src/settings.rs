//! Checks `class.toml` against the course and the gradebook for settings that have no effect.

use gradebook::{Directory, Gradebook, GradebookError, Rules, Ungraded};
use grader::course::Course;

use crate::message::truncate;

/// The heading under which summaries list the [`ineffective_settings`].
pub(crate) const HEADING: &str = "these settings in the rules have no effect";

/// Describes each setting in `rules` that has no effect, and says what to do about it.
///
/// # Errors
///
/// The gradebook cannot be read.
pub fn ineffective_settings(
    gradebook: &Gradebook,
    rules: &Rules,
    course: &Course,
) -> Result<Vec<String>, GradebookError> {
    let mut lines: Vec<String> = rules
        .ineffective_settings()
        .iter()
        .map(ToString::to_string)
        .collect();

    for name in rules.submissions_with_choices() {
        if !gradebook.has_submission(name)? && !is_shard(gradebook)? {
            lines.push(format!(
                "[choose]: no graded submission is called `{}`; use its exact name in the download",
                truncate(name)
            ));
        }
    }

    // An invalid scheme or excuse is an error for `grade --final`, but `grade --class` carries on.
    match rules.scheme().map(|scheme| scheme.resolve(course)) {
        None => {}
        Some(Err(error)) => lines.push(format!("[final]: {error}")),
        Some(Ok(weighting)) => {
            lines.extend(
                weighting
                    .ineffective_settings()
                    .iter()
                    .map(ToString::to_string),
            );
            let students = gradebook.students()?;
            let directory = Directory::new(&students);
            for excuse in &weighting.scheme.excused {
                if let Err(error) = directory.find(&excuse.student) {
                    lines.push(format!("[[final.excused]]: {error}"));
                }
            }
        }
    }
    Ok(lines)
}

/// Returns whether the gradebook lacks submissions because other machines grade them.
fn is_shard(gradebook: &Gradebook) -> Result<bool, GradebookError> {
    for exercise in gradebook.exercises()? {
        let ungraded = gradebook.ungraded(&exercise)?;
        if ungraded
            .values()
            .any(|reason| *reason == Ungraded::OtherShard)
        {
            return Ok(true);
        }
    }
    Ok(false)
}
