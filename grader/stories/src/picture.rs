//! The vocabulary in which a simulation describes how the web page draws a node. The page knows no
//! protocol.
//!
//! A [`Picture`] has the node's own look, and [`Part`]s that are drawn beside the cluster. Parts
//! with the same title form one chart, with a row for each node, so that the reader can compare the
//! nodes.

mod item;
mod part;
#[cfg(test)]
mod tests;

use std::time::Duration;

use serde::Serialize;
use testbed::NodeId;

pub use item::{Item, Mark};
pub use part::{Ballot, Lane, Opinion, Part, Span};

/// What a node may need for its picture, beside its own state.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub struct Viewpoint<'a> {
    /// The node that is drawn.
    pub id: NodeId,
    /// The names of all nodes, in the order of their ids, which start at 1.
    pub names: &'a [String],
    /// The true time since the game began.
    pub now: Duration,
}

impl Viewpoint<'_> {
    /// The name of the node that is drawn.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.names[index(self.id)]
    }

    /// The ids of all nodes.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        1..=self.names.len() as NodeId
    }
}

/// The outline of a node.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Shape {
    /// A circle.
    #[default]
    Server,
    /// A filled circle with a crown. Two leaders of one term and one group are marked as a
    /// conflict.
    Leader,
    /// A circle with the outline of a crown.
    Candidate,
    /// A dark circle with horns.
    Liar,
    /// A person.
    Client,
    /// A cylinder.
    Store,
    /// An upright rectangle.
    Phone,
    /// A clock face.
    Clock,
}

/// How one node is drawn. The default is a circle with its name, linked to all other nodes.
///
/// The size of a figure follows from the first pictures of a run. So keep the tier and the links
/// for the whole run, and add each part from the start, even while it is empty.
///
/// A story's figure leaves out any `items`, `bars`, `intervals` or `offsets` part that is still
/// empty when the story ends.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
#[non_exhaustive]
#[must_use]
pub struct Picture {
    shape: Shape,
    #[serde(skip_serializing_if = "String::is_empty")]
    role: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    term: Option<(&'static str, u64)>,
    #[serde(skip_serializing_if = "Option::is_none")]
    votes: Option<Votes>,
    #[serde(skip_serializing_if = "Option::is_none")]
    timer: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    holds: Option<Item>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tier: Option<u8>,
    #[serde(skip_serializing_if = "String::is_empty")]
    group: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    links: Option<Vec<usize>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    site: Option<&'static str>,
    parts: Vec<Part>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
struct Votes {
    from: Vec<usize>,
    of: usize,
}

/// Converts an id to the index that the page uses.
fn index(id: NodeId) -> usize {
    id.saturating_sub(1) as usize
}

impl Picture {
    /// Creates a picture. `role` is a word or two to show below the node, such as `follower`, and
    /// may be empty.
    pub fn new(shape: Shape, role: impl Into<String>) -> Self {
        Self {
            shape,
            role: role.into(),
            ..Self::default()
        }
    }

    /// Shows the node's term, in the colour that [`Item::colour`] gives this number. `word` is the
    /// protocol's name for a term, such as `view`.
    pub fn term(mut self, word: &'static str, number: u64) -> Self {
        self.term = Some((word, number));
        self
    }

    /// Draws a dot for each of the `possible` votes, and fills those that the node has won.
    pub fn votes(mut self, voters: impl IntoIterator<Item = NodeId>, possible: usize) -> Self {
        self.votes = Some(Votes {
            from: voters.into_iter().map(index).collect(),
            of: possible,
        });
        self
    }

    /// Draws an arc around the node, which shrinks as a timer runs down. `name` is one of
    /// [`Playable::TIMERS`](crate::Playable::TIMERS).
    pub fn timer(mut self, name: &'static str) -> Self {
        self.timer = Some(name);
        self
    }

    /// Labels the node with what it holds, such as a value or a lease. The label replaces its
    /// votes.
    pub fn holds(mut self, item: impl Into<Option<Item>>) -> Self {
        self.holds = item.into();
        self
    }

    /// Puts the node into a row, counted from the top. Without tiers, the nodes form a circle.
    pub fn tier(mut self, row: u8) -> Self {
        self.tier = Some(row);
        self
    }

    /// Puts the node into a named frame, which it shares with the nodes of the same tier and group.
    pub fn group(mut self, name: impl Into<String>) -> Self {
        self.group = name.into();
        self
    }

    /// Puts the node into a named place, such as a data centre. Sites are drawn side by side, and
    /// unlike groups, their nodes still form one cluster. Either all nodes have a site, or none.
    #[doc(hidden)]
    pub fn site(mut self, name: &'static str) -> Self {
        self.site = Some(name);
        self
    }

    /// Limits the node's links to these peers. A link is drawn, and can be cut, only if both of its
    /// ends allow it.
    pub fn links(mut self, peers: impl IntoIterator<Item = NodeId>) -> Self {
        self.links = Some(peers.into_iter().map(index).collect());
        self
    }

    /// Adds this node's row to the chart that has the part's title.
    pub fn with(mut self, part: Part) -> Self {
        self.parts.push(part);
        self
    }
}
