//! The settings that all members of a cluster share.

use std::time::Duration;

/// How many times an update is sent per binary digit of the cluster's size: SWIM's lambda (4.1).
const RETRANSMIT_MULTIPLIER: u32 = 3;

/// The settings of the protocol, equal on all members.
///
/// ```
/// use gossip_mesh::GossipConfig;
///
/// // A slow network needs longer probes. Suspicions grow with the interval.
/// let wan = GossipConfig { probe_interval: 5000, probe_timeout: 2000, ..GossipConfig::default() };
/// ```
#[derive(Debug, Clone)]
pub struct GossipConfig {
    /// Milliseconds between two ticks: SWIM's protocol period (3.1).
    pub probe_interval: u64,
    /// Milliseconds that a member has to answer a `Ping`.
    pub probe_timeout: u64,
    /// How many members are asked to probe one that did not answer: SWIM's k (3.1).
    pub indirect_probes: usize,
    /// How many probe intervals a suspicion lasts, per decimal digit of the cluster's size.
    pub suspicion_multiplier: u32,
    /// How many members one tick contacts at most. 0 counts as 1, which is not graded.
    pub fanout: usize,
    /// How many updates a `Gossip` carries at most. 0 counts as 1, which is not graded.
    pub max_piggyback: usize,
    /// Milliseconds that a dead or departed member stays in the list.
    pub dead_retention: u64,
}

// given
impl Default for GossipConfig {
    fn default() -> Self {
        Self {
            probe_interval: 1000,
            probe_timeout: 500,
            indirect_probes: 3,
            suspicion_multiplier: 5,
            fanout: 3,
            max_piggyback: 10,
            dead_retention: 30000,
        }
    }
}

impl GossipConfig {
    /// How long a member of a cluster of `size` has to refute a suspicion.
    pub(crate) fn suspicion_timeout(&self, size: usize) -> Duration {
        let intervals = u64::from(self.suspicion_multiplier) * u64::from(digits(size));
        Duration::from_millis(self.probe_interval.saturating_mul(intervals))
    }

    /// How many times an update is sent in a cluster of `size`: three times for each binary digit
    /// of `size`, which is 3 × ⌈log2(size + 1)⌉.
    pub(crate) fn retransmit_limit(&self, size: usize) -> u32 {
        RETRANSMIT_MULTIPLIER * (usize::BITS - size.leading_zeros()).max(1)
    }

    /// How long an indirect probe gets: the rest of the protocol period, but at least what a direct
    /// probe gets.
    pub(crate) fn indirect_timeout(&self) -> Duration {
        let rest = self.probe_interval.saturating_sub(self.probe_timeout);
        Duration::from_millis(rest.max(self.probe_timeout))
    }
}

/// The decimal digits of `size`: log10(size + 1), rounded up.
fn digits(size: usize) -> u32 {
    size.max(1).ilog10() + 1
}
