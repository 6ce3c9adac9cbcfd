//! What clients may rely on when they move from node to node.

use crate::CapClassification::{AP, CA, CP};
use crate::ConsistencyLevel::{Causal, Eventual, Linearizable, Sequential, Session};
use crate::{
    CapError, CapSimulator, ClientSession, ConsistencyLevel, QuorumConfig, Record,
    SessionGuarantees, Version,
};

fn client() -> ClientSession {
    ClientSession::new(SessionGuarantees::default())
}

async fn write(system: &mut CapSimulator, client: &mut ClientSession, key: &str, value: &str) {
    let written = system.write_in(client, key, value.into()).await;
    written.expect("the write should succeed: enough nodes answer");
}

/// Reads in a session. Returns an empty string if there is no value.
async fn read_in(
    system: &mut CapSimulator,
    client: &mut ClientSession,
    key: &str,
    level: ConsistencyLevel,
) -> Result<String, CapError> {
    let value = system.read_in(client, key, level).await?.value;
    Ok(String::from_utf8_lossy(&value.unwrap_or_default()).into_owned())
}

/// Reads as the simulator's own client. Returns an empty string if there is no value.
async fn read(
    system: &mut CapSimulator,
    key: &str,
    level: ConsistencyLevel,
) -> Result<String, CapError> {
    let value = system.read(key, level).await?.value.unwrap_or_default();
    Ok(String::from_utf8_lossy(&value).into_owned())
}

/// Ends all partitions without copying a record, cuts these nodes off, and moves the client.
fn move_to(system: &mut CapSimulator, node: u32, cut_off: impl IntoIterator<Item = u32>) {
    system.network().heal();
    system.network().cut(cut_off);
    system.client_at(&format!("node-{node}"));
}

/// Returns the version of "tea" that a node has stored.
fn version_at(system: &mut CapSimulator, node: u32) -> Option<Version> {
    Some(system.network().look(node, "tea")?.version)
}

/// A writer has crashed after it stored black at node 1 only.
fn half_written() -> CapSimulator {
    let mut system = CapSimulator::new(3, CP);
    let record = Record {
        version: Version { count: 1, node: 1 },
        value: "black".into(),
        causes: Default::default(),
    };
    system.network().store(1, 1, "tea", &record);
    system
}

/// Nodes 1 and 2 have green. Node 3 is cut off, and still has black.
async fn node_3_behind() -> CapSimulator {
    let mut system = CapSimulator::new(3, CP);
    system.client_at("node-3");
    write(&mut system, &mut client(), "tea", "black").await;
    system.client_at("node-1");
    system.network().cut([3]);
    write(&mut system, &mut client(), "tea", "white").await;
    write(&mut system, &mut client(), "tea", "green").await;
    system
}

