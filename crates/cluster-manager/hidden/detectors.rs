//! Criterion "detectors": φ depends on the intervals between the heartbeats of the node.

use std::fmt;
use std::time::{Duration, Instant};

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

use super::check;
use crate::PhiAccrualDetector;

#[derive(Clone)]
enum Call {
    New {
        threshold: f64,
        max_samples: usize,
    },
    /// Records `count` heartbeats, whose intervals alternate between two lengths.
    Heartbeats {
        count: usize,
        interval_ms: [u64; 2],
    },
    /// `last_heartbeat` may be later than the last heartbeat that was recorded.
    Phi {
        silence_ms: u64,
        unrecorded_ms: u64,
    },
    IsSuspected {
        silence_ms: u64,
    },
    /// Asks a detector whose threshold is exactly the φ of this silence.
    IsSuspectedAtThreshold {
        silence_ms: u64,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::New {
                threshold,
                max_samples,
            } => write!(f, "new({threshold}, {max_samples}) and a first heartbeat"),
            Call::Heartbeats { count, interval_ms } => {
                write!(
                    f,
                    "{count} more heartbeat(s), at intervals that alternate between \
                     {interval_ms:?} ms"
                )
            }
            Call::Phi {
                silence_ms,
                unrecorded_ms: 0,
            } => write!(f, "phi after {silence_ms} ms of silence"),
            Call::Phi {
                silence_ms,
                unrecorded_ms,
            } => write!(
                f,
                "phi {silence_ms} ms after a last_heartbeat that is {unrecorded_ms} ms later than \
                 the recorded one"
            ),
            Call::IsSuspected { silence_ms } | Call::IsSuspectedAtThreshold { silence_ms } => {
                write!(f, "is_suspected after {silence_ms} ms of silence")
            }
        }
    }
}

testbed::sides!("detectors_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let silence = || {
        prop_oneof![
            select(vec![0, 1, 900, 1000, 1200, 1400, 1500, 1561, 1600, 2000]),
            0..4_000_u64,
            select(vec![5_000, 60_000, 3_600_000, 1 << 40]),
        ]
    };
    let interval = || {
        select(vec![
            1, 0, 400, 900, 1000, 1000, 1000, 1100, 1600, 5000, 3_600_000,
        ])
    };
    let new = (
        select(vec![0.0, 0.5, 1.0, 3.0, 8.0, 300.0]),
        select(vec![1, 2, 3, 10, 100, 1500]),
    )
        .prop_map(|(threshold, max_samples)| Call::New {
            threshold,
            max_samples,
        });
    // The counts lie around the values of `max_samples`.
    let few_heartbeats = (select(vec![1, 1, 2, 3, 9, 10, 11]), interval(), interval()).prop_map(
        |(count, one, other)| Call::Heartbeats {
            count,
            interval_ms: [one, other],
        },
    );
    let many_heartbeats =
        (select(vec![100, 101, 1600]), interval()).prop_map(|(count, interval)| Call::Heartbeats {
            count,
            interval_ms: [interval; 2],
        });

    let call = prop_oneof![
        5 => new,
        25 => few_heartbeats,
        1 => many_heartbeats,
        25 => (silence(), select(vec![0, 0, 1000, 90_000]))
            .prop_map(|(silence_ms, unrecorded_ms)| Call::Phi { silence_ms, unrecorded_ms }),
        10 => silence().prop_map(|silence_ms| Call::IsSuspected { silence_ms }),
        5 => silence().prop_map(|silence_ms| Call::IsSuspectedAtThreshold { silence_ms }),
    ];
    let first = Call::New {
        threshold: 8.0,
        max_samples: 10,
    };
    vec(call, 1..20).prop_map(move |calls| [vec![first.clone()], calls].concat())
}

#[test]
fn detectors_agree_with_the_reference_and_phi_follows_silence_and_mean_interval() {
    detectors_agree_with_the_reference();
    phi_never_decreases();
    a_large_window_keeps_its_oldest_intervals();
    an_interval_may_exceed_32_bits_of_milliseconds();
}

