//! A fault that strikes many messages over a period of time.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Write};
use std::time::Duration;

use crate::process::NodeId;
use crate::time::Millis;

/// Stands for the sender of the message that a fault is aimed at.
pub(crate) const SENDER: NodeId = 1;
/// Stands for the receiver of that message.
pub(crate) const RECEIVER: NodeId = 2;

/// A fault that loses, delays or repeats some of the messages that are sent while it lasts.
#[derive(Debug, Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct MessageFault {
    pub(crate) route: Route,
    pub(crate) share: Share,
    pub(crate) effect: Effect,
    /// How many more messages pass before the one that this fault is aimed at. Until then the fault
    /// strikes nothing, and its route has [`SENDER`] and [`RECEIVER`] in place of nodes.
    pub(crate) waits_for: Option<u32>,
    /// The kinds of the messages that the fault has struck. Only a recorded run fills this in.
    pub(crate) struck: BTreeSet<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub(crate) enum Route {
    Any,
    From(NodeId),
    To(NodeId),
    FromOrTo(NodeId),
    FromTo(NodeId, NodeId),
    Between(NodeId, NodeId),
}

/// Which of the messages on the route are struck.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub(crate) enum Share {
    All,
    OneIn(u64),
    /// Only the first message on the route.
    First,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub(crate) enum Effect {
    Lose,
    /// Each message is late by a random time up to this one.
    Jitter(Duration),
    /// Each message arrives a second time, up to `max_delay` after it was sent. The number of
    /// copies is limited, because replies to copies are copied too, and would multiply.
    Echo {
        max_delay: Duration,
        copies_left: u32,
    },
    /// The messages arrive together at a later time, even if their link has been cut since.
    Burst {
        at: Duration,
        is_copy: bool,
        is_shuffled: bool,
    },
}

impl MessageFault {
    pub(crate) fn new(route: Route, share: Share, effect: Effect) -> Self {
        Self {
            route,
            share,
            effect,
            waits_for: None,
            struck: BTreeSet::new(),
        }
    }

    /// Counts a message on `link`. If the fault is aimed at this message, it takes its route from
    /// it and returns `true`.
    pub(crate) fn take_aim(&mut self, link: (NodeId, NodeId)) -> bool {
        let is_target = self.waits_for == Some(0);
        self.waits_for = self.waits_for.and_then(|count| count.checked_sub(1));
        if is_target {
            let node = |role| if role == SENDER { link.0 } else { link.1 };
            self.route = match self.route {
                Route::Any => Route::Any,
                Route::From(from) => Route::From(node(from)),
                Route::To(to) => Route::To(node(to)),
                Route::FromOrTo(one) => Route::FromOrTo(node(one)),
                Route::FromTo(from, to) => Route::FromTo(node(from), node(to)),
                Route::Between(one, other) => Route::Between(node(one), node(other)),
            };
        }
        is_target
    }

    /// Whether the fault strikes this message. `bits` are random, and belong to the message.
    pub(crate) fn strikes(&self, link: (NodeId, NodeId), bits: u64) -> bool {
        let is_on_route = match self.route {
            Route::Any => true,
            Route::From(from) => link.0 == from,
            Route::To(to) => link.1 == to,
            Route::FromOrTo(one) => link.0 == one || link.1 == one,
            Route::FromTo(from, to) => link == (from, to),
            Route::Between(one, other) => link == (one, other) || link == (other, one),
        };
        is_on_route
            && self.waits_for.is_none()
            && match self.share {
                Share::All | Share::First => true,
                Share::OneIn(count) => bits.is_multiple_of(count),
            }
    }

    /// Counts a message that the fault strikes, and returns whether it is the last one.
    pub(crate) fn count_strike(&mut self) -> bool {
        if let Effect::Echo { copies_left, .. } = &mut self.effect {
            *copies_left -= 1;
            return *copies_left == 0;
        }
        self.share == Share::First
    }

    /// Says which messages the fault strikes.
    pub(crate) fn subject(&self, name: impl Fn(NodeId) -> String) -> String {
        let which = match self.share {
            Share::All => "the messages",
            Share::OneIn(_) | Share::First => "some messages",
        };
        let route = match self.route {
            Route::Any => String::new(),
            Route::From(from) => format!(" from {}", name(from)),
            Route::To(to) => format!(" to {}", name(to)),
            Route::FromOrTo(one) => format!(" from and to {}", name(one)),
            Route::FromTo(from, to) => format!(" from {} to {}", name(from), name(to)),
            Route::Between(one, other) => format!(" between {} and {}", name(one), name(other)),
        };
        format!("{which}{route}")
    }

    /// Writes a sentence about the fault, which lasts from `begins` to `ends`. The sentence calls
    /// each node by its `name`.
    #[must_use]
    pub fn describe(
        &self,
        begins: Duration,
        ends: Duration,
        name: impl Fn(NodeId) -> String,
    ) -> String {
        let kinds: Vec<_> = self.struck.iter().map(String::as_str).collect();
        let kinds = kinds.join(", ");
        let effect = match self.effect {
            Effect::Lose => "are lost".to_owned(),
            Effect::Jitter(max) => format!("are late by up to {}", Millis(max)),
            Effect::Echo { max_delay, .. } => format!("arrive again within {}", Millis(max_delay)),
            Effect::Burst {
                at,
                is_copy,
                is_shuffled,
            } => {
                let verb = if is_copy {
                    "arrive again at"
                } else {
                    "are held back until"
                };
                let order = if is_shuffled { ", in random order" } else { "" };
                format!("{verb} {}{order}", Millis(at))
            }
        };
        let begins = Millis(begins);
        let ends = Millis(ends);
        let sentence = format!(
            "{} that are sent from {begins} to {ends} {effect}",
            self.subject(name)
        );
        if kinds.is_empty() {
            sentence
        } else {
            format!("{sentence} ({kinds})")
        }
    }
}

/// Returns the names with which a message's `Debug` form begins. For `Raft(Vote { term: 2 })`, that
/// is `Raft Vote`.
pub(crate) fn kind_of(message: &dyn Debug) -> String {
    /// Stops the formatting at the first character that does not belong to a name.
    struct Names(String);

    impl Write for Names {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            for letter in text.chars() {
                // A digit can continue a name, but after `(` it begins a number.
                let is_in_name = !self.0.is_empty() && !self.0.ends_with(' ');
                match letter {
                    '(' => self.0.push(' '),
                    '0'..='9' if is_in_name => self.0.push(letter),
                    _ if letter.is_alphabetic() || letter == '_' => self.0.push(letter),
                    _ => return Err(fmt::Error),
                }
            }
            Ok(())
        }
    }

    let mut names = Names(String::new());
    let _ = write!(names, "{message:?}");
    names.0.truncate(names.0.trim_end().len());
    names.0
}

#[cfg(test)]
mod tests {
    use super::kind_of;

    #[test]
    fn a_kind_has_the_digits_of_its_names_but_no_numbers() {
        assert_eq!(kind_of(&format_args!("Phase1a {{ ballot: 2 }}")), "Phase1a");
        assert_eq!(kind_of(&format_args!("Paxos(Phase2b(7))")), "Paxos Phase2b");
        assert_eq!(kind_of(&Some(7)), "Some");
        assert_eq!(kind_of(&7), "");
    }
}
