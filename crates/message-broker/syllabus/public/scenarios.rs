//! The scenarios that the syllabus prints.

use super::{Bench, id, message, sleep_ms, topic};

/// Section 1.4.
#[test_kit::test]
fn publish_and_consume() {
    let mut bench = Bench::new(topic("test", 1), |_| {});
    bench.group = id("group1");
    bench.join("consumer1");
    let result = bench.broker.publish(&bench.topic, message("hello"));
    result.expect("a small message should be accepted (1.2)");
    let polled = bench.poll("consumer1", 10);
    let payloads: Vec<_> = polled.iter().map(|it| &it.message.payload).collect();
    assert_eq!(payloads, [b"hello"], "the payloads that are polled (1.4)");
}

/// Section 1.2.
#[test_kit::test]
fn key_based_partitioning() {
    let mut bench = Bench::new(topic("keyed", 4), |_| {});
    let places: [_; 10] = std::array::from_fn(|number| {
        let mut message = message(&format!("msg{number}"));
        message.key = Some("user123".into());
        let result = bench.broker.publish(&bench.topic, message);
        let place = result.expect("a small message should be accepted (1.2)");
        (place.partition, place.offset)
    });
    let expected = std::array::from_fn(|offset| (places[0].0, offset as u64));
    let action = "the (partition, offset) of ten messages with the same key (1.2)";
    assert_eq!(places, expected, "{action}");
}

/// Section 1.3.
#[test_kit::test]
fn consumer_group_distribution() {
    let mut bench = Bench::new(topic("distributed", 2), |_| {});
    bench.join("consumer1");
    bench.join("consumer2");
    bench.publish(100);
    let counts = ["consumer1", "consumer2"].map(|it| bench.poll(it, 100).len());
    assert!(
        counts[0] + counts[1] == 100 && !counts.contains(&0),
        "two members got {counts:?} of 100 messages with different keys in two partitions, \
         expected some for each and 100 in all (1.3)"
    );
}

/// Section 1.5.
#[test_kit::test]
fn at_least_once_redelivery() {
    let mut bench = Bench::new(topic("alo", 1), |it| it.ack_timeout_ms = 50);
    bench.join("consumer");
    let sent = bench.publish(1).remove(0).message_id;
    for when in ["in the first poll", "after ack_timeout_ms"] {
        let polled = bench.poll("consumer", 10);
        let ids: Vec<_> = polled.iter().map(|it| &it.message.id).collect();
        assert_eq!(ids, [&sent], "the ids delivered {when} (1.5)");
        sleep_ms(60);
    }
}

/// Section 1.7.
#[test_kit::test]
fn seek_to_beginning() {
    let mut bench = Bench::new(topic("seekable", 1), |_| {});
    bench.join("consumer");
    bench.publish(5);
    let polled = bench.poll("consumer", 10);
    let is_accepted = bench.acknowledge("consumer", &polled);
    assert!(is_accepted, "acknowledging a whole poll was refused (1.5)");
    let broker = &mut bench.broker;
    let result = broker.seek_to_beginning(&bench.group, &id("consumer"), &bench.topic, 0);
    result.expect("the only member should be able to seek (1.7)");
    let again = bench.numbers("consumer", 10);
    let action = "a poll after acknowledging all 5 messages, and seek_to_beginning (1.7)";
    assert_eq!(again, [0, 1, 2, 3, 4], "{action}");
}
