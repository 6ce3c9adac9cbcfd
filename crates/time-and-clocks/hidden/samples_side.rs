// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::super::world::at;
use super::super::{ROUNDING, outside, reference};
use super::{Call, RoundTrip};
use api::{NtpSample, NtpTimestamp, best_sample};

pub struct Samples;

/// The sample with these four times. The reference converts them, since `of` has its own test.
pub fn sample(times: [f64; 4]) -> NtpSample {
    let stamp = |seconds| NtpTimestamp(reference::NtpTimestamp::of(at(seconds)).0);
    let [t1, t2, t3, t4] = times.map(stamp);
    NtpSample { t1, t2, t3, t4 }
}

impl Side<Call> for Samples {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Sample(trip) => show_sample(trip, view),
            Call::BestSample(delays) => show_best_sample(delays, view),
            Call::TimestampOf(seconds) => {
                let time = SystemTime::UNIX_EPOCH + Duration::from_secs_f64(*seconds);
                let shown = NtpTimestamp::of(time).0 as f64 / (1_u64 << 32) as f64;
                let rule = "An NTP timestamp is the number of seconds since 1900, multiplied by \
                            2^32. It wraps around to 0 in 2036. (1.2)";
                view.near("the seconds of the timestamp", shown, ROUNDING, rule);
            }
            Call::Since { later, earlier } => {
                let since = NtpTimestamp(*later).since(NtpTimestamp(*earlier));
                let rule = "`since` returns the signed difference between two timestamps, even if \
                            the wraparound of 2036 lies between them. (1.3)";
                view.near("since() in seconds", since, ROUNDING, rule);
            }
        }
    }
}

fn show_sample(trip: &RoundTrip, view: &mut View) {
    let received = trip.start + trip.request_delay;
    let sent = received + trip.processing;
    let sample = sample([
        trip.start,
        received + trip.ahead,
        sent + trip.ahead,
        sent + trip.reply_delay,
    ]);

    let rule = "The offset is ((t2 - t1) + (t3 - t4)) / 2. This must also hold when the timestamps \
                wrap around in 2036. (1.1, 1.3)";
    view.near("offset()", sample.offset(), ROUNDING, rule);
    let rule = "The delay is (t4 - t1) - (t3 - t2), or 0 if that is negative. This must also hold \
                when the timestamps wrap around in 2036. (1.1, 1.3)";
    view.near("delay()", sample.delay(), ROUNDING, rule);

    let bounds = sample.bounds();
    let rule = "A sample's lower bound is offset - delay / 2, and its upper bound is offset + \
                delay / 2. (1.3)";
    view.near("bounds().0", bounds.0, ROUNDING, rule);
    view.near("bounds().1", bounds.1, ROUNDING, rule);

    // The bounds promise nothing for a reply that arrives before it was sent.
    if trip.reply_delay >= 0.0 {
        let rule = "The true offset must lie within a sample's bounds, however the delay is \
                    divided between the request and the reply. (1.3)";
        let outside = outside(bounds, trip.ahead);
        view.at_most("how far the true offset is outside bounds()", outside, rule);
    }
}

fn show_best_sample(delays: &[f64], view: &mut View) {
    let samples: Vec<_> = delays
        .iter()
        .map(|delay| sample([0.0, 0.0, 0.0, *delay]))
        .collect();
    let best = best_sample(&samples);

    let rule = "`best_sample` returns the sample with the least delay among the last eight, or \
                `None` if there are no samples. (1.3)";
    view.equal("best_sample().is_some()", best.is_some(), rule);
    let delay = best.map_or(0.0, NtpSample::delay);
    view.near("the delay of best_sample()", delay, ROUNDING, rule);
}
