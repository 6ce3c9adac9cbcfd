//! All states of three nodes and three writes: more than a grading run has time for.

use chrono::{DateTime, Utc};
use replication_strategies::{ConflictableValue, QuorumNode, Record, VersionVector};

#[path = "../hidden/explore.rs"]
mod explore;

use explore::{Replicas, names};

fn time(seconds: u32) -> DateTime<Utc> {
    DateTime::from_timestamp(seconds.into(), 0).expect("any u32 is a valid time")
}

#[test]
#[ignore = "needs several seconds for an exhaustive search"]
fn each_node_has_exactly_the_values_that_were_not_replaced() {
    let mut replicas = Replicas::default();
    let start = replicas.start();
    let covered = testbed::every_state(start, 1_000_000, |state, steps| {
        for node in 0..3 {
            let (found, expected) = replicas.values(state, node);
            if found != expected {
                let (found, expected) = (names(found), names(expected));
                return Err(format!("node {node} has {found}, expected {expected}"));
            }
        }
        replicas.next(state, steps);
        Ok(())
    });
    println!("{covered}");
    assert_eq!(covered.states, 129_739);
}
