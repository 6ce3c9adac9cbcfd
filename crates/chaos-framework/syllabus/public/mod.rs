//! The syllabus's scenarios, the essential rules, and the helpers that they share.

use std::time::Duration;

use crate::{DropRule, NetworkConfig, NetworkSimulator, NodeId};

pub(super) mod driver;
pub(super) mod faults;
pub(super) mod guarantees;
pub(super) mod histories;
mod probe;
#[path = "../../public/syllabus.rs"]
pub(super) mod scenarios;
mod version;

pub(super) use scenarios::{Holds, failpoint, failures, network, partition, setup};

pub(super) fn id(name: &str) -> NodeId {
    name.to_owned()
}

fn drop_everything(from: &str, to: &str) -> DropRule {
    DropRule {
        from: Some(id(from)),
        to: Some(id(to)),
        drop_rate: 1.0,
        corrupt_rate: 0.0,
    }
}

fn paused_runtime() -> tokio::runtime::Runtime {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    let runtime = builder.enable_time().start_paused(true).build();
    runtime.expect("a runtime without sockets can always be built")
}

/// Sends `count` messages at a base drop rate of 0.1. Returns the number of each lost one, and the
/// link's latency afterwards.
pub(super) async fn losses(seed: u64, count: u32) -> Vec<(u32, Duration)> {
    let config = NetworkConfig {
        base_drop_rate: 0.1,
        ..NetworkConfig::default()
    };
    let network = NetworkSimulator::new(config, Some(seed));
    let mut lost = Vec::new();
    for number in 0..count {
        if network.send(&id("a"), &id("b"), number).await.is_err() {
            lost.push((number, network.get_latency(&id("a"), &id("b")).await));
        }
    }
    lost
}
