//! Criterion "detectors": suspecting a node whose heartbeats have stopped.

use std::fmt;
use std::time::Duration;

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};

use crate::FailureDetector;

#[derive(Clone)]
enum Call {
    /// Starts over with a new detector, at time 0.
    New {
        timeout_ms: u64,
    },
    SetInterval {
        ms: u64,
    },
    SetThreshold(u32),
    /// Time passes without a heartbeat.
    Wait {
        ms: u64,
    },
    /// Records a heartbeat that was received `ms_ago` milliseconds ago.
    Heartbeat {
        ms_ago: u64,
    },
    /// Calls `is_node_alive` with a time from 50 ms ago, which may be before the latest heartbeat.
    AskLate,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::New { timeout_ms } => write!(f, "FailureDetector::new({timeout_ms}) at time 0"),
            Self::SetInterval { ms } => write!(f, "heartbeat_interval = {ms} ms"),
            Self::SetThreshold(threshold) => write!(f, "suspicion_threshold = {threshold}"),
            Self::Wait { ms } => write!(f, "{ms} ms pass"),
            Self::Heartbeat { ms_ago: 0 } => write!(f, "heartbeat(now)"),
            Self::Heartbeat { ms_ago } => write!(f, "heartbeat(now - {ms_ago} ms, at least 0)"),
            Self::AskLate => write!(f, "is_node_alive(now - 50 ms, at least 0)"),
        }
    }
}

testbed::sides!("detectors_side.rs");

fn agree<S>(name: &str, call: impl FnOnce() -> S + Send + 'static)
where
    S: Strategy<Value = Call>,
{
    let calls = || vec(call(), 1..24);
    testbed::compare_sides!(name, 200, calls, Node::default());
}

/// Generates waits, and heartbeats that are recorded in order.
fn heartbeats() -> BoxedStrategy<Call> {
    // Most of these times are at or next to a multiple of the initial interval of 100 ms.
    let ms = select(vec![
        1,
        99,
        100,
        101,
        299,
        300,
        700,
        799,
        3_600_000,
        1 << 32,
    ]);
    prop_oneof![
        ms.prop_map(|ms| Call::Wait { ms }),
        Just(Call::Heartbeat { ms_ago: 0 })
    ]
}

#[test]
fn three_missed_heartbeats_are_a_suspicion_and_the_next_one_ends_it() {
    agree("heartbeats", || {
        let timeout_ms = select(vec![3, 300, 3_000, 3_600_000, 3 << 32]);
        let ms_ago = select(vec![1, 100, 299, 3_600_000]);
        prop_oneof![
            4 => heartbeats(),
            2 => ms_ago.prop_map(|ms_ago| Call::Heartbeat { ms_ago }),
            1 => Just(Call::AskLate),
            1 => timeout_ms.prop_map(|timeout_ms| Call::New { timeout_ms }),
        ]
    });
}

#[test]
fn the_threshold_counts() {
    an_interval_may_be_below_a_millisecond();
    agree("thresholds", || {
        let ms = select(vec![1, 50, 100, 300, 86_400_000]);
        let threshold = select(vec![1, 2, 7, 8, 1_000, u32::MAX]);
        prop_oneof![
            6 => heartbeats(),
            1 => ms.prop_map(|ms| Call::SetInterval { ms }),
            2 => threshold.prop_map(Call::SetThreshold),
        ]
    });
}

fn an_interval_may_be_below_a_millisecond() {
    let mut detector = FailureDetector::new(300);
    detector.heartbeat_interval = Duration::from_micros(500);
    detector.heartbeat(Duration::from_micros(900));
    let alive = [2_399, 2_400].map(|micros| detector.is_node_alive(Duration::from_micros(micros)));
    check_eq(
        "is_node_alive() at 2,399 µs and at 2,400 µs, with an interval of 500 µs and a heartbeat \
         at 900 µs",
        alive,
        [true, false],
        "A node is suspected as soon as `suspicion_threshold` intervals (here three) have passed \
         since its latest heartbeat. (1.6)",
    );
}
