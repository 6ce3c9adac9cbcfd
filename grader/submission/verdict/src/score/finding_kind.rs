//! The kinds of findings. A finding's subject begins with the title of its kind, and the JSON
//! report also has the kind as a separate field.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The kind of problem that a finding reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The kind of problem that the finding reports. It is missing in reports from earlier
    /// versions.
    kind: Option<FindingKind>,
    /// The finding's heading. This may be a policy rule, an item or a compiler error code, such as
    /// `process` or `E0308`.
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
