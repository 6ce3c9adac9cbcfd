//! Runs a `Plan` of faults in a `Lab`, and checks that exactly its active faults disturb the nodes.

use std::sync::{Arc, Mutex};

use testbed::lock;

use super::lab::{Lab, Nesting};
use super::model::faults::EXAMINE;
pub(super) use super::model::faults::{KINDS, Plan, is_partition};
use super::symptoms::Cluster;
use super::{check_eq, scenario};

impl Plan {
    /// Runs the scenario, and checks its examinations. `setting` describes `lab` in a failure
    /// message.
    pub(super) async fn run(&self, lab: &Lab, nesting: Nesting, setting: &str) {
        let findings = Arc::new(Mutex::new(Vec::new()));
        let shared = (Cluster::new(lab).await, findings.clone());
        lab.action_with(EXAMINE, shared, |(cluster, findings)| async move {
            let found = cluster.examine().await;
            lock(&findings).push(found);
        })
        .await;

        // Each step is nested alone, so that a fault has to outlive the block that injected it.
        let nesting = nesting.or_top_level().await;
        let mut steps = scenario();
        for step in &self.steps {
            let mut single = scenario().build();
            single.steps.push(step.clone());
            let nested = nesting.wrap(lab, scenario().include(single)).await;
            steps = steps.include(nested.build());
        }
        lab.run(steps).await;

        let findings = lock(&findings);
        check_eq(
            &testbed::in_setup("the number of actions that have run"),
            findings.len(),
            self.examinations.len(),
            "A run executes each step once. (1.8)",
        );
        self.verify(&findings, &format!("{setting} (nesting: {nesting:?})"));
    }
}
