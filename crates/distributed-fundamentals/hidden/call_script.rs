//! Scripts for a `Caller`: its settings, its calls, and what the network does with each try.

use std::fmt;
use std::time::Duration;

pub(super) const MAX_BACKOFF: Duration = Duration::from_secs(60);
pub(super) const DAY_MS: u64 = 86_400_000;
/// A burst that no script can use up.
pub(super) const AMPLE_BURST: u64 = 1_000;
/// A failure message summarises a call with more tries than this.
const MAX_LISTED_TRIES: usize = 9;

#[derive(Clone)]
pub(super) enum Action {
    /// Starts over with a new caller and a new service.
    NewCaller(Setup),
    /// Makes a call. Its tries get the results in `tries` in turn, cycling if there are too few.
    Call { tries: Vec<Try> },
    /// A call that is dropped after 5 ms, while its first try waits for a response.
    DroppedCall { request_arrives: bool },
    /// A call that is dropped just after its first try has failed.
    DroppedInPause,
    /// Many calls that all end in the same way.
    Calls { count: u32, each_try: Try },
    /// Lets this many hours pass without a call.
    Idle { hours: u64 },
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NewCaller(setup) => setup.describe(f),
            Self::Call { tries } if tries.len() > MAX_LISTED_TRIES => write!(
                f,
                "call(), whose first try gets {:?}, whose try {} gets {:?}, and whose other tries \
                 get {:?}",
                tries[0],
                tries.len(),
                tries[tries.len() - 1],
                tries[1]
            ),
            Self::Call { tries } => write!(
                f,
                "call(), whose tries get these results in turn: {tries:?}"
            ),
            Self::DroppedCall { request_arrives } => {
                let fate = if *request_arrives {
                    "arrives"
                } else {
                    "is lost"
                };
                write!(f, "call(), which is dropped after 5 ms; its request {fate}")
            }
            Self::Calls { count, each_try } => {
                write!(f, "{count} x call(), whose tries all get {each_try:?}")
            }
            Self::DroppedInPause => write!(
                f,
                "call(), which is dropped after 5 ms; its response is lost after 4 ms"
            ),
            Self::Idle { hours } => write!(f, "{hours} h pass"),
        }
    }
}

/// The settings of a caller.
#[derive(Debug, Clone, Copy)]
pub(super) struct Setup {
    pub(super) first_key: u64,
    pub(super) retry_count: u32,
    pub(super) backoff_base_ms: u64,
    pub(super) try_timeout_ms: u64,
    pub(super) burst: u64,
    pub(super) seed: u64,
    /// The time that each call may take.
    pub(super) time_ms: u64,
}

impl Setup {
    /// Describes the setup for a failure message, leaving out the settings that play no part.
    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "a new Caller with retry_count {}, try_timeout {} ms",
            self.retry_count, self.try_timeout_ms
        )?;
        for (name, value) in [
            ("first_key", self.first_key),
            ("backoff_base_ms", self.backoff_base_ms),
            ("seed", self.seed),
        ] {
            if value > 0 {
                write!(f, ", {name} {value}")?;
            }
        }
        write!(f, " and RetryBudget::new({})", self.burst)?;
        if self.time_ms != DAY_MS {
            write!(f, "; each call has {} ms", self.time_ms)?;
        }
        if self.seed > 0 {
            write!(f, "; each body has {} bytes", self.body().len())?;
        }
        Ok(())
    }

    /// The body of every call. The seed also selects whether it is short, empty or over 64 KiB.
    pub(super) fn body(&self) -> &'static [u8] {
        match self.seed {
            0 => b"one tea",
            1 => b"",
            _ => &[0xff; 70_000],
        }
    }

    /// The upper limit of the pause after try number `attempt`, counting from 0.
    pub(super) fn longest_pause(&self, attempt: usize) -> Duration {
        let retries = super::reference::PartialFailureHandler {
            backoff_base_ms: self.backoff_base_ms,
            max_backoff: MAX_BACKOFF,
            ..Default::default()
        };
        retries.backoff(attempt as u32)
    }

    /// Whether the number of tries depends on the length of random pauses.
    pub(super) fn depends_on_jitter(&self) -> bool {
        self.time_ms < DAY_MS && self.backoff_base_ms > 0
    }
}

/// What happens to one try.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Try {
    pub(super) fate: Fate,
    pub(super) after_ms: u64,
}

impl Try {
    pub(super) fn immediate(fate: Fate) -> Self {
        Self { fate, after_ms: 0 }
    }
}

impl fmt::Debug for Try {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.fate {
            Fate::Response => write!(f, "their response")?,
            Fate::ResponseToAnother { key_offset } => write!(
                f,
                "a response whose key is off by {:+}",
                key_offset.cast_signed()
            )?,
            Fate::PacketLost { .. } => write!(f, "PacketLost")?,
            Fate::Timeout { .. } => write!(f, "Timeout")?,
            Fate::Partitioned => write!(f, "Partitioned")?,
            Fate::ConnectionRefused => write!(f, "ConnectionRefused")?,
            Fate::Never { .. } => write!(f, "no result at all")?,
        }
        if self.after_ms > 0 && !matches!(self.fate, Fate::Never { .. }) {
            write!(f, " after {} ms", self.after_ms)?;
        }
        if self.fate.request_arrives() {
            write!(f, " (the request arrives)")?;
        }
        Ok(())
    }
}

/// The result of a try.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    Response,
    /// The try gets a response whose key is too large by `key_offset`, modulo 2^64.
    ResponseToAnother {
        key_offset: u64,
    },
    PacketLost {
        request_arrives: bool,
    },
    Timeout {
        request_arrives: bool,
    },
    Partitioned,
    ConnectionRefused,
    /// The try never gets a result.
    Never {
        request_arrives: bool,
    },
}

impl Fate {
    pub(super) const RESPONSE_LOST: Self = Self::PacketLost {
        request_arrives: true,
    };

    /// Whether the service receives the request, and carries it out if the key is new.
    pub(super) fn request_arrives(self) -> bool {
        match self {
            Self::Response | Self::ResponseToAnother { .. } => true,
            Self::PacketLost { request_arrives }
            | Self::Timeout { request_arrives }
            | Self::Never { request_arrives } => request_arrives,
            Self::Partitioned | Self::ConnectionRefused => false,
        }
    }
}
