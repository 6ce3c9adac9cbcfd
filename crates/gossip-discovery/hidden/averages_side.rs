// Included once for each side of the comparison, which is `api` there.

use testbed::{Side, View};

use super::super::poll::now;
use super::Call;
use api::AggregateGossip;

/// Two nodes with weight 1, and two without weight.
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
        match *call {
            Call::Exchange { node, with } => now(self.0[node].exchange(&self.0[with])),
            Call::SetValue { node, value } => now(self.0[node].set_value(value.into())),
        }
        let starts = [
            "10, weight 1",
            "20, weight 1",
            "30, weight 0",
            "-40, weight 0",
        ];
        for (node, start) in self.0.iter().zip(starts) {
            let mut near = |name: &str, value: f64, rule| {
                view.near(
                    format!("{name} of node {} (at first {start})", node.node_id),
                    value,
                    1e-6,
                    rule,
                );
            };
            let rule = "An exchange gives both nodes the mean of their estimates. `set_value` adds the difference \
                 between the new and the old value to the estimate. (1.6)";
            near("`estimate`", *now(node.estimate.read()), rule);
            near(
                "`weight`",
                *now(node.weight.read()),
                "An exchange gives both nodes the mean of their weights, and nothing else changes a weight. (1.6)",
            );
            let rule = "`local_value` holds the node's initial value until `set_value` replaces it. An exchange does \
                 not change it. (1.6)";
            near("`local_value`", *now(node.local_value.read()), rule);
            let rule = "`cluster_average` is the estimate divided by the weight, or 0 if the weight is 0. (1.6)";
            near("`cluster_average`", now(node.cluster_average()), rule);
        }
    }
}