fn detectors_agree_with_the_reference() {
    let start = Instant::now();
    testbed::compare("detectors", 240, calls, move |calls| {
        // The handout does not say whether the squares are divided by n or by n - 1.
        let readings = [false, true].into_iter().map(|uses_sample_deviation| {
            let mut reference = reference_side::Detector::new(start, uses_sample_deviation);
            let mut submission = submission_side::Detector::new(start, false);
            testbed::lockstep(calls, &mut reference, &mut submission)
        });
        testbed::any_reading(readings)
    });
}

fn phi_never_decreases() {
    let start = Instant::now();
    let at = |ms: u64| start + Duration::from_millis(ms);
    let mut detector = PhiAccrualDetector::new(8.0, 10);
    for ms in [0, 1_000, 2_000] {
        detector.heartbeat_at(at(ms));
    }

    let mut highest = 0.0_f64;
    // `now` may precede the last heartbeat, since a thread can read the clock just before another
    // one records a heartbeat.
    for now in 0..8_000 {
        let phi = detector.phi(at(now), at(2_000));
        // The handout allows a dip of 0.1, and does not grade φ beyond two digits.
        let allowed_dip = (0.05 * highest).max(0.1);
        check(
            phi.is_finite() && phi >= highest - allowed_dip,
            &format!("phi at {now} ms, after heartbeats at 0, 1000 and 2000 ms"),
            &phi,
            &format!(
                "a finite number of at least {highest}, because φ never decreases while no \
                 heartbeat arrives (1.3)"
            ),
        );
        highest = highest.max(phi);
    }
}

fn a_large_window_keeps_its_oldest_intervals() {
    // Without the first 100 intervals, the mean would be 1 s.
    check_mean(&[(100, 44_000), (4_200, 1_000)], 2_000);
}

fn an_interval_may_exceed_32_bits_of_milliseconds() {
    const FIFTY_DAYS: u64 = 50 * 86_400_000;
    check_mean(&[(2, FIFTY_DAYS)], FIFTY_DAYS);
}

/// Fails unless a detector learns this `mean` from the `intervals`, which are given as `(count,
/// length)`. All times are in milliseconds.
fn check_mean(intervals: &[(usize, u64)], mean: u64) {
    let mut detector = PhiAccrualDetector::new(8.0, 4_300);
    let mut last = Instant::now();
    detector.heartbeat_at(last);
    for &(count, interval) in intervals {
        for _ in 0..count {
            last += Duration::from_millis(interval);
            detector.heartbeat_at(last);
        }
    }

    let phi = detector.phi(last + Duration::from_millis(mean), last);
    check(
        (phi - 0.3).abs() < 0.05,
        &format!(
            "phi after {mean} ms of silence, with `max_samples` 4,300 and these intervals, given \
             as (count, length in ms): {intervals:?}"
        ),
        &phi,
        "0.30, because the silence is exactly as long as the mean interval (1.3)",
    );
}

#[test]
fn heartbeat_records_the_present_time() {
    let mut detector = PhiAccrualDetector::new(8.0, 10);
    detector.heartbeat_at(Instant::now() - Duration::from_secs(60));
    detector.heartbeat();
    let last = Instant::now();
    let found = [30, 90].map(|silence| detector.phi(last + Duration::from_secs(silence), last));
    check(
        found[0] < 1.0 && found[1] > 8.0,
        "phi after 30 s and after 90 s of silence, if `heartbeat` came 60 s after the first \
         heartbeat",
        &found,
        "less than 1 and more than 8, because `heartbeat` records the current time, so the only \
         interval is 60 s (1.3)",
    );
}

#[test]
fn the_same_silence_is_suspicious_only_after_short_intervals() {
    for (interval, is_suspected) in [(1, true), (100, false)] {
        let mut detector = PhiAccrualDetector::new(8.0, 100);
        let mut last = Instant::now();
        for _ in 0..50 {
            last += Duration::from_secs(interval);
            detector.heartbeat_at(last);
        }
        testbed::check_eq(
            &format!(
                "`is_suspected` with threshold 8, after 50 heartbeats {interval} s apart and then \
                 30 s of silence"
            ),
            detector.is_suspected(last + Duration::from_secs(30), last),
            is_suspected,
            "A detector must judge a silence by the intervals that it has seen from this node, \
             and not by a fixed timeout. (1.3)",
        );
    }
}
