//! The tests that come with the exercise: the scenarios of the lesson, and the essential rules.
//!
//! `guarantees` checks those rules with the random runs in `model`.

// generated: modules
mod backlog;
mod delivery;
mod groups;
mod guarantees;
mod syllabus;
mod topics;
// end generated

mod model;

use std::panic::{self, AssertUnwindSafe};
use std::sync::Arc;
use std::time::Duration;

use crate::{BrokerConfig, ManualClock, MessageBroker, Offset};
use model::client::{id, topic};
use model::trace::Trace;
use syllabus::{at, broker, create, join, make_message, poll, publish};

/// Fails if `test` returns an error, panics, or stops adding to its trace.
#[track_caller]
fn watch(test: impl FnOnce(&Trace) -> Result<(), String> + Send + 'static) {
    let trace = Trace::default();
    let shared = trace.clone();
    let steps = || format!("\n{}", trace.text());
    let scenario = move || panic::catch_unwind(AssertUnwindSafe(|| test(&shared)));
    match test_kit::watch_steps(Duration::from_secs(8), steps, scenario) {
        Ok(Ok(())) => {}
        Ok(Err(failure)) => panic!("{failure}"),
        Err(cause) => {
            eprintln!("{}", trace.text());
            panic::resume_unwind(cause);
        }
    }
}

/// A broker with the topic t, and the clock that it reads.
fn broker_with_clock(config: BrokerConfig, partitions: u32) -> (MessageBroker, Arc<ManualClock>) {
    let clock = Arc::new(ManualClock::new());
    let mut broker = MessageBroker::with_clock(config, clock.clone());
    create(&mut broker, "t", partitions);
    (broker, clock)
}

/// The offsets that a poll delivers.
fn offsets(broker: &mut MessageBroker, consumer: &str) -> Vec<Offset> {
    let polled = poll(broker, consumer, 10);
    polled.iter().map(|message| message.offset).collect()
}
