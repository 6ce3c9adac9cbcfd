//! The two ways to test a system on random calls: against the reference, and against a rule.

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};

use testbed::strategy::{BoxedStrategy, Strategy};
use testbed::{BrokenRule, Step, View, block_on, check, no_progress};

use super::calls::{Call, Client, with_values};
use super::observed::Observed;
use super::oracle::Oracle;
use super::reference::CapError;
use super::submission::{Submission, new_session};
use crate::{CapClassification, CapSimulator, ConsistencyLevel};

/// Compares the submission with the reference on random calls. `show` runs once per side after each
/// call, and records the values to compare.
#[track_caller]
pub(crate) fn compare(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
    show: fn(&Observed<'_>, &mut View),
) {
    let calls = || calls().prop_map(with_values);
    testbed::compare(name, sequences, calls, move |calls| {
        let mut submission = Submission::default();
        let mut oracle = Oracle::default();
        let mut unconfirmed_writers = BTreeSet::new();

        testbed::lockstep_with(calls, |call, expected_view, actual_view| {
            submission.observe(call, |actual| {
                // The handout does not say whether a client must see its own unconfirmed write, so
                // the comparison ends at that client's next operation.
                if let Some(client) = call.client()
                    && unconfirmed_writers.contains(&client)
                {
                    return Step::Open;
                }
                if let Call::Write { client, .. } = *call
                    && actual.outcome.error() == Some(&CapError::PartitionUnavailable)
                    && client != Client::New
                {
                    unconfirmed_writers.insert(client);
                }

                // A panic of the reference must not be reported as the submission's.
                let expected = catch_unwind(AssertUnwindSafe(|| oracle.repeat(actual)));
                let Ok((outcome, replicas)) = expected else {
                    return Step::Open;
                };
                let expected = Observed {
                    outcome: &outcome,
                    replicas: &replicas,
                    ..*actual
                };

                show(&expected, expected_view);
                show(actual, actual_view);
                Step::Compare
            })
        })
    });
}

/// Makes random calls on the submission alone, and runs `find_violation` after each. `T` is the
/// model that it updates from call to call.
#[track_caller]
pub(crate) fn check_rule<T: Default + 'static>(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
    find_violation: fn(&mut T, &Observed<'_>) -> Option<BrokenRule>,
) {
    let calls = || calls().prop_map(with_values);
    testbed::compare(name, sequences, calls, move |calls| {
        let mut submission = Submission::default();
        let mut model = T::default();
        testbed::until_broken(calls, |call| {
            let violation = submission.observe(call, |step| find_violation(&mut model, step));
            violation.map_or(Ok(()), Err)
        })
    });
}

/// Checks that a connected system serves a read at `level`, and a write, after a client has
/// crashed. A system that refuses everything would satisfy most calls of [`check_rule`] trivially.
#[track_caller]
pub(crate) fn serves_again_after_a_crash(kind: CapClassification, level: ConsistencyLevel) {
    let mut system = CapSimulator::new(3, kind);
    system.network().stop_after(Some(4));
    let _ = block_on(system.write_in(&mut new_session(), "tea", "black".into()));
    system.network().stop_after(None);

    let read = block_on(system.read_in(&mut new_session(), "tea", level));
    let written = block_on(system.write_in(&mut new_session(), "tea", "green".into()));
    check(
        read.is_ok() && written.is_ok(),
        &no_progress(format!(
            "a read at {level:?} and a write, by new clients of a {kind:?} system whose three nodes \
             all answer, after another client's write has stopped after four messages"
        )),
        &(read, written),
        "`Ok` for both, because a system must serve a client that reaches enough nodes (1.5)",
    );
}
