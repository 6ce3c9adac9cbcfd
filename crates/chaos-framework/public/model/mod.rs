//! What the public tests share with the hidden tests of the essential rules.
//!
//! `faults` predicts which of the calls in `symptoms` a fault disturbs. `sources` lists everything
//! that is random in a run, and `moments` every point at which an invariant may break.

pub mod faults;
pub mod moments;
pub mod sources;
pub mod symptoms;

use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::pin;
use std::task::Poll;
use std::time::Duration;

use crate::{
    DropRule, FaultSpec, FaultTarget, FaultType, LatencyConfig, LatencyRule, NetworkConfig,
};

fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

pub fn id(node: &str) -> String {
    node.to_string()
}

/// A network that delivers every message after exactly 1 ms.
pub fn quiet_network() -> NetworkConfig {
    NetworkConfig {
        base_latency: ms(1),
        jitter: Duration::ZERO,
        base_drop_rate: 0.0,
        bandwidth: None,
    }
}

pub fn latency_rule(from: Option<&str>, to: Option<&str>, latency: LatencyConfig) -> LatencyRule {
    LatencyRule {
        from: from.map(id),
        to: to.map(id),
        latency,
        probability: 1.0,
    }
}

pub fn drop_rule(from: Option<&str>, drop_rate: f64, corrupt_rate: f64) -> DropRule {
    DropRule {
        from: from.map(id),
        to: None,
        drop_rate,
        corrupt_rate,
    }
}

/// Returns `None` if `call` panics. The tests use this for the functions that may still
/// be `todo!()` in a passing solution. `call` must contain no assertion.
pub async fn if_implemented<T>(call: impl Future<Output = T>) -> Option<T> {
    let mut call = pin!(call);
    poll_fn(|cx| {
        let polled = catch_unwind(AssertUnwindSafe(|| call.as_mut().poll(cx)));
        polled.map_or(Poll::Ready(None), |poll| poll.map(Some))
    })
    .await
}

/// A fault that always happens, and lasts until it is removed.
pub fn fault(name: &str, fault_type: FaultType, target: FaultTarget) -> FaultSpec {
    FaultSpec {
        id: name.to_string(),
        fault_type,
        target,
        duration: None,
        probability: 1.0,
    }
}

pub fn lasting(fault: FaultSpec, millis: u64) -> FaultSpec {
    FaultSpec {
        duration: Some(ms(millis)),
        ..fault
    }
}

pub fn on(node: &str) -> FaultTarget {
    FaultTarget::Node(node.to_string())
}
