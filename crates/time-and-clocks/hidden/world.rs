//! A simulation of the true time, a machine whose clock is wrong, and time servers, some of them
//! wrong.

use std::collections::HashMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, ThreadId};
use std::time::{Duration, SystemTime};

use testbed::block_on;

use super::reference::NtpTimestamp;

/// Multiples of it, in seconds, are exact as nanoseconds, as fractions of 2^32 and as floats.
pub(super) const TICK: f64 = 1.0 / 512.0;

/// Seconds from the start until timestamps start again at 0, on 2036-02-07.
pub(super) const WRAPAROUND: f64 = 285_978_496.0;

/// True time at the start of a test, in seconds since 1970.
const START: u64 = 1_800_000_000;

/// What a server does with a request.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Reply {
    /// Its clock is right.
    Right,
    Missing,
    /// Its clock is right. The request and the reply are delayed by so many seconds.
    Slow {
        there: f64,
        back: f64,
    },
    /// Its clock is so many seconds ahead.
    Wrong(f64),
    /// `origin` is not the time in the request. The reply's times are 100 s ahead.
    Forged(Forgery),
    /// `origin` is the time in the request before this one. The reply's times are 100 s ahead.
    Late,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Forgery {
    OneLess,
    OneMore,
    ASecondLater,
    Zero,
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Right => write!(f, "right"),
            Self::Missing => write!(f, "no reply"),
            Self::Slow { there, back } => {
                write!(
                    f,
                    "right, with the request delayed by {there} s and the reply by {back} s"
                )
            }
            Self::Wrong(ahead) => write!(f, "wrong by {ahead} s"),
            Self::Forged(forgery) => write!(f, "a forged origin ({forgery:?})"),
            Self::Late => write!(f, "the origin of the previous request"),
        }
    }
}

#[derive(Debug, Clone, Copy, Default)]
struct Server {
    last_request: u64,
    /// How many valid replies it has sent.
    replies: u32,
    was_wrong: bool,
}

#[derive(Debug, Default)]
pub(super) struct Now {
    /// Seconds since the start.
    true_time: f64,
    /// What the machine's monotonic clock shows.
    monotonic: f64,
    /// How far the wall clock was ahead at the start, or when it was set.
    pub(super) ahead: f64,
    /// By how many millionths the machine's clocks run too fast.
    pub(super) drift_ppm: f64,
    /// Those of the first servers. The others do not reply.
    pub(super) replies: Vec<Reply>,
    servers: Vec<Server>,
    requests: Vec<String>,
    /// The duration of all these requests.
    waited: f64,
    /// When each thread had its last reply, in seconds since this `sync` began: a client may ask in parallel.
    replied_at: HashMap<ThreadId, f64>,
}

impl Now {
    /// The seconds since this `sync` began, for the calling thread. One that asks no server may have waited for those
    /// that do.
    fn elapsed(&self) -> f64 {
        let own = self.replied_at.get(&thread::current().id()).copied();
        own.unwrap_or_else(|| self.replied_at.values().copied().fold(0.0, f64::max))
    }

    /// When a request was sent, in seconds since this `sync` began. Another thread may have read the clock for it.
    fn sent_at(&self, request: u64) -> f64 {
        if self.replied_at.contains_key(&thread::current().id()) {
            return self.elapsed();
        }
        let begin = NtpTimestamp::of(at(self.monotonic + self.ahead));
        let by_the_clock = NtpTimestamp(request).since(begin);
        (by_the_clock / (1.0 + self.drift_ppm / 1e6)).clamp(0.0, self.elapsed())
    }
}

#[derive(Debug)]
pub(super) struct World(Mutex<Now>);

impl World {
    pub(super) fn new(ahead: f64) -> Arc<Self> {
        Arc::new(Self(Mutex::new(Now {
            ahead,
            ..Now::default()
        })))
    }

