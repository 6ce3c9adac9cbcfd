//! The rules of the network, and what they do to the n-th message of a link.

use std::collections::HashMap;
use std::f64::consts::TAU;
use std::time::Duration;

use crate::clock::scaled;
use crate::rng::Address;
use crate::{DropRule, LatencyConfig, LatencyRule, NetworkConfig, NetworkPartition, NodeId};

/// The links to which a rule applies.
pub(crate) enum Scope {
    Link {
        from: Option<NodeId>,
        to: Option<NodeId>,
    },
    /// Every link that begins or ends at one of these: the scope of a fault.
    Nodes(Vec<NodeId>),
}

impl Scope {
    fn matches(&self, from: &NodeId, to: &NodeId) -> bool {
        match self {
            Scope::Link {
                from: sender,
                to: receiver,
            } => {
                sender.as_ref().is_none_or(|sender| sender == from)
                    && receiver.as_ref().is_none_or(|receiver| receiver == to)
            }
            Scope::Nodes(nodes) => nodes.contains(from) || nodes.contains(to),
        }
    }
}

pub(crate) enum Effect {
    Delay {
        latency: LatencyConfig,
        probability: f64,
    },
    Loss {
        drop_rate: f64,
        corrupt_rate: f64,
    },
}

pub(crate) struct Rule {
    /// Part of the address of its random choices. The rule of a fault has the key of the fault.
    pub(crate) key: u64,
    pub(crate) scope: Scope,
    pub(crate) effect: Effect,
}

impl Rule {
    pub(crate) fn from_latency_rule(key: u64, rule: LatencyRule) -> Self {
        Rule {
            key,
            scope: Scope::Link {
                from: rule.from,
                to: rule.to,
            },
            effect: Effect::Delay {
                latency: rule.latency,
                probability: rule.probability,
            },
        }
    }

    pub(crate) fn from_drop_rule(key: u64, rule: DropRule) -> Self {
        Rule {
            key,
            scope: Scope::Link {
                from: rule.from,
                to: rule.to,
            },
            effect: Effect::Loss {
                drop_rate: rule.drop_rate,
                corrupt_rate: rule.corrupt_rate,
            },
        }
    }
}

/// Which nodes form side B of a partition.
pub(crate) enum SideB {
    /// Those in its `group_b`.
    Listed,
    /// Every node outside side A. A fault cannot list them while no node is registered.
    AllOthers,
}

pub(crate) struct ActivePartition {
    /// The key of the fault that made it; `None` if it comes from `NetworkSimulator::partition`.
    pub(crate) key: Option<u64>,
    pub(crate) partition: NetworkPartition,
    /// Its end, in simulated time.
    pub(crate) until: Option<Duration>,
    pub(crate) side_b: SideB,
}

impl ActivePartition {
    pub(crate) fn is_over(&self, now: Duration) -> bool {
        self.until.is_some_and(|until| now >= until)
    }

    fn cuts(&self, from: &NodeId, to: &NodeId) -> bool {
        self.partition.cuts(from, to, |node| match self.side_b {
            SideB::Listed => self.partition.group_b.contains(node),
            SideB::AllOthers => !self.partition.group_a.contains(node),
        })
    }
}

/// One direction between two nodes.
#[derive(Default)]
pub(crate) struct Link {
    /// How many messages have been sent on it.
    pub(crate) sent: u64,
    /// The time at which the transmission of the last message ends.
    pub(crate) busy_until: Duration,
}

#[derive(Default)]
pub(crate) struct Links {
    pub(crate) partitions: Vec<ActivePartition>,
    pub(crate) rules: Vec<Rule>,
    /// How many rules were added directly. Those of faults do not count, so that a fault shifts no
    /// key of a later rule.
    rules_added: u64,
    pub(crate) links: HashMap<(NodeId, NodeId), Link>,
}

impl Links {
    pub(crate) fn is_cut(&self, from: &NodeId, to: &NodeId, now: Duration) -> bool {
        from != to
            && self
                .partitions
                .iter()
                .any(|active| !active.is_over(now) && active.cuts(from, to))
    }

    /// Converts all stored times from a clock that shows `old` to one that shows `new`, so that
    /// partitions and transmissions keep the time that they have left.
    pub(crate) fn change_clock(&mut self, old: Duration, new: Duration) {
        let partitions = self.partitions.iter_mut().flat_map(|it| &mut it.until);
        let transmissions = self.links.values_mut().map(|link| &mut link.busy_until);
        for end in partitions.chain(transmissions) {
            *end = new.saturating_add(end.saturating_sub(old));
        }
    }

    /// A key for a rule that no fault made.
    pub(crate) fn next_key(&mut self) -> u64 {
        self.rules_added += 1;
        Address::new(0).named("rule").child(self.rules_added).key()
    }

    fn rules_for<'a>(
        &'a self,
        from: &'a NodeId,
        to: &'a NodeId,
    ) -> impl Iterator<Item = &'a Rule> + 'a {
        self.rules
            .iter()
            .filter(move |rule| rule.scope.matches(from, to))
    }

    /// The latency of the message with this address.
    pub(crate) fn latency(
        &self,
        config: &NetworkConfig,
        address: Address,
        from: &NodeId,
        to: &NodeId,
    ) -> Duration {
        if from == to {
            return Duration::ZERO;
        }
        let jitter = scaled(
            config.jitter.saturating_mul(2),
            address.named("jitter").unit(),
        );
        let base = config.base_latency.saturating_add(jitter);
        let base = base.saturating_sub(config.jitter);
        self.rules_for(from, to).fold(base, |sum, rule| {
            sum.saturating_add(delay(rule, address.child(rule.key)))
        })
    }

    pub(crate) fn is_dropped(
        &self,
        config: &NetworkConfig,
        address: Address,
        from: &NodeId,
        to: &NodeId,
    ) -> bool {
        address.named("loss").happens(config.base_drop_rate)
            || self.rules_for(from, to).any(|rule| match rule.effect {
                Effect::Loss { drop_rate, .. } => {
                    address.child(rule.key).named("drop").happens(drop_rate)
                }
                Effect::Delay { .. } => false,
            })
    }

    pub(crate) fn is_corrupted(&self, address: Address, from: &NodeId, to: &NodeId) -> bool {
        self.rules_for(from, to).any(|rule| match rule.effect {
            Effect::Loss { corrupt_rate, .. } => address
                .child(rule.key)
                .named("corrupt")
                .happens(corrupt_rate),
            Effect::Delay { .. } => false,
        })
    }
}

/// The latency that one rule adds.
fn delay(rule: &Rule, address: Address) -> Duration {
    match &rule.effect {
        Effect::Delay {
            latency,
            probability,
        } if address.named("applies").happens(*probability) => sample(latency, address),
        _ => Duration::ZERO,
    }
}

fn sample(latency: &LatencyConfig, address: Address) -> Duration {
    let first = address.child(1).unit();
    match *latency {
        LatencyConfig::Fixed(time) => time,
        LatencyConfig::Uniform { min, max } => min + scaled(max.saturating_sub(min), first),
        LatencyConfig::Normal { mean, std_dev } => {
            // The Box-Muller transform. `1.0 - first` is never 0, so its logarithm is finite.
            let radius = (-2.0 * (1.0 - first).ln()).sqrt();
            let deviation = radius * (TAU * address.child(2).unit()).cos();
            mean.saturating_add(scaled(std_dev, deviation.max(0.0)))
                .saturating_sub(scaled(std_dev, (-deviation).max(0.0)))
        }
        // Inverse transform sampling.
        LatencyConfig::Exponential { mean } => scaled(mean, -(1.0 - first).ln()),
    }
}
