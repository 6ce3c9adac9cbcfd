//! A message in flight.

use crate::engine::queue::Tag;
use crate::process::NodeId;
use crate::time::Time;

/// A message that the caller has taken out of the network. It is lost unless the caller delivers
/// it.
#[derive(Debug, Clone)]
pub struct Envelope<M> {
    /// What the sender passed to [`Effects::send`](crate::Effects::send).
    pub message: M,
    pub(super) tag: Tag,
    pub(super) sent_at: Time,
    /// The step that sent the message.
    pub(super) sent_in: u64,
}

impl<M> Envelope<M> {
    /// The sender and the receiver.
    #[must_use]
    pub fn link(&self) -> (NodeId, NodeId) {
        (self.tag.from(), self.tag.node())
    }
}
