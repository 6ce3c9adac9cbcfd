//! Tests of the given items that the syllabus names. Its graded scenarios are in `public/`.

use distributed_fundamentals::{Fallacies, NetworkSimulator, PartialFailureHandler};

#[test]
fn test_fallacies() {
    let facts = [
        Fallacies::network_is_reliable(),
        Fallacies::latency_is_zero(),
        Fallacies::bandwidth_is_infinite(),
        Fallacies::network_is_secure(),
        Fallacies::topology_doesnt_change(),
        Fallacies::one_administrator(),
        Fallacies::transport_cost_is_zero(),
        Fallacies::network_is_homogeneous(),
    ];
    assert!(facts.iter().all(|fact| !fact.is_empty()), "{facts:?}");
}

#[tokio::test]
async fn test_reliable_network() {
    let network = NetworkSimulator::reliable();
    assert_eq!(network.send_message("test").await.ok(), Some("test"));
}

#[tokio::test(start_paused = true)]
async fn an_unreliable_network_loses_some_messages_and_delays_the_others() {
    let network = NetworkSimulator::unreliable();
    let start = tokio::time::Instant::now();
    let mut arrived = 0;
    for _ in 0..1_000 {
        arrived += u32::from(network.send_message(()).await.is_ok());
    }

    // On average 855 messages arrive, with a standard deviation of 11.
    assert!(
        (700..1_000).contains(&arrived),
        "{arrived} of 1,000 arrived"
    );
    let each = start.elapsed() / arrived;
    assert!((10..=500).contains(&each.as_millis()), "{each:?} for each");
}

#[test]
fn a_new_handler_tries_three_times() {
    let retries = PartialFailureHandler::new();
    assert_eq!((retries.retry_count, retries.backoff_base_ms), (3, 100));
}
