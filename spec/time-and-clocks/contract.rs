use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use std::time::SystemTime;

/// The reply of a time server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NtpReply {
    /// The time from the request, which the server returns unchanged.
    pub origin: NtpTimestamp,
    /// When the request arrived, by the server's clock.
    pub receive: NtpTimestamp,
    /// When the reply was sent, by the server's clock.
    pub transmit: NtpTimestamp,
}

/// The connection to time servers.
pub trait NtpTransport: Send + Sync {
    /// Sends a request that contains `transmit`, and waits for the reply. Returns `None` if no
    /// reply arrives.
    fn query(&self, server: &str, transmit: NtpTimestamp) -> Option<NtpReply>;
}

/// The reasons for which a synchronisation fails.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NTPError {
    /// No server has replied to this request.
    #[error("no server answers")]
    NoReply,
    /// No offset is possible for more than half of the servers that have ever replied.
    #[error("the servers contradict each other")]
    NoMajority,
}

/// An NTP client: measures how far the machine's clock is off, and how large the error may be.
pub struct NTPClient { /* private */ }

impl NTPClient {
    /// A client that compares the clock `source` with these servers.
    pub fn new(
        servers: Vec<String>,
        source: Arc<dyn TimeSource>,
        transport: Arc<dyn NtpTransport>,
    ) -> Self;

    /// Asks each server once. Returns by how many seconds the machine's clock is behind. After an error the last
    /// result stays valid.
    pub async fn sync(&mut self) -> Result<f64, NTPError>;

    /// Returns the most likely time, or the machine's wall time if no `sync` has succeeded yet.
    pub fn synchronized_time(&self) -> SystemTime;

    /// Returns the earliest and the latest possible time, or `None` if no `sync` has succeeded yet.
    pub fn bounds(&self) -> Option<(SystemTime, SystemTime)>;

    /// Whether a time has passed for all nodes whose clocks are within their bounds.
    pub fn has_passed(&self, time: SystemTime) -> bool;
}

/// The time of an event. No other event of the node has the same one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HybridTimestamp {
    /// Milliseconds since 1970.
    pub wall_ms: u64,
    /// Counts the events in the same millisecond.
    pub counter: u32,
}

/// The time of a message is too far ahead: the sender's clock is wrong, and the message is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is too far ahead of this node's clock")]
pub struct TooFarAhead(pub HybridTimestamp);

/// The hybrid logical clock of one node.
pub struct HybridClock { /* private */ }

impl HybridClock {
    /// A clock that follows the source's wall time, and refuses messages that are ahead of it by more than `max_ahead`.
    pub fn new(source: Arc<dyn TimeSource>, max_ahead: Duration) -> Self;

    /// Returns the timestamp for a local event, or for a message that is being sent.
    pub fn now(&mut self) -> HybridTimestamp;

    /// Receives a message stamped `received`, and returns the timestamp of that event.
    pub fn receive(&mut self, received: HybridTimestamp) -> Result<HybridTimestamp, TooFarAhead>;
}

/// The least and the greatest offset that more than half of the intervals allow; `None` if there is none.
///
/// Each interval is a server's (least, greatest) offset.
pub fn intersect(intervals: &[(f64, f64)]) -> Option<(f64, f64)>;

/// A Lamport clock: each effect has a greater time than its cause.
#[derive(Debug, Clone)]
pub struct LamportClock { /* private */ }

/// The Lamport time of an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LamportTimestamp {
    /// The value of the clock.
    pub time: u64,
    /// The node of the event.
    pub node_id: u32,
}

impl LamportClock {
    /// Creates a clock whose time is 0.
    pub fn new(node_id: u32) -> Self;

    /// Counts an event.
    pub fn tick(&mut self) -> u64;

    /// Counts the sending of a message, which carries the result.
    pub fn send(&mut self) -> LamportTimestamp;

    /// Counts the receipt of a message, and returns its time.
    pub fn receive(&mut self, received: &LamportTimestamp) -> u64;
}

/// A vector clock: the number of known events of each node.
#[derive(Debug, Clone)]
pub struct VectorClock { /* private */ }

