//! Compares the submission with the reference on random calls, for one criterion at a time.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use testbed::Difference;

use super::calls::{Call, Calls, Topic, calls};
use super::lockstep::{End, Lockstep};
use super::observed::Settings;

/// How many sequences of calls are tried in each cluster.
const SEQUENCES: u32 = 80;

/// A member that starts alone, a small cluster with very long delays, and a cluster whose size
/// loses a digit with the first death.
const CLUSTERS: [Settings; 3] = [
    Settings {
        size: 1,
        probe_interval: 1_000,
        probe_timeout: 500,
        indirect_probes: 3,
        suspicion_multiplier: 5,
        fanout: 3,
        max_piggyback: 10,
        dead_retention: 30_000,
    },
    Settings {
        size: 4,
        probe_interval: 4_300_700,
        probe_timeout: 321,
        indirect_probes: 2,
        suspicion_multiplier: 3,
        fanout: 2,
        max_piggyback: 3,
        dead_retention: 1 << 33,
    },
    Settings {
        size: 10,
        probe_interval: 200,
        probe_timeout: 150,
        indirect_probes: 4,
        suspicion_multiplier: 4,
        fanout: 4,
        max_piggyback: 5,
        dead_retention: 5_000,
    },
];

/// Checks the rules of `topic` in random runs, whose seeds are derived from `name`. It also fails
/// if no run gets far enough to exercise those rules.
#[track_caller]
pub(super) fn agree(name: &str, topic: Topic) {
    agree_without(name, topic, |_| false);
}

/// Like `agree`, but skips the calls that need a later step of the lesson.
#[track_caller]
pub(super) fn agree_without(name: &str, topic: Topic, is_skipped: fn(&Call) -> bool) {
    let has_reached_topic = Arc::new(AtomicBool::new(false));
    let shared = Arc::clone(&has_reached_topic);
    testbed::compare(
        name,
        SEQUENCES,
        move || calls(topic),
        move |runs| {
            let Calls(mut calls) = runs[0].clone();
            calls.retain(|call| !is_skipped(call));
            for settings in &CLUSTERS {
                let mut lockstep = Lockstep::new(settings, topic);
                compare_run(&mut lockstep, &calls)?;
                shared.fetch_or(lockstep.has_reached_topic, Ordering::Relaxed);
            }
            Ok(())
        },
    );

    assert!(
        has_reached_topic.load(Ordering::Relaxed),
        "{}",
        testbed::never_reached(
            "this criterion could not be checked, because in every run m1's list was already \
             wrong before the first step that the criterion is about. Fix the member list first \
             (1.3, 1.7)"
        )
    );
}

fn compare_run(lockstep: &mut Lockstep, calls: &[Call]) -> Result<(), Difference> {
    let mut result = Ok(());
    // `lockstep_with` turns a panic of the submission into a `Difference`.
    let panicked = testbed::lockstep_with(&[calls], |calls, _, _| {
        result = lockstep.run(calls);
        testbed::Step::Open
    });

    let message = match (panicked, result) {
        (Err(Difference { message, .. }), _) | (_, Err(End::BrokenRule(message))) => message,
        _ => return Ok(()),
    };
    Err(Difference {
        after: 1,
        message: format!("{message}\n{}", lockstep.transcript()),
    })
}
