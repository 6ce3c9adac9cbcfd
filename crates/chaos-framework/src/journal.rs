//! Records the events of one run in its report and in the log of all runs, and sends them to
//! subscribers.

use std::sync::Mutex;
use std::time::Duration;

use crate::sync::lock;
use crate::world::World;
use crate::{ChaosEvent, ChaosEventType};

pub(crate) struct Journal<'a> {
    world: &'a World,
    /// When the run began.
    start: Duration,
    events: Mutex<Vec<ChaosEvent>>,
}

impl<'a> Journal<'a> {
    pub(crate) fn new(world: &'a World) -> Self {
        Journal {
            world,
            start: world.clock.current(),
            events: Mutex::default(),
        }
    }

    /// The simulated time since the run began.
    pub(crate) fn elapsed(&self) -> Duration {
        self.world.clock.current().saturating_sub(self.start)
    }

    pub(crate) fn log(&self, event_type: ChaosEventType, details: &str) {
        if !self.world.config.enable_tracing {
            return;
        }
        let event = ChaosEvent {
            timestamp: self.elapsed(),
            event_type,
            details: details.to_string(),
        };
        lock(&self.events).push(event.clone());
        lock(&self.world.log).push(event.clone());
        // Sending fails only if there is no subscriber.
        let _ = self.world.subscribers.send(event);
    }

    /// Moves the events out, for the report.
    pub(crate) fn take_events(&self) -> Vec<ChaosEvent> {
        std::mem::take(&mut *lock(&self.events))
    }
}
