//! Random histories of three nodes. They track happened-before directly, without clocks, so they
//! can serve as an oracle.

use std::fmt::{self, Display};

use testbed::Random;

/// Node names, deliberately unsorted.
const NODES: [&str; 3] = ["b", "c", "a"];

struct Event {
    node: usize,
    /// The index of the event whose message this one receives, or `None` for a local event.
    heard: Option<usize>,
    /// A bit set of the events that happened before this one, by Lamport's definition.
    past: u32,
}

/// Events on three nodes, whose messages arrive late, twice or never.
pub(super) struct History(Vec<Event>);

/// Generates random histories, shortest first, so that the first failure is easy to check by hand.
pub(super) fn histories(test: &str) -> impl Iterator<Item = History> {
    let mut random = Random::of(test);
    (0..240).map(move |round| History::draw(&mut random, 2 + round / 20))
}

impl History {
    fn draw(random: &mut Random, length: usize) -> Self {
        let mut latest = [None; NODES.len()];
        let mut events: Vec<Event> = Vec::new();
        for event in 0..length {
            let node = random.below(NODES.len());
            let sent = random.below(event + 1);
            let heard = events.get(sent).is_some_and(|sent| sent.node != node);
            let heard = (heard && random.below(3) > 0).then_some(sent);
            let mut past = 0;
            for earlier in [latest[node], heard].into_iter().flatten() {
                past |= events[earlier].past | 1 << earlier;
            }
            latest[node] = Some(event);
            events.push(Event { node, heard, past });
        }
        Self(events)
    }

    /// Replays the history on clocks made by `new`, and returns the timestamp of each event.
    ///
    /// `happen` records one event on a node's clock. For a receive, it also gets the message's
    /// timestamp.
    pub(super) fn stamps<C, S>(
        &self,
        new: impl Fn(String) -> C,
        happen: impl Fn(&mut C, String, Option<&S>) -> S,
    ) -> Vec<S> {
        let mut clocks = NODES.map(|node| new(node.to_owned()));
        let mut stamps = Vec::new();
        for event in &self.0 {
            let message = event.heard.map(|heard| &stamps[heard]);
            let (clock, node) = (&mut clocks[event.node], NODES[event.node].to_owned());
            let stamp = happen(clock, node, message);
            stamps.push(stamp);
        }
        stamps
    }

    /// Yields the indices of every pair of events, lower index first, and whether the first event
    /// happened before the second.
    pub(super) fn pairs(&self) -> impl Iterator<Item = (usize, usize, bool)> {
        let later = self.0.iter().enumerate();
        later.flat_map(|(later, event)| {
            (0..later).map(move |earlier| (earlier, later, event.past >> earlier & 1 == 1))
        })
    }
}

impl Display for History {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, event) in self.0.iter().enumerate() {
            let gap = if number == 0 { "" } else { ", " };
            write!(out, "{gap}#{number} {} ", NODES[event.node])?;
            match event.heard {
                Some(heard) => write!(out, "receives #{heard}")?,
                None => write!(out, "ticks")?,
            }
        }
        Ok(())
    }
}
