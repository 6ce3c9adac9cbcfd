//! A simulation of the true time, a machine whose clock is wrong, and time servers, some of them
//! wrong.

use std::collections::HashMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, ThreadId};
use std::time::{Duration, SystemTime};

use testbed::block_on;

use super::reference::NtpTimestamp;

/// A time step in seconds, whose multiples are exact as nanoseconds, NTP timestamps and floats.
pub(super) const TICK: f64 = 1.0 / 512.0;

/// The seconds from the start of a test until NTP timestamps wrap around, on 2036-02-07.
pub(super) const WRAPAROUND: f64 = 285_978_496.0;

/// True time at the start of a test, in seconds since 1970.
const START: u64 = 1_800_000_000;

/// How many seconds the times in a forged or late reply are ahead.
const INVALID_REPLY_ERROR: f64 = 100.0;

/// What a server does with a request.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Reply {
    /// The server replies with the true time.
    Right,
    Missing,
    /// The server has the true time, but the request is delayed by `there` seconds and the reply by
    /// `back` seconds.
    Slow {
        there: f64,
        back: f64,
    },
    /// The server's clock is this many seconds ahead.
    Wrong(f64),
    /// `origin` is not the time in the request, and the other times are wrong.
    Forged(Forgery),
    /// `origin` is the time in the previous request, and the other times are wrong.
    Late,
}

/// How a forged `origin` differs from the time in the request.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Forgery {
    OneLess,
    OneMore,
    ASecondLater,
    Zero,
}

impl Reply {
    /// How many seconds the reply's times are ahead of the true time.
    fn error(self) -> f64 {
        match self {
            Self::Right | Self::Slow { .. } | Self::Missing => 0.0,
            Self::Wrong(ahead) => ahead,
            Self::Forged(_) | Self::Late => INVALID_REPLY_ERROR,
        }
    }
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
    /// How many valid replies the server has sent.
    replies: u32,
    was_wrong: bool,
}

impl Server {
    /// Records a request, and returns the `origin` of the reply.
    fn handle(&mut self, request: u64, reply: Reply) -> u64 {
        let origin = match reply {
            Reply::Forged(Forgery::OneLess) => request.wrapping_sub(1),
            Reply::Forged(Forgery::OneMore) => request.wrapping_add(1),
            Reply::Forged(Forgery::ASecondLater) => request.wrapping_add(1 << 32),
            Reply::Forged(Forgery::Zero) => 0,
            Reply::Late => self.last_request,
            Reply::Right | Reply::Slow { .. } | Reply::Missing | Reply::Wrong(_) => request,
        };
        self.last_request = request;
        if origin == request && reply != Reply::Missing {
            self.replies += 1;
            self.was_wrong |= reply.error() != 0.0;
        }
        origin
    }
}

/// The contents of an `NtpReply`, independent of either implementation's types.
struct Packet {
    origin: u64,
    receive: SystemTime,
    transmit: SystemTime,
}

/// The current state of a [`World`].
#[derive(Debug, Default)]
pub(super) struct Now {
    /// Seconds since the start.
    true_time: f64,
    /// What the machine's monotonic clock shows.
    monotonic: f64,
    /// How far the wall clock was ahead at the start, or when it was set.
    pub(super) ahead: f64,
    /// How much too fast the machine's clocks run, in ppm.
    pub(super) drift_ppm: f64,
    /// How each server replies, by index. Servers without an entry do not reply.
    pub(super) replies: Vec<Reply>,
    servers: Vec<Server>,
    /// The servers that the current `sync` has asked.
    requests: Vec<String>,
    /// The sum of the round-trip times of `requests`, in seconds.
    waited: f64,
    /// When each thread got its last reply, in seconds since this `sync` began. Time is tracked per
    /// thread because a client may query its servers in parallel.
    replied_at: HashMap<ThreadId, f64>,
}

impl Now {
    /// The seconds that the machine's clocks count in each true second.
    fn rate(&self) -> f64 {
        1.0 + self.drift_ppm / 1e6
    }

