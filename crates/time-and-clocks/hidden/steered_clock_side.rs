// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::super::ROUNDING;
use super::super::world::World;
use super::{Call, MAX_SLEWED_ERROR};
use api::PhysicalClock;

/// How much the tolerances grow with each second. They must grow, because the handout does not say
/// whether the rates of drift and correction are relative to the clock or to its source.
const TOLERANCE_PER_SECOND: f64 = 2e-8;

/// A machine with a steered clock.
pub struct Machine {
    world: Arc<World>,
    clock: PhysicalClock,
    /// The clock's reading after the previous call.
    last: SystemTime,
    /// How many seconds ago the clock was made.
    age: f64,
}

impl Machine {
    pub fn new(ahead: f64) -> Self {
        let world = World::new(ahead);
        let clock = PhysicalClock::with_source(world.clone());
        Self {
            last: clock.wall_time(),
            world,
            clock,
            age: 0.0,
        }
    }

    /// Makes the call, and returns the rule that decides the clock's next reading.
    fn perform(&mut self, call: &Call) -> &'static str {
        match call {
            Call::NewClock { ahead } => {
                *self = Self::new(*ahead);
                "A new `PhysicalClock` starts at the source's wall time. (1.5)"
            }
            Call::Pass(seconds) => {
                self.world.pass(*seconds);
                self.age += seconds;
                "A `PhysicalClock` advances by the source's monotonic time, corrected for the \
                 drift rate. If the last `adjust` was 0.128 s or less, the clock also makes up \
                 that error at 500 ppm. (1.5)"
            }
            Call::SetMachineClock(ahead) => {
                self.world.now().ahead = *ahead;
                "A `PhysicalClock` advances by the monotonic time, so setting the machine's wall \
                 clock must not change it. (1.5)"
            }
            Call::SetDriftRate(ppm) => {
                self.clock.set_drift_rate(*ppm);
                "A new drift rate applies only from now on, so `set_drift_rate` must not change \
                 the current time. (1.5)"
            }
            Call::Adjust(seconds) => {
                self.clock.adjust(*seconds);
                if seconds.abs() > MAX_SLEWED_ERROR {
                    "If the error is more than 0.128 s, `adjust` makes the clock jump by the whole \
                     error at once. (1.5)"
                } else {
                    "An error of 0.128 s or less is corrected gradually, so `adjust` must not \
                     change the time at once. (1.5)"
                }
            }
        }
    }

    fn show_skews(&self, within: f64, view: &mut View) {
        for seconds in [-5.0, 5.0] {
            let remote = self.world.in_seconds(seconds);
            let name = format!("calculate_skew() to a clock with an error of {seconds} s");
            let skew = self.clock.calculate_skew(remote).as_secs_f64();
            view.near(
                name,
                skew,
                within,
                "`calculate_skew` returns the absolute difference between `wall_time()` and the \
                 remote time. (1.5)",
            );
        }
    }

    fn show_drift_estimates(&self, view: &mut View) {
        for seconds in [0.5, 3600.0, 1e7] {
            let drift = self.clock.estimate_drift(Duration::from_secs_f64(seconds));
            let rule = "`estimate_drift` returns how much the source gains or loses in `elapsed`, \
                        without a sign. Each ppm of the drift rate adds one millionth of \
                        `elapsed`. (1.5)";
            view.near(
                format!("estimate_drift() of {seconds} s"),
                drift.as_secs_f64(),
                ROUNDING + seconds * TOLERANCE_PER_SECOND,
                rule,
            );
        }
    }
}

impl Side<Call> for Machine {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let rule = self.perform(call);
        let within = 1e-3 + self.age * TOLERANCE_PER_SECOND;
        let time = self.clock.wall_time();
        view.near(
            "wall_time() minus the true time, in seconds,",
            self.world.error_of(time),
            within,
            rule,
        );

        let may_go_back = matches!(*call, Call::Adjust(seconds) if seconds < -MAX_SLEWED_ERROR);
        let has_gone_back = time + Duration::from_secs_f64(ROUNDING) < self.last && !may_go_back;
        let rule = "Time must never go back while the clock is being corrected gradually. (1.5)";
        view.equal("whether wall_time() has gone back", has_gone_back, rule);
        self.last = time;

        self.show_skews(within, view);
        self.show_drift_estimates(view);
    }
}
