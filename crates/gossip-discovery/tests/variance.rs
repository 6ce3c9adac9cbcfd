//! Checks the handout's claim that each round of averaging leaves about 0.3 of the variance.

use gossip_discovery::AggregateGossip;
use testbed::Random;

const NODES: usize = 1_000;
const ROUNDS: i32 = 20;

async fn estimates(nodes: &[AggregateGossip]) -> Vec<f64> {
    let mut estimates = Vec::new();
    for node in nodes {
        estimates.push(*node.estimate.read().await);
    }
    estimates
}

fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

fn variance(values: &[f64]) -> f64 {
    let mean = mean(values);
    let squares: Vec<f64> = values.iter().map(|value| (value - mean).powi(2)).collect();
    self::mean(&squares)
}

#[tokio::test]
async fn each_round_reduces_the_variance_and_keeps_the_sum() {
    let mut random = Random::of("variance");
    let node = |number: usize| AggregateGossip::new(format!("node {number}"), number as f64);
    let nodes: Vec<_> = (0..NODES).map(node).collect();
    let before = estimates(&nodes).await;

    for _ in 0..ROUNDS {
        for node in &nodes {
            node.exchange(&nodes[random.below(NODES)]).await;
        }
    }

    let after = estimates(&nodes).await;
    let ratio = (variance(&after) / variance(&before)).powf(1.0 / f64::from(ROUNDS));
    println!("each round leaves {ratio:.3} of the variance");
    // In theory, the ratio is 1 / (2 * sqrt(e)) = 0.303 (Jelasity and others, 2005).
    assert!(
        (0.28..0.33).contains(&ratio),
        "each round leaves {ratio} of the variance, expected about 0.3"
    );
    assert!(
        (mean(&after) - mean(&before)).abs() < 1e-9,
        "the mean of the estimates is {}, expected {}",
        mean(&after),
        mean(&before)
    );
}
