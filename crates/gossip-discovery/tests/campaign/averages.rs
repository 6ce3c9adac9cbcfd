//! Nodes average their values, while callers cancel exchanges that wait for a lock.

use std::pin::pin;

use gossip_discovery::AggregateGossip;
use testbed::Random;
use testbed::campaign::{Fault, Injector};

use crate::poll::{now, try_to_finish};

/// A unit so large that 100 of it are finite, but the sum of two values may overflow.
const HUGE_UNIT: f64 = f64::MAX / 128.0;

pub fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let size = 2 + random.below(3);
    let unit = random.pick(&[1.0, 1e-30, HUGE_UNIT]);
    let mut values: Vec<f64> = (0..size).map(|_| random.below(100) as f64).collect();
    // Some node needs a weight, and a huge estimate must not be divided by less than 1.
    let min_weight = |id| usize::from(id == 0 || unit == HUGE_UNIT);
    let weights: Vec<f64> = (0..size)
        .map(|id| (min_weight(id) + random.below(3)) as f64)
        .collect();
    let nodes: Vec<_> = (0..size)
        .map(|id| AggregateGossip::with_weight(id.to_string(), values[id] * unit, weights[id]))
        .collect();

    for _ in 0..10 {
        let caller = random.below(size);
        let peer = random.below(size);
        // With the huge unit, a new value could make an estimate overflow.
        if unit != HUGE_UNIT && random.below(4) == 0 {
            values[caller] = random.below(100) as f64;
            now(nodes[caller].set_value(values[caller] * unit));
        }
        exchange_or_cancel(&nodes[caller], &nodes[peer], faults);
    }

    // Forty passes around the ring bring the estimates well within the tolerance below.
    faults.stop();
    for id in (0..size).cycle().take(40 * size) {
        now(nodes[id].exchange(&nodes[(id + 1) % size]));
    }

    let expected = values.iter().sum::<f64>() / weights.iter().sum::<f64>();
    let actual: Vec<f64> = nodes
        .iter()
        .map(|node| now(node.cluster_average()) / unit)
        .collect();
    if actual
        .iter()
        .all(|average| (average - expected).abs() < 1e-6)
    {
        return Ok(());
    }
    Err(format!(
        "in units of {unit:e}, the values {values:?} with the weights {weights:?} give the \
         averages {actual:?}, expected {expected}: no exchange changes the sum (1.6)"
    ))
}

fn exchange_or_cancel(caller: &AggregateGossip, peer: &AggregateGossip, faults: &Injector) {
    let exchange = caller.exchange(peer);
    let step = format!("the exchange of [{}, {}]", caller.node_id, peer.node_id);
    match faults.at(step, &[Fault::Cancellation]) {
        Some(mut injection) => {
            // Block the exchange at one of its four locks, and drop it there.
            let node = [caller, peer][injection.below(2)];
            let _reader = now([&node.estimate, &node.weight][injection.below(2)].read());
            try_to_finish(&mut pin!(exchange));
        }
        None => now(exchange),
    }
}
