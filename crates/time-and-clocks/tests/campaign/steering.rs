//! A steered clock is corrected at random. Apart from its drift rate and its steps, it must follow
//! the monotonic clock to within 500 ppm, and it must complete the last correction.

use testbed::campaign::Injector;
use testbed::{Random, ms};
use time_and_clocks::PhysicalClock;

use crate::machine::{Machine, ROUNDING};

/// The largest error that a clock corrects gradually.
const MAX_SLEWED_MS: usize = 128;

/// The seconds that the steered clock and the monotonic clock show at the same moment.
struct Reading {
    steered: f64,
    monotonic: f64,
}

fn read(clock: &PhysicalClock, machine: &Machine) -> Reading {
    // Read the steered clock first, because that may pause the process.
    let steered = machine.seconds_at(clock.wall_time());
    Reading {
        steered,
        monotonic: machine.clocks().monotonic,
    }
}

/// Makes a random correction, and returns the seconds by which the clock should have jumped.
fn adjust(clock: &mut PhysicalClock, random: &mut Random) -> f64 {
    let small = random.below(MAX_SLEWED_MS + 1);
    let large = MAX_SLEWED_MS + 1 + random.below(5_000);
    let error_ms = random.pick(&[MAX_SLEWED_MS, small, large]);
    let seconds = random.pick(&[1.0, -1.0]) * error_ms as f64 / 1e3;
    clock.adjust(seconds);
    if error_ms > MAX_SLEWED_MS {
        seconds
    } else {
        0.0
    }
}

pub fn scenario(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let machine = Machine::new(faults);
    let mut clock = PhysicalClock::with_source(machine.clone());
    machine.clocks().may_pause = true;

    let mut last = read(&clock, &machine);
    let mut rate = 1.0;
    for _ in 0..10 {
        machine.allow_jump();
        let old_rate = rate;
        let mut jump = 0.0;
        if random.below(3) == 0 {
            let ppm = random.below(401) as f64 - 200.0;
            clock.set_drift_rate(ppm);
            rate = 1.0 - ppm / 1e6;
        } else {
            jump = adjust(&mut clock, &mut random);
        }
        let changed_at = machine.clocks().monotonic;
        machine.pass(ms(random.pick(&[0, 1, 1_000, 300_000])));

        let now = read(&clock, &machine);
        let elapsed =
            (changed_at - last.monotonic) * old_rate + (now.monotonic - changed_at) * rate;
        let advance = now.steered - last.steered - jump;
        if (advance - elapsed).abs() > elapsed * 500e-6 + ROUNDING {
            return Err(format!(
                "apart from a jump of {jump} s, the clock has advanced by {advance} s in {elapsed} \
                 s, expected the same to within 500 ppm (1.5)"
            ));
        }
        last = now;
    }

    faults.stop();
    clock.adjust(-0.1);
    machine.pass(ms(300_000));
    let now = read(&clock, &machine);
    let corrected = (now.steered - last.steered) - (now.monotonic - last.monotonic) * rate;
    if (corrected + 0.1).abs() > ROUNDING {
        return Err(format!(
            "adjust(-0.1) has moved the clock by {corrected} s in 300 s (1.5)"
        ));
    }
    Ok(())
}
