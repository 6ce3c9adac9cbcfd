//! Reads and writes the facts that a stored verdict holds only as text.
//!
//! Gradebooks keep verdicts across releases, so the wording in this module must not change.

use verdict::score::Finding;

/// Returns the sentence that ends a finding's remedy if the mistake has a story.
pub(super) fn story_advice(exercise: &str, story: &str) -> String {
    format!(
        "{}cargo xtask why {exercise} {story}`",
        Finding::BEFORE_STORY
    )
}

/// The command that tells the story of a diagnosed mistake. In a stored verdict it may name a
/// section of the handout.
#[must_use]
pub fn story_command(finding: &Finding) -> Option<&str> {
    let (_, command) = finding.remedy.as_ref()?.split_once(Finding::BEFORE_STORY)?;
    command.strip_suffix('`')
}

pub(super) fn story_name(finding: &Finding) -> Option<&str> {
    story_command(finding)?.rsplit(' ').next()
}

/// Whether a test's failure message gives the seed of a simulated run.
pub(super) fn names_a_seed(message: &str) -> bool {
    message.contains("brings this run back")
}
