//! Takes steps on a network.

use std::time::{Duration, Instant};

use super::steps::{Lifetime, Step};
use crate::{NetworkPartition, NetworkSimulator};

/// The duration of a partition that must not expire. `send` may wait for the sum of hundreds of
/// rules, so a history can take hours on the paused clock.
const MONTH: Duration = Duration::from_secs(30 * 24 * 3600);

pub(super) async fn take(network: &NetworkSimulator, step: &Step) {
    match step.clone() {
        Step::Partition {
            a,
            b,
            kind,
            lifetime,
        } => {
            let partition = NetworkPartition {
                group_a: a.into_iter().map(String::from).collect(),
                group_b: b.into_iter().map(String::from).collect(),
                partition_type: kind,
                duration: match lifetime {
                    Lifetime::Permanent => None,
                    Lifetime::OneMonth => Some(MONTH),
                    Lifetime::Expired => Some(Duration::from_secs(1)),
                },
                created_at: Instant::now() - Duration::from_secs(2),
            };
            network.partition(partition).await;
        }
        Step::HealAll => network.heal_all().await,
        Step::HealExpired => network.heal_expired().await,
        Step::AddLatency(rule) => network.add_latency(rule).await,
        Step::AddDropRule(rule) => network.add_drop_rule(rule).await,
        Step::Send((from, to)) => _ = network.send(&from.to_owned(), &to.to_owned(), 7).await,
    }
}

/// Takes a `step`, and returns what the caller can see of its random choices.
pub(super) async fn take_and_describe(network: &NetworkSimulator, step: &Step) -> String {
    let Step::Send((from, to)) = *step else {
        take(network, step).await;
        return String::new();
    };
    let [from, to] = [from, to].map(String::from);
    let result = network.send(&from, &to, 7).await;
    let latency = network.get_latency(&from, &to).await;
    format!("{result:?}, and then a latency of {latency:?}")
}
