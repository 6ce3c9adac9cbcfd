//! Requests and responses. Times are counted from the start of the game.

use std::fmt;
use std::time::Duration;

#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Grant {
    pub(super) token: u64,
    /// The true order of the grants, against which the guarantees check the tokens.
    pub(super) number: usize,
}

#[derive(Clone)]
pub(crate) enum Message {
    Acquire,
    Granted(Grant, Duration),
    Busy,
    Renew(Grant),
    Renewed(Grant, Option<Duration>),
    Release(Grant),
    Released(bool),
    Write(Grant, String),
    Written(bool),
}

impl Message {
    pub(super) fn verb(&self) -> &'static str {
        match self {
            Self::Acquire => "acquire",
            Self::Granted(..) => "granted",
            Self::Busy => "busy",
            Self::Renew(_) => "renew",
            Self::Renewed(_, Some(_)) => "renewed",
            Self::Release(_) => "release",
            Self::Released(true) => "released",
            Self::Write(..) => "write",
            Self::Written(true) => "written",
            Self::Renewed(_, None) | Self::Released(false) | Self::Written(false) => "refused",
        }
    }

    pub(super) fn is_refusal(&self) -> bool {
        matches!(
            self,
            Self::Renewed(_, None) | Self::Released(false) | Self::Written(false)
        )
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.verb())?;
        match self {
            Self::Granted(grant, end) | Self::Renewed(grant, Some(end)) => {
                write!(f, " until {end:?}, token {}", grant.token)
            }
            Self::Renew(grant) | Self::Release(grant) => write!(f, ", token {}", grant.token),
            Self::Write(grant, value) => write!(f, " {value}, token {}", grant.token),
            _ => Ok(()),
        }
    }
}
