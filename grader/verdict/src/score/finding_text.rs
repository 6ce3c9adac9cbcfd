//! Writes and reads the facts that a finding holds only as text.
//!
//! Other programs construct [`Finding`], so it cannot get more fields. Gradebooks store these
//! phrases and older workspaces look for them, so the wording must not change either.

use super::finding_kind::FindingKind;
use super::verdict::Finding;

const REPLAY_COMMAND: &str = "cargo xtask replay ";

impl Finding {
    /// The text that introduces the command for a story in the remedy of a known mistake. It is
    /// followed by the command and a closing backtick.
    pub const BEFORE_STORY: &str = " To see why the rule is needed, run `";

    /// Creates a finding which suggests that the submission makes the known mistake called `title`.
    #[must_use]
    pub fn of_known_mistake(title: &str, explanation: &str, remedy: &str) -> Self {
        let subject = format!("{}{title}", FindingKind::KnownMistake.title());
        Self::new(&subject, explanation, Some(remedy))
    }

    /// Returns the title of the mistake, if this finding suggests a known mistake.
    #[must_use]
    pub fn known_mistake(&self) -> Option<&str> {
        self.subject.strip_prefix(FindingKind::KnownMistake.title())
    }

    /// Removes the suggestion to run a story from the remedy, if it has one.
    #[doc(hidden)]
    pub fn remove_story_advice(&mut self) {
        if let Some(remedy) = &mut self.remedy
            && let Some(start) = remedy.find(Self::BEFORE_STORY)
        {
            remedy.truncate(start);
        }
    }

    /// Sets the remedy to the command that replays `test` in a learner's workspace.
    pub(crate) fn suggest_replay(&mut self, exercise: &str, test: &str) {
        self.remedy = Some(format!("{REPLAY_COMMAND}{exercise} {test}"));
    }

    pub(crate) fn suggests_replay(&self) -> bool {
        self.remedy
            .as_ref()
            .is_some_and(|remedy| remedy.starts_with(REPLAY_COMMAND))
    }

    /// Creates a finding about `count` failed tests, with the `details` of one `example`.
    pub(crate) fn of_failed_tests(
        kind: FindingKind,
        count: usize,
        example: &str,
        details: &str,
    ) -> Self {
        let message = match count {
            1 => format!("In the test \"{example}\":\n{details}"),
            _ => format!("In {count} tests, such as \"{example}\":\n{details}"),
        };
        Self::new(kind.title(), message, None)
    }

    /// Returns the phrase that says which tests failed, if this finding is about failed tests.
    pub(crate) fn failed_tests(&self) -> Option<&str> {
        let first_line = self.message.lines().next().unwrap_or_default();
        self.is_about_failed_tests()
            .then(|| first_line.trim_end_matches(':'))
    }
}
