//! The four possible results of comparing two clocks.

/// The causal order of `self` and `other` in [`VectorClock::compare`](crate::VectorClock::compare).
///
/// ```
/// use vector_clock::{CausalOrder, VectorClock};
///
/// let mut later = VectorClock::new();
/// later.tick(&"a".to_string());
/// assert_eq!(VectorClock::new().compare(&later), CausalOrder::Before);
/// assert_eq!(later.compare(&VectorClock::new()), CausalOrder::After);
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CausalOrder {
    /// `self` happened before `other`: what `self` knows, `other` knows, and more.
    Before,
    /// `other` happened before `self`.
    After,
    /// Neither knows all that the other knows: the two may conflict.
    Concurrent,
    /// Both know the same.
    Equal,
}
