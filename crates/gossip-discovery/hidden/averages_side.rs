// Performs the calls of `averages.rs`. This file is included twice: `api` is the reference in one
// copy, and the submission in the other.

use testbed::{Side, View};

use super::super::poll::now;
use super::Call;
use api::AggregateGossip;

const ESTIMATE: &str = "An exchange gives both nodes the mean of their estimates. `set_value` \
                        adds the difference between the new and the old value to the estimate. \
                        (1.6)";
const WEIGHT: &str = "An exchange gives both nodes the mean of their weights, and nothing else \
                      changes a weight. (1.6)";
const LOCAL_VALUE: &str = "`local_value` holds the node's initial value until `set_value` \
                           replaces it. An exchange does not change it. (1.6)";
const AVERAGE: &str =
    "`cluster_average` is the estimate divided by the weight, or 0 if the weight is 0. (1.6)";

/// Allows for solutions that round differently.
const TOLERANCE: f64 = 1e-6;

/// How a failure message describes the initial state of each node.
const INITIAL_STATES: [&str; 4] = [
    "10, weight 1",
    "20, weight 1",
    "30, weight 0",
    "-40, weight 0",
];

/// Two nodes with weight 1, and two with weight 0.
pub struct Nodes([AggregateGossip; 4]);

impl Default for Nodes {
    fn default() -> Self {
        Self([
            AggregateGossip::new("a".into(), 10.0),
            AggregateGossip::new("b".into(), 20.0),
            AggregateGossip::with_weight("c".into(), 30.0, 0.0),
            AggregateGossip::with_weight("d".into(), -40.0, 0.0),
        ])
    }
}

impl Side<Call> for Nodes {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let Self(nodes) = self;
        match *call {
            Call::Exchange { node, with } => now(nodes[node].exchange(&nodes[with])),
            Call::SetValue { node, value } => now(nodes[node].set_value(value.into())),
        }

        for (node, initial) in nodes.iter().zip(INITIAL_STATES) {
            let mut observe = |name: &str, value: f64, rule| {
                let name = format!("`{name}` of node {} (at first {initial})", node.node_id);
                view.near(name, value, TOLERANCE, rule);
            };
            observe("estimate", *now(node.estimate.read()), ESTIMATE);
            observe("weight", *now(node.weight.read()), WEIGHT);
            observe("local_value", *now(node.local_value.read()), LOCAL_VALUE);
            observe("cluster_average", now(node.cluster_average()), AVERAGE);
        }
    }
}
