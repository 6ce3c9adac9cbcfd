//! A disk that release 0.7.0 wrote, with openraft 0.9 and postcard 1, still opens.

use std::sync::Arc;
use std::time::Duration;

use openraft::RaftLogReader;
use openraft::storage::RaftLogStorage;
use openraft_node::{
    Config, Connecting, Connector, Disk, EntryPayload, MemStorage, MemoryDisk, NetworkImpl,
    RaftNode, Request, Response, Vote,
};

/// Node 7 was the only voter. It set the keys "a" to "f" to "aa" to "ff", and took a snapshot. The
/// entries 8 to 10 then set "a" to "new", deleted "b", and added node 300 as a learner.
///
/// Each line has the key of a record, and its bytes in hexadecimal.
const RECORDS: &str = include_str!("disk-0.7.0.txt");

fn old_storage() -> MemStorage {
    let records = RECORDS.lines().map(|line| {
        let (key, bytes) = line.split_once(": ").unwrap();
        let bytes = bytes
            .split(' ')
            .map(|byte| u8::from_str_radix(byte, 16).unwrap());
        (key.to_owned(), Some(bytes.collect()))
    });
    let disk = MemoryDisk::new();
    disk.write(records.collect()).unwrap();
    MemStorage::open(Arc::new(disk)).unwrap()
}

struct NoPeers;

impl Connector for NoPeers {
    fn connect(&self, _addr: &str) -> Connecting {
        Box::pin(std::future::pending())
    }
}

#[tokio::test]
async fn the_storage_has_its_vote_and_its_log() {
    let mut storage = old_storage();
    assert_eq!(
        storage.read_vote().await.unwrap(),
        Some(Vote::new_committed(1, 7))
    );
    assert_eq!(storage.read_committed().await.unwrap().unwrap().index, 10);
    let state = storage.get_log_state().await.unwrap();
    assert_eq!(state.last_purged_log_id.unwrap().index, 7);

    let entries = storage.try_get_log_entries(..).await.unwrap();
    let indexes: Vec<_> = entries.iter().map(|entry| entry.log_id.index).collect();
    assert_eq!(indexes, [8, 9, 10]);
    let EntryPayload::Membership(members) = &entries[2].payload else {
        panic!("entry 10 should add the learner, but is {:?}", entries[2]);
    };
    let addrs: Vec<_> = members.nodes().map(|(_, node)| &node.addr).collect();
    assert_eq!(addrs, ["seven", "learner"]);
}

#[tokio::test(start_paused = true)]
async fn a_node_continues_with_all_values() {
    let network = NetworkImpl::with_connector(Arc::new(NoPeers));
    let node = RaftNode::open(7, Config::default(), old_storage(), network)
        .await
        .unwrap();
    tokio::time::sleep(Duration::from_millis(500)).await;

    assert_eq!(node.metrics().membership, [7]);
    assert_eq!(node.client_read("a").await, Ok(Some(b"new".to_vec())));
    assert_eq!(node.client_read("b").await, Ok(None));
    for key in ["c", "d", "e", "f"] {
        let deleted = node.client_write(Request::Delete { key: key.into() }).await;
        assert_eq!(deleted, Ok(Response::Value(Some(key.repeat(2).into()))));
    }
}
