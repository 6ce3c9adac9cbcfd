//! The tests of the syllabus.

use crate::{Acceptor, ConsensusResult, PaxosInstance, Phase1Message, ProposalNumber, Value};

const FIRST: ProposalNumber = ProposalNumber {
    round: 1,
    proposer_id: 0,
};
const SECOND: ProposalNumber = ProposalNumber {
    round: 2,
    proposer_id: 0,
};

/// Section 1.4, hint 6.
#[test_kit::test]
fn test_proposal_ordering() {
    assert!(
        FIRST < SECOND,
        "of two proposal numbers, the one of the earlier round should be the smaller"
    );
}

/// Section 1.3, hint 2.
#[test_kit::test]
fn test_acceptor_promise() {
    let answer = Acceptor::new(0).receive_prepare(FIRST);
    assert!(
        matches!(answer, Phase1Message::Promise { .. }),
        "expected a `Promise`, because a new acceptor has promised nothing; got {answer:?}"
    );
}

/// Section 1.3, hint 2.
#[test_kit::test]
fn test_acceptor_nack_lower() {
    let mut acceptor = Acceptor::new(0);
    acceptor.receive_prepare(SECOND);
    let answer = acceptor.receive_prepare(FIRST);
    assert!(
        matches!(answer, Phase1Message::Nack { .. }),
        "expected a `Nack`, because the acceptor has promised a greater number; got {answer:?}"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
async fn test_consensus_reached() {
    let mut instance = PaxosInstance::new(0, 5, 1);
    let result = instance.propose(Value(b"val".to_vec())).await;
    assert!(
        matches!(result, ConsensusResult::Chosen(_)),
        "expected `Chosen`, because all five acceptors answer; got {result:?}"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
async fn test_minority_failure_ok() {
    let mut instance = PaxosInstance::new(0, 5, 1);
    instance.fail_acceptor(3);
    instance.fail_acceptor(4);
    let result = instance.propose(Value(b"val".to_vec())).await;
    assert!(
        matches!(result, ConsensusResult::Chosen(_)),
        "expected `Chosen`, because three of five acceptors are a majority; got {result:?}"
    );
}

/// Section 1.7, hint 2.
#[test_kit::test]
async fn test_majority_failure_no_quorum() {
    let mut instance = PaxosInstance::new(0, 5, 1);
    (2..5).for_each(|id| instance.fail_acceptor(id));
    let result = instance.propose(Value(b"val".to_vec())).await;
    assert!(
        matches!(result, ConsensusResult::NoQuorum),
        "expected `NoQuorum`, because only two of five acceptors answer; got {result:?}"
    );
}
