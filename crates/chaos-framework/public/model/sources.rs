//! Every source of chance in a run, and what its choices can change.

use std::sync::Arc;
use std::time::Duration;

use super::{drop_rule, fault, id, if_implemented, latency_rule, ms, on, quiet_network};
use crate::{
    ClockSimulator, DropRule, Failpoint, FailpointAction, FailpointCondition, FailpointRegistry,
    FaultSpec, FaultTarget, FaultType, LatencyConfig, LatencyRule, NetworkConfig, NetworkSimulator,
    ProcessState, ScenarioBuilder, SimNode,
};

pub const ROUNDS: u32 = 20;

/// The only thing in a run that is random.
#[derive(Debug, Clone)]
pub enum Source {
    Network(NetworkConfig),
    Losses(DropRule),
    Delays(LatencyRule),
    FailpointAction,
    FailpointCondition,
    Fault(FaultSpec),
}

pub fn sources() -> Vec<Source> {
    let losses = |drop_rate, corrupt_rate| Source::Losses(drop_rule(None, drop_rate, corrupt_rate));
    let delays = |latency, probability| {
        Source::Delays(LatencyRule {
            probability,
            ..latency_rule(None, None, latency)
        })
    };
    let mean = ms(100);
    let exponential = || LatencyConfig::Exponential { mean };
    let crash = |target| fault("f", FaultType::ProcessCrash, target);
    vec![
        Source::Network(NetworkConfig {
            base_latency: mean,
            jitter: ms(50),
            ..quiet_network()
        }),
        Source::Network(NetworkConfig {
            base_drop_rate: 0.5,
            ..quiet_network()
        }),
        losses(0.5, 0.0),
        losses(0.0, 0.5),
        delays(LatencyConfig::Fixed(mean), 0.5),
        delays(
            LatencyConfig::Uniform {
                min: ms(0),
                max: mean,
            },
            1.0,
        ),
        delays(
            LatencyConfig::Normal {
                mean,
                std_dev: ms(25),
            },
            1.0,
        ),
        delays(exponential(), 1.0),
        Source::FailpointAction,
        Source::FailpointCondition,
        Source::Fault(fault("f", FaultType::NetworkDrop(0.5), on("a"))),
        Source::Fault(fault(
            "f",
            FaultType::NetworkLatency(exponential()),
            on("a"),
        )),
        Source::Fault(FaultSpec {
            probability: 0.5,
            ..crash(on("c"))
        }),
        Source::Fault(crash(FaultTarget::Random { count: 1 })),
    ]
}

impl Source {
    pub fn network(&self) -> NetworkConfig {
        match self {
            Source::Network(config) => config.clone(),
            _ => quiet_network(),
        }
    }

    /// Adds this source's rule, if it has one, and the failpoint p.
    pub async fn add_to(&self, network: &NetworkSimulator, failpoints: &FailpointRegistry) {
        let mut failpoint = Failpoint {
            name: id("p"),
            action: FailpointAction::Return("error".to_owned()),
            condition: None,
            count: None,
        };
        match self.clone() {
            Source::Losses(rule) => network.add_drop_rule(rule).await,
            Source::Delays(rule) => network.add_latency(rule).await,
            Source::FailpointAction => {
                failpoint.action = FailpointAction::Probability {
                    percent: 50,
                    action: Box::new(failpoint.action),
                };
            }
            Source::FailpointCondition => {
                failpoint.condition = Some(FailpointCondition::WithProbability(0.5));
            }
            Source::Network(_) | Source::Fault(_) => {}
        }
        failpoints.register(failpoint).await;
    }

    /// A scenario that runs the action "probe" in each round.
    pub fn scenario(&self) -> ScenarioBuilder {
        ScenarioBuilder::new("chance").repeat(ROUNDS, |round| match self {
            Source::Fault(fault) => round.inject(fault.clone()).action("probe"),
            _ => round.action("probe"),
        })
    }
}

/// Everything that a random choice can change. `None` stands for a function that is not written.
#[derive(Debug, PartialEq)]
pub struct Round {
    pub states: Vec<ProcessState>,
    failpoint_acted: Option<bool>,
    get_latency: Option<Duration>,
    send: Option<Result<u8, String>>,
    send_took: Duration,
}

/// Looks at the nodes, hits the failpoint p, and sends a message from a to b.
pub async fn observe_round(
    nodes: Vec<SimNode>,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    failpoints: Arc<FailpointRegistry>,
) -> Round {
    let [a, b] = ["a", "b"].map(id);
    let states = nodes.iter().map(SimNode::state).collect();
    let hit = if_implemented(failpoints.check("p")).await;
    let get_latency = if_implemented(network.get_latency(&a, &b)).await;
    let start = clock.now().await;
    let sent = if_implemented(network.send(&a, &b, 1)).await;
    Round {
        states,
        failpoint_acted: hit.map(|result| result.is_err()),
        get_latency,
        send: sent.map(|result| result.map_err(|error| format!("{error:?}"))),
        send_took: clock.now().await - start,
    }
}
