//! What one request and its reply say about another clock.

use std::time::{Duration, SystemTime};

use crate::{NtpSample, NtpTimestamp, best_sample};

/// The sample with these four times, in milliseconds.
fn sample(times: [u64; 4]) -> NtpSample {
    let [t1, t2, t3, t4] = times.map(|ms| NtpTimestamp((ms << 32) / 1000));
    NtpSample { t1, t2, t3, t4 }
}

/// Section 1.3. The server is 3,000 ms ahead. The request takes 10 ms, and the reply 90 ms.
#[test_kit::test]
fn four_times_enclose_the_true_offset() {
    let sample = sample([1000, 4010, 4030, 1120]);
    let ms = |seconds: f64| (seconds * 1000.0).round() as i64;
    assert_eq!(
        ms(sample.offset()),
        2960,
        "the offset in ms should be the mean of t2 - t1 = 3,010 and t3 - t4 = 2,910"
    );
    assert_eq!(
        ms(sample.delay()),
        100,
        "the delay in ms should be the round trip of 120 without the 20 spent at the server"
    );
    let (least, greatest) = sample.bounds();
    assert_eq!(
        (ms(least), ms(greatest)),
        (2910, 3010),
        "the bounds in ms should be the offset ± half the delay, and so include the true 3,000"
    );
}

/// Section 1.3, hint 4. The request takes no time, and the reply 2 s.
#[test_kit::test]
fn the_bounds_hold_on_both_sides_of_2036() {
    // Timestamps wrap around to 0 after this many seconds.
    const ERA: i64 = 1 << 32;
    for (sent, ahead) in [(100, -10), (ERA - 1, 0), (ERA - 5, 10), (ERA + 5, -10)] {
        let seconds = [sent, sent + ahead, sent + ahead, sent + 2];
        let [t1, t2, t3, t4] = seconds.map(|seconds| NtpTimestamp((seconds as u64) << 32));
        let (least, greatest) = NtpSample { t1, t2, t3, t4 }.bounds();
        assert_eq!(
            (least.round() as i64, greatest.round() as i64),
            (ahead - 2, ahead),
            "the bounds of a server {ahead} s ahead, with t1 to t4 at {seconds:?} s since 1900; \
             `since` should return a signed difference, even across the wraparound at 2^32 s"
        );
    }
}

/// Section 1.3, hint 3.
#[test_kit::test]
fn timestamps_count_from_1900() {
    let time = SystemTime::UNIX_EPOCH + Duration::from_millis(500);
    let NtpTimestamp(stamp) = NtpTimestamp::of(time);
    let ms = (stamp as f64 * 1000.0 / 2_f64.powi(32)).round();
    assert_eq!(
        ms, 2_208_988_800_500.0,
        "half a second after `UNIX_EPOCH`, the timestamp in ms should be 2,208,988,800.5 s"
    );
}

/// Section 1.3, hint 2.
#[test_kit::test]
fn the_quickest_round_trip_is_the_best_sample() {
    let samples = [
        [1000, 4010, 4030, 1120],
        [2000, 5005, 5005, 2010],
        [3000, 6300, 6300, 3400],
    ]
    .map(sample);
    assert_eq!(
        best_sample(&samples),
        Some(&samples[1]),
        "of samples with delays of 100, 10 and 400 ms, the second has the narrowest bounds"
    );
}
