//! The tests of the syllabus.

use crate::{KBucket, KademliaMessage, KademliaNode, Key, NodeAddr, NodeId, RoutingTable};

/// The id that ends with this byte.
fn id(last: u8) -> NodeId {
    let mut id = [0; 32];
    id[31] = last;
    NodeId(id)
}

fn addr(id: NodeId) -> NodeAddr {
    let addresses = Vec::new();
    NodeAddr { id, addresses }
}

/// Section 1.3, no hint.
#[test_kit::test]
fn test_xor_distance() {
    assert_eq!(
        id(0).xor_distance(&id(0b1111)),
        id(0b1111),
        "the distance should be the bitwise exclusive or of the two ids"
    );
}

/// Section 1.3, no hint.
#[test_kit::test]
fn test_common_prefix() {
    let mut other = [0xFF; 32];
    other[0] = 0xFE;
    let shared = NodeId([0xFF; 32]).common_prefix_length(&NodeId(other));
    assert_eq!(
        shared, 7,
        "ids that begin with 0xFF and 0xFE should share seven leading bits"
    );
}

/// Section 1.4.
#[test_kit::test]
fn test_kbucket_add() {
    let mut bucket = KBucket::new(3);
    for byte in 0..5 {
        let addresses = vec![format!("/ip4/127.0.0.{byte}/tcp/4001")];
        let id = NodeId([byte; 32]);
        bucket.add(NodeAddr { id, addresses });
    }
    assert_eq!(
        bucket.nodes().len(),
        3,
        "a bucket with k = 3 should hold three of the five nodes: the others wait"
    );
}

/// Section 1.3.
#[test_kit::test]
fn test_routing_table_closest() {
    let mut table = RoutingTable::new(id(0), 20);
    (1..10).for_each(|last| table.add(addr(id(last))));
    assert_eq!(
        table.closest(&id(5), 3).len(),
        3,
        "`closest` should return the three nodes that were asked for: the table has nine"
    );
}

/// Section 1.9, no hint.
#[test_kit::test]
fn test_key_from_bytes() {
    let key = Key::from_bytes(b"hello world");
    assert_eq!(
        key,
        Key::from_bytes(b"hello world"),
        "the same data should always have the same key, its hash"
    );
}

/// Section 1.8.
#[test_kit::test]
async fn test_local_store_get() {
    let mut node = KademliaNode::new(NodeId::random());
    let (key, value) = (Key::from_bytes(b"test key"), b"test value".to_vec());
    node.put(key, value.clone())
        .await
        .expect("`put` should succeed: a node that knows no other stores the value itself");
    assert_eq!(
        node.get(&key).await,
        Ok(Some(value)),
        "`get` should return the value that the node has stored itself"
    );
}

/// Section 1.5.
#[test_kit::test]
fn test_kademlia_messages() {
    use KademliaMessage::{FindNode, NodesFound, Ping, Pong, Store, StoreAck};

    let (key, value) = (Key([0; 32]), Vec::new());
    let mut node = KademliaNode::new(id(0));
    for (message, expected) in [
        (Ping, Some(Pong)),
        (Pong, None),
        (
            FindNode { target: id(0) },
            Some(NodesFound { nodes: vec![] }),
        ),
        (Store { key, value }, Some(StoreAck)),
    ] {
        assert_eq!(
            node.handle_message(addr(id(1)), message.clone()),
            expected,
            "a node that knows only the sender should give this answer (right) to {message:?}"
        );
    }
}
