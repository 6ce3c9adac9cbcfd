//! Makes every call on every node, to see which of them a fault disturbs.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Notify;

use super::{id, if_implemented, ms};
use crate::{ClockSimulator, NetworkSimulator, ProcessState, SimNode};

const MESSAGE_BYTES: u64 = 9;
/// A call that takes longer than this counts as disturbed.
const PATIENCE: Duration = Duration::from_millis(40);

#[derive(Debug, Clone, Copy)]
pub enum Call {
    State,
    Work,
    Run,
    Host,
    Read,
    WriteNewFile,
    WriteLongerFile,
    Allocate,
    Now,
    SendTo(&'static str),
    SendSizedTo(&'static str),
    CanCommunicateWith(&'static str),
}

impl Call {
    fn all_on(node: &str, names: [&'static str; 3]) -> Vec<Self> {
        let mut calls = vec![
            Self::State,
            Self::Work,
            Self::Run,
            Self::Host,
            Self::Read,
            Self::WriteNewFile,
            Self::WriteLongerFile,
            Self::Allocate,
            Self::Now,
        ];
        for peer in names.into_iter().filter(|peer| *peer != node) {
            calls.extend([
                Self::SendTo(peer),
                Self::SendSizedTo(peer),
                Self::CanCommunicateWith(peer),
            ]);
        }
        calls
    }
}

pub struct Finding {
    pub node: &'static str,
    pub call: Call,
    /// What went wrong with the call, if anything.
    pub symptom: Option<String>,
}

pub struct Cluster {
    pub names: [&'static str; 3],
    /// The nodes, in the order of `names`.
    pub nodes: Vec<SimNode>,
    pub network: Arc<NetworkSimulator>,
    pub clock: Arc<ClockSimulator>,
}

impl Cluster {
    /// Begins all calls at once, and returns after one second.
    pub async fn examine(self: Arc<Self>) -> Vec<Finding> {
        let mut tasks = Vec::new();
        for (index, node) in self.names.into_iter().enumerate() {
            for call in Call::all_on(node, self.names) {
                let cluster = Arc::clone(&self);
                tasks.push(tokio::spawn(async move {
                    let symptom = cluster.symptom(&cluster.nodes[index], call);
                    let symptom = match call {
                        Call::SendSizedTo(_) | Call::CanCommunicateWith(_) => {
                            if_implemented(symptom).await?
                        }
                        _ => symptom.await,
                    };
                    Some(Finding {
                        node,
                        call,
                        symptom,
                    })
                }));
            }
        }
        self.clock.sleep(ms(1_000)).await;

        let mut findings = Vec::new();
        for task in tasks {
            findings.extend(task.await.expect("no call on a node should panic"));
        }
        findings
    }

    async fn symptom(&self, node: &SimNode, call: Call) -> Option<String> {
        tokio::select! {
            biased;
            symptom = self.try_call(node, call) => symptom,
            () = self.clock.sleep(PATIENCE) => Some(format!("takes more than {PATIENCE:?}")),
        }
    }

    async fn try_call(&self, node: &SimNode, call: Call) -> Option<String> {
        let network = &self.network;
        let now = self.clock.now().await;
        match call {
            Call::State => {
                let state = node.state();
                (state != ProcessState::Running).then(|| format!("returns {state:?}"))
            }
            Call::Work => failure(node.work(ms(30)).await),
            Call::Run => failure(node.run(async {}).await),
            Call::Host => {
                wait_for_hosted_process(node).await;
                None
            }
            Call::Read => failure(node.read("log").await),
            Call::WriteNewFile => failure(node.write(&format!("{now:?}"), b"x").await),
            Call::WriteLongerFile => {
                // The length grows with the time, so each examination needs more room.
                let length = 1 + now.abs_diff(ClockSimulator::START).as_millis() as usize / 100;
                failure(node.write("log", &vec![0; length]).await)
            }
            Call::Allocate => failure(node.allocate(1).map(|()| node.free(1))),
            Call::Now => {
                let skew = node.now().await.abs_diff(now);
                (skew > ms(1_000)).then(|| format!("is off by {skew:?}"))
            }
            Call::SendTo(peer) => failure(network.send(node.id(), &id(peer), 1).await),
            Call::SendSizedTo(peer) => failure(
                network
                    .send_sized(node.id(), &id(peer), 1, MESSAGE_BYTES)
                    .await,
            ),
            Call::CanCommunicateWith(peer) => {
                let is_cut = !network.can_communicate(node.id(), &id(peer)).await;
                is_cut.then(|| "returns false".to_string())
            }
        }
    }
}

async fn wait_for_hosted_process(node: &SimNode) {
    let started = Arc::new(Notify::new());
    let signal = Arc::clone(&started);
    node.host(move || {
        let signal = Arc::clone(&signal);
        async move { signal.notify_one() }
    });
    started.notified().await;
}

fn failure<T>(result: Result<T, impl std::fmt::Debug>) -> Option<String> {
    result.err().map(|error| format!("fails with {error:?}"))
}
