//! What becomes of a message.

/// Whether a message is lost, delayed or duplicated. The default is a prompt delivery.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Fate {
    pub(crate) lost: bool,
    /// The delay beyond the link's minimum, in microseconds.
    pub(crate) late_us: u64,
    /// The extra delay of the duplicate, if there is one.
    pub(crate) copy_late_us: Option<u64>,
    /// Whether the message arrives even if its link is cut after it was sent.
    pub(crate) passes_cuts: bool,
    /// Whether the duplicate arrives even if its link is cut after it was sent.
    pub(crate) copy_passes_cuts: bool,
}
