//! Checks the essential rules of transactions, watches and leases on random calls.
//!
//! The expected results follow from the submission's own reads before and after each call, and not
//! from the reference. A mistake in counting revisions or in an option therefore breaks no
//! essential rule.

use std::collections::BTreeSet;

use testbed::Difference;
use testbed::strategy::BoxedStrategy;

use super::calls::{Call, Op};
use super::lease_invariant::LeaseModel;
use super::sides::Topic;
use super::sides::submission_side::{Caller, Registry};
use super::snapshots::{Outcome, Snapshot, Step};
use super::watch_invariant::WatcherModel;
use super::{service, txn_invariant};

/// Checks the essential rule of `topic`.
#[track_caller]
pub(crate) fn check_invariant(topic: Topic, calls: fn() -> BoxedStrategy<Vec<Call>>) {
    testbed::compare("invariants", 250, calls, move |calls| {
        testbed::unless_it_panics(calls, |begin_call| {
            let mut side = Registry::new(topic);
            side.runtime
                .block_on(run(topic, &mut side.caller, calls, begin_call))
        })
    });
}

async fn run(
    topic: Topic,
    caller: &mut Caller,
    calls: &[Call],
    begin_call: &dyn Fn(usize),
) -> Result<(), Difference> {
    let mut snapshots = vec![Snapshot::default()];
    let mut known_keys = BTreeSet::new();
    let mut leases = LeaseModel::default();
    let mut watchers = Vec::new();

    for (number, call) in (1..).zip(calls) {
        begin_call(number);
        for operation in call.operations() {
            if let Op::Put { key, .. } = *operation {
                known_keys.insert(key.to_owned());
            }
        }
        let outcome = perform(caller, call).await;
        snapshots.push(Snapshot::take(&caller.registry, &known_keys).await);

        let step = Step {
            call,
            outcome,
            before: &snapshots[number - 1],
            after: &snapshots[number],
        };
        let failure = |message| Difference {
            after: number,
            message,
        };
        match topic {
            Topic::Transactions => txn_invariant::check(step).map_err(failure)?,
            Topic::Leases => {
                // No `put` names the keys of services, but they have leases too.
                known_keys.extend(step.after.keys.keys().cloned());
                leases
                    .update_and_check(caller, step)
                    .await
                    .map_err(failure)?;
            }
            _ => watchers.extend(WatcherModel::started_by(step)),
        }
    }

    // The watchers read only now, so their responses have had to survive all later calls.
    for (watcher, handle) in watchers.iter().zip(&mut caller.watches) {
        let result = watcher.check(handle, &snapshots).await;
        result.map_err(|message| Difference {
            after: calls.len(),
            message,
        })?;
    }
    Ok(())
}

async fn perform(caller: &mut Caller, call: &Call) -> Outcome {
    let result = match call {
        Call::Register { has_new_name } => {
            let mut service = service("1", Vec::new());
            if *has_new_name {
                service.name += &caller.leases.len().to_string();
            }
            let lease = caller.registry.register_service(service).await;
            if let Ok(lease) = lease {
                caller.leases.push(lease);
            }
            lease.map(drop)
        }
        Call::Deregister => caller.registry.deregister_service("1", "a").await,
        Call::Txn {
            compare,
            success,
            failure,
        } => {
            return match caller.transact(compare, success, failure).await {
                Ok(Some(response)) if response.succeeded => Outcome::Succeeded,
                Ok(Some(_)) => Outcome::ComparisonFailed,
                Ok(None) | Err(_) => Outcome::Refused,
            };
        }
        _ => caller.call(call).await.map(drop),
    };
    match result {
        Ok(()) => Outcome::Succeeded,
        Err(_) => Outcome::Refused,
    }
}
