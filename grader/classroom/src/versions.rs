//! Finds the exercises and submissions whose version is not the one that the class takes.

use gradebook::{Gradebook, GradebookError, Rules};
use grader::course::Course;
use grader::version::Version;

/// The heading under which summaries list the [`warnings`].
pub(crate) const HEADING: &str = "the two versions of an exercise are mixed up";

/// Describes each graded exercise whose version looks wrong, and says what to do.
pub(crate) fn warnings(
    gradebook: &Gradebook,
    rules: &Rules,
    course: &Course,
) -> Result<Vec<String>, GradebookError> {
    let stored = gradebook.versions()?;
    let wanted = rules.versions(course);
    let as_printed = stored.iter().find(|(_, it)| **it == Version::Syllabus);
    let mut graded = gradebook.exercises()?;
    graded.retain(|name| course.version_of(name).is_some());

    let mut warnings = Vec::new();
    for name in graded {
        let version = stored.get(&name).copied().unwrap_or_default();
        match (wanted.get(&name), as_printed) {
            (Some(&wanted), _) if wanted != version => warnings.push(format!(
                "The rules choose the {wanted} version of `{name}`, but it was graded with the \
                 {version} version. To apply the rules, grade `{name}` again."
            )),
            (None, Some((other, _))) if !stored.contains_key(&name) => warnings.push(format!(
                "`{name}` is graded as the full exercise, but `{other}` as the syllabus prints it. \
                 To use the syllabus for the whole class, write `syllabus = true` at the top of \
                 class.toml, and grade `{name}` again. Otherwise, write `syllabus = false` under \
                 [exercises.{name}]."
            )),
            _ => {}
        }
        if let count @ 1.. = gradebook.count_other_version(&name)? {
            warnings.push(format!(
                "The class takes the {version} version of `{name}`. The other one was used for \
                 {count} of its attempts, which do not count until you grade their downloads again."
            ));
        }
    }
    Ok(warnings)
}
