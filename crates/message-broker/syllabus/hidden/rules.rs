use std::fmt::Debug;

use testbed::{check, check_eq};

use super::public::{Bench, POLL_TIMEOUT, id, last_offsets, message, sleep_ms, topic};
use crate::{BrokerConfig, BrokerError, Message};

const HOUR_MS: u64 = 3_600_000;

/// Checks that a call has failed with the variant of `BrokerError` that `expected` starts with.
fn check_error(action: &str, result: Result<impl Debug, BrokerError>, expected: &str) {
    let variant = expected.split(' ').next().unwrap_or(expected);
    let holds = matches!(&result, Err(error) if format!("{error:?}").starts_with(variant));
    check(holds, action, &result, expected);
}

/// Returns a broker with `count` messages in the only partition of the topic t, which Ann reads.
fn with_messages(count: usize, configure: fn(&mut BrokerConfig)) -> Bench {
    let mut bench = Bench::new(topic("t", 1), configure);
    bench.join("ann");
    bench.publish(count);
    bench
}

#[test]
fn topics_are_created_counted_and_deleted() {
    let mut broker = with_messages(2, |it| it.default_partitions = 7).broker;
    let result = broker.create_topic(topic("t", 3));
    check_error("creating t twice", result, "TopicAlreadyExists (1.1)");
    let partitions = broker.get_topic_config(&id("t")).map(|it| it.partitions);
    let action = "the partitions in get_topic_config, after t was created with 1 and again with 3";
    check_eq(action, partitions, Some(1), "The first one stays. (1.1)");

    let result = broker.create_topic(topic("u", 0));
    result.expect("a topic may ask for 0 partitions (1.1)");
    let stats = broker.stats();
    let per_topic = stats.messages_per_topic.get("t").copied().unwrap_or(0);
    for (field, actual, expected) in [
        ("total_topics", stats.total_topics, 2),
        ("total_partitions", stats.total_partitions, 8),
        ("total_messages", stats.total_messages as usize, 2),
        ("total_consumer_groups", stats.total_consumer_groups, 1),
        ("messages_per_topic[t]", per_topic as usize, 2),
    ] {
        let action = format!(
            "{field}, if u asks for 0 partitions, and t has 1, with 2 messages and 1 group"
        );
        let rule = "`stats` counts everything, and 0 means `default_partitions`, here 7. (1.1)";
        check_eq(&action, actual, expected, rule);
    }

    let result = broker.delete_topic(&id("t"));
    result.expect("deleting an existing topic should succeed (1.1)");
    let action = "list_topics after t and u were created, and t was deleted";
    let rule = "`delete_topic` removes one topic. (1.1)";
    check_eq(action, broker.list_topics(), vec![id("u")], rule);
    let result = broker.publish(&id("t"), message("late"));
    check_error("publish to a deleted topic", result, "TopicNotFound (1.2)");
}

#[test]
fn a_batch_is_appended_within_the_size_limit() {
    for (own_limit, limit) in [(None, 100), (Some(50), 50), (Some(200), 200)] {
        let limits = format!("if the broker's size limit is 100 and the topic's is {own_limit:?}");
        let mut config = topic("t", 1);
        config.max_message_size = own_limit;
        let mut broker = Bench::new(config, |it| it.max_message_size = 100).broker;
        let mut batch = vec![message("small"), message(&"x".repeat(limit))];
        batch[1].id.clear(); // A broker may count the id as part of the size.
        let result = broker.publish_batch(&id("t"), batch);
        let offsets = result.map(|all| all.iter().map(|it| it.offset).collect::<Vec<_>>());
        let action = format!("the offsets of a batch of 5 and {limit} bytes, {limits}");
        let holds = offsets.as_ref().is_ok_and(|it| *it == [0, 1]);
        check(holds, &action, &offsets, "Ok([0, 1]), as both fit (1.2)");

        let large = message(&"x".repeat(limit + 1));
        let action = |call| format!("{call} with a payload of {} bytes, {limits}", limit + 1);
        let result = broker.publish(&id("t"), large.clone());
        check_error(&action("publish"), result, "MessageTooLarge (1.2)");
        let result = broker.publish_batch(&id("t"), vec![large]);
        check_error(&action("publish_batch"), result, "MessageTooLarge (1.2)");
    }
}

