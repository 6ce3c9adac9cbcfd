//! What a finding is about. Its subject begins with the title of its kind, and JSON has the kind beside the subject.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// What a finding is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum FindingKind {
    /// A test saw an essential rule or an invariant broken.
    BrokenGuarantee,
    /// The submission panicked.
    Panic,
    /// A call did not return.
    Hang,
    /// Every call returned, but what had to happen did not.
    Stall,
    /// A value is not what the handout says.
    WrongValue,
    /// A test ended at a `todo!()`.
    Todo,
    /// A guess that the submission has the mistake of a mutant.
    KnownMistake,
    /// The command that tells the stories of a broken essential rule.
    EssentialRule,
    /// Anything else, such as a refusal or an error of the compiler.
    Other,
}

const TITLES: [(FindingKind, &str); 8] = [
    (FindingKind::BrokenGuarantee, "A broken guarantee"),
    (FindingKind::Panic, "Your code panics"),
    (FindingKind::Hang, "A call does not return"),
    (FindingKind::Stall, "A stall: your code makes no progress"),
    (FindingKind::WrongValue, "A wrong value"),
    (FindingKind::Todo, "Your code reaches a `todo!()`"),
    (
        FindingKind::KnownMistake,
        "This looks like a known mistake: ",
    ),
    (FindingKind::EssentialRule, "essential rule"),
];

impl FindingKind {
    pub(crate) fn title(self) -> &'static str {
        let found = TITLES.iter().find(|(kind, _)| *kind == self);
        found.map_or("", |(_, title)| title)
    }

    pub(super) fn of_subject(subject: &str) -> Self {
        let found = TITLES.iter().find(|(_, title)| subject.starts_with(title));
        found.map_or(Self::Other, |(kind, _)| *kind)
    }
}

#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) struct Heading {
    /// What it is about. Reports of earlier versions have none.
    kind: Option<FindingKind>,
    /// The rule, item or compiler code that it is about, such as `no-process` or `E0308`.
    subject: String,
}

pub(super) fn serialize<S: Serializer>(subject: &str, to: S) -> Result<S::Ok, S::Error> {
    let heading = Heading {
        kind: Some(FindingKind::of_subject(subject)),
        subject: subject.to_owned(),
    };
    heading.serialize(to)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    Heading::deserialize(from).map(|heading| heading.subject)
}
