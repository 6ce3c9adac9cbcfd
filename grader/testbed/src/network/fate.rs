//! What becomes of a message.

/// The fate of one message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Fate {
    pub(crate) lost: bool,
    /// Microseconds over the shortest delay.
    pub(crate) late_us: u64,
    /// The same of the copy, if there is one.
    pub(crate) copy_late_us: Option<u64>,
}
