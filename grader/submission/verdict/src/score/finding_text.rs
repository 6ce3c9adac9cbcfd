//! Writes and reads the facts that a finding holds only as text.
//!
//! Other programs construct [`Finding`], so it cannot get more fields. Gradebooks store these
//! phrases and older workspaces look for them, so the wording must not change either.

use processes::rerun::replay_command;

use super::finding_kind::FindingKind;
use super::verdict::Finding;

/// Turns a test's name into a readable sentence.
///
/// For example, `merge::a_receive_dominates_the_message` becomes "a receive dominates the message".
pub fn sentence(test: &str) -> String {
    test.rsplit("::").next().unwrap_or(test).replace('_', " ")
}

impl Finding {
    /// The text that introduces the command for a story in the remedy of a known mistake. It is
    /// followed by the command and a closing backtick.
    pub(crate) const BEFORE_STORY: &str = " To see why the rule is needed, run `";

    /// Creates a finding which suggests that the submission makes the known mistake called `title`.
    pub fn of_known_mistake(title: &str, explanation: &str, remedy: &str) -> Self {
        let subject = format!("{}{title}", FindingKind::KnownMistake.title());
        Self::new(&subject, explanation, Some(remedy))
    }

    /// Returns the title of the mistake, if this finding suggests a known mistake.
    pub fn known_mistake(&self) -> Option<&str> {
        self.subject.strip_prefix(FindingKind::KnownMistake.title())
    }

    /// Ends the remedy with a suggestion to run `story`.
    pub fn suggest_story(&mut self, exercise: &str, story: &str) {
        let advice = format!("{}cargo xtask why {exercise} {story}`", Self::BEFORE_STORY);
        self.remedy.get_or_insert_default().push_str(&advice);
    }

    /// Returns the command for the story that the remedy suggests.
    pub fn story_command(&self) -> Option<&str> {
        let (_, command) = self.remedy.as_ref()?.split_once(Self::BEFORE_STORY)?;
        command.strip_suffix('`')
    }

    /// Returns the name of the story that the remedy suggests.
    pub fn story_name(&self) -> Option<&str> {
        self.story_command()?.rsplit(' ').next()
    }

    /// Removes the suggestion to run a story from the remedy, if it has one.
    pub fn remove_story_advice(&mut self) {
        if let Some(remedy) = &mut self.remedy
            && let Some(start) = remedy.find(Self::BEFORE_STORY)
        {
            remedy.truncate(start);
        }
    }

    /// Sets the remedy to the command that replays `test` in a learner's workspace.
    pub(crate) fn suggest_replay(&mut self, exercise: &str, test: &str) {
        self.remedy = Some(replay_command::format(exercise, test));
    }

    pub(crate) fn suggests_replay(&self) -> bool {
        self.remedy
            .as_deref()
            .and_then(replay_command::parse)
            .is_some()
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

    /// Whether this finding shows the details of the failed test called `example`. Only the first
    /// line counts, because the details may quote the submission's output.
    pub(crate) fn has_example(&self, example: &str) -> bool {
        self.failed_tests()
            .is_some_and(|tests| tests.ends_with(&format!("\"{example}\"")))
    }

    /// Returns the phrase that says which tests failed, if this finding is about failed tests.
    pub(crate) fn failed_tests(&self) -> Option<&str> {
        let first_line = self.message.lines().next().unwrap_or_default();
        self.is_about_failed_tests()
            .then(|| first_line.trim_end_matches(':'))
    }
}

#[cfg(test)]
mod tests {
    use super::{Finding, FindingKind};

    #[test]
    fn a_known_mistake_and_its_story_are_read_back() {
        let mut finding = Finding::of_known_mistake("Two votes", "It forgets.", "Read 1.5.");
        finding.suggest_story("raft", "twice");
        assert_eq!(
            finding.remedy.as_deref(),
            Some("Read 1.5. To see why the rule is needed, run `cargo xtask why raft twice`")
        );
        assert_eq!(finding.known_mistake(), Some("Two votes"));
        assert_eq!(finding.story_command(), Some("cargo xtask why raft twice"));
        assert_eq!(finding.story_name(), Some("twice"));

        finding.remove_story_advice();
        assert_eq!(finding.remedy.as_deref(), Some("Read 1.5."));
    }

    #[test]
    fn the_failed_tests_are_read_back() {
        for (count, phrase) in [
            (1, "In the test \"one vote\""),
            (3, "In 3 tests, such as \"one vote\""),
        ] {
            let printed = "In the test \"vote\":\noops";
            let finding = Finding::of_failed_tests(FindingKind::Panic, count, "one vote", printed);
            assert_eq!(finding.failed_tests(), Some(phrase));
            assert!(finding.has_example("one vote"));
            assert!(!finding.has_example("vote"));
        }
    }
}
