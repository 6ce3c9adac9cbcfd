// The released version of `hybrid_clock_side.rs`, for overlays that include it under this name.

// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::super::world::{TICK, World, at};
use super::{Call, Event, Than, Time};
use api::{HybridClock, HybridTimestamp, TimeSource};

/// A machine with a hybrid clock.
pub struct Node {
    world: Arc<World>,
    clock: HybridClock,
    max_ahead_us: u64,
    last: Option<Time>,
    limit_ms: i128,
}

fn ms_since_1970(time: SystemTime) -> i128 {
    let since = time.duration_since(SystemTime::UNIX_EPOCH);
    since.unwrap_or_default().as_millis() as i128
}

fn shown(time: HybridTimestamp) -> Time {
    Time {
        ms: i128::from(time.wall_ms) - ms_since_1970(at(0.0)),
        counter: time.counter,
    }
}

impl Node {
    pub fn new(max_ahead_us: u64, ahead: f64) -> Self {
        let world = World::new(ahead);
        let clock = HybridClock::new(world.clone(), Duration::from_micros(max_ahead_us));
        // A new clock may or may not remember when it was created. Let some time pass, so that this
        // cannot affect the first event.
        world.pass(TICK);
        Self {
            world,
            clock,
            max_ahead_us,
            last: None,
            limit_ms: i128::MIN,
        }
    }

    fn wall_ms(&self) -> i128 {
        ms_since_1970(TimeSource::wall(&*self.world))
    }

    fn message(&self, ms: i64, than: Than, counter: u32) -> HybridTimestamp {
        let origin = match (than, self.last) {
            (Than::LastEvent, Some(last)) => last.ms + ms_since_1970(at(0.0)),
            _ => self.wall_ms(),
        };
        let wall_ms = (origin + i128::from(ms)).clamp(0, u64::MAX.into());
        HybridTimestamp {
            wall_ms: wall_ms as u64,
            counter,
        }
    }

    /// Makes the call. Returns the resulting event for `Now` and `Receive`, and `None` otherwise.
    pub fn event(&mut self, call: &Call) -> Option<Event> {
        let (message, result) = match *call {
            Call::Now => (None, Ok(self.clock.now())),
            Call::Receive { ms, than, counter } => {
                let message = self.message(ms, than, counter);
                (Some(shown(message)), self.clock.receive(message))
            }
            Call::Pass(seconds) => {
                self.world.pass(seconds);
                return None;
            }
            Call::SetMachineClock(ahead) if self.last.is_some() => {
                self.world.now().ahead = ahead;
                return None;
            }
            Call::SetMachineClock(ahead) => {
                *self = Self::new(self.max_ahead_us, ahead);
                return None;
            }
            Call::NewClock { max_ahead_us } => {
                *self = Self::new(max_ahead_us, 0.0);
                return None;
            }
        };
        let limit_ms =
            self.wall_ms() - ms_since_1970(at(0.0)) + i128::from(self.max_ahead_us / 1_000);
        self.limit_ms = self.limit_ms.max(limit_ms);
        let event = Event {
            message,
            before: self.last,
            limit_ms: self.limit_ms,
            result: result.map(shown).map_err(|error| shown(error.0)),
        };
        self.last = event.result.ok().or(self.last);
        Some(event)
    }
}

impl Side<Call> for Node {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let Some(event) = self.event(call) else {
            return;
        };
        let call = event
            .message
            .map_or("now()".to_string(), |message| format!("receive{message:?}"));
        let name = format!(
            "with the wall clock at start {:+} ms and max_ahead {:?}, {call}",
            self.wall_ms() - ms_since_1970(at(0.0)),
            Duration::from_micros(self.max_ahead_us),
        );
        let shown = match event.result {
            Ok(time) => format!("{time:?}"),
            Err(time) => format!("TooFarAhead{time:?}"),
        };
        view.text(name, shown, event.rule());
    }
}
