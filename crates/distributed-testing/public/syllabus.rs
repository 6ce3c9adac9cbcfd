//! The tests of the syllabus.

use proptest::collection::vec;
use proptest::prop_assert_eq;
use proptest::strategy::Strategy;
use proptest::test_runner::TestRunner;

use crate::fault_injection::{DatabaseService, FailPointRegistry};
use crate::{CRDTCounter, MultiNodeSetup, TestContainerConfig, TestingChallenges};

fn counted(increments: &[(u64, u64)]) -> CRDTCounter {
    let mut counter = CRDTCounter::new();
    for &(node, count) in increments {
        (0..count).for_each(|_| counter.increment(node));
    }
    counter
}

fn merged(mut one: CRDTCounter, other: &CRDTCounter) -> CRDTCounter {
    one.merge(other);
    one
}

/// Counters after fewer than `entries` bursts, each of fewer than `count` increments at one of
/// `nodes`.
fn counters(nodes: u64, count: u64, entries: usize) -> impl Strategy<Value = CRDTCounter> {
    vec((0..nodes, 1..count), 0..entries).prop_map(|increments| counted(&increments))
}

/// Section 1.8, hint 5. The first of three laws, checked with the crate `proptest`. A counter that
/// forgets updates may obey them all.
#[test_kit::test]
fn merging_is_commutative() {
    let pairs = (counters(10, 100, 20), counters(10, 100, 20));
    let outcome = TestRunner::deterministic().run(&pairs, |(a, b)| {
        prop_assert_eq!(merged(a.clone(), &b), merged(b, &a));
        Ok(())
    });
    outcome.expect("the order of two counters should not matter to their merge");
}

/// Section 1.8, hint 5.
#[test_kit::test]
fn merging_is_idempotent() {
    let outcome = TestRunner::deterministic().run(&counters(10, 50, 10), |a| {
        prop_assert_eq!(merged(a.clone(), &a).value(), a.value());
        Ok(())
    });
    outcome.expect("a merge with its own copy should not change a counter");
}

/// Section 1.8, hint 5.
#[test_kit::test]
fn merging_is_associative() {
    let triples = [(); 3].map(|()| counters(5, 20, 5));
    let outcome = TestRunner::deterministic().run(&triples, |[a, b, c]| {
        let from_the_left = merged(merged(a.clone(), &b), &c);
        prop_assert_eq!(merged(a, &merged(b, &c)), from_the_left);
        Ok(())
    });
    outcome.expect("the grouping of three counters should not matter to their merge");
}

/// Section 1.3.
#[test_kit::test]
fn test_challenges_documented() {
    let challenges = TestingChallenges::challenges();
    for challenge in ["Non-determinism", "Race conditions"] {
        assert!(
            challenges.iter().any(|text| text.contains(challenge)),
            "the given list of challenges should mention {challenge:?}"
        );
    }
}

/// Section 1.9.
#[test_kit::test]
fn test_fail_point_cfg() {
    let registry = FailPointRegistry::new();
    registry.cfg("test_point", true);
    assert!(
        registry
            .get("test_point")
            .expect("`cfg` should register the fail point")
            .is_enabled(),
        "the fail point should be enabled after `cfg` with true"
    );
}

/// Section 1.9.
#[test_kit::test]
fn test_fail_point_trigger() {
    let mut service = DatabaseService::new(FailPointRegistry::new());
    let written = service.write("key", "value");
    assert!(
        written.is_ok(),
        "a write should succeed while no fail point is enabled; got {written:?}"
    );
    service.enable_fail("db_write_fail");
    let written = service.write("key", "value");
    assert!(
        written.is_err(),
        "a write should fail while `db_write_fail` is enabled; got {written:?}"
    );
}

/// Section 1.3.
#[test_kit::test]
fn test_testcontainers_config() {
    let config = TestContainerConfig {
        image: "postgres:15".into(),
        exposed_ports: vec![5432],
        env_vars: [("POSTGRES_PASSWORD".into(), "test".into())].into(),
    };
    assert_eq!(
        config.exposed_ports[0], 5432,
        "the given container description should keep its exposed port"
    );
}

/// Section 1.3.
#[test_kit::test]
fn test_multi_node_setup() {
    assert_eq!(
        MultiNodeSetup::three_node_raft().nodes.len(),
        3,
        "the given Raft setup should describe three nodes"
    );
    let kafka = MultiNodeSetup::kafka_cluster();
    assert!(
        kafka.nodes.iter().any(|node| node.image.contains("kafka")),
        "the given Kafka setup should have a node with a Kafka image"
    );
}
