//! The setup of a comparison in `progress`.

use super::brokers::Consumer;
use super::random_calls::{ANN, ANN_OF_H, BEN, BEN_ALONE};
use crate::{BrokerConfig, DeliverySemantics};

pub(super) const GROUPS: [&str; 2] = ["g", "h"];

/// The settings of a comparison, and what it compares besides the results of polls.
#[derive(Clone)]
pub(super) struct Scene {
    pub(super) config: BrokerConfig,
    /// The semantics of group g and of group h.
    pub(super) semantics: [DeliverySemantics; 2],
    /// Whether each group has a single member, as in steps 3 and 4 of the lesson. Such a scene
    /// needs neither `assignment` nor `generation`.
    pub(super) is_solo: bool,
    /// The rule for dead letters, in a comparison that is about them.
    pub(super) dead_letters: Option<&'static str>,
    /// Compares the results of acknowledgements, commits, nacks and seeks.
    pub(super) compares_answers: bool,
    /// Compares the committed offsets after each call.
    pub(super) compares_committed: bool,
    /// Compares the results of publishes and cleanups.
    pub(super) compares_stored: bool,
    /// The essential rule to check after each call.
    pub(super) essential: Option<Essential>,
}

impl Scene {
    pub(super) fn new(config: BrokerConfig) -> Self {
        Self {
            config,
            semantics: [
                DeliverySemantics::AtLeastOnce,
                DeliverySemantics::ExactlyOnce,
            ],
            is_solo: false,
            dead_letters: None,
            compares_answers: false,
            compares_committed: false,
            compares_stored: false,
            essential: None,
        }
    }

    /// Sets up a comparison in which each group has a single member.
    pub(super) fn solo(config: BrokerConfig) -> Self {
        Self {
            is_solo: true,
            ..Self::new(config)
        }
    }

    /// Sets up a comparison of dead letters, in which every failure quotes `rule`.
    pub(super) fn about_dead_letters(config: BrokerConfig, rule: &'static str) -> Self {
        Self {
            dead_letters: Some(rule),
            ..Self::new(config)
        }
    }

    /// Whether the comparison must avoid calls that only some brokers count as failures (1.11).
    pub(super) fn is_about_dead_letters(&self) -> bool {
        self.dead_letters.is_some()
    }

    pub(super) fn groups(&self) -> &'static [&'static str] {
        if self.is_solo {
            &["g", "h", "i"]
        } else {
            &GROUPS
        }
    }

    pub(super) fn consumers(&self) -> Vec<Consumer> {
        if self.is_solo {
            return vec![ANN, ANN_OF_H, BEN_ALONE];
        }
        vec![ANN, BEN, ANN_OF_H, Consumer { group: "h", ..BEN }]
    }

    pub(super) fn semantics_of(&self, group: &str) -> DeliverySemantics {
        let [of_g, of_h] = self.semantics;
        if group == "h" { of_h } else { of_g }
    }

    /// Describes the initial state, for the message of a failure.
    pub(super) fn setup(&self) -> String {
        let config = &self.config;
        let heartbeats = match self.dead_letters {
            Some(_) => {
                " After each rebalance, all members call poll(0) to show that they are running."
            }
            None => "",
        };
        let ben = if self.is_solo {
            "Group i, with the semantics of g, has only ben, who"
        } else {
            "In both, ben"
        };
        format!(
            "ack_timeout_ms is {}, session_timeout_ms {}, max_delivery_attempts {}. Topic t has \
             two partitions, u and v have one. In each of the groups g and h, ann has joined for t \
             and v. {ben} has joined for u. `t:0 [3]` is offset 3 of partition 0 of t. The \
             semantics of g and h are {:?}.{heartbeats}",
            config.ack_timeout_ms,
            config.session_timeout_ms,
            config.max_delivery_attempts,
            self.semantics
        )
    }
}

/// An essential rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Essential {
    /// No message overtakes another one of its partition, and none is left out.
    Order,
    /// The committed offset never goes back.
    NeverBack,
    /// The committed offset never covers a message that was not delivered.
    NeverAhead,
}
