//! Checks which nodes an operation waits for when they answer at once, or very slowly.

use std::time::Duration;

use cap_analyzer::{
    CapClassification, CapSimulator, ClientSession, ConsistencyLevel, SessionGuarantees,
};

/// Writes as a new client, which crashes after this many messages.
async fn write_and_crash(system: &mut CapSimulator, messages: u32) {
    let mut client = ClientSession::new(SessionGuarantees::default());
    system.network().stop_after(Some(messages));
    let written = system.write_in(&mut client, "tea", b"green".to_vec()).await;
    assert!(written.is_err(), "{written:?} in spite of the crash");
    system.network().stop_after(None);
}

#[tokio::test]
async fn no_two_writes_have_the_same_version_if_all_nodes_answer_at_once() {
    for client_at in 1..=5 {
        let mut system = CapSimulator::new(5, CapClassification::CP);
        for node in system.network().nodes() {
            system.network().delay(node, Duration::ZERO);
        }
        let node = format!("node-{client_at}");
        system.client_at(&node);

        // The answers of the four other nodes take eight messages, so only this node has the value.
        write_and_crash(&mut system, 8).await;
        let half_written = system.check_consistency("tea").await.versions[&node];
        assert!(half_written.is_some());

        let written = system.write("tea", b"black".to_vec()).await.unwrap();
        assert!(
            Some(written.version) > half_written,
            "{:?} at {node} after {half_written:?}",
            written.version
        );
        let check = system.check_consistency("tea").await;
        assert!(check.is_consistent, "{check:?}");
    }
}

#[tokio::test]
async fn a_session_read_waits_for_the_nearest_node_that_has_the_value() {
    let mut system = CapSimulator::new(4, CapClassification::AP);
    system.create_partition(vec!["node-1".to_owned()]).await;
    system.client_at("node-2");
    system.write("tea", b"green".to_vec()).await.unwrap();

    system.network().heal();
    system.network().delay(2, Duration::from_millis(900));
    system.client_at("node-1");
    let found = system.read("tea", ConsistencyLevel::Session).await.unwrap();
    assert_eq!(found.value.as_deref(), Some(&b"green"[..]));
    assert_eq!(
        found.latency,
        Duration::from_millis(1),
        "node-2 takes 900 ms, and node-3 has the value too"
    );
}
