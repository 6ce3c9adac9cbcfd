//! Random calls on a hybrid clock, and the events that they produce.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};

#[derive(Clone, Copy)]
pub(super) enum Call {
    NewClock {
        max_ahead_us: u64,
    },
    /// Lets this many seconds pass.
    Pass(f64),
    /// Sets the machine's wall clock this many seconds ahead of the true time.
    SetMachineClock(f64),
    Now,
    /// Receives a message stamped `ms` milliseconds later than the time that `base` selects.
    Receive {
        ms: i64,
        base: Base,
        counter: u32,
    },
}

/// The time that a message's timestamp is relative to.
#[derive(Debug, Clone, Copy)]
pub(super) enum Base {
    WallClock,
    LastEvent,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::NewClock { max_ahead_us } => write!(
                f,
                "a new clock with max_ahead {:?}",
                Duration::from_micros(max_ahead_us)
            ),
            Self::Pass(seconds) => write!(f, "{seconds} s pass"),
            Self::SetMachineClock(ahead) => {
                write!(f, "the wall clock is set to the true time {ahead:+} s")
            }
            Self::Now => write!(f, "now()"),
            Self::Receive { ms, base, counter } => {
                let base = match base {
                    Base::WallClock => "wall clock",
                    Base::LastEvent => "last event",
                };
                write!(f, "receive(wall_ms: {base} {ms:+}, counter: {counter})")
            }
        }
    }
}

/// Generates calls whose messages have one of these counters.
pub(super) fn calls(counters: &'static [u32]) -> BoxedStrategy<Vec<Call>> {
    // Most messages are at or next to a value of `max_ahead`. The others are very far off.
    let mut ms = vec![0, 1, -1, 2, 499, 500, 501, 1000];
    ms.extend([3_600_000, -3_600_000, 1 << 32, 1 << 48, -1 << 48]);
    let base = prop_oneof![2 => Just(Base::WallClock), 1 => Just(Base::LastEvent)];
    let message = (select(ms), base, select(counters));
    let message = message.prop_map(|(ms, base, counter)| Call::Receive { ms, base, counter });

    let max_ahead_us = select(vec![500_000, 0, 1_000, 2_000, 1_000_000_000, 1_000 << 32]);
    let call = prop_oneof![
        4 => Just(Call::Now),
        4 => message,
        2 => select(vec![0.0004, 0.001, 1.0, 100_000.0]).prop_map(Call::Pass),
        1 => select(vec![0.0, 1.0, -1.0, -3600.0, -1e8, 1e8]).prop_map(Call::SetMachineClock),
        1 => max_ahead_us.prop_map(|max_ahead_us| Call::NewClock { max_ahead_us }),
    ];
    vec(call, 1..24)
}

/// A hybrid timestamp. The milliseconds count from the start of the test.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Time {
    pub(super) ms: i128,
    pub(super) counter: u32,
}

impl fmt::Debug for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "(wall_ms: start {:+}, counter: {})",
            self.ms, self.counter
        )
    }
}

/// One call of `now` or `receive`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Event {
    pub(super) message: Option<Time>,
    /// The timestamp of the previous event.
    pub(super) before: Option<Time>,
    /// The highest value so far of the wall clock plus `max_ahead`.
    pub(super) limit_ms: i128,
    /// The event's timestamp, or the timestamp in the error if the message was refused.
    pub(super) result: Result<Time, Time>,
}

impl Event {
    /// The rule that decides the result of this event.
    pub(super) fn rule(&self) -> &'static str {
        let Ok(time) = self.result else {
            return "`receive` must refuse a message that is more than `max_ahead` ahead of the \
                    wall clock. (1.6)";
        };
        let known = self.message.max(self.before);
        if known.is_some_and(|known| known.counter == u32::MAX && time.ms == known.ms + 1) {
            "When the counter has reached `u32::MAX`, the next timestamp is in the next \
             millisecond, with the counter 0. (1.6)"
        } else if time.counter == 0 {
            "If the wall clock is later than every timestamp that the node has issued or accepted, \
             the new timestamp is the wall clock's time with the counter 0. (1.6)"
        } else if known == self.before {
            "The wall clock has not passed the node's previous timestamp, so the new timestamp is \
             the previous one with 1 added to its counter. (1.6)"
        } else {
            "The message has the greatest timestamp so far, and is not too far ahead. So `receive` \
             returns the message's timestamp with 1 added to its counter. (1.6)"
        }
    }
}
