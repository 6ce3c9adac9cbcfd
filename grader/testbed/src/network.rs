//! Models the links between nodes: their delays and losses, their cuts, and their traffic.

pub(crate) mod cause;
pub(crate) mod fate;
pub(crate) mod links;
pub(crate) mod traffic;

use std::time::Duration;

use crate::time::{micros, ms};

/// How long a message of a [`Sim`](crate::sim::Sim) takes if no fault strikes it.
pub(crate) const LATENCY: Duration = Duration::from_millis(2);

/// What a link does to the messages that cross it.
///
/// By default, no message is lost, and each takes between 1 and 10 ms, so messages can overtake
/// each other.
///
/// ```
/// use testbed::{Network, ms};
///
/// let lossy = Network::new().delay(ms(1), ms(50)).loss(0.05).duplication(0.02);
/// assert_ne!(lossy, lossy.reliable());
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Network {
    pub(crate) delay_min_us: u64,
    pub(crate) delay_max_us: u64,
    pub(crate) loss: Chance,
    pub(crate) duplication: Chance,
    pub(crate) straggling: Chance,
    pub(crate) straggle_max_us: u64,
    pub(crate) in_order: bool,
}

/// A probability, scaled by 2^64.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Chance(u64);

impl Chance {
    pub(crate) const NEVER: Chance = Chance(0);

    #[track_caller]
    fn new(probability: f64) -> Self {
        assert!(
            (0.0..=1.0).contains(&probability),
            "a probability must be between 0 and 1, but got {probability}"
        );
        // The cast saturates, so 1.0 becomes `u64::MAX`, which `strikes` treats as certain.
        Chance((probability * 18_446_744_073_709_551_616.0) as u64)
    }

    pub(crate) fn is_never(self) -> bool {
        self.0 == 0
    }

    /// Uses 64 random bits to decide whether the event happens.
    pub(crate) fn strikes(self, bits: u64) -> bool {
        bits < self.0 || self.0 == u64::MAX
    }
}

impl Default for Network {
    fn default() -> Self {
        Self::new()
    }
}

impl Network {
    /// Creates a reliable but unordered network with delays of 1 to 10 ms.
    #[must_use]
    pub fn new() -> Self {
        Self {
            delay_min_us: micros(ms(1)),
            delay_max_us: micros(ms(10)),
            loss: Chance::NEVER,
            duplication: Chance::NEVER,
            straggling: Chance::NEVER,
            straggle_max_us: 0,
            in_order: false,
        }
    }

    /// Sets the range from which each message's delay is drawn uniformly.
    ///
    /// # Panics
    ///
    /// If `shortest` is longer than `longest`.
    #[must_use]
    #[track_caller]
    pub fn delay(mut self, shortest: Duration, longest: Duration) -> Self {
        assert!(
            shortest <= longest,
            "the shortest delay, {shortest:?}, must not be longer than the longest, {longest:?}"
        );
        self.delay_min_us = micros(shortest);
        self.delay_max_us = micros(longest);
        self
    }

    /// Sets the probability that a message is lost.
    ///
    /// # Panics
    ///
    /// If the probability is not between 0 and 1. This applies to every method that takes one.
    #[must_use]
    #[track_caller]
    pub fn loss(mut self, probability: f64) -> Self {
        self.loss = Chance::new(probability);
        self
    }

    /// Sets the probability that a message arrives twice. The copy has its own delay.
    #[must_use]
    #[track_caller]
    pub fn duplication(mut self, probability: f64) -> Self {
        self.duplication = Chance::new(probability);
        self
    }

    /// Sets the probability that a message gets an extra delay of at most `up_to`.
    #[must_use]
    #[track_caller]
    pub fn stragglers(mut self, probability: f64, up_to: Duration) -> Self {
        self.straggling = Chance::new(probability);
        self.straggle_max_us = micros(up_to);
        self
    }

    /// Sets whether each link delivers its messages in order and without duplicates, as TCP does.
    #[must_use]
    pub fn in_order(mut self, in_order: bool) -> Self {
        self.in_order = in_order;
        self
    }

    /// Turns off loss, duplicates and stragglers, but keeps the delays.
    #[must_use]
    pub fn reliable(self) -> Self {
        Self {
            loss: Chance::NEVER,
            duplication: Chance::NEVER,
            straggling: Chance::NEVER,
            straggle_max_us: 0,
            ..self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Chance, Network};
    use crate::time::ms;

    #[test]
    fn a_chance_of_one_always_strikes_and_of_zero_never() {
        assert!(Chance::new(1.0).strikes(u64::MAX) && Chance::new(1.0).strikes(0));
        assert!(!Chance::new(0.0).strikes(0) && Chance::new(0.0).is_never());
        assert!(!Chance::new(0.5).is_never());
        assert!(Chance::new(0.5).strikes(u64::MAX / 2 - 1_000));
        assert!(!Chance::new(0.5).strikes(u64::MAX / 2 + 1));
    }

    #[test]
    fn a_reliable_network_keeps_its_delays_and_its_order() {
        let plain = Network::new().delay(ms(2), ms(3)).in_order(true);
        let lossy = plain.loss(0.5).duplication(0.5).stragglers(0.5, ms(9));
        assert_ne!(lossy, plain);
        assert_eq!(lossy.reliable(), plain);
        assert_eq!((plain.delay_min_us, plain.delay_max_us), (2_000, 3_000));
    }
}
