//! Finds the events that a scene's `show:` lines select.
//!
//! The author chooses the events and their labels. Whether an event is drawn, and what becomes of
//! a message, is decided by the run, so the same lines serve the run with the rule and the other.

use spacetime::story::{Event, Fate, Highlight};

use crate::game::Game;
use crate::steered::Message;
use crate::timeline::Entry;
use crate::words::{self, position};

/// One selector: `FROM… > TO…: TEXT as LABEL` for messages, or `NODE…: TEXT as LABEL`.
struct Selector<'a> {
    from: Vec<usize>,
    /// `None` if the selector is about what happens at a node.
    to: Option<Vec<usize>>,
    text: &'a str,
    label: Option<&'a str>,
}

impl<'a> Selector<'a> {
    fn parse(source: &'a str, names: &[String]) -> Result<Self, String> {
        let (source, label) = match source.split_once(" as ") {
            Some((source, label)) => (source, Some(label.trim())),
            None => (source, None),
        };
        let (nodes, text) = source.split_once(':').unwrap_or((source, ""));
        let indices = |list: &str| -> Result<Vec<usize>, String> {
            let list = words::split(list);
            list.iter().map(|it| position("node", it, names)).collect()
        };
        let (from, to) = match nodes.split_once('>') {
            Some((from, to)) => (from, Some(indices(to)?)),
            None => (nodes, None),
        };
        Ok(Self {
            from: indices(from)?,
            to,
            text: text.trim(),
            label,
        })
    }
}

/// Returns what `shows` select in the scene that began with the timeline's entry `first`.
pub(crate) fn find(game: &Game, first: usize, shows: &[String]) -> Result<Vec<Highlight>, String> {
    let parties = game.frame.nodes.iter().chain(&game.frame.outsiders);
    let names: Vec<_> = parties.map(|party| party.name.clone()).collect();
    let scene = SceneSoFar {
        game,
        first,
        names: &names,
    };
    let mut highlights = Vec::new();
    for (show, source) in shows.iter().enumerate() {
        let selector = Selector::parse(source, &names)
            .map_err(|error| format!("in `show: {source}`, {error}"))?;
        for &from in &selector.from {
            for &to in selector.to.as_deref().unwrap_or(&[from]) {
                let found = match selector.to {
                    Some(_) => scene.message(from, to, selector.text),
                    None => scene.local_event(from, selector.text),
                };
                highlights.extend(found.map(|(fate, text)| Highlight {
                    show,
                    from,
                    to,
                    fate,
                    label: selector.label.unwrap_or(text).to_owned(),
                }));
            }
        }
    }
    Ok(highlights)
}

struct SceneSoFar<'a> {
    game: &'a Game,
    first: usize,
    /// The names of the nodes, and then those of the outsiders.
    names: &'a [String],
}

impl<'a> SceneSoFar<'a> {
    /// The entries of the scene, the latest first.
    fn entries(&self) -> impl Iterator<Item = &'a Entry> + use<'a> {
        self.game.timeline.iter().skip(self.first).rev()
    }

    /// Finds an event of the node that contains `wanted`, or a fact such as `role = Leader`.
    fn local_event(&self, node: usize, wanted: &'a str) -> Option<(Fate, &'a str)> {
        let event = self.entries().find_map(|entry| match &entry.event {
            Event::Local(at, text) if *at == node && text.contains(wanted) => Some(text.as_str()),
            _ => None,
        });
        let mut facts = self.game.frame.nodes.get(node)?.facts.iter();
        let holds = facts.any(|(fact, value)| wanted == format!("{fact} = {value}"));
        let text = event.or((holds || wanted.is_empty()).then_some(wanted))?;
        Some((Fate::Local, text))
    }

    /// Finds the message whose text contains `wanted`, which may begin with `slow` or `lost`.
    fn message(&self, from: usize, to: usize, wanted: &str) -> Option<(Fate, &'a str)> {
        let (only, wanted) = match wanted.split_once(' ').unwrap_or((wanted, "")) {
            ("slow", rest) => (Some(Fate::Slow), rest),
            ("lost", rest) => (Some(Fate::Lost), rest),
            _ => (None, wanted),
        };
        let mut messages = self.messages(from, to);
        messages.retain(|(fate, text)| only.is_none_or(|it| it == *fate) && text.contains(wanted));
        messages.first().copied()
    }

    /// Lists the messages on one link: the delivered ones, then those that are slow, lost or in
    /// flight. Within each group, the latest comes first.
    fn messages(&self, from: usize, to: usize) -> Vec<(Fate, &'a str)> {
        let game = self.game;
        let link = (from, to);
        let mut delivered = Vec::new();
        let mut lost = Vec::new();
        for entry in self.entries() {
            for message in entry.instant_messages.iter().rev() {
                if message.from == self.names[from] && message.to == self.names[to] {
                    let group = match message.fate {
                        Fate::Delivered => &mut delivered,
                        _ => &mut lost,
                    };
                    group.push((message.fate, message.text.as_str()));
                }
            }
            match &entry.event {
                Event::Delivered(from, to, text) if (*from, *to) == link => {
                    let was_kept = game.kept.values().flatten().any(|it| {
                        (it.from, it.to) == link && it.sent_in == entry.sent_in && it.text == *text
                    });
                    let is_late = was_kept && entry.sent_in < Some(self.first);
                    let fate = if is_late { Fate::Late } else { Fate::Delivered };
                    delivered.push((fate, text.as_str()));
                }
                Event::Lost(from, to, text) if (*from, *to) == link => {
                    lost.push((Fate::Lost, text.as_str()));
                }
                _ => {}
            }
        }

        let waiting = |fate, messages: &'a [Message]| {
            let on_link = messages.iter().filter(move |it| (it.from, it.to) == link);
            on_link.rev().map(move |it| (fate, it.text.as_str()))
        };
        let mut all = delivered;
        for (name, messages) in &game.kept {
            if !game.released.contains(name) {
                all.extend(waiting(Fate::Slow, messages));
            }
        }
        all.extend(lost);
        all.extend(waiting(Fate::InFlight, &game.in_flight));
        all
    }
}
