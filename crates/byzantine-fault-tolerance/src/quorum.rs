//! How many replicas must agree.

// solution
use std::collections::BTreeMap;
// end solution

use crate::PbftMessage;

/// The smallest number of nodes that tolerates `max_faults` faulty ones, or `u32::MAX` if that
/// number overflows.
pub fn minimum_nodes_for_faults(max_faults: u32) -> u32 {
    max_faults.saturating_mul(3).saturating_add(1)
}

/// How many of `total_nodes` may be faulty.
pub fn max_faults_for_nodes(total_nodes: u32) -> u32 {
    total_nodes.saturating_sub(1) / 3
}

// solution
/// The fewest replicas of which any two groups share a correct one: ⌊(n + f) / 2⌋ + 1.
pub(crate) fn quorum_size(total_nodes: u32) -> u32 {
    u32::midpoint(total_nodes, max_faults_for_nodes(total_nodes)) + 1
}
// end solution

/// The result that a client may trust, because so many `replies` to its request agree that one of
/// them must come from a correct replica.
pub fn accepted_result(
    request: &PbftMessage,
    replies: &[PbftMessage],
    total_nodes: u32,
) -> Option<Vec<u8>> {
    let PbftMessage::Request {
        client_id: client,
        timestamp: time,
        ..
    } = request
    else {
        return None;
    };
    let mut senders: BTreeMap<&[u8], Vec<u64>> = BTreeMap::new();
    for reply in replies {
        if let PbftMessage::Reply {
            timestamp,
            client_id,
            replica_id,
            result,
            ..
        } = reply
            && (client_id, timestamp) == (client, time)
            && *replica_id < u64::from(total_nodes)
        {
            let senders = senders.entry(result).or_default();
            if !senders.contains(replica_id) {
                senders.push(*replica_id);
            }
        }
    }
    let needed = max_faults_for_nodes(total_nodes) as usize + 1;
    let result = senders.into_iter().find(|(_, ids)| ids.len() >= needed);
    result.map(|(result, _)| result.to_vec())
}
