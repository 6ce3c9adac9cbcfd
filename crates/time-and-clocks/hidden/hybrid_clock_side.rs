// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::super::hybrid_calls::{Base, Call, Event, Time};
use super::super::world::{TICK, World, at};
use super::MAX_AHEAD_MS;
use api::{HybridClock, HybridTimestamp, TimeSource, TooFarAhead};

/// A machine with a hybrid clock.
pub struct Node {
    world: Arc<World>,
    clock: HybridClock,
    max_ahead_us: u64,
    /// The timestamp of the latest event.
    last: Option<Time>,
    /// The highest value so far of the wall clock plus `max_ahead`.
    limit_ms: i128,
}

fn ms_since_1970(time: SystemTime) -> i128 {
    let since = time.duration_since(SystemTime::UNIX_EPOCH);
    since.unwrap_or_default().as_millis() as i128
}

fn since_start(time: HybridTimestamp) -> Time {
    Time {
        ms: i128::from(time.wall_ms) - ms_since_1970(at(0.0)),
        counter: time.counter,
    }
}

impl Default for Node {
    fn default() -> Self {
        Self::new(MAX_AHEAD_MS * 1_000, 0.0)
    }
}

impl Node {
    fn new(max_ahead_us: u64, ahead: f64) -> Self {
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

    /// The wall clock's milliseconds since the start of the test.
    fn wall_ms(&self) -> i128 {
        ms_since_1970(TimeSource::wall(&*self.world)) - ms_since_1970(at(0.0))
    }

    fn message(&self, ms: i64, base: Base, counter: u32) -> HybridTimestamp {
        let origin = match (base, self.last) {
            (Base::LastEvent, Some(last)) => last.ms,
            _ => self.wall_ms(),
        };
        let wall_ms = (ms_since_1970(at(0.0)) + origin + i128::from(ms)).clamp(0, u64::MAX.into());
        HybridTimestamp {
            wall_ms: wall_ms as u64,
            counter,
        }
    }

    /// Makes the call. Returns the resulting event for `Now` and `Receive`, and `None` otherwise.
    pub fn perform(&mut self, call: &Call) -> Option<Event> {
        match *call {
            Call::Now => {
                let time = self.clock.now();
                return Some(self.record(None, Ok(time)));
            }
            Call::Receive { ms, base, counter } => {
                let message = self.message(ms, base, counter);
                let result = self.clock.receive(message);
                return Some(self.record(Some(since_start(message)), result));
            }
            Call::Pass(seconds) => self.world.pass(seconds),
            Call::SetMachineClock(ahead) if self.last.is_some() => self.world.now().ahead = ahead,
            // Before the first event, start over: the clock may remember when it was created.
            Call::SetMachineClock(ahead) => *self = Self::new(self.max_ahead_us, ahead),
            Call::NewClock { max_ahead_us } => *self = Self::new(max_ahead_us, 0.0),
        }
        None
    }

    fn record(
        &mut self,
        message: Option<Time>,
        result: Result<HybridTimestamp, TooFarAhead>,
    ) -> Event {
        let limit_ms = self.wall_ms() + i128::from(self.max_ahead_us / 1_000);
        self.limit_ms = self.limit_ms.max(limit_ms);
        let event = Event {
            message,
            before: self.last,
            limit_ms: self.limit_ms,
            result: result
                .map(since_start)
                .map_err(|error| since_start(error.0)),
        };
        if let Ok(time) = event.result {
            self.last = Some(time);
        }
        event
    }
}

impl Side<Call> for Node {
    fn apply(&mut self, call: &Call, view: &mut View) {
        // Another test grades the exact position of the limit.
        if let Call::Receive { ms, base, counter } = *call {
            let ahead_ms = since_start(self.message(ms, base, counter)).ms - self.wall_ms();
            if matches!(ahead_ms - i128::from(self.max_ahead_us / 1_000), 0 | 1) {
                return;
            }
        }
        let Some(event) = self.perform(call) else {
            return;
        };

        let call = event
            .message
            .map_or("now()".to_string(), |message| format!("receive{message:?}"));
        let name = format!(
            "with the wall clock at start {:+} ms and max_ahead {:?}, {call}",
            self.wall_ms(),
            Duration::from_micros(self.max_ahead_us),
        );
        let result = match event.result {
            Ok(time) => format!("{time:?}"),
            Err(time) => format!("TooFarAhead{time:?}"),
        };
        view.text(name, result, event.rule());
    }
}
