//! Judges the links of a network by the steps that it has taken.

use std::collections::BTreeSet;

use super::super::super::version::{PARTITIONS, RULES};
use super::steps::{DELAY, Lifetime, Link, Step};
use crate::NetworkSimulator;
use crate::PartitionType::{AsymmetricAtoB, AsymmetricBtoA};

/// The links that the steps so far have affected.
#[derive(Default)]
pub(super) struct Links {
    permanently_cut: BTreeSet<Link>,
    /// The links in month-long partitions that were added after the last `heal_expired`.
    cut: BTreeSet<Link>,
    /// A mistake in the expiry of a partition only costs points, so these may be open or cut.
    perhaps_cut: BTreeSet<Link>,
    slow: BTreeSet<(String, String)>,
    lossy: BTreeSet<(String, String)>,
}

impl Links {
    pub fn record(&mut self, step: &Step) {
        match step.clone() {
            Step::Partition {
                a,
                b,
                kind,
                lifetime,
            } => {
                let links = match lifetime {
                    Lifetime::Permanent => &mut self.permanently_cut,
                    Lifetime::OneMonth => &mut self.cut,
                    Lifetime::Expired => &mut self.perhaps_cut,
                };
                for (a, b) in a.iter().flat_map(|a| b.iter().map(move |b| (*a, *b))) {
                    links.extend((kind != AsymmetricBtoA).then_some((a, b)));
                    links.extend((kind != AsymmetricAtoB).then_some((b, a)));
                }
            }
            Step::HealAll => {
                self.permanently_cut.clear();
                self.cut.clear();
                self.perhaps_cut.clear();
            }
            Step::HealExpired => self.perhaps_cut.append(&mut self.cut),
            Step::AddLatency(rule) => self.slow.extend(rule.from.zip(rule.to)),
            Step::AddDropRule(rule) => self.lossy.extend(rule.from.zip(rule.to)),
            Step::Send(_) => {}
        }
    }

    /// Returns whether the `link` is open, unless either answer is right.
    fn is_open(&self, link: Link) -> Option<bool> {
        let is_cut = self.permanently_cut.contains(&link) || self.cut.contains(&link);
        (is_cut || !self.perhaps_cut.contains(&link)).then_some(!is_cut)
    }

    /// Checks that a message crosses the `link` only if it is open. If it `asks`, `can_communicate`
    /// must agree.
    pub async fn check_cut(
        &self,
        network: &NetworkSimulator,
        link: Link,
        asks: bool,
    ) -> Result<(), String> {
        let Some(expected) = self.is_open(link) else {
            return Ok(());
        };
        let (from, to) = (link.0.to_owned(), link.1.to_owned());
        let state = if expected { "open" } else { "cut" };
        let failure = |actual| {
            format!("the link from {from} to {to} must be {state}, but {actual} ({PARTITIONS})")
        };
        if asks && network.can_communicate(&from, &to).await != expected {
            return Err(failure(format!("can_communicate gives {}", !expected)));
        }
        let result = network.send(&from, &to, 7).await;
        if result.is_ok() != expected {
            return Err(failure(format!("send gives {result:?}")));
        }
        Ok(())
    }

    pub async fn check_effects(
        &self,
        network: &NetworkSimulator,
        link: Link,
    ) -> Result<(), String> {
        let ends = (link.0.to_owned(), link.1.to_owned());
        let (from, to) = &ends;
        if self.slow.contains(&ends) && self.is_open(link) == Some(true) {
            let latency = network.get_latency(from, to).await;
            if latency < DELAY / 2 {
                return Err(format!(
                    "a rule delays the link from {from} to {to} by {DELAY:?}, but its latency is \
                     {latency:?} ({RULES})"
                ));
            }
        }
        if self.lossy.contains(&ends) && network.send(from, to, 7).await.is_ok() {
            return Err(format!(
                "a rule drops every message from {from} to {to}, but one has arrived ({RULES})"
            ));
        }
        Ok(())
    }
}