    /// Returns the seconds since this `sync` began, as the calling thread sees them. A thread that
    /// has sent no request may have waited for the others, so it sees the latest of their times.
    fn elapsed(&self) -> f64 {
        let own = self.replied_at.get(&thread::current().id()).copied();
        own.unwrap_or_else(|| self.replied_at.values().copied().fold(0.0, f64::max))
    }

    /// When a request was sent, in seconds since this `sync` began. Another thread may have read
    /// the clock for it.
    fn sent_at(&self, request: u64) -> f64 {
        if self.replied_at.contains_key(&thread::current().id()) {
            return self.elapsed();
        }
        let begin = NtpTimestamp::of(at(self.monotonic + self.ahead));
        let by_the_clock = NtpTimestamp(request).since(begin);
        (by_the_clock / self.rate()).clamp(0.0, self.elapsed())
    }
}

/// Serves as both the `TimeSource` and the `NtpTransport` of the code under test.
#[derive(Debug)]
pub(super) struct World(Mutex<Now>);

impl World {
    /// Creates a world in which the machine's wall clock is this many seconds ahead.
    pub(super) fn new(ahead: f64) -> Arc<Self> {
        Arc::new(Self(Mutex::new(Now {
            ahead,
            ..Now::default()
        })))
    }

    /// Locks the current state.
    pub(super) fn now(&self) -> MutexGuard<'_, Now> {
        self.0.lock().expect("no test panics here")
    }

    pub(super) fn pass(&self, seconds: f64) {
        let mut now = self.now();
        now.true_time += seconds;
        now.monotonic += seconds * now.rate();
    }

    /// Returns how many seconds `time` is ahead of the true time.
    pub(super) fn error_of(&self, time: SystemTime) -> f64 {
        let since_start = match time.duration_since(at(0.0)) {
            Ok(since) => since.as_secs_f64(),
            Err(before) => -before.duration().as_secs_f64(),
        };
        since_start - self.now().true_time
    }

    /// Returns the current true time plus `seconds`.
    pub(super) fn in_seconds(&self, seconds: f64) -> SystemTime {
        at(self.now().true_time + seconds)
    }

    fn monotonic_seconds(&self) -> f64 {
        let now = self.now();
        now.monotonic + now.elapsed() * now.rate()
    }

    /// Simulates a round trip, and returns the reply if there is one.
    fn round_trip(&self, server: &str, request: u64) -> Option<Packet> {
        let mut now = self.now();
        now.requests.push(server.to_owned());
        let number: usize = server.parse().expect("servers have numbers");
        if now.servers.len() <= number {
            now.servers.resize(number + 1, Server::default());
        }
        let reply = now.replies.get(number).copied().unwrap_or(Reply::Missing);
        let origin = now.servers[number].handle(request, reply);

        // Give each of the last eight samples a different delay, because the handout does not say
        // how `best_sample` breaks ties.
        let delay = f64::from(1 + now.servers[number].replies % 11) * TICK;
        let (there, back) = match reply {
            Reply::Slow { there, back } => (there + delay, back + delay),
            _ => (delay, delay),
        };
        let sent_at = now.sent_at(request);
        let received = now.true_time + sent_at + there + reply.error();
        let took = there + TICK + back;
        now.waited += took;
        now.replied_at
            .insert(thread::current().id(), sent_at + took);

        if reply == Reply::Missing {
            return None;
        }
        Some(Packet {
            origin,
            receive: at(received),
            transmit: at(received + TICK),
        })
    }

    /// Runs `sync` to completion. Returns its result, and a sorted list of the servers it asked.
    pub(super) fn sync<T>(&self, sync: impl Future<Output = T>) -> (T, Vec<String>) {
        // Advance the time, so that no two requests to a server have the same timestamp.
        self.pass(TICK);
        let result = block_on(sync);

        // Charge for the round trips as if they had been made in turn, so that all clients end at
        // the same time.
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

/// Returns the time `seconds` after the start of the test.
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
