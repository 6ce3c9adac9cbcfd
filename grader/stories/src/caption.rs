//! Captions say what an event means, such as "Member 2 wins the election for term 6". A protocol
//! derives them from the change in a node's state, so they also fit the runs that a search finds,
//! and a learner's own code.

use testbed::{NodeId, Process, World};

use crate::fact_text::{Facts, difference, fact_value};
use crate::sentence::{and_list, capitalised};
use crate::words::shorten;

/// The maximum number of captions in one step of a figure. The timeline shows every event of a
/// longer step.
const MAX_CAPTIONS: usize = 10;
const MAX_HEADLINE_PHRASES: usize = 2;

/// What one event has done to one node. [`Playable::caption`](crate::Playable::caption) reads it,
/// and adds phrases that describe it.
#[non_exhaustive]
pub struct Step<'a, P: Process> {
    /// The node that the caption is about.
    pub id: NodeId,
    /// The words of the input that the node was given. It is empty for any other event.
    pub input: &'a [&'a str],
    /// The message that the node has received, with its sender.
    pub received: Option<(NodeId, &'a P::Message)>,
    /// The messages that the node has sent, with their receivers.
    pub sent: &'a [(NodeId, &'a P::Message)],
    pub(crate) world: &'a World<P>,
    pub(crate) names: &'a [String],
    pub(crate) title: fn(&str) -> String,
    pub(crate) before: &'a Facts,
    pub(crate) after: &'a Facts,
    pub(crate) phrases: Vec<Phrase>,
}

impl<'a, P: Process> Step<'a, P> {
    /// Adds a phrase that follows the node's name, such as "votes for member 2". It must begin with
    /// a verb of action, so that "Member 3 does the same" can follow it.
    pub fn say(&mut self, phrase: impl Into<String>) {
        self.phrases.push(Phrase::new(Importance::Detail, phrase));
    }

    /// Adds a phrase like [`Step::say`], for a main event. A step of a figure is summed up by its
    /// last main event, and a running playground reports nothing else.
    pub fn announce(&mut self, phrase: impl Into<String>) {
        self.phrases.push(Phrase::new(Importance::Main, phrase));
    }

    /// Adds a phrase like [`Step::say`], for progress towards a main event, such as a count of
    /// votes. A step of a figure leaves the phrase out if the node goes on to announce an event in
    /// that step.
    pub fn say_progress(&mut self, phrase: impl Into<String>) {
        self.phrases.push(Phrase::new(Importance::Progress, phrase));
    }

    /// Returns the value of a fact before the event, or `-` if the node did not have that fact.
    #[must_use]
    pub fn before(&self, fact: &str) -> &'a str {
        fact_value(self.before, fact)
    }

    /// Returns the value of a fact after the event, or `-` if the node does not have that fact.
    #[must_use]
    pub fn after(&self, fact: &str) -> &'a str {
        fact_value(self.after, fact)
    }

    /// Returns the new value of a fact, if the event has changed it.
    #[must_use]
    pub fn changed(&self, fact: &str) -> Option<&'a str> {
        Some(self.after(fact)).filter(|new| *new != self.before(fact))
    }

    /// Returns the items that the event has added to a fact that is a list.
    #[must_use]
    pub fn added(&self, fact: &str) -> Vec<&'a str> {
        difference(self.after(fact), self.before(fact))
    }

    /// Returns the items that the event has removed from a fact that is a list.
    #[must_use]
    pub fn removed(&self, fact: &str) -> Vec<&'a str> {
        difference(self.before(fact), self.after(fact))
    }

    /// Returns all nodes that are not down, as they are after the event.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &'a P)> + use<'a, P> {
        self.world.nodes()
    }

    /// Returns the number of nodes, including those that are down.
    #[must_use]
    pub fn node_count(&self) -> usize {
        self.names.len()
    }

    /// Returns what a sentence calls a node, such as "member 2".
    #[must_use]
    pub fn title(&self, id: NodeId) -> String {
        let name = self.names.get((id as usize).wrapping_sub(1));
        name.map_or_else(|| format!("node {id}"), |name| (self.title)(name))
    }

    /// Returns what a sentence calls several nodes, such as "member 1 and member 3".
    #[must_use]
    pub fn titles(&self, ids: impl IntoIterator<Item = NodeId>) -> String {
        and_list(ids.into_iter().map(|id| self.title(id)))
    }

    /// Returns the caption that the phrases make, if there are any.
    pub(crate) fn finish(self) -> Option<Caption> {
        let caption = Caption::new(self.title(self.id), self.phrases)?;
        Some(Caption {
            changes_facts: self.before != self.after,
            ..caption
        })
    }
}

