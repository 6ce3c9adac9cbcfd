//! The problems that a report shows to the student.

use formats::reader::Reader;
use serde::{Deserialize, Serialize};
use source::Place;

/// A problem that the grader found, such as a policy violation, a compiler error or a reason why
/// tests failed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Finding {
    /// The kind of problem that the finding reports.
    #[serde(default)]
    pub kind: FindingKind,
    /// The finding's heading. This may be a policy rule, an item or a compiler error code, such as
    /// `process` or `E0308`.
    pub subject: String,
    /// The location in the submission, if the problem has one.
    pub place: Option<Place>,
    /// A description of the problem. If it is about failed tests, its first line says which.
    pub message: String,
    /// Advice on how to fix the problem.
    pub remedy: Option<String>,
    /// The submission's line of code at `place`.
    pub source_line: Option<String>,
    /// The failed test whose details the message shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test: Option<String>,
    /// The title of the known mistake that the submission appears to make.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mistake: Option<String>,
    /// The name of the story that shows the known mistake.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub story: Option<String>,
    /// The command that the remedy suggests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// What the finding says about the two versions of the exercise, if it is such a note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version_note: Option<VersionNote>,
}

/// The kind of problem that a finding reports.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum FindingKind {
    /// A test saw a violation of an essential rule or an invariant.
    BrokenGuarantee,
    /// The submission panicked.
    Panic,
    /// A call did not return.
    Hang,
    /// Every call returned, but the system stopped making progress.
    Stall,
    /// A value differs from what the handout requires.
    WrongValue,
    /// A test ended at a `todo!()`.
    Todo,
    /// The submission appears to make the same mistake as one of the exercise's mutants.
    KnownMistake,
    /// A suggestion to run the command that shows the stories for a broken essential rule.
    EssentialRule,
    /// Any other finding, such as a policy violation or a compiler error.
    #[default]
    Other,
}

/// A note on how a grade relates to the two versions of an exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum VersionNote {
    /// The tests of the syllabus version cannot show everything.
    NotShown,
    /// The submission was written for the other version.
    OtherVersion,
    /// Any other note, which a different release wrote.
    #[serde(other)]
    Other,
}

/// Turns a test's name into a readable sentence.
///
/// For example, `merge::a_receive_dominates_the_message` becomes "a receive dominates the message".
pub fn sentence(test: &str) -> String {
    test.rsplit("::").next().unwrap_or(test).replace('_', " ")
}

impl Finding {
    /// Creates a finding of the kind [`FindingKind::Other`], without a location.
    pub fn new(subject: &str, message: impl Into<String>, remedy: Option<&str>) -> Self {
        Self {
            subject: subject.to_owned(),
            message: message.into(),
            remedy: remedy.map(str::to_owned),
            ..Self::default()
        }
    }

    /// Creates a finding which suggests that the submission makes the known mistake called `title`.
    pub fn of_known_mistake(title: &str, explanation: &str, remedy: &str) -> Self {
        let subject = format!("This looks like a known mistake: {title}");
        Self {
            kind: FindingKind::KnownMistake,
            mistake: Some(title.to_owned()),
            ..Self::new(&subject, explanation, Some(remedy))
        }
    }

    /// Makes `command` the whole remedy.
    pub(crate) fn with_command(self, command: String) -> Self {
        Self {
            remedy: Some(command.clone()),
            command: Some(command),
            ..self
        }
    }

    /// Ends the remedy with a suggestion to run `story`.
    pub fn suggest_story(&mut self, exercise: &str, story: &str) {
        let command = format!("cargo xtask why {exercise} {story}");
        *self.remedy.get_or_insert_default() += &story_advice(&command);
        self.story = Some(story.to_owned());
        self.command = Some(command);
    }

    /// Undoes [`Finding::suggest_story`].
    pub fn remove_story(&mut self) {
        if self.story.take().is_some()
            && let (Some(command), Some(remedy)) = (self.command.take(), &mut self.remedy)
            && let Some(rest) = remedy.strip_suffix(&story_advice(&command))
        {
            remedy.truncate(rest.len());
        }
    }

    /// Rewrites the suggested command so that it works where the `reader` is. If they do not have
    /// that command, they get other advice.
    pub fn address_to(&mut self, reader: Reader) {
        let Some(command) = self.command.take() else {
            return;
        };
        self.command = reader.adapt(&command);
        let Some(adapted) = &self.command else {
            self.remedy = reader.other_advice().map(str::to_owned);
            return;
        };
        for text in self.remedy.iter_mut().chain([&mut self.message]) {
            *text = text.replace(&command, adapted);
        }
    }

    /// Returns whether this finding describes failed tests: a panic, a `todo!()`, a hang, a stall,
    /// a broken guarantee or a wrong value.
    pub fn is_about_failed_tests(&self) -> bool {
        use FindingKind::{EssentialRule, KnownMistake, Other};
        !matches!(self.kind, KnownMistake | EssentialRule | Other)
    }

    /// Returns whether this finding shows the details of the test with this name.
    pub(crate) fn shows(&self, test: &str) -> bool {
        self.test.as_deref() == Some(test)
    }

    /// Returns the phrase that says which tests failed, if this finding is about failed tests.
    pub(crate) fn failed_tests(&self) -> Option<&str> {
        let first_line = self.message.lines().next().unwrap_or_default();
        self.is_about_failed_tests()
            .then(|| first_line.trim_end_matches(':'))
    }
}

fn story_advice(command: &str) -> String {
    format!(" To see why the rule is needed, run `{command}`")
}

#[cfg(test)]
mod tests {
    use super::{Finding, Reader};

    #[test]
    fn a_command_is_rewritten_for_its_reader_or_replaced_by_other_advice() {
        let remedy_for = |reader, command: &str| {
            let mut finding = Finding::new("course", "", Some(&format!("run `{command}`")));
            finding.command = Some(command.to_owned());
            finding.address_to(reader);
            assert!(
                finding
                    .command
                    .iter()
                    .all(|it| finding.remedy == Some(format!("run `{it}`")))
            );
            finding.remedy.unwrap()
        };
        let program = "splitbrain";
        let installed = remedy_for(Reader::Course { program }, "cargo xtask why raft 1.5");
        assert_eq!(installed, "run `splitbrain why raft 1.5`");
        let learner = remedy_for(Reader::Learner, "splitbrain doctor");
        assert_eq!(learner, "run `cargo xtask doctor`");
        let student = remedy_for(Reader::Student, "splitbrain doctor");
        assert_eq!(student, "show this report to your instructor");
    }

    #[test]
    fn a_story_can_be_suggested_and_removed_again() {
        let plain = Finding::of_known_mistake("Two votes", "It forgets.", "Read 1.5.");
        let mut finding = plain.clone();
        finding.suggest_story("raft", "twice");
        assert_eq!(
            finding.remedy.as_deref(),
            Some("Read 1.5. To see why the rule is needed, run `cargo xtask why raft twice`")
        );

        finding.remove_story();
        assert_eq!(finding, plain);
    }
}
