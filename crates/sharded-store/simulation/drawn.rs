//! Translates the faults that testbed has drawn for a failed run into the faults of a plan.

use std::collections::BTreeSet;
use std::time::Duration;

use testbed::{Cause, Failure, What};

use super::network::Sent;
use super::plan::{Fate, Fault, FaultKind, MAX_DELAY, Plan, Target};
use super::report::Failed;

/// Replaces the run's windows of random faults by the faults that the failure needs.
pub(crate) fn name_faults(failed: &mut Failed, failure: &Failure) {
    let Plan { faults, layout, .. } = &mut failed.plan;
    faults.retain(|fault| !fault.is_random());
    for fault in &failure.faults {
        let testbed::Fault::Planned(planned) = fault else {
            continue;
        };
        let kind = match &planned.kind {
            testbed::FaultKind::Crash(node) => FaultKind::Crash(*node),
            testbed::FaultKind::Pause(node) => FaultKind::Pause(*node),
            testbed::FaultKind::Partition(side) => FaultKind::Partition(side.clone()),
            testbed::FaultKind::Messages(fault) => {
                let text = fault.describe(planned.begins, planned.ends, |id| layout.name(id));
                failed.notes.push((planned.begins, text));
                continue;
            }
            _ => {
                failed.notes.push((planned.begins, planned.to_string()));
                continue;
            }
        };
        let at = planned.begins;
        let lasting = planned.ends - at;
        faults.push(Fault { at, lasting, kind });
    }
}

/// Returns the plan of the run, with one more fault for each message that testbed has lost, delayed
/// or repeated.
pub(crate) fn message_by_message(failed: &Failed, failure: &Failure) -> Plan {
    let mut plan = failed.plan.clone();
    let mut is_repeated = false;
    for event in &failure.schedule {
        let mut add = |link, at: Duration, message: &String, fate| {
            let kind = FaultKind::Message(link, Target::Text(message.clone()), fate);
            let lasting = event.at - at;
            plan.faults.push(Fault { at, lasting, kind });
        };
        match &event.what {
            What::Received {
                from,
                sent_at,
                message,
            } if is_repeated || event.at > *sent_at + MAX_DELAY => {
                let fate = if is_repeated {
                    Fate::Repeated
                } else {
                    Fate::Late
                };
                add((*from, event.node), *sent_at, message, fate);
            }
            // Unlike the partitions of a plan, those of testbed also lose the messages that are
            // under way.
            What::Lost {
                to,
                sent_at,
                cause,
                message,
            } if *cause == Cause::Planned || (*cause == Cause::Cut && event.at > *sent_at) => {
                add((event.node, *to), *sent_at, message, Fate::Lost);
            }
            _ => {}
        }
        // Testbed records this event just before it delivers a duplicate.
        is_repeated = matches!(event.what, What::Late { is_copy: true, .. });
    }
    plan.faults.extend(still_held_back(failed, failure));
    plan
}

/// Returns a delay for each message that is overdue at the end of the run, and so appears in none
/// of its steps.
fn still_held_back(failed: &Failed, failure: &Failure) -> Vec<Fault> {
    let mut seen = BTreeSet::new();
    for event in &failure.schedule {
        match event.what {
            What::Received { from, sent_at, .. } => seen.insert((sent_at, (from, event.node))),
            What::Lost { to, sent_at, .. } => seen.insert((sent_at, (event.node, to))),
            _ => continue,
        };
    }

    let mut held = failed.sent.clone();
    held.retain(|sent| sent.at + sent.delay < failed.end && !seen.contains(&(sent.at, sent.link)));
    let delay = |sent: Sent| Fault {
        at: sent.at,
        lasting: failed.end + MAX_DELAY - sent.at,
        kind: FaultKind::Message(sent.link, Target::After(sent.place), Fate::Late),
    };
    held.into_iter().map(delay).collect()
}
