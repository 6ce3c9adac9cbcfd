//! Messages that do not wait in the simulated network.

use std::fmt::Display;

use spacetime::story::Fate;

/// A message whose fate is settled within one move, such as a query to a time server. The player
/// cannot steer it, but a story's `show:` line can select it like any other message.
#[derive(Debug, Clone)]
pub struct InstantMessage {
    pub(crate) from: String,
    pub(crate) to: String,
    pub(crate) text: String,
    pub(crate) fate: Fate,
}

impl InstantMessage {
    /// Creates a message. `from` and `to` are the names of nodes or outsiders.
    pub fn new(from: impl Display, to: impl Display, text: impl Display, fate: Fate) -> Self {
        Self {
            from: from.to_string(),
            to: to.to_string(),
            text: text.to_string(),
            fate,
        }
    }
}