    pub(super) fn now(&self) -> MutexGuard<'_, Now> {
        self.0.lock().expect("no test panics here")
    }

    pub(super) fn pass(&self, seconds: f64) {
        let mut now = self.now();
        now.true_time += seconds;
        now.monotonic += seconds * (1.0 + now.drift_ppm / 1e6);
    }

    /// Seconds from the true time to `time`.
    pub(super) fn error_of(&self, time: SystemTime) -> f64 {
        let since_start = match time.duration_since(at(0.0)) {
            Ok(since) => since.as_secs_f64(),
            Err(before) => -before.duration().as_secs_f64(),
        };
        since_start - self.now().true_time
    }

    /// A time, in seconds after the true time.
    pub(super) fn in_seconds(&self, seconds: f64) -> SystemTime {
        at(self.now().true_time + seconds)
    }

    fn monotonic_seconds(&self) -> f64 {
        let now = self.now();
        now.monotonic + now.elapsed() * (1.0 + now.drift_ppm / 1e6)
    }

    /// `origin`, `receive` and `transmit` of the reply.
    fn reply(&self, server: &str, request: u64) -> Option<(u64, SystemTime, SystemTime)> {
        let mut now = self.now();
        now.requests.push(server.to_owned());
        let number: usize = server.parse().expect("servers have numbers");
        if now.servers.len() <= number {
            now.servers.resize(number + 1, Server::default());
        }
        let reply = now.replies.get(number).copied().unwrap_or(Reply::Missing);
        let late = now.servers[number].last_request;
        now.servers[number].last_request = request;
        let (origin, wrong_by) = match reply {
            Reply::Right | Reply::Slow { .. } | Reply::Missing => (request, 0.0),
            Reply::Wrong(ahead) => (request, ahead),
            Reply::Forged(Forgery::OneLess) => (request.wrapping_sub(1), 100.0),
            Reply::Forged(Forgery::OneMore) => (request.wrapping_add(1), 100.0),
            Reply::Forged(Forgery::ASecondLater) => (request.wrapping_add(1 << 32), 100.0),
            Reply::Forged(Forgery::Zero) => (0, 100.0),
            Reply::Late => (late, 100.0),
        };
        if origin == request && reply != Reply::Missing {
            let server = &mut now.servers[number];
            server.replies += 1;
            server.was_wrong |= wrong_by != 0.0;
        }
        // No two of the last eight samples have the same delay: the handout does not say which one would
        // be the best.
        let delay = f64::from(1 + now.servers[number].replies % 11) * TICK;
        let (there, back) = match reply {
            Reply::Slow { there, back } => (there + delay, back + delay),
            _ => (delay, delay),
        };
        let sent_at = now.sent_at(request);
        let received = now.true_time + sent_at + there + wrong_by;
        let took = there + TICK + back;
        now.waited += took;
        now.replied_at
            .insert(thread::current().id(), sent_at + took);
        (reply != Reply::Missing).then(|| (origin, at(received), at(received + TICK)))
    }

    /// Makes a `sync`, and returns its result and which servers it asked, in any order.
    pub(super) fn sync<T>(&self, sync: impl Future<Output = T>) -> (T, Vec<String>) {
        // No two requests to a server have the same time.
        self.pass(TICK);
        let result = block_on(sync);
        self.now().replied_at.clear();
        let waited = std::mem::take(&mut self.now().waited);
        self.pass(waited);
        let mut requests = std::mem::take(&mut self.now().requests);
        requests.sort_unstable();
        (result, requests)
    }

    /// Whether more than half of the servers that have ever replied were always right.
    pub(super) fn is_majority_right(&self) -> bool {
        let now = self.now();
        let replied = now.servers.iter().filter(|server| server.replies > 0);
        let was_right: Vec<bool> = replied.map(|server| !server.was_wrong).collect();
        was_right.iter().filter(|&&right| right).count() > was_right.len() / 2
    }
}

/// A time, in seconds since the start.
pub(super) fn at(seconds: f64) -> SystemTime {
    let start = SystemTime::UNIX_EPOCH + Duration::from_secs(START);
    let by = Duration::from_secs_f64(seconds.abs());
    if seconds < 0.0 {
        start - by
    } else {
        start + by
    }
}

testbed::sides!("world_side.rs");
