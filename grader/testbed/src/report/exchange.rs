//! Finds an endless exchange: a cycle of messages in which each one provokes the next.
//!
//! Some protocols pass a token around on purpose, so an exchange never fails a test by itself. It
//! explains a run that has stalled, or a test that has run out of time.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;

use crate::process::NodeId;
use crate::rerun::node_name;

/// A message must arrive this often in a sample to be part of an exchange.
const MIN_ARRIVALS: u32 = 10;
/// A message provokes another if at least this percentage of its arrivals leads to the other.
const MIN_REPLY_PERCENT: u32 = 90;
const MAX_SHOWN_MESSAGES: usize = 5;
const MAX_MESSAGE_CHARS: usize = 200;

/// A message on a link. Its numbers are left out, because some protocols count their retries.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Shape {
    from: NodeId,
    to: NodeId,
    text: String,
}

impl Shape {
    pub(crate) fn new(from: NodeId, to: NodeId, message: &str) -> Self {
        let text = message.replace(|letter: char| letter.is_ascii_digit(), "");
        Self { from, to, text }
    }
}

/// What happened when messages of one shape arrived.
#[derive(Debug, Default)]
struct Arrivals {
    count: u32,
    latest_text: String,
    /// For each shape of reply, the number of arrivals that led to it.
    replies: BTreeMap<Shape, u32>,
}

/// The messages that arrived during a part of a run, and the replies to them.
#[derive(Debug, Default)]
pub(crate) struct Sample {
    arrivals: BTreeMap<Shape, Arrivals>,
}

impl Sample {
    pub(crate) fn add(&mut self, from: NodeId, to: NodeId, text: String, replies: BTreeSet<Shape>) {
        let shape = Shape::new(from, to, &text);
        let arrivals = self.arrivals.entry(shape).or_default();
        arrivals.count += 1;
        arrivals.latest_text = text;
        for reply in replies {
            *arrivals.replies.entry(reply).or_default() += 1;
        }
    }

    /// Returns the shortest exchange in the sample.
    pub(crate) fn exchange(&self) -> Option<Exchange> {
        let cycles = self
            .arrivals
            .keys()
            .filter_map(|start| self.cycle_from(start));
        let cycle = cycles.min_by_key(Vec::len)?;
        let with_text = |shape: &Shape| (shape.clone(), self.arrivals[shape].latest_text.clone());
        Some(Exchange(cycle.into_iter().map(with_text).collect()))
    }

    fn cycle_from<'a>(&'a self, start: &'a Shape) -> Option<Vec<&'a Shape>> {
        let mut paths = VecDeque::from([vec![start]]);
        let mut visited = BTreeSet::new();
        while let Some(path) = paths.pop_front() {
            for next in self.provoked_by(path.last()?) {
                if next == start {
                    return Some(path);
                }
                if visited.insert(next) {
                    paths.push_back([&path[..], &[next]].concat());
                }
            }
        }
        None
    }

    fn provoked_by(&self, shape: &Shape) -> Vec<&Shape> {
        match self.arrivals.get(shape) {
            Some(arrivals) if arrivals.count >= MIN_ARRIVALS => arrivals
                .replies
                .iter()
                .filter(|&(_, count)| count * 100 >= arrivals.count * MIN_REPLY_PERCENT)
                .map(|(reply, _)| reply)
                .collect(),
            _ => Vec::new(),
        }
    }
}

/// The messages of an exchange in order, each with the text of one example.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Exchange(Vec<(Shape, String)>);

impl Exchange {
    pub(crate) fn contains(&self, shape: &Shape) -> bool {
        self.0.iter().any(|(other, _)| other == shape)
    }
}

impl fmt::Display for Exchange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("This exchange repeats without end, because each message provokes the next:")?;
        for (shape, text) in self.0.iter().take(MAX_SHOWN_MESSAGES) {
            let from = node_name(shape.from);
            let to = node_name(shape.to);
            write!(f, "\n    {from} to {to}: {text:.MAX_MESSAGE_CHARS$}")?;
            if text.chars().count() > MAX_MESSAGE_CHARS {
                f.write_str("…")?;
            }
        }
        if let more @ 1.. = self.0.len().saturating_sub(MAX_SHOWN_MESSAGES) {
            write!(f, "\n    … and {more} more")?;
        }
        Ok(())
    }
}
