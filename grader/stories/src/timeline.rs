//! Every event of a game since its start, with its cause and its effects: what the page draws as a
//! space-time picture.

use serde::Serialize;
use spacetime::story::{Event, Node};

use crate::caption::Caption;
use crate::instant_message::InstantMessage;

#[derive(Serialize)]
pub(crate) struct Entry {
    pub(crate) event: Event,
    /// The index of the entry that sent the message; none for other events, and for a message sent
    /// at boot.
    pub(crate) sent_in: Option<usize>,
    pub(crate) changes: Vec<Change>,
    /// A label that names the guarantee which this event has broken.
    pub(crate) broken: Option<String>,
    /// What the event means. Only a game for the web page has captions.
    #[serde(skip)]
    pub(crate) captions: Vec<Caption>,
    #[serde(skip)]
    pub(crate) instant_messages: Vec<InstantMessage>,
    #[serde(skip)]
    pub(crate) is_timer: bool,
    /// Whether the node sent any message in response to the event.
    #[serde(skip)]
    pub(crate) has_sent: bool,
}

#[derive(Serialize)]
pub(crate) struct Change {
    node: usize,
    fact: String,
    value: String,
}

impl Entry {
    pub(crate) fn new(event: Event, sent_in: Option<usize>) -> Self {
        Self {
            event,
            sent_in,
            changes: Vec::new(),
            broken: None,
            captions: Vec::new(),
            instant_messages: Vec::new(),
            is_timer: false,
            has_sent: false,
        }
    }

    /// Notes the `facts` that the node with this index did not have `before`.
    pub(crate) fn note_changes(&mut self, node: usize, before: &Node, facts: &[(String, String)]) {
        let changed = facts.iter().filter(|fact| !before.facts.contains(fact));
        let changes = changed
            .cloned()
            .map(|(fact, value)| Change { node, fact, value });
        self.changes.extend(changes);
    }
}