/// Something that a node does, such as "votes for member 2".
#[derive(Clone)]
pub(crate) struct Phrase {
    importance: Importance,
    text: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Importance {
    /// A main event, which can sum up a step.
    Main,
    /// Progress that is left out if the node goes on to a main event.
    Progress,
    Detail,
}

impl Phrase {
    pub(crate) fn new(importance: Importance, text: impl Into<String>) -> Self {
        Self {
            importance,
            text: text.into(),
        }
    }

    fn is_main_event(&self) -> bool {
        self.importance == Importance::Main
    }
}

/// What one event means for one node.
#[derive(Clone)]
pub(crate) struct Caption {
    /// The node's title, such as "member 2".
    pub(crate) subject: String,
    /// What the node does. This is never empty.
    phrases: Vec<Phrase>,
    pub(crate) changes_facts: bool,
}

impl Caption {
    pub(crate) fn new(subject: String, phrases: Vec<Phrase>) -> Option<Self> {
        (!phrases.is_empty()).then_some(Self {
            subject,
            phrases,
            changes_facts: false,
        })
    }

    /// Returns the caption without its details, or `None` if it is not about a main event.
    pub(crate) fn main_event(&self) -> Option<Self> {
        let main = self.phrases.iter().filter(|phrase| phrase.is_main_event());
        Self::new(self.subject.clone(), main.cloned().collect())
    }

    pub(crate) fn is_main_event(&self) -> bool {
        self.phrases.iter().any(Phrase::is_main_event)
    }

    /// Keeps only the first few phrases, or the first few main ones if there are any.
    pub(crate) fn abridged(&self) -> Self {
        let mut short = self.main_event().unwrap_or_else(|| self.clone());
        short.phrases.truncate(MAX_HEADLINE_PHRASES);
        short
    }

    fn texts(&self) -> Vec<&str> {
        self.phrases
            .iter()
            .map(|phrase| phrase.text.as_str())
            .collect()
    }

    /// Writes the caption as one sentence, which also names those of `others` that do the same.
    pub(crate) fn headline(&self, others: &[Self]) -> String {
        let predicate = self.predicate();
        let alike = self.others_doing_the_same(others);
        self.sentence(&match alike.len() {
            0 => predicate,
            1 => format!("{predicate}, as does {}", alike[0]),
            _ => format!("{predicate}, as do {}", and_list(alike)),
        })
    }

    /// Returns the titles of the other nodes that have a caption with the same phrases.
    fn others_doing_the_same<'a>(
        &self,
        captions: impl IntoIterator<Item = &'a Self>,
    ) -> Vec<String> {
        let mut titles = Vec::new();
        for other in captions {
            let is_new = other.subject != self.subject && !titles.contains(&other.subject);
            if is_new && other.texts() == self.texts() {
                titles.push(other.subject.clone());
            }
        }
        titles
    }

    /// Joins the phrases, as in "wins, and sends a heartbeat".
    fn predicate(&self) -> String {
        match self.texts().as_slice() {
            [earlier @ .., last] if !earlier.is_empty() => {
                format!("{}, and {last}", earlier.join(", "))
            }
            phrases => phrases.concat(),
        }
    }

    /// Returns a sentence for each phrase.
    pub(crate) fn phrase_sentences(&self) -> impl Iterator<Item = String> {
        self.phrases
            .iter()
            .map(|phrase| self.sentence(&phrase.text))
    }

    fn sentence(&self, predicate: &str) -> String {
        shorten(capitalised(&format!("{} {predicate}.", self.subject)))
    }
}

