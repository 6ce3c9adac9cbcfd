// Included once for each side of the comparison, which is `api` there.

use std::sync::Arc;
use std::time::Duration;

use testbed::{Side, View};
use tokio::time::Instant;

use super::super::PausedTime;
use super::{Call, Latency};
use api::{DropRule, LatencyConfig, LatencyRule, NetworkConfig, NetworkError, NetworkSimulator};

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
                let latency = match *latency {
                    Latency::Fixed { ms } => LatencyConfig::Fixed(Duration::from_millis(ms)),
                    Latency::UniformFromTo { ms } => LatencyConfig::Uniform {
                        min: Duration::from_millis(ms),
                        max: Duration::from_millis(ms),
                    },
                    Latency::NormalWithoutDeviation { ms } => LatencyConfig::Normal {
                        mean: Duration::from_millis(ms),
                        std_dev: Duration::ZERO,
                    },
                };
                let rule = LatencyRule {
                    from: node(*from),
                    to: node(*to),
                    latency,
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
                    let ends = ((*from).to_owned(), (*to).to_owned());
                    let latency = self.network.get_latency(&ends.0, &ends.1);
                    let latency = self.runtime.run(latency).as_secs_f64() * 1_000.0;
                    let rule = "A link's latency is the base latency plus the latencies of all rules that match the link. (1.6)";
                    view.near(
                        format!("get_latency from {from} to {to} in ms"),
                        latency,
                        2.0,
                        rule,
                    );
                }
                self.send(links, *messages, *bytes, view);
            }
        }
    }
}

impl Network {
    fn send(&self, links: &[(&str, &str)], messages: usize, bytes: u64, view: &mut View) {
        let sent: Vec<_> = links
            .iter()
            .flat_map(|link| vec![*link; messages])
            .collect();
        let tasks = sent.iter().map(|(from, to)| {
            let (network, from, to) = (
                Arc::clone(&self.network),
                (*from).to_owned(),
                (*to).to_owned(),
            );
            self.runtime.spawn(async move {
                let start = Instant::now();
                let result = network.send_sized(&from, &to, 7_u8, bytes).await;
                (result, start.elapsed().as_secs_f64() * 1_000.0)
            })
        });
        let tasks: Vec<_> = tasks.collect();
        let mut arrivals = Vec::new();
        for ((from, to), task) in sent.into_iter().zip(tasks) {
            let (result, ms) = self.runtime.run(task).expect("`send` should not panic");
            arrivals.push((from, to, result, ms));
        }
        // Which of several messages that are sent at once goes first is open.
        arrivals.sort_by(|one, other| {
            (one.0, one.1, one.3)
                .partial_cmp(&(other.0, other.1, other.3))
                .expect("times are numbers")
        });
        for (number, (from, to, result, ms)) in arrivals.into_iter().enumerate() {
            let name = format!("message {} from {from} to {to}", number % messages + 1);
            let text = match &result {
                Ok(7) => "arrived",
                Ok(_) => "changed",
                Err(NetworkError::Dropped) => "Dropped",
                Err(NetworkError::Corrupted) => "Corrupted",
                Err(_) => "another error",
            };
            let rule = "A drop or corrupt rate of 1 affects every message on the links that its rule matches, and no \
                 other message. (1.6)";
            view.text(format!("result of {name}"), text.to_owned(), rule);
            if result.is_ok() {
                let rule = "A link transmits one message at a time, and each transmission takes the message's \
                            size divided by the bandwidth. The link's latency is added after that. (1.6)";
                view.near(format!("duration of {name} in ms"), ms, 5.0, rule);
            }
        }
    }
}
