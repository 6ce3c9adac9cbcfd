//! Values are found from everywhere.

use super::network::{addr, connection, introduce, network, node, wired};
use crate::{Dht, KademliaMessage, KademliaNode, Key};

/// Section 1.8.
#[test_kit::test]
async fn another_node_finds_a_value() {
    let nodes = network((1..=20).map(|id| id * 12)).await;
    let key = Key::from_bytes(b"the key");
    for id in [5, 250] {
        let mut newcomer = node(id, &nodes);
        newcomer
            .bootstrap(addr(12))
            .await
            .expect("`bootstrap` should succeed: node 12 answers");
        if id == 5 {
            newcomer
                .put(key, b"the value".to_vec())
                .await
                .expect("`put` should succeed: all nodes answer");
        }
        let found = newcomer.get(&key).await;
        assert_eq!(
            found,
            Ok(Some(b"the value".to_vec())),
            "node {id} should find the value: `put` stores it at the k nodes nearest to the key"
        );
    }
}

/// Section 1.8. The k = 3 nodes nearest to the key are 120, 108 and 96. The writer has α = 1.
#[test_kit::test]
async fn a_value_outlives_two_of_its_three_nodes() {
    let nodes = network((1..=20).map(|id| id * 12)).await;
    let key = Key(addr(120).id.0);
    let mut writer = KademliaNode::with_transport(addr(5).id, connection(5, &nodes), 3, 1);
    introduce(&mut writer, &[12]);
    writer
        .put(key, b"tea".to_vec())
        .await
        .expect("`put` should succeed: all nodes answer");
    for failed in [120, 108] {
        nodes.lock().unwrap().remove(&addr(failed).id);
    }
    let mut reader = node(250, &nodes);
    introduce(&mut reader, &[12]);
    assert_eq!(
        reader.get(&key).await,
        Ok(Some(b"tea".to_vec())),
        "120 and 108 have failed, but `put` should have stored a third copy at 96"
    );
}

/// Section 1.8.
#[test_kit::test]
async fn a_put_that_no_node_answers_fails() {
    let mut writer = node(5, &wired(&[]));
    introduce(&mut writer, &[12, 24, 36]);
    let result = writer.put(Key::from_bytes(b"key"), b"tea".to_vec()).await;
    assert!(
        result.is_err(),
        "none of the three known nodes answers, so `put` cannot make k copies and should fail"
    );
}

/// Section 1.9. Node 1 answers first, with forged data. Node 2 leads to node 3, which has the data.
#[test_kit::test]
async fn fetch_looks_past_a_liar() {
    let nodes = wired(&[(1, &[]), (2, &[3]), (3, &[])]);
    let key = Key::from_bytes(b"steep for 3 minutes");
    for (id, text) in [(1, "steep for 3 hours"), (3, "steep for 3 minutes")] {
        let store = KademliaMessage::Store {
            key,
            value: text.into(),
        };
        let mut nodes = nodes.lock().unwrap();
        let holder = nodes.get_mut(&addr(id).id).expect("the node is wired");
        holder.handle_message(addr(2), store);
    }
    let mut reader = Dht::with_transport(addr(200), connection(200, &nodes));
    introduce(reader.node(), &[1, 2]);
    let fetched = reader.fetch(&key).await;
    assert_eq!(
        fetched.as_deref().map(String::from_utf8_lossy),
        Ok("steep for 3 minutes".into()),
        "the data of node 1 does not hash to the key, so the search should go on to node 3"
    );
}