/// How one vector clock relates to another.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VectorComparison {
    /// The other clock knows all events of this one, and more.
    HappenedBefore,
    /// This clock knows all events of the other one, and more.
    HappenedAfter,
    /// Each clock knows an event that the other does not.
    Concurrent,
    /// Both clocks know the same events.
    Equal,
}

impl VectorClock {
    /// A clock that knows no event.
    pub fn new(node_id: u32) -> Self;

    /// Counts an event.
    pub fn tick(&mut self);

    /// Counts the sending of a message, which carries the result.
    pub fn send(&mut self) -> HashMap<u32, u64>;

    /// Counts the receipt of a message.
    pub fn receive(&mut self, received: &HashMap<u32, u64>);

    /// How this clock relates to `other`. A missing count is 0.
    pub fn compare(&self, other: &VectorClock) -> VectorComparison;
}

/// A steered wall clock: only `adjust` corrects it, and setting the machine's clock has no effect.
pub struct PhysicalClock { /* private */ }

impl Default for PhysicalClock {
    fn default() -> Self;
}

impl PhysicalClock {
    /// A clock based on this machine's clocks.
    pub fn new() -> Self;

    /// A clock that starts with the source's wall time, and advances by its monotonic time.
    pub fn with_source(source: Arc<dyn TimeSource>) -> Self;

    /// The current time of this clock.
    pub fn wall_time(&self) -> SystemTime;

    /// The difference between this clock and a remote one.
    pub fn calculate_skew(&self, remote_time: SystemTime) -> Duration;

    /// The error that the known drift causes in `elapsed` without a correction.
    pub fn estimate_drift(&self, elapsed: Duration) -> Duration;

    /// Sets by how many millionths the source runs too fast. A negative value means that it runs
    /// too slowly. From now on, the clock compensates for this drift.
    pub fn set_drift_rate(&mut self, ppm: f64);

    /// Corrects the clock, which is behind by `seconds`. A negative value means that it is ahead.
    pub fn adjust(&mut self, seconds: f64);
}

/// A time as servers send it: the number of seconds since 1900, multiplied by 2^32. The value wraps
/// around to 0 on 2036-02-07.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct NtpTimestamp(pub u64);

impl NtpTimestamp {
    /// Converts a system time to an NTP timestamp.
    pub fn of(time: SystemTime) -> Self;

    /// Returns the seconds from `earlier` to this timestamp, which are negative if `earlier` is in
    /// fact later. The result is correct for times that are less than 68 years apart.
    pub fn since(self, earlier: Self) -> f64;
}

/// The four times of a request to a server and its reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NtpSample {
    /// When the client sent the request, by its own clock.
    pub t1: NtpTimestamp,
    /// When the server received the request, by its clock.
    pub t2: NtpTimestamp,
    /// When the server sent the reply, by its clock.
    pub t3: NtpTimestamp,
    /// When the client received the reply, by its own clock.
    pub t4: NtpTimestamp,
}

impl NtpSample {
    /// By how many seconds the server's clock seems to be ahead.
    pub fn offset(&self) -> f64;

    /// How many seconds the request and the reply were in flight.
    pub fn delay(&self) -> f64;

    /// The least and the greatest possible offset, however the delay is divided between the two directions.
    pub fn bounds(&self) -> (f64, f64);
}

/// The most precise of the last eight samples of one server: the one with the least delay.
pub fn best_sample(samples: &[NtpSample]) -> Option<&NtpSample>;

/// The clocks of a machine.
pub trait TimeSource: Send + Sync {
    /// The wall clock. It may be set, forwards or back.
    fn wall(&self) -> SystemTime;

    /// The time since a fixed moment. It never goes back.
    fn monotonic(&self) -> Duration;
}

/// The clocks of this machine.
#[derive(Debug, Clone)]
pub struct SystemSource { /* private */ }

impl Default for SystemSource {
    fn default() -> Self;
}

impl TimeSource for SystemSource {
    fn wall(&self) -> SystemTime;

    fn monotonic(&self) -> Duration;
}
