//! Criterion "measuring": the offset of another clock and its error bound follow from four times.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, any, prop_oneof, select, vec};

use super::world::{TICK, WRAPAROUND};
use super::{check, outside};

/// A request to a server and its reply. All times are in seconds.
#[derive(Clone, Copy)]
struct RoundTrip {
    start: f64,
    /// How far the server's clock is ahead of the client's.
    ahead: f64,
    request_delay: f64,
    processing: f64,
    reply_delay: f64,
}

#[derive(Clone)]
enum Call {
    Sample(RoundTrip),
    /// Calls `best_sample` on samples with these delays, oldest first.
    BestSample(Vec<f64>),
    /// Calls `NtpTimestamp::of` on the time this many seconds after 1970.
    TimestampOf(f64),
    Since {
        later: u64,
        earlier: u64,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Sample(trip) => {
                let ahead = trip.ahead;
                let t2 = trip.request_delay + ahead;
                let t3 = t2 + trip.processing;
                let t4 = trip.request_delay + trip.processing + trip.reply_delay;
                let to_wraparound = WRAPAROUND - trip.start;
                write!(
                    f,
                    "a sample of a server {ahead} s ahead: t2 = t1 {t2:+} s, t3 = t1 {t3:+} s, t4 \
                     = t1 {t4:+} s; t1 is {to_wraparound} s before timestamps start again at 0"
                )
            }
            Self::BestSample(delays) => {
                write!(f, "best_sample() of samples with the delays {delays:?}")
            }
            Self::TimestampOf(seconds) => write!(f, "NtpTimestamp::of({seconds} s after 1970)"),
            Self::Since { later, earlier } => write!(
                f,
                "NtpTimestamp({later:#x}).since(NtpTimestamp({earlier:#x}))"
            ),
        }
    }
}

testbed::sides!("samples_side.rs");

fn sample(starts: Vec<f64>, offsets: Vec<f64>, reply_delays: Vec<f64>) -> BoxedStrategy<Call> {
    let request_delay = select(vec![0.0, 0.25, 1.0, 1000.0]);
    let processing = select(vec![0.0, 0.5, 3.0]);
    let times = (
        select(starts),
        select(offsets),
        request_delay,
        processing,
        select(reply_delays),
    );
    times.prop_map(|(start, ahead, request_delay, processing, reply_delay)| {
        Call::Sample(RoundTrip {
            start,
            ahead,
            request_delay,
            processing,
            reply_delay,
        })
    })
}

fn best_samples() -> BoxedStrategy<Vec<Call>> {
    let delay = || (0..640_u16).prop_map(|ticks| f64::from(ticks) * TICK);
    let delays = prop_oneof![
        1 => vec(delay(), 0..9),
        // These delays differ by fractions of a millisecond.
        1 => vec((0..8_u8).prop_map(|eighths| f64::from(eighths) * TICK / 8.0), 2..9),
        3 => vec(delay(), 9..16),
        1 => vec(delay(), 60..70),
    ];
    vec(delays.prop_map(Call::BestSample), 1..4)
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    // The two timestamps are up to 68 years apart, in either direction.
    let since = (any::<u64>(), any::<i64>(), 0..64_u32);
    let since = since.prop_map(|(earlier, by, shift)| Call::Since {
        later: earlier.wrapping_add_signed(by >> shift),
        earlier,
    });

    let starts = vec![0.0, WRAPAROUND - 0.5, WRAPAROUND, WRAPAROUND - 1e9];
    let offsets = vec![0.0, 10.0, -10.0, 0.125, 1e9, -1e9, 2e9];
    // A delay can be negative because of rounding.
    let reply_delays = vec![0.0, 0.25, 1.0, -0.125];

    let call = prop_oneof![
        4 => sample(starts, offsets, reply_delays),
        1 => since,
    ];
    vec(call, 1..8)
}

#[test]
fn measurements_agree_with_the_reference() {
    testbed::compare_sides!("measuring", 300, calls, Samples);
}

#[test]
fn a_timestamp_counts_the_seconds_since_1900() {
    let calls = || {
        let seconds = (0..4_200_000_000_u64, 0..512_u16)
            .prop_map(|(whole, ticks)| whole as f64 + f64::from(ticks) * TICK);
        vec(seconds.prop_map(Call::TimestampOf), 1..4)
    };
    testbed::compare_sides!("timestamps", 100, calls, Samples);
}

#[test]
fn the_best_sample_is_the_quickest_of_the_last_eight() {
    testbed::compare_sides!("best samples", 150, best_samples, Samples);
}

#[test]
fn the_truth_lies_within_the_bounds_however_lopsided_the_ways() {
    // The request takes no time and the reply 1 s.
    let bounds = submission_side::sample([0.0, 7.0, 7.5, 1.5]).bounds();
    check(
        outside(bounds, 7.0) == 0.0,
        "bounds() for a server that is 7 s ahead, where the request takes no time and the reply \
         takes 1 s",
        &bounds,
        "bounds that include the true offset, which is 7 (1.3)",
    );

    let calls = || {
        let starts = vec![0.0, WRAPAROUND - 0.5];
        let offsets = vec![0.0, 10.0, -10.0, 0.125, 2e9, -1.7e9];
        let reply_delays = vec![0.0, TICK / 8.0, 0.25, 1.0, 1000.0];
        vec(sample(starts, offsets, reply_delays), 1..8)
    };
    testbed::compare_bounds!("bounds of samples", 100, calls, Samples);
}