/// Leaves out the progress of each node that goes on to a main event, such as the count of votes
/// before a win.
pub(crate) fn without_outdated_progress(captions: &[&Caption]) -> Vec<Caption> {
    let mut remaining = Vec::new();
    for (index, &caption) in captions.iter().enumerate() {
        let is_outcome =
            |other: &&Caption| other.subject == caption.subject && other.is_main_event();
        let mut shortened = caption.clone();
        let is_progress = |phrase: &Phrase| phrase.importance == Importance::Progress;
        if caption.phrases.iter().any(is_progress) && captions[index..].iter().any(is_outcome) {
            shortened.phrases.retain(|phrase| !is_progress(phrase));
        }
        if !shortened.phrases.is_empty() {
            remaining.push(shortened);
        }
    }
    remaining
}

/// Writes captions as sentences. Nodes that do the same thing one after another share a sentence.
/// If there are too many captions, the main events stay.
pub(crate) fn sentences<'a>(captions: impl IntoIterator<Item = &'a Caption>) -> Vec<String> {
    let captions: Vec<_> = captions.into_iter().collect();
    let is_alike = |one: &&Caption, next: &&Caption| one.texts() == next.texts();
    let mut groups: Vec<_> = captions.chunk_by(is_alike).collect();
    let is_cut_short = groups.len() > MAX_CAPTIONS;
    while groups.len() > MAX_CAPTIONS {
        let detail = groups.iter().rposition(|group| !group[0].is_main_event());
        groups.remove(detail.unwrap_or(MAX_CAPTIONS));
    }
    let mut sentences: Vec<_> = groups.into_iter().map(describe_group).collect();
    if is_cut_short {
        sentences.push("The timeline has the rest.".to_owned());
    }
    sentences
}

/// Writes captions that have the same phrases.
fn describe_group(group: &[&Caption]) -> String {
    let first = group[0].sentence(&group[0].predicate());
    let others = group[0].others_doing_the_same(group.iter().copied());
    let verb = match others.len() {
        0 => return first,
        1 => "does",
        _ => "do",
    };
    let others = capitalised(&and_list(others));
    format!("{first} {others} {verb} the same.")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn caption(subject: &str, phrases: &[&str], is_main: bool) -> Caption {
        let importance = if is_main {
            Importance::Main
        } else {
            Importance::Detail
        };
        let phrases = phrases.iter().map(|&text| Phrase::new(importance, text));
        Caption::new(subject.to_owned(), phrases.collect()).unwrap()
    }

    #[test]
    fn nodes_that_do_the_same_thing_share_a_sentence() {
        let captions = [
            caption("node 1", &["votes"], false),
            caption("node 2", &["votes"], false),
            caption("node 3", &["votes"], false),
            caption("node 4", &["wins", "leads"], true),
        ];
        let expected = [
            "Node 1 votes. Node 2 and node 3 do the same.",
            "Node 4 wins, and leads.",
        ];
        assert_eq!(sentences(&captions), expected);
    }

    #[test]
    fn progress_is_left_out_only_if_the_same_node_goes_on_to_a_main_event() {
        let progress = |subject, phrase: &str| Caption {
            phrases: vec![Phrase::new(Importance::Progress, phrase)],
            ..caption(subject, &[phrase], false)
        };
        let captions = [
            &progress("node 1", "counts 2 votes"),
            &progress("node 2", "counts 1 vote"),
            &caption("node 1", &["wins"], true),
            &progress("node 1", "counts 2 copies"),
        ];
        let expected = [
            "Node 2 counts 1 vote.",
            "Node 1 wins.",
            "Node 1 counts 2 copies.",
        ];
        assert_eq!(sentences(&without_outdated_progress(&captions)), expected);
    }

    #[test]
    fn a_long_step_keeps_its_main_events() {
        let count = |number| caption("node 1", &[&format!("counts {number}")], number == 29);
        let text = sentences(&(0..30).map(count).collect::<Vec<_>>());
        let expected = [
            "Node 1 counts 8.",
            "Node 1 counts 29.",
            "The timeline has the rest.",
        ];
        assert_eq!(text[MAX_CAPTIONS - 2..], expected);
    }
}
