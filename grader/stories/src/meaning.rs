//! Sums up a step of a figure. A step can consist of dozens of events, so the page shows only what
//! began it and its most important event, and offers the full account on request.

use serde::Serialize;
use spacetime::story::Event;

use crate::caption::{self, Caption};
use crate::timeline::Entry;

/// What the events of one step mean.
#[derive(Default, Serialize)]
pub(crate) struct Meaning {
    /// The full account, in the order of the events.
    #[serde(rename = "meaning")]
    pub(crate) sentences: Vec<String>,
    /// One short sentence for each phrase. The page compares these to find out what a rule changes.
    pub(crate) statements: Vec<String>,
    pub(crate) headline: Option<Headline>,
    /// Whether the step has no visible effect, so that the page may skip it.
    pub(crate) is_idle: bool,
}

/// The most important event of a step.
#[derive(Default, Serialize)]
pub(crate) struct Headline {
    text: String,
    /// The statements of the step that `text` covers.
    statements: Vec<String>,
    /// The same node's previous main event in this step, such as the election before a commit.
    #[serde(skip)]
    pub(crate) lead_up: Option<String>,
}

impl Meaning {
    /// Describes these entries of a timeline. `noun` is the protocol's word for a node.
    pub(crate) fn of_entries(entries: &[Entry], noun: &str) -> Self {
        if !entries.is_empty() && entries.iter().all(is_idle) {
            return Self {
                is_idle: true,
                ..Self::of_sentence(format!("No {noun} changes its role or its data."))
            };
        }
        let captions: Vec<_> = entries.iter().flat_map(|entry| &entry.captions).collect();
        let captions = caption::without_outdated_progress(&captions);
        Self {
            sentences: caption::sentences(&captions),
            statements: captions.iter().flat_map(Caption::statements).collect(),
            headline: Headline::choose(&captions),
            is_idle: false,
        }
    }

    pub(crate) fn of_sentence(text: String) -> Self {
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

/// Inputs and faults are never idle, because the reader needs them to follow the run.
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
            statements: chosen.statements().collect(),
            lead_up: lead_up.map(|caption| caption.headline(&[])),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn delivery(subject: &str, main: &[&str], details: &[&str]) -> Entry {
        let owned = |phrases: &[&str]| phrases.iter().map(|&phrase| phrase.to_owned()).collect();
        let caption = Caption::new(
            subject.to_owned(),
            owned(&[main, details].concat()),
            owned(main),
        );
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
        let meaning = Meaning::of_entries(&entries, "node");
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
        let headline = Meaning::of_entries(&entries, "node").headline.unwrap();
        assert_eq!(headline.text, "Node 2 stores A, as does node 3.");
    }

    #[test]
    fn a_step_that_sends_or_loses_a_message_is_not_idle() {
        let is_idle = |entry| Meaning::of_entries(&[entry], "node").is_idle;
        let ignored = || delivery("node 1", &[], &[]);
        assert!(is_idle(ignored()));
        assert!(!is_idle(Entry {
            has_sent: true,
            ..ignored()
        }));
        assert!(!is_idle(Entry::new(Event::Lost(0, 1, String::new()), None)));
    }
}
