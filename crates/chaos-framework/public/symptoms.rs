//! Tries every call on every node, to see which of them a fault disturbs.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use super::rig::{NAMES, SECOND};
use crate::{ClockSimulator, NetworkSimulator, SimNode};

const WORK: Duration = Duration::from_millis(10);
/// A call that takes longer than this counts as disturbed.
const PATIENCE: Duration = Duration::from_millis(40);

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Call {
    Work,
    Run,
    Read,
    Write,
    /// Replaces a file with longer contents.
    Overwrite,
    Allocate,
    Now,
    SendTo(&'static str),
    CanCommunicateWith(&'static str),
}

pub(super) struct Finding {
    pub(super) node: &'static str,
    pub(super) call: Call,
    /// What went wrong with the call, if anything.
    pub(super) symptom: Option<String>,
}

pub(super) async fn examine(
    nodes: [SimNode; 3],
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
) -> Vec<Finding> {
    let mut tasks = Vec::new();
    for (name, node) in NAMES.into_iter().zip(nodes) {
        let mut calls = vec![
            Call::Work,
            Call::Run,
            Call::Read,
            Call::Write,
            Call::Overwrite,
            Call::Allocate,
            Call::Now,
        ];
        for peer in NAMES.into_iter().filter(|peer| *peer != name) {
            calls.extend([Call::SendTo(peer), Call::CanCommunicateWith(peer)]);
        }
        for call in calls {
            let node = node.clone();
            let network = Arc::clone(&network);
            let clock = Arc::clone(&clock);
            tasks.push(tokio::spawn(async move {
                let symptom = tokio::select! {
                    biased;
                    symptom = try_call(call, &node, &network, &clock) => symptom,
                    () = clock.sleep(PATIENCE) => Some(format!("took more than {PATIENCE:?}")),
                };
                Finding {
                    node: name,
                    call,
                    symptom,
                }
            }));
        }
    }

    let mut findings = Vec::new();
    for task in tasks {
        findings.push(task.await.expect("the call should not panic"));
    }
    findings
}

async fn try_call(
    call: Call,
    node: &SimNode,
    network: &NetworkSimulator,
    clock: &ClockSimulator,
) -> Option<String> {
    let now = clock.now().await;
    match call {
        Call::Work => failure(node.work(WORK).await),
        Call::Run => failure(node.run(async {}).await),
        Call::Read => failure(node.read("log").await),
        // A new file needs more room on the disk.
        Call::Write => failure(node.write(&format!("log {now:?}"), b"x").await),
        Call::Overwrite => {
            // The length grows with the time, so each probe needs more room.
            let length = 1 + (now - ClockSimulator::START).as_millis() as usize;
            failure(node.write("log", &vec![0; length]).await)
        }
        Call::Allocate => failure(node.allocate(1)),
        Call::Now => {
            let skew = node.now().await.abs_diff(now);
            (skew > SECOND).then(|| format!("was off by {skew:?}"))
        }
        Call::SendTo(peer) => failure(network.send(node.id(), &peer.to_owned(), ()).await),
        Call::CanCommunicateWith(peer) => {
            let is_cut = !network.can_communicate(node.id(), &peer.to_owned()).await;
            is_cut.then(|| "returned false".to_owned())
        }
    }
}

fn failure<T>(result: Result<T, impl Debug>) -> Option<String> {
    result.err().map(|error| format!("failed with {error:?}"))
}
