//! Tells the reader which version of an exercise a page describes.

use course::Version;

use super::unit::Unit;

/// Returns the note for a page that describes this `version` of the exercise, with a link to the
/// other one. It is empty if the exercise has only one version.
pub(super) fn note(unit: &Unit, version: Version) -> String {
    let Some(syllabus) = &unit.syllabus else {
        return String::new();
    };
    let (other, link) = match version {
        Version::Full => (
            Version::Syllabus,
            format!("[shorter syllabus version]({})", syllabus.handout_page()),
        ),
        Version::Syllabus => (
            Version::Full,
            format!("[full version]({})", unit.handout_page()),
        ),
    };

    let advice = match unit.chosen_version {
        Some(chosen) if chosen == other => {
            format!("Your workspace has the {link}, so follow that text instead.")
        }
        Some(_) => format!("Your workspace has this version. There is also a {link}."),
        None => format!("If you were assigned the {link}, follow that text instead."),
    };
    format!(
        "> This page describes the **{version} version** of `{}`. {advice} The two differ in \
         their rules and in the numbers of their sections.\n\n",
        unit.name()
    )
}
