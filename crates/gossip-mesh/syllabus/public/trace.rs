//! Remembers each member's latest probes and timers, so that a failure can show what led to it.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use super::Names;
use crate::{GossipMessage, MemberState};

/// The trace keeps this many events of each member.
const MAX_KEPT: usize = 500;
/// A failure shows this many messages and timers, and this many changes of the entry concerned.
const MAX_SHOWN: usize = 12;
const MAX_SHOWN_CHANGES: usize = 4;

/// A message that belongs to a probe. Other messages show in the changes that they cause.
#[derive(Clone, Copy)]
pub(crate) enum Probe {
    Ping { seq: u64 },
    Ack { seq: u64 },
    PingReq { seq: u64, target: u16 },
}

impl Probe {
    pub fn of(message: &GossipMessage, names: Names) -> Option<Self> {
        match *message {
            GossipMessage::Ping { seq, .. } => Some(Self::Ping { seq }),
            GossipMessage::Ack { seq, .. } => Some(Self::Ack { seq }),
            GossipMessage::PingReq {
                seq, ref target, ..
            } => {
                let target = names.number(target)?;
                Some(Self::PingReq { seq, target })
            }
            _ => None,
        }
    }

    fn describe(self, names: Names) -> String {
        match self {
            Self::Ping { seq } => format!("Ping {seq}"),
            Self::Ack { seq } => format!("Ack {seq}"),
            Self::PingReq { seq, target } => format!("PingReq {seq} for {}", names.id(target).0),
        }
    }
}

#[derive(Clone)]
pub(crate) struct Timer {
    pub name: String,
    pub set_at: Duration,
}

pub(crate) enum Event {
    Sends { to: u16, probe: Probe },
    Gets { from: u16, probe: Probe },
    Fires(Timer),
    Lists { n: u16, claim: (MemberState, u64) },
}

impl Event {
    fn describe(&self, names: Names) -> String {
        let name = |n: &u16| names.id(*n).0;
        match self {
            Self::Sends { to, probe } => format!("sends {} to {}", probe.describe(names), name(to)),
            Self::Gets { from, probe } => {
                format!("gets {} from {}", probe.describe(names), name(from))
            }
            Self::Fires(Timer { name, set_at }) => {
                format!(
                    "handles the timer {name:?}, set at {} ms",
                    set_at.as_millis()
                )
            }
            Self::Lists { n, claim } => format!("lists {} as {:?}@{}", name(n), claim.0, claim.1),
        }
    }
}

/// The events of each member with their times, the newest first.
#[derive(Default)]
pub(crate) struct Trace(BTreeMap<u16, VecDeque<(Duration, Event)>>);

impl Trace {
    pub fn record(&mut self, member: u16, now: Duration, event: Event) {
        let events = self.0.entry(member).or_default();
        events.push_front((now, event));
        events.truncate(MAX_KEPT);
    }

    /// Lists what the `member` did last, and how its entry for the `subject` has changed.
    pub fn describe(&self, member: u16, subject: u16, names: Names) -> String {
        let mut changes = 0;
        let mut others = 0;
        let mut lines = Vec::new();
        for (time, event) in self.0.get(&member).into_iter().flatten() {
            let (count, limit) = match event {
                Event::Lists { n, .. } if *n != subject => continue,
                Event::Lists { .. } => (&mut changes, MAX_SHOWN_CHANGES),
                _ => (&mut others, MAX_SHOWN),
            };
            *count += 1;
            if *count <= limit {
                lines.push(format!(
                    "\n  {} ms: {}",
                    time.as_millis(),
                    event.describe(names)
                ));
            }
        }
        lines.reverse();
        let [member, subject] = [member, subject].map(|n| names.id(n).0);
        format!(
            "\nThe last probes and timers of {member}, and its last entries for {subject}:{}",
            lines.concat()
        )
    }
}
