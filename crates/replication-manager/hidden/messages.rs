//! Compares how nodes that are not started handle incoming messages and an operator's calls.

use testbed::{Difference, Step, View};
use tokio::time::sleep;

use super::calls::{Call, Calls, NODE, OBSERVER, PEERS, PRIMARIES, Topic, calls};
use super::nodes::{ASYNCHRONOUS, ReferenceNode, Settings, Subject, SubmittedNode, World};
use super::outcomes::{Focus, perform};
use super::script::{Act, Script};
use super::{ELECTION, HEARTBEAT, SYNC};

/// The priorities of `PRIMARIES` and then `PEERS`, in another order than their ids.
const OTHER_PRIORITIES: [u32; 6] = [40, 90, 50, 80, 60, 70];
/// With this priority, the node starts as a replica that outranks half of its peers.
const MIDDLE_PRIORITY: u32 = 65;
/// With this priority, the node starts as the primary.
const HIGHEST_PRIORITY: u32 = 100;

fn settings(priority: u32) -> Settings {
    let others = PRIMARIES.into_iter().chain(PEERS);
    let others = others.zip(OTHER_PRIORITIES);
    Settings {
        id: NODE,
        nodes: others.chain([(NODE, priority), (OBSERVER, 0)]).collect(),
        voters_to_wait_for: ASYNCHRONOUS,
        heartbeat: HEARTBEAT,
        election: ELECTION,
        sync: SYNC,
        max_lag_bytes: 1 << 20,
    }
}

/// Makes the calls on both sides, and returns the first difference.
fn compare_run(calls: &[Call], priority: u32, topic: Topic) -> Result<(), Difference> {
    let settings = settings(priority);
    let answering: &[u64] = match topic {
        Topic::Elections | Topic::Failover | Topic::Primaries => &PEERS,
        // The node makes no calls in the other topics.
        _ => &[],
    };
    let reference = World::<ReferenceNode>::new(&settings, answering);
    let submission = World::<SubmittedNode>::new(&settings, answering);
    // A node may or may not send records before it is started, so none are delivered.
    reference.peers.hold_records();
    submission.peers.hold_records();

    let mut script = Script::new(reference.run(async |world| world.node.shows().await));
    let on_reference = |is_clear| Focus {
        topic,
        is_clear,
        is_reference: true,
    };
    let on_submission = |is_clear| Focus {
        topic,
        is_clear,
        is_reference: false,
    };

    // The script's first primary leads epoch 1, so the peers must know that epoch.
    let opening = Act::Announce(1);
    let mut ignored = View::default();
    perform(&reference, &opening, on_reference(true), &mut ignored);
    perform(&submission, &opening, on_submission(true), &mut ignored);

    let mut acts = vec![opening];
    let mut has_diverged = false;
    let compared = testbed::lockstep_with(calls, |call, expected, actual| {
        for act in script.plan(call, topic) {
            if has_diverged {
                return Step::Open;
            }
            acts.push(act.clone());
            let is_clear = !script.is_unclear(&act);
            let is_open = script.leaves_state_open(&act);
            let reference_time = perform(&reference, &act, on_reference(is_clear), expected);
            let submission_time = perform(&submission, &act, on_submission(is_clear), actual);

            // The submission may take longer, for example to retry a call. Keep the clocks equal.
            if submission_time > reference_time {
                if script.primary_expires_within(submission_time) {
                    return Step::Open;
                }
                reference.run(async |_| sleep(submission_time - reference_time).await);
            }
            script.now += submission_time;
            if matches!(act, Act::Ballot(_) | Act::AutoFailover | Act::Demote) {
                script.yielded = Some(script.now);
            }
            script.node = reference.run(async |world| world.node.shows().await);

            // Once the states differ, later differences could be due to another criterion.
            let shown = submission.run(async |world| world.node.shows().await);
            has_diverged = script.node != shown;
            if has_diverged && is_open {
                return Step::Open;
            }
        }
        Step::Compare
    });

    // The whole run is a single step of the outer comparison.
    compared.map_err(|difference| Difference {
        after: 1,
        message: describe_failure(&difference.message, &settings, answering, &acts),
    })
}

/// The difference, the cluster, and the steps that led to the difference.
fn describe_failure(
    difference: &str,
    settings: &Settings,
    answering: &[u64],
    acts: &[Act],
) -> String {
    let mut lines = vec![
        difference.to_owned(),
        format!("  {settings} Node {NODE} is not started."),
    ];
    if !answering.is_empty() {
        lines.push(format!("  Only the nodes {answering:?} answer it."));
    }
    let is_seen = |act: &&Act| !answering.is_empty() || !matches!(act, Act::Announce(_));
    let steps = (1..).zip(acts.iter().filter(is_seen));
    lines.extend(steps.map(|(number, act)| format!("  {number}. {act}")));
    lines.join("\n")
}

/// Checks that the submission agrees with the reference on `topic`, over random runs.
#[track_caller]
pub(super) fn agree(name: &str, topic: Topic) {
    let priorities: &[u32] = match topic {
        Topic::Elections | Topic::Primaries => &[MIDDLE_PRIORITY, HIGHEST_PRIORITY],
        _ => &[MIDDLE_PRIORITY],
    };
    // Topics that are tried with two priorities get fewer runs.
    let sequences = match topic {
        Topic::Elections => 40,
        Topic::Primaries => 60,
        Topic::Answers | Topic::Heartbeats => 100,
        Topic::Log | Topic::Votes | Topic::ForbiddenVotes | Topic::Failover => 150,
    };
    testbed::compare(
        name,
        sequences,
        move || calls(topic),
        move |runs| {
            let Calls(calls) = &runs[0];
            priorities
                .iter()
                .try_for_each(|&priority| compare_run(calls, priority, topic))
        },
    );
}