#[test]
fn each_member_reads_for_its_group_and_topic() {
    let mut bench = with_messages(0, |_| {});
    bench.group = id("other");
    bench.join("bob");
    let broker = &mut bench.broker;
    let result = broker.create_topic(topic("u", 1));
    result.expect("creating a second topic should succeed (1.1)");
    let _ = broker.join_group(id("group"), id("abe"), vec![id("u")], bench.semantics);

    let result = broker.poll(&id("other"), &id("ann"), 9, POLL_TIMEOUT);
    let action = "Ann's poll in a group that she has not joined";
    check_error(action, result, "ConsumerNotRegistered (1.4)");
    let result = broker.rebalance_group(&id("other"));
    result.expect("rebalancing an existing group should succeed (1.3)");
    let result = broker.rebalance_group(&id("none"));
    check_error("rebalancing a missing group", result, "GroupNotFound (1.3)");

    bench.publish(2);
    for (group, member) in [("other", "bob"), ("group", "ann")] {
        bench.group = id(group);
        let action = format!(
            "{member}'s poll of t's 2 messages, if bob reads t in one group, and ann reads t and \
             abe reads u in another"
        );
        let rule = "Each group reads all messages, through the members for that topic. (1.3)";
        check_eq(&action, bench.numbers(member, 9), vec![0, 1], rule);
    }
}

#[test]
fn a_message_keeps_its_key_and_headers() {
    let mut bench = with_messages(0, |_| {});
    let mut sent = message("hello");
    sent.key = Some("user123".into());
    let trace = id("abc");
    sent.headers.insert(id("trace"), trace.clone());
    let result = bench.broker.publish(&bench.topic, sent.clone());
    result.expect("a small message should be accepted (1.2)");

    let polled = bench.poll("ann", 1).pop().map(|it| it.message);
    let is_intact = |it: &Message| it.key == sent.key && it.headers.get("trace") == Some(&trace);
    let action = "a poll of the only message";
    let expected = format!("the key {:?} and the header trace: abc (1.4)", sent.key);
    check(polled.iter().any(is_intact), action, &polled, &expected);
}

#[test]
fn polls_continue_until_a_nack() {
    let mut bench = with_messages(3, |_| {});
    let first = last_offsets(&bench.poll("ann", 1));
    sleep_ms(40);
    let action = "a second poll for 1 of 3 messages, long before the first message times out";
    let rule = "A poll continues after the messages of the last one. (1.4)";
    check_eq(action, bench.numbers("ann", 1), vec![1], rule);

    let result = bench.broker.nack(&bench.group, &id("ann"), first);
    result.expect("a consumer should be able to nack a message that it holds (1.5)");
    let again = bench.numbers("ann", 9);
    let action = "a poll after 0 and 1 of the messages 0 to 2 were polled, and 0 was nacked";
    let expected = "[0, 2] or [0, 1, 2], since a nacked message comes before new ones (1.5)";
    let holds = again == [0, 2] || again == [0, 1, 2];
    check(holds, action, &again, expected);
}

#[test]
fn only_unacknowledged_messages_time_out() {
    let mut bench = with_messages(6, |it| it.ack_timeout_ms = 400);
    let polled = bench.poll("ann", 6);
    bench.acknowledge("ann", &polled[..polled.len().min(2)]);
    sleep_ms(410);
    let action = "a poll after ack_timeout_ms, if 0 to 5 were polled and offset 1 was acknowledged";
    let rule = "An acknowledgement covers all offsets up to its own. The others time out. (1.5)";
    check_eq(action, bench.numbers("ann", 9), vec![2, 3, 4, 5], rule);
}

#[test]
fn a_consumer_holds_a_limited_number() {
    let mut bench = Bench::new(topic("t", 4), |it| it.max_unacked_messages = 3);
    bench.join("ann");
    bench.join("bob");
    bench.publish(80);
    for member in ["ann", "bob"].map(id) {
        let mut held = Vec::new();
        for _ in 0..4 {
            let result = bench.broker.poll(&bench.group, &member, 2, POLL_TIMEOUT);
            held.extend(result.unwrap_or_default());
        }
        let action = format!(
            "how many messages {member} holds after four polls for 2, if two members share 4 \
             partitions and max_unacked_messages is 3"
        );
        let expected = "3, since the limit counts over all of a consumer's partitions, or 2 if a \
                        poll that would exceed it is refused with TooManyUnacked (1.6)";
        check(matches!(held.len(), 2 | 3), &action, &held.len(), expected);

        bench.acknowledge(&member, &held);
        let action = format!("the size of a poll for 2, once {member} has acknowledged all");
        let rule = "An acknowledgement makes room again. (1.6)";
        check_eq(&action, bench.poll(&member, 2).len(), 2, rule);
    }
}