/// Section 1.4, hint 3.
#[test_kit::test]
async fn a_node_that_is_behind_writes_the_newest_version() {
    let mut system = node_3_behind().await;
    system.network().heal();
    system.client_at("node-3");
    write(&mut system, &mut client(), "tea", "mint").await;
    assert_eq!(
        read(&mut system, "tea", Linearizable).await,
        Ok("mint".into()),
        "the last write should win, although its node had missed two writes"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test]
async fn a_read_finds_the_last_write_through_one_common_node() {
    for nodes in 1..=5 {
        let mut system = CapSimulator::new(nodes, CP);
        let minority = (nodes - 1) / 2;
        // The writer is cut off from the last nodes, and the reader from the first.
        for (value, level) in [("black", Linearizable), ("green", Sequential)] {
            move_to(&mut system, 1, nodes - minority + 1..=nodes);
            write(&mut system, &mut client(), "tea", value).await;
            move_to(&mut system, nodes, 1..=minority);
            assert_eq!(
                read_in(&mut system, &mut client(), "tea", level).await,
                Ok(value.into()),
                "a {level:?} read at the last of {nodes} nodes should find the write of node 1: \
                 their majorities overlap"
            );
        }
    }
}

/// Section 1.4, hint 4.
/// Green is written at node 3 without knowing of black, so both have the count 1.
#[test_kit::test]
async fn the_node_decides_between_equal_counts() {
    for (reader, cut_off) in [(1, 2), (1, 3), (2, 3), (3, 2)] {
        let mut system = half_written();
        move_to(&mut system, 3, [1]);
        write(&mut system, &mut client(), "tea", "green").await;
        assert_eq!(
            version_at(&mut system, 3).map(|version| version.node),
            Some(3),
            "a write at node 3 should store a version whose `node` is 3"
        );

        move_to(&mut system, reader, [cut_off]);
        assert_eq!(
            read(&mut system, "tea", Linearizable).await,
            Ok("green".into()),
            "a read at node {reader} without node {cut_off} should prefer version (1, node 3) to \
             (1, node 1)"
        );
    }
}

/// Section 1.4, hint 1.
#[test_kit::test]
async fn a_small_write_quorum_means_asking_everybody() {
    for (w, r, read_needs, write_needs) in [(1, 1, 5, 5), (2, 5, 5, 4), (3, 3, 3, 3), (4, 1, 2, 4)]
    {
        for got in 1..=5 {
            let mut system = CapSimulator::new(5, CP).with_quorum(QuorumConfig { n: 5, w, r });
            system.network().cut(got + 1..=5);
            let refusal = |needed| (got < needed).then_some(CapError::QuorumNotMet { needed, got });
            let read = system.read("tea", Linearizable).await;
            let written = system.write("tea", "green".into()).await;
            assert_eq!(
                [read.err(), written.err()],
                [refusal(read_needs), refusal(write_needs)],
                "with W = {w} and R = {r}, and {got} of 5 nodes answering, a read and a write \
                 should each fail with `QuorumNotMet` only if they get fewer answers than they \
                 need (the read's error is shown first)"
            );
        }
    }
}

/// Section 1.4.
#[test_kit::test]
async fn clients_may_crash_after_any_message() {
    // Two rounds with two other nodes take eight messages.
    for writer in 0..=8 {
        for reader in 0..=8 {
            let mut system = CapSimulator::new(3, CP);
            system.network().stop_after(Some(writer));
            let written = system.write("tea", "green".into()).await;
            if let Err(CapError::QuorumNotMet { .. }) = written {
                assert!(
                    system.network().keys().is_empty(),
                    "the writer stopped after {writer} messages with `QuorumNotMet`, so no node \
                     should have its value"
                );
            }

            system.network().stop_after(Some(reader));
            let first = read_in(&mut system, &mut client(), "tea", Linearizable).await;
            system.network().stop_after(None);

            move_to(&mut system, 3, [1]);
            if written.is_ok() || first == Ok("green".into()) {
                assert_eq!(
                    read_in(&mut system, &mut client(), "tea", Linearizable).await,
                    Ok("green".into()),
                    "at node 1, a write that stopped after {writer} messages gave {written:?}, \
                     and a read that stopped after {reader} gave {first:?}; so nodes 2 and 3 must \
                     find green too"
                );
            }
        }
    }
}

/// Section 1.4, hint 3.
#[test_kit::test]
async fn a_crashed_write_does_not_share_its_version() {
    for messages in 0..=8 {
        for cut_off in [1, 2] {
            let mut system = CapSimulator::new(3, CP);
            system.client_at("node-3");
            system.network().stop_after(Some(messages));
            let _ = system.write_in(&mut client(), "tea", "green".into()).await;
            system.network().stop_after(None);
            let green = version_at(&mut system, cut_off);

            system.network().cut([cut_off]);
            write(&mut system, &mut client(), "tea", "mint").await;
            assert!(
                version_at(&mut system, 3) > green,
                "a write at node 3 stopped after {messages} messages, and left {green:?} at node \
                 {cut_off}; the next write at node 3 should store a higher version there, even \
                 without node {cut_off}"
            );
        }
    }
}

/// Section 1.5.
#[test_kit::test]
async fn ap_and_ca_need_all_nodes_for_a_strong_read() {
    for kind in [AP, CA] {
        let mut system = CapSimulator::new(3, kind).with_quorum(QuorumConfig::strong(3));
        system.network().cut([3]);
        assert_eq!(
            system.write("tea", "green".into()).await.is_ok(),
            kind == AP,
            "during a partition, AP accepts every write and CA none; this system is {kind:?}"
        );
        assert_eq!(
            read(&mut system, "tea", Linearizable).await,
            Err(CapError::QuorumNotMet { needed: 3, got: 2 }),
            "{kind:?} needs all nodes for a strong read, whatever its quorums"
        );
    }
}

/// Section 1.6, hint 1.
#[test_kit::test]
async fn a_session_remembers_its_newest_read() {
    let mut system = node_3_behind().await;
    assert_eq!(
        read(&mut system, "tea", Linearizable).await,
        Ok("green".into()),
        "a strong read should return green, which nodes 1 and 2 have"
    );

    system.client_at("node-3");
    assert_eq!(
        read(&mut system, "tea", Eventual).await,
        Ok("black".into()),
        "an `Eventual` read returns what the client's own node has"
    );
    assert_eq!(
        read(&mut system, "tea", Session).await,
        Err(CapError::PartitionUnavailable),
        "the read should be refused: the client has read green, and can now reach only the older \
         value, black"
    );

    system.network().heal();
    assert_eq!(
        read(&mut system, "tea", Session).await,
        Ok("green".into()),
        "another node should answer, now that it can be reached"
    );
}

/// Section 1.6, hint 2.
#[test_kit::test]
async fn a_comment_brings_its_photo() {
    let mut system = CapSimulator::new(3, AP);
    let mut ann = client();
    system.network().cut([3]);
    write(&mut system, &mut ann, "photo", "teapot").await;
    system.network().heal();
    write(&mut system, &mut ann, "comment", "look!").await;

    system.client_at("node-3");
    assert_eq!(
        read(&mut system, "comment", Session).await,
        Ok("look!".into()),
        "the comment should have reached node 3"
    );
    assert_eq!(
        read(&mut system, "photo", Causal).await,
        Ok("teapot".into()),
        "the client has read the comment, so a `Causal` read must find its cause"
    );
}

/// Section 1.6.
#[test_kit::test]
async fn a_session_must_see_what_its_level_and_guarantees_say() {
    for (is_writer, read_your_writes) in
        [(true, true), (true, false), (false, true), (false, false)]
    {
        let guarantees = SessionGuarantees {
            read_your_writes,
            monotonic_reads: !read_your_writes,
            monotonic_writes: true,
        };
        let mut system = CapSimulator::new(3, AP);
        let mut ann = ClientSession::new(guarantees);
        system.network().cut([3]);

        // What the simulator's own client writes does not restrict Ann.
        let _ = system.write("tea", "black".into()).await;
        let (did, is_guaranteed) = if is_writer {
            write(&mut system, &mut ann, "tea", "green").await;
            ("written", guarantees.read_your_writes)
        } else {
            let _ = system.read_in(&mut ann, "tea", Eventual).await;
            ("read", guarantees.monotonic_reads)
        };

        system.client_at("node-3");
        for (level, is_refused) in [(Eventual, false), (Session, is_guaranteed), (Causal, true)] {
            assert_eq!(
                system.read_in(&mut ann, "tea", level).await.err(),
                is_refused.then_some(CapError::PartitionUnavailable),
                "a client with {guarantees:?} has {did} a value, and now reads at {level:?} from \
                 an empty node that is cut off; the read should be refused if and only if this \
                 level and these guarantees require it to see that value"
            );
        }
    }
}

/// Section 1.6, hint 1.
#[test_kit::test]
async fn a_session_restricts_strong_reads_too() {
    for level in [Sequential, Linearizable] {
        let mut system = half_written();
        let first = read(&mut system, "tea", Eventual).await;
        move_to(&mut system, 3, [1]);
        assert_eq!(
            read(&mut system, "tea", level).await,
            Err(CapError::PartitionUnavailable),
            "the {level:?} read should be refused: the client has read {first:?} at node 1, and \
             the majority that it now reaches has no value"
        );
    }
}

/// Section 1.6, hint 2.
#[test_kit::test]
async fn a_session_follows_causes_from_client_to_client() {
    for level in [Eventual, Session, Causal, Sequential, Linearizable] {
        // Causes are passed on whatever the guarantees of a session.
        let none = SessionGuarantees {
            read_your_writes: false,
            monotonic_reads: false,
            monotonic_writes: false,
        };
        let [mut ann, mut bob] = [none; 2].map(ClientSession::new);
        let mut system = CapSimulator::new(3, CP);
        write(&mut system, &mut ann, "photo", "old").await;
        write(&mut system, &mut ann, "comment", "look!").await;

        // Node 3 misses a chain of three writes, each of which causes the next.
        system.network().cut([3]);
        write(&mut system, &mut ann, "photo", "new").await;
        write(&mut system, &mut ann, "question", "better?").await;
        let _ = system.read_in(&mut bob, "question", level).await;
        write(&mut system, &mut bob, "answer", "yes").await;

        // A write-back brings the answer to node 3, which still has the old photo.
        move_to(&mut system, 3, [2]);
        let _ = system.read_in(&mut client(), "answer", Linearizable).await;

        // A third client reads the answer, and then the comment on the old photo.
        for key in ["answer", "comment"] {
            let _ = system.read(key, level).await;
        }
        system.network().cut([3]);
        let photo = read(&mut system, "photo", Causal).await;
        assert!(
            matches!(
                photo.as_deref(),
                Ok("new") | Err(CapError::PartitionUnavailable)
            ),
            "the new photo caused the question, and the question caused the answer; after \
             {level:?} reads of the answer and of an older comment, a `Causal` read should return \
             the new photo or be refused; got {photo:?}"
        );
    }
}

/// Section 1.6.
#[test_kit::test]
async fn a_session_writes_above_what_it_has_read() {
    for key in ["tea", "cup"] {
        let mut system = CapSimulator::new(3, AP);
        let mut ann = client();
        move_to(&mut system, 3, [3]);
        write(&mut system, &mut ann, "tea", "black").await;
        write(&mut system, &mut ann, "cup", "large").await;

        let _ = system.read(key, Eventual).await;
        system.client_at("node-1");
        let _ = system.write("tea", "green".into()).await;
        assert!(
            version_at(&mut system, 1) > version_at(&mut system, 3),
            "node 1 has missed the tea black, which is a cause of the cup; when a client that has \
             read {key:?} writes a tea at node 1, it should get a higher version than black"
        );
    }
}

/// Section 1.6, hint 1.
#[test_kit::test]
async fn a_session_writes_above_its_unanswered_write() {
    for messages in 0..=8 {
        let mut system = CapSimulator::new(3, CP);
        system.client_at("node-3");
        system.network().stop_after(Some(messages));
        let first = system.write("tea", "black".into()).await;
        system.network().stop_after(None);

        move_to(&mut system, 1, [3]);
        let _ = system.write("tea", "green".into()).await;
        assert!(
            version_at(&mut system, 1) > version_at(&mut system, 3),
            "a write at node 3 stopped after {messages} messages with {first:?}; the client's \
             next one, at node 1, should be newer"
        );
    }
}

/// Section 1.6, hint 1.
#[test_kit::test]
async fn a_session_orders_its_writes_key_by_key() {
    let mut system = CapSimulator::new(3, AP);
    system.network().cut([3]);
    system.client_at("node-3");
    let first = system
        .write("tea", "black".into())
        .await
        .expect("an AP system should accept every write");
    system.client_at("node-1");
    let second = system
        .write("tea", "green".into())
        .await
        .expect("an AP system should accept every write");
    assert!(
        second.version > first.version,
        "the client's second write should be newer, although node 1 missed the first"
    );
    assert_eq!(
        read(&mut system, "cups", Session).await,
        Ok(String::new()),
        "writes of one key should not restrict reads of another"
    );
}

/// Section 1.5, hint 4.
#[test_kit::test]
async fn both_sides_agree_after_healing() {
    let mut system = CapSimulator::new(3, AP);
    system.create_partition(vec!["node-3".into()]).await;
    write(&mut system, &mut client(), "tea", "black").await;
    system.client_at("node-3");
    let mut writer = client();
    write(&mut system, &mut writer, "cup", "large").await;
    write(&mut system, &mut writer, "tea", "green").await;

    system.client_at("node-1");
    system.heal_partition().await;
    let network = system.network();
    assert!(
        network.look(1, "cup").is_some(),
        "healing should also bring node 1 a key that only the other side had"
    );
    assert_eq!(
        network.look(1, "tea"),
        network.look(3, "tea"),
        "the same write should win on both sides, and keep its causes"
    );
}
