//! The requests of a coordinator, and what the network does to them.

use std::fmt;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Request {
    Prepare,
    Commit,
    Abort,
}

/// What happens to a request.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    /// The reply arrives after this percentage of the timeout.
    AnsweredAfter { percent: u32 },
    /// The request arrives, but its reply comes after the timeout.
    AnsweredTooLate,
    /// The request arrives, but no reply ever comes.
    AnswerIsLost,
    /// The request arrives, and then the connection breaks: the reply is `None`.
    ConnectionBreaks,
    /// The request does not arrive, and no reply ever comes.
    IsLost,
    /// The participant cannot be reached: the reply is `None` at once.
    Unreachable,
}

impl fmt::Debug for Fate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AnsweredAfter { percent: 0 } => f.write_str("answered at once"),
            Self::AnsweredAfter { percent } => {
                write!(f, "answered after {percent} % of the timeout")
            }
            Self::AnsweredTooLate => f.write_str("answered after the timeout"),
            Self::AnswerIsLost => f.write_str("received, but never answered"),
            Self::ConnectionBreaks => f.write_str("received, but the reply is None"),
            Self::IsLost => f.write_str("lost"),
            Self::Unreachable => f.write_str("not received, and the reply is None"),
        }
    }
}

impl Fate {
    pub(super) const AT_ONCE: Self = Self::AnsweredAfter { percent: 0 };

    /// Whether the request reaches the participant.
    pub(super) fn arrives(self) -> bool {
        !matches!(self, Self::IsLost | Self::Unreachable)
    }

    /// Whether the coordinator gets an answer within its timeout.
    pub(super) fn is_answered(self) -> bool {
        matches!(self, Self::AnsweredAfter { .. })
    }
}