#[test]
fn the_next_owner_starts_at_the_commit() {
    let mut bench = with_messages(5, |_| {});
    let last = last_offsets(&bench.poll("ann", 3));
    let result = bench.broker.commit_offsets(&bench.group, &id("ann"), last);
    result.expect("a consumer should be able to commit an offset that it has polled (1.7)");
    let committed = bench.broker.get_committed_offsets(&bench.group);
    let holds = committed.len() == 1 && committed.values().all(|it| matches!(it, 2 | 3));
    let action = "get_committed_offsets after Ann polls 0 to 2 of one partition, and commits 2";
    let expected = "2, or 3 if you report the next offset to read (1.7)";
    check(holds, action, &committed, expected);

    bench.join("bob");
    bench.leave("ann");
    let next = bench.numbers("bob", 9);
    let action = "Bob's poll of the messages 0 to 4, after Ann has committed 2 and left";
    let expected = "[3, 4], or [2, 3, 4] if a commit names the next offset to read (1.7)";
    let holds = next == [3, 4] || next == [2, 3, 4];
    check(holds, action, &next, expected);
}

#[test]
fn a_seek_chooses_the_next_message() {
    let mut bench = with_messages(5, |_| {});
    let [group, ann, name] = ["group", "ann", "t"].map(id);
    let result = bench.broker.seek(&group, &ann, &name, 0, 99);
    check_error("a seek to 99 in a log of 5", result, "InvalidOffset (1.7)");

    let result = bench.broker.seek(&group, &ann, &name, 0, 3);
    let action = format!("a poll for 1 message, after a seek to 3 has returned {result:?}");
    let rule = "After a seek, the message at that offset is delivered next. (1.7)";
    check_eq(&action, bench.numbers(&ann, 1), vec![3], rule);

    let result = bench.broker.seek_to_end(&group, &ann, &name, 0);
    bench.publish(1);
    let action = format!("a poll after seek_to_end has returned {result:?}, and then 5 arrived");
    let rule = "`seek_to_end` skips the messages published so far, here 0 to 4. (1.7)";
    check_eq(&action, bench.numbers(&ann, 9), vec![5], rule);
}

#[test]
fn a_cleanup_drops_expired_messages() {
    let mut bench = with_messages(3, |it| it.retention_ms = 400);
    let polled = bench.poll("ann", 1);
    bench.acknowledge("ann", &polled);
    sleep_ms(410);
    let action = "cleanup_expired with 3 messages older than retention_ms, of which 1 was read";
    let rule = "A cleanup removes and counts the expired messages, read or not. (1.8)";
    check_eq(action, bench.broker.cleanup_expired(), 3, rule);

    let rule = "Offsets are never used again, and consumers go on with what is left. (1.8)";
    let action = "the offset of a new message, after a cleanup has removed 0 to 2";
    check_eq(action, bench.publish(1)[0].offset, 3, rule);
    let action = "a poll after a cleanup has removed 0 to 2, and then 3 arrived";
    check_eq(action, bench.numbers("ann", 9), vec![3], rule);
}

#[test]
fn a_topics_retention_replaces_the_brokers() {
    for (topic_ms, broker_ms, expected) in [(HOUR_MS, 200, 0), (200, HOUR_MS, 1)] {
        let mut config = topic("t", 1);
        config.retention_ms = Some(topic_ms);
        let mut bench = Bench::new(config, |it| it.retention_ms = broker_ms);
        bench.publish(1);
        sleep_ms(210);
        let action = format!(
            "cleanup_expired with one message that is 210 ms old, if its topic's own retention_ms \
             is {topic_ms} and the broker's is {broker_ms}"
        );
        let rule = "A topic's own retention replaces the broker's, longer or shorter. (1.8)";
        check_eq(&action, bench.broker.cleanup_expired(), expected, rule);
    }
}
