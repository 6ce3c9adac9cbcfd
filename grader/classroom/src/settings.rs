//! Checks `class.toml` against the course and the gradebook for settings that have no effect.

use gradebook::{Directory, Gradebook, GradebookError, Rules, Ungraded};
use grader::course::Course;

use crate::message::truncate;

/// The heading under which summaries list the [`ineffective_settings`].
pub(crate) const HEADING: &str = "these settings look mistyped or have no effect";

/// Describes each setting in `rules` that looks mistyped or has no effect, and says what to do.
pub(crate) fn ineffective_settings(
    gradebook: &Gradebook,
    rules: &Rules,
    course: &Course,
) -> Result<Vec<String>, GradebookError> {
    // Without a scheme that lists its exercises, a class may go on to any exercise of the course.
    let weighting = rules.scheme().map(|scheme| scheme.resolve(course));
    let mut planned = course.written();
    if let Some(Ok(weighting)) = &weighting {
        let is_listed = |name: &&str| weighting.items().any(|item| item.name == *name);
        if planned.iter().any(is_listed) {
            planned.retain(is_listed);
        }
    }
    let mut lines: Vec<String> = rules
        .ineffective_settings(&planned, gradebook)?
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
    match weighting {
        None => {}
        Some(Err(error)) => lines.push(format!("[final]: {error}")),
        Some(Ok(weighting)) => {
            let students = gradebook.students()?;
            let directory = Directory::new(&students);
            let settings = weighting.ineffective_settings(&directory);
            lines.extend(settings.iter().map(ToString::to_string));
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
