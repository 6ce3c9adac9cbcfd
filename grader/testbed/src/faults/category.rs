//! The kinds of fault that a handout can allow.

use std::fmt;

use crate::faults::instance::FaultKind;
use crate::faults::messages::Effect;

/// A kind of fault. A handout names it in lower case, with a space between words: `power failure`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Fault {
    /// A message, a request or a response never arrives.
    Loss,
    /// A message arrives late, so that others may overtake it.
    Delay,
    /// A message arrives a second time, perhaps much later.
    Duplication,
    /// Some nodes cannot reach others for a while.
    Partition,
    /// A connection breaks, with whatever was in flight on it.
    Disconnection,
    /// A process stops, loses its memory, and may restart from its disk.
    Crash,
    /// Several nodes crash at once, and lose the writes that they have not synced.
    PowerFailure,
    /// A node restarts with an empty disk.
    DiskLoss,
    /// A read or a write of the disk fails.
    DiskError,
    /// A process freezes for a while, and then continues.
    Pause,
    /// A clock is set forward or back.
    ClockJump,
    /// A clock runs too fast or too slowly.
    ClockDrift,
    /// A server or a callback answers with an error.
    Refusal,
    /// The caller drops a call that is in progress.
    Cancellation,
    /// A dishonest node sends what the protocol does not allow.
    Forgery,
}

impl Fault {
    pub(crate) const ALL: [(Fault, &str); 15] = [
        (Fault::Loss, "loss"),
        (Fault::Delay, "delay"),
        (Fault::Duplication, "duplication"),
        (Fault::Partition, "partition"),
        (Fault::Disconnection, "disconnection"),
        (Fault::Crash, "crash"),
        (Fault::PowerFailure, "power failure"),
        (Fault::DiskLoss, "disk loss"),
        (Fault::DiskError, "disk error"),
        (Fault::Pause, "pause"),
        (Fault::ClockJump, "clock jump"),
        (Fault::ClockDrift, "clock drift"),
        (Fault::Refusal, "refusal"),
        (Fault::Cancellation, "cancellation"),
        (Fault::Forgery, "forgery"),
    ];

    /// Returns the name under which a handout allows a planned fault.
    pub(crate) fn from_kind(kind: &FaultKind) -> Self {
        match kind {
            FaultKind::Crash(_) | FaultKind::Stop(_) | FaultKind::PowerFailure => Self::Crash,
            FaultKind::Partition(_) | FaultKind::PartialPartition(..) | FaultKind::Cut(..) => {
                Self::Partition
            }
            FaultKind::Pause(_) | FaultKind::SlowDisk(..) | FaultKind::LateTimers(_) => Self::Pause,
            FaultKind::Skew(..) | FaultKind::ClockAhead(..) => Self::ClockJump,
            FaultKind::Drift(..) => Self::ClockDrift,
            FaultKind::Messages(fault) => match fault.effect {
                Effect::Lose => Self::Loss,
                Effect::Burst { is_copy: true, .. } | Effect::Echo { .. } => Self::Duplication,
                Effect::Burst { .. } | Effect::Jitter(_) => Self::Delay,
            },
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(Self::ALL[*self as usize].1)
    }
}
