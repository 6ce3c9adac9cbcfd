//! Remembers the latest messages and timers, so that a failure can show what led to it.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use super::members::{Claim, Names};
use crate::GossipMessage;

/// The trace keeps this many messages and timers of the whole cluster.
const MAX_KEPT: usize = 2000;
/// A failure shows this many messages and timers of the member that has failed.
const MAX_SHOWN: usize = 10;
/// It shows this many of the other member's, and this many changes of the entry for that member.
const MAX_SHOWN_OF_SUBJECT: usize = 4;

/// A message that belongs to a probe. Other messages show in the changes that they cause.
#[derive(Clone, Copy)]
pub(super) enum Probe {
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

pub(super) struct Timer {
    pub name: String,
    pub set_at: Duration,
}

pub(super) enum Event {
    Sends {
        to: u16,
        probe: Probe,
    },
    Gets {
        from: u16,
        probe: Probe,
    },
    Fires(Timer),
    /// The member hears that it is `Suspect` at this incarnation.
    IsAccused {
        from: u16,
        incarnation: u64,
    },
    Lists {
        n: u16,
        claim: Claim,
    },
}

impl Event {
    /// Returns the member at the other end of a message.
    fn peer(&self) -> Option<u16> {
        match *self {
            Self::Sends { to, .. } => Some(to),
            Self::Gets { from, .. } | Self::IsAccused { from, .. } => Some(from),
            Self::Fires(_) | Self::Lists { .. } => None,
        }
    }

    fn describe(&self, names: Names) -> String {
        let name = |n: &u16| names.id(*n).0;
        match self {
            Self::Sends { to, probe } => format!("sends {} to {}", probe.describe(names), name(to)),
            Self::Gets { from, probe } => {
                format!("gets {} from {}", probe.describe(names), name(from))
            }
            Self::Fires(Timer { name, set_at }) => {
                let time = set_at.as_millis();
                format!("handles the timer {name:?}, set at {time} ms")
            }
            Self::IsAccused { from, incarnation } => {
                format!("hears from {} that it is Suspect@{incarnation}", name(from))
            }
            Self::Lists { n, claim } => format!("lists {} as {:?}@{}", name(n), claim.0, claim.1),
        }
    }
}

struct Record {
    /// The place of this event among all of the history.
    number: u64,
    time: Duration,
    member: u16,
    event: Event,
}

/// The latest events, the newest first.
#[derive(Default)]
pub(super) struct Trace {
    count: u64,
    traffic: VecDeque<Record>,
    /// What each member has learned about each member. The cause of a failure may be long past.
    claims: BTreeMap<(u16, u16), VecDeque<Record>>,
}

impl Trace {
    pub fn record(&mut self, member: u16, time: Duration, event: Event) {
        let subject = match event {
            Event::Lists { n, .. } => Some(n),
            Event::IsAccused { .. } => Some(member),
            _ => None,
        };
        let (records, limit) = match subject {
            Some(n) => (
                self.claims.entry((member, n)).or_default(),
                MAX_SHOWN_OF_SUBJECT,
            ),
            None => (&mut self.traffic, MAX_KEPT),
        };
        self.count += 1;
        records.push_front(Record {
            number: self.count,
            time,
            member,
            event,
        });
        if records.len() > limit {
            records.pop_back();
        }
    }

    /// Lists what the `member` did last, what it has learned about the `subject`, and what that
    /// one has exchanged with it.
    pub fn describe(&self, member: u16, subject: u16, names: Names) -> String {
        let own = self.traffic.iter().filter(|it| it.member == member);
        let mut records: Vec<&Record> = own.take(MAX_SHOWN).collect();
        let first = records.last().map_or(0, |it| it.number);
        let recent = self.traffic.iter().take_while(|it| it.number > first);
        let theirs = recent.filter(|it| it.member == subject && it.event.peer() == Some(member));
        records.extend(theirs.take(MAX_SHOWN_OF_SUBJECT));
        records.extend(self.claims.get(&(member, subject)).into_iter().flatten());
        records.sort_by_key(|it| it.number);

        let mut text = "\nThe last messages, timers and changes that concern this:".to_owned();
        for record in records {
            let time = record.time.as_millis();
            let member = names.id(record.member).0;
            text += &format!("\n  {time} ms: {member} {}", record.event.describe(names));
        }
        text
    }
}
