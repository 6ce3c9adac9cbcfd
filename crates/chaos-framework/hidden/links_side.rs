// Makes the calls of `link_calls.rs`. This file is included twice, with `api` as the reference and
// as the submission.

use std::sync::Arc;
use std::time::Duration;

use testbed::{Side, View};
use tokio::time::Instant;

use super::super::PausedTime;
use super::{Call, Latency};
use api::{DropRule, LatencyConfig, LatencyRule, NetworkConfig, NetworkError, NetworkSimulator};

const PAYLOAD: u8 = 7;
const LATENCY_TOLERANCE_MS: f64 = 2.0;
/// A message may wait for four transmissions and its latency, and each timer may be 1 ms late.
const DELIVERY_TOLERANCE_MS: f64 = 5.0;

/// A network in a runtime whose time is paused.
pub struct Network {
    runtime: PausedTime,
    network: Arc<NetworkSimulator>,
}

impl Default for Network {
    fn default() -> Self {
        let runtime = PausedTime::new();
        let network = runtime.run(async { network(0, None) });
        Self { runtime, network }
    }
}

fn network(base_latency_ms: u64, bandwidth: Option<u64>) -> Arc<NetworkSimulator> {
    let config = NetworkConfig {
        base_latency: Duration::from_millis(base_latency_ms),
        jitter: Duration::ZERO,
        base_drop_rate: 0.0,
        bandwidth,
    };
    Arc::new(NetworkSimulator::new(config, Some(42)))
}

fn node(name: Option<&str>) -> Option<String> {
    name.map(str::to_owned)
}

fn api_latency(latency: Latency) -> LatencyConfig {
    match latency {
        Latency::Fixed { ms } => LatencyConfig::Fixed(Duration::from_millis(ms)),
        Latency::UniformFromTo { ms } => LatencyConfig::Uniform {
            min: Duration::from_millis(ms),
            max: Duration::from_millis(ms),
        },
        Latency::NormalWithoutDeviation { ms } => LatencyConfig::Normal {
            mean: Duration::from_millis(ms),
            std_dev: Duration::ZERO,
        },
    }
}

impl Side<Call> for Network {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Configure {
                base_latency_ms,
                bandwidth,
            } => {
                let made = async { network(*base_latency_ms, *bandwidth) };
                self.network = self.runtime.run(made);
            }
            Call::AddLatency {
                from,
                to,
                latency,
                probability,
            } => {
                let rule = LatencyRule {
                    from: node(*from),
                    to: node(*to),
                    latency: api_latency(*latency),
                    probability: *probability,
                };
                self.runtime.run(self.network.add_latency(rule));
            }
            Call::AddDropRule {
                from,
                to,
                drop_rate,
                corrupt_rate,
            } => {
                let rule = DropRule {
                    from: node(*from),
                    to: node(*to),
                    drop_rate: *drop_rate,
                    corrupt_rate: *corrupt_rate,
                };
                self.runtime.run(self.network.add_drop_rule(rule));
            }
            Call::Send {
                links,
                messages,
                bytes,
            } => {
                for (from, to) in links {
                    self.show_latency(from, to, view);
                }
                for (index, delivery) in self.send(links, *messages, *bytes).iter().enumerate() {
                    delivery.show(index % messages + 1, view);
                }
            }
        }
    }
}

impl Network {
    fn show_latency(&self, from: &str, to: &str, view: &mut View) {
        let latency = self
            .runtime
            .run(self.network.get_latency(&from.to_owned(), &to.to_owned()));
        view.near(
            format!("get_latency from {from} to {to} in ms"),
            latency.as_secs_f64() * 1_000.0,
            LATENCY_TOLERANCE_MS,
            "A link's latency is the base latency plus the latencies of all rules that match the \
             link. (1.6)",
        );
    }

    /// Sends `messages` messages on each link, all at once, and waits for their results.
    fn send(
        &self,
        links: &[(&'static str, &'static str)],
        messages: usize,
        bytes: u64,
    ) -> Vec<Delivery> {
        let mut tasks = Vec::new();
        for &(from, to) in links {
            for _ in 0..messages {
                let network = Arc::clone(&self.network);
                tasks.push(self.runtime.spawn(async move {
                    let start = Instant::now();
                    let result = network
                        .send_sized(&from.to_owned(), &to.to_owned(), PAYLOAD, bytes)
                        .await;
                    Delivery {
                        from,
                        to,
                        result,
                        took: start.elapsed(),
                    }
                }));
            }
        }

        let mut deliveries: Vec<_> = tasks
            .into_iter()
            .map(|task| self.runtime.run(task).expect("`send` should not panic"))
            .collect();
        // Messages that are sent at once may be transmitted in any order.
        deliveries.sort_by_key(|delivery| (delivery.from, delivery.to, delivery.took));
        deliveries
    }
}

/// What happened to one message.
struct Delivery {
    from: &'static str,
    to: &'static str,
    result: Result<u8, NetworkError>,
    took: Duration,
}

impl Delivery {
    fn show(&self, number: usize, view: &mut View) {
        let name = format!("message {number} from {} to {}", self.from, self.to);
        let text = match self.result {
            Ok(PAYLOAD) => "arrived",
            Ok(_) => "changed",
            Err(NetworkError::Dropped) => "Dropped",
            Err(NetworkError::Corrupted) => "Corrupted",
            Err(_) => "another error",
        };
        view.text(
            format!("result of {name}"),
            text.to_owned(),
            "A drop or corrupt rate of 1 affects every message on the links that its rule \
             matches, and no other message. (1.6)",
        );
        if self.result.is_ok() {
            view.near(
                format!("duration of {name} in ms"),
                self.took.as_secs_f64() * 1_000.0,
                DELIVERY_TOLERANCE_MS,
                "A link transmits one message at a time, and each transmission takes the \
                 message's size divided by the bandwidth. The link's latency is added after that. \
                 (1.6)",
            );
        }
    }
}
