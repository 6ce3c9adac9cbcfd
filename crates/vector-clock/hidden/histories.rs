//! Random histories of a few nodes. They track happened-before directly, without clocks, so they can
//! serve as an oracle. Unlike the driver's histories, they also suit Lamport clocks and unfinished
//! work.

use std::fmt::{self, Display};
use std::panic::catch_unwind;

use testbed::Random;

use super::clocks::{NODES, large_clock};
use super::driver::{self, Subject};
use crate::VectorClock;

/// Runs the syllabus version's driver, unless it would reach a function that is not written yet.
pub(super) fn check_with_driver(subject: Subject, count: u64) {
    let calls = || {
        let mut clock = large_clock(1);
        clock.merge(&large_clock(2), &"a".to_owned());
        let json = serde_json::to_string(&clock).unwrap_or_default();
        (
            clock.to_bytes(),
            clock.compare(&clock),
            clock.happened_before(&clock),
            clock.is_concurrent_with(&clock),
            serde_json::from_str::<VectorClock>(&json),
        )
    };
    if catch_unwind(calls).is_ok() {
        driver::check(subject, count);
    }
}

struct Event {
    node: usize,
    /// The index of the event whose message this one receives, or `None` for a local event.
    heard: Option<usize>,
    /// A bit set of the events that happened before this one, by Lamport's definition.
    past: u32,
}

/// Events on two to six nodes, whose messages arrive late, twice or never.
pub(super) struct History {
    nodes: Vec<&'static str>,
    events: Vec<Event>,
}

/// Generates random histories, shortest first, so that the first failure is easy to check by hand.
pub(super) fn histories(test: &str) -> impl Iterator<Item = History> {
    let mut random = Random::of(test);
    (0..240).map(move |round| History::draw(&mut random, 2 + round / 20))
}

impl History {
    fn draw(random: &mut Random, length: usize) -> Self {
        // Half of the histories have plain names, which are easier to read.
        let mut unused = random
            .pick(&[&NODES[..], &["a", "b", "c", "d", "e", "f"]])
            .to_vec();
        let count = random.pick(&[2, 3, 3, 4, 5, 6]);
        let nodes = (0..count).map(|_| unused.swap_remove(random.below(unused.len())));
        let nodes: Vec<_> = nodes.collect();

        let mut latest = vec![None; count];
        let mut events: Vec<Event> = Vec::new();
        for event in 0..length {
            let node = random.below(count);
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
        Self { nodes, events }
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
        let mut clocks: Vec<C> = self.nodes.iter().map(|&node| new(node.into())).collect();
        let mut stamps = Vec::new();
        for event in &self.events {
            let message = event.heard.map(|heard| &stamps[heard]);
            let node = self.nodes[event.node].to_owned();
            let stamp = happen(&mut clocks[event.node], node, message);
            stamps.push(stamp);
        }
        stamps
    }

    /// Yields the indices of every pair of events, lower index first, and whether the first event
    /// happened before the second.
    pub(super) fn pairs(&self) -> impl Iterator<Item = (usize, usize, bool)> {
        let later = self.events.iter().enumerate();
        later.flat_map(|(later, event)| {
            (0..later).map(move |earlier| (earlier, later, event.past >> earlier & 1 == 1))
        })
    }
}

impl Display for History {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, event) in self.events.iter().enumerate() {
            let gap = if number == 0 { "" } else { ", " };
            write!(out, "{gap}#{number} {:?} ", self.nodes[event.node])?;
            match event.heard {
                Some(heard) => write!(out, "receives #{heard}")?,
                None => write!(out, "ticks")?,
            }
        }
        Ok(())
    }
}
