//! How many replicas must say the same.

use super::messages::request;
use crate::{PbftMessage, PbftReplica, accepted_result};

/// Section 1.3.
#[test_kit::test]
fn five_replicas_need_four_votes() {
    assert_eq!(
        PbftReplica::new(0, 5).quorum_size(),
        4,
        "the quorum of 5 replicas should be 4: two groups of 3 may share only the faulty replica"
    );
}

/// Section 1.3, no hint.
#[test_kit::test]
fn a_client_waits_for_a_second_opinion() {
    let replies = [(0, "lie"), (0, "lie"), (1, "paid"), (2, "paid")].map(|(replica_id, result)| {
        PbftMessage::Reply {
            view: 0,
            timestamp: 1,
            client_id: b'x'.into(),
            replica_id,
            result: result.into(),
        }
    });
    assert_eq!(
        accepted_result(&request(b'x'), &replies[..3], 4),
        None,
        "replica 0 says \"lie\" twice and replica 1 says \"paid\": either of them may be the \
         faulty one"
    );
    assert_eq!(
        accepted_result(&request(b'x'), &replies, 4),
        Some("paid".into()),
        "replicas 1 and 2 say \"paid\", and at most one of four replicas is faulty"
    );
}
