// The runner that `faults_side.rs` and `machines_side.rs` share. Both include this file.

/// A runner in simulated time, with a network whose messages take 1 ms.
fn simulation() -> (
    api::ChaosRunner,
    Arc<api::NetworkSimulator>,
    Arc<api::ClockSimulator>,
) {
    let config = api::ChaosConfig {
        seed: Some(42),
        mode: api::SimulationMode::Simulated,
        enable_tracing: false,
        check_invariants: false,
    };
    let network = api::NetworkConfig {
        base_latency: Duration::from_millis(1),
        jitter: Duration::ZERO,
        base_drop_rate: 0.0,
        bandwidth: None,
    };
    let network = Arc::new(api::NetworkSimulator::new(network, None));
    let clock = Arc::new(api::ClockSimulator::new(0.0));
    let failpoints = Arc::new(api::FailpointRegistry::new());
    let runner = api::ChaosRunner::new(config, network.clone(), clock.clone(), failpoints);
    (runner, network, clock)
}
