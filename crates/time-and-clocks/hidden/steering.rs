//! Criterion "steering": a clock that is corrected gradually.

use std::fmt;
use std::time::{Duration, SystemTime};

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

use super::check;
use super::world::World;
use crate::{PhysicalClock, SystemSource, TimeSource};

/// The largest error, in seconds, that a clock corrects gradually.
const MAX_SLEWED_ERROR: f64 = 0.128;
/// The seconds that a gradual correction makes up in each second.
const SLEW_RATE: f64 = 500e-6;
/// The tolerance for a clock's error in the scripted scenarios, in seconds.
const TOLERANCE: f64 = 1e-5;

#[derive(Clone)]
enum Call {
    /// Starts over with a new clock, on a machine whose wall clock is `ahead` seconds fast.
    NewClock {
        ahead: f64,
    },
    /// Lets this many seconds pass.
    Pass(f64),
    /// Sets the machine's wall clock this many seconds ahead of the true time.
    SetMachineClock(f64),
    Adjust(f64),
    SetDriftRate(f64),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NewClock { ahead } => write!(
                f,
                "a new clock, whose source's wall time is {ahead} s ahead"
            ),
            Self::Pass(seconds) => write!(f, "{seconds} s pass"),
            Self::SetMachineClock(ahead) => write!(
                f,
                "the source's wall clock is set to the true time {ahead:+} s"
            ),
            Self::Adjust(seconds) => write!(f, "adjust({seconds})"),
            Self::SetDriftRate(ppm) => write!(f, "set_drift_rate({ppm})"),
        }
    }
}

testbed::sides!("steered_clock_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    // These errors lie on both sides of `MAX_SLEWED_ERROR`.
    let errors = vec![
        0.0, 0.1, -0.1, 0.128, -0.128, 0.1285, -0.1285, 3.0, -3.0, 0.004, 5e6, -5e6,
    ];
    let call = prop_oneof![
        4 => select(vec![1.0, 0.0004, 0.3, 100.0, 3600.0, 1e6, 5e6]).prop_map(Call::Pass),
        4 => select(errors).prop_map(Call::Adjust),
        2 => select(vec![0.0, 100.0, -100.0, 50.0, 0.5]).prop_map(Call::SetDriftRate),
        1 => select(vec![0.0, 3600.0, -3600.0]).prop_map(Call::SetMachineClock),
        1 => select(vec![0.0, 7.0, -7.0]).prop_map(|ahead| Call::NewClock { ahead }),
    ];
    vec(call, 1..16)
}

#[test]
fn a_steered_clock_agrees_with_the_reference_and_keeps_fractions_of_a_millisecond() {
    testbed::compare_sides!("steering", 300, calls, Machine::new(0.0));
    frequent_calls_lose_no_fractions_of_a_millisecond();
}

fn frequent_calls_lose_no_fractions_of_a_millisecond() {
    let world = World::new(0.0);
    let mut clock = PhysicalClock::with_source(world.clone());
    for _ in 0..10_000 {
        clock.set_drift_rate(1_000.0);
        world.pass(0.0009);
    }

    let error = world.error_of(clock.wall_time());
    // On Windows, `SystemTime` has a resolution of 100 ns, so rounding once per call can add up to
    // 1 ms over these 10,000 calls.
    check(
        (error + 0.009).abs() < 3e-3,
        "the seconds that the clock has gained after 9 s, with a call of set_drift_rate(1000) \
         every 0.9 ms",
        &error,
        "-0.009, because the clock compensates for a source that is said to run 1,000 ppm too fast \
         (1.5)",
    );
}

#[test]
fn the_default_clocks_follow_those_of_the_machine() {
    let source = SystemSource::default();
    let start = source.monotonic();
    std::thread::sleep(Duration::from_millis(5));
    let elapsed = source.monotonic().saturating_sub(start);
    check(
        elapsed >= Duration::from_millis(4),
        "how far the monotonic time of a `SystemSource` advances during a sleep of 5 ms",
        &elapsed,
        "at least the length of the sleep (1.2)",
    );

    for clock in [PhysicalClock::new(), PhysicalClock::default()] {
        let skew = clock.calculate_skew(SystemTime::now());
        check(
            skew.as_secs() < 600,
            "the skew between a new `PhysicalClock` and the machine's clock",
            &skew,
            "almost none, because a new clock starts at the machine's wall time (1.2, 1.5)",
        );
    }
}

#[test]
fn a_small_error_is_made_up_slowly_and_never_backwards() {
    for error in [0.1, -0.1, 0.128, -0.02, 0.0004] {
        let world = World::new(error);
        let mut clock = PhysicalClock::with_source(world.clone());
        clock.adjust(-error);

        let mut last = clock.wall_time();
        let mut left = error.abs();
        for second in 1..=300 {
            world.pass(1.0);
            let now = clock.wall_time();
            let action = format!("wall_time {second} s after adjust({})", -error);
            check(
                now > last,
                &action,
                &now,
                &format!(
                    "a time later than {last:?}, the reading of a second earlier, because a \
                     gradual correction never makes time go back (1.5)"
                ),
            );

            left = (left - SLEW_RATE).max(0.0);
            let actual = world.error_of(now).abs();
            check(
                (actual - left).abs() < TOLERANCE,
                &format!("the error in seconds of {action}"),
                &actual,
                &format!("{left:.4}, because a small error is corrected at 500 ppm (1.5)"),
            );
            last = now;
        }
    }
}

#[test]
fn a_second_correction_replaces_what_is_left_of_the_first() {
    let world = World::new(0.1);
    let mut clock = PhysicalClock::with_source(world.clone());
    clock.adjust(-0.1);
    world.pass(100.0);

    // Half of the error is corrected. The rest is measured again.
    let left = world.error_of(clock.wall_time());
    clock.adjust(-left);
    world.pass(50.0);
    let actual = world.error_of(clock.wall_time());
    check(
        (actual - 0.025).abs() < TOLERANCE,
        "the error of a clock that was 0.1 s ahead, after adjust(-0.1), 100 s, an adjust() by the \
         remaining error, and 50 s more",
        &actual,
        "0.025, because a small error is corrected at 500 ppm (1.5)",
    );

    world.pass(1000.0);
    let actual = world.error_of(clock.wall_time());
    check(
        actual.abs() < TOLERANCE,
        "the error of a clock that was 0.1 s ahead, after adjust(-0.1), 100 s, an adjust() by the \
         remaining error, and 1,050 s more",
        &actual,
        "0, because a new correction replaces what is left of the old one (1.5)",
    );
}
