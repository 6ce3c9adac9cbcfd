//! The few events of a scene that its picture points out.

use serde::{Deserialize, Serialize};

/// A message, or something that happened at one node, which a story's `show:` line has selected.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Highlight {
    /// The index of the selector in [`Scene::shows`](super::Scene::shows).
    pub show: usize,
    /// The index of the sender, or of the node at which it happened. The frame's outsiders are
    /// numbered after its nodes.
    pub from: usize,
    /// The index of the receiver. It equals `from` for [`Fate::Local`].
    pub to: usize,
    /// How far the message has got by the end of the scene.
    pub fate: Fate,
    /// The author's words for the event, or else the event's own text.
    pub label: String,
}

/// What has become of a highlighted message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Fate {
    /// It is not a message, but an input, a timer or a state of one node.
    Local,
    /// It has arrived.
    Delivered,
    /// It has arrived after being held back since an earlier scene.
    Late,
    /// It was dropped, its link was cut, or its receiver was down.
    Lost,
    /// Its connection was refused, so its sender knows that it has not arrived.
    Refused,
    /// It is being held back.
    Slow,
    /// It is on its way.
    InFlight,
}
