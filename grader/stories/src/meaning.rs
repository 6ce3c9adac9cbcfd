//! Sums up a step of a figure. A step can consist of dozens of events, so the page shows only what
//! began it and its most important event, and offers the full account on request.
//!
//! The text of a step has two parts, each in a full and a short form:
//!
//! - A [`MoveDescription`] says what was done to the cluster: "The election timer of node 1 fires."
//! - A [`Meaning`] says how the nodes reacted: "Node 1 starts term 2, and asks for votes." It is
//!   made of [`Caption`]s, each of which pairs a node with phrases such as "asks for votes". Its
//!   short form is the [`Headline`].

use serde::Serialize;
use spacetime::story::Event;

use crate::caption::{self, Caption};
use crate::timeline::Entry;

/// The moves of one step, in English.
#[derive(Serialize)]
pub(crate) struct MoveDescription {
    #[serde(rename = "sentence")]
    pub(crate) full: String,
    /// What began the step. The page's summary shows this, followed by the [`Headline`].
    #[serde(rename = "opening")]
    pub(crate) short: String,
}

impl MoveDescription {
    /// Joins the sentences, and uses the first one as the short form.
    pub(crate) fn from_sentences(sentences: &[String]) -> Self {
        Self {
            full: sentences.join(" "),
            short: sentences.first().cloned().unwrap_or_default(),
        }
    }
}

/// What the events of one step mean.
#[derive(Default, Serialize)]
pub(crate) struct Meaning {
    /// The full account, in the order of the events.
    #[serde(rename = "meaning")]
    pub(crate) sentences: Vec<String>,
    /// Each phrase as a sentence of its own, such as "Node 1 asks for votes." The page compares
    /// these between the runs with and without a rule, to point out where the two first differ.
    #[serde(rename = "statements")]
    pub(crate) phrase_sentences: Vec<String>,
    pub(crate) headline: Option<Headline>,
    /// Whether the step has no visible effect, so that the page may skip it.
    pub(crate) is_idle: bool,
}

/// The most important event of a step.
#[derive(Default, Serialize)]
pub(crate) struct Headline {
    text: String,
    /// Those of [`Meaning::phrase_sentences`] that `text` covers.
    #[serde(rename = "statements")]
    phrase_sentences: Vec<String>,
    /// The same node's previous main event in this step, such as the election before a commit.
    #[serde(skip)]
    pub(crate) lead_up: Option<String>,
}

impl Meaning {
    /// Describes these entries of a timeline. `noun` is the protocol's word for a node.
    pub(crate) fn from_entries(entries: &[Entry], noun: &str) -> Self {
        if !entries.is_empty() && entries.iter().all(is_idle) {
            return Self {
                is_idle: true,
                ..Self::from_sentence(format!("No {noun} changes its role or its data."))
            };
        }
        let captions: Vec<_> = entries.iter().flat_map(|entry| &entry.captions).collect();
        let captions = caption::without_outdated_progress(&captions);
        Self {
            sentences: caption::sentences(&captions),
            phrase_sentences: captions
                .iter()
                .flat_map(Caption::phrase_sentences)
                .collect(),
            headline: Headline::choose(&captions),
            is_idle: false,
        }
    }

    pub(crate) fn from_sentence(text: String) -> Self {
        Self {
            sentences: vec![text.clone()],
            headline: Some(Headline {
                text,
                ..Headline::default()
            }),
            ..Self::default()
        }
    }
}

/// Returns whether the entry is a timeout or a delivery to which no node visibly reacted. Inputs
/// and faults are never idle, because the reader needs them to follow the run.
fn is_idle(entry: &Entry) -> bool {
    let is_routine = entry.is_timer || matches!(entry.event, Event::Delivered(..));
    is_routine && !entry.has_sent && entry.changes.is_empty() && entry.captions.is_empty()
}

impl Headline {
    /// Chooses the last main event. Failing that, it takes the last event that changes a node, or
    /// else simply the last one.
    fn choose(captions: &[Caption]) -> Option<Self> {
        let index = captions
            .iter()
            .rposition(Caption::is_main_event)
            .or_else(|| captions.iter().rposition(|caption| caption.changes_facts))
            .or_else(|| captions.len().checked_sub(1))?;
        let abridged: Vec<_> = captions.iter().map(Caption::abridged).collect();
        let chosen = &abridged[index];
        let lead_up = abridged[..index]
            .iter()
            .rfind(|earlier| earlier.is_main_event() && earlier.subject == chosen.subject);
        Some(Self {
            text: chosen.headline(&abridged),
            phrase_sentences: chosen.phrase_sentences().collect(),
            lead_up: lead_up.map(|caption| caption.headline(&[])),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::caption::{Importance, Phrase};

    fn delivery(subject: &str, main: &[&str], details: &[&str]) -> Entry {
        let main = main.iter().map(|&text| Phrase::new(Importance::Main, text));
        let details = details
            .iter()
            .map(|&text| Phrase::new(Importance::Detail, text));
        let caption = Caption::new(subject.to_owned(), main.chain(details).collect());
        let mut entry = Entry::new(Event::Delivered(0, 1, String::new()), None);
        entry.captions.extend(caption);
        entry
    }

    #[test]
    fn the_last_main_event_sums_up_a_step() {
        let entries = [
            delivery("node 1", &["wins"], &[]),
            delivery("node 2", &["steps down"], &[]),
            delivery("node 1", &["commits A"], &["sends a heartbeat"]),
            delivery("node 2", &[], &["answers"]),
        ];
        let meaning = Meaning::from_entries(&entries, "node");
        assert_eq!(meaning.sentences.len(), 4);
        let headline = meaning.headline.unwrap();
        assert_eq!(headline.text, "Node 1 commits A.");
        assert_eq!(headline.lead_up.unwrap(), "Node 1 wins.");
    }

    #[test]
    fn without_a_main_event_the_last_change_sums_up_a_step() {
        let mut entries = [
            delivery("node 3", &[], &["stores A"]),
            delivery("node 2", &[], &["stores A"]),
            delivery("node 1", &[], &["waits"]),
        ];
        entries[1].captions[0].changes_facts = true;
        let headline = Meaning::from_entries(&entries, "node").headline.unwrap();
        assert_eq!(headline.text, "Node 2 stores A, as does node 3.");
    }

    #[test]
    fn a_step_that_sends_or_loses_a_message_is_not_idle() {
        let is_idle = |entry| Meaning::from_entries(&[entry], "node").is_idle;
        let ignored = || delivery("node 1", &[], &[]);
        assert!(is_idle(ignored()));
        assert!(!is_idle(Entry {
            has_sent: true,
            ..ignored()
        }));
        assert!(!is_idle(Entry::new(Event::Lost(0, 1, String::new()), None)));
    }
}
