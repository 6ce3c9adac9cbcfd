//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use paxos_engine::{
    Acceptor, ConsensusResult, PaxosInstance, PaxosLog, Phase1Message, Phase2Message,
    ProposalNumber, Proposer, Value,
};

fn number(round: u64) -> ProposalNumber {
    ProposalNumber {
        round,
        proposer_id: 1,
    }
}

fn value() -> Value {
    Value(b"tea".to_vec())
}

fn promise(round: u64) -> Phase1Message {
    Phase1Message::Promise {
        proposal: number(round),
        accepted: None,
    }
}

fn nack(round: u64, highest_round: u64) -> Phase1Message {
    Phase1Message::Nack {
        proposal: number(round),
        highest_seen: number(highest_round),
    }
}

#[test]
fn a_repeated_prepare_gets_the_promise_again() {
    let mut acceptor = Acceptor::new(0);
    acceptor.receive_prepare(number(1));
    assert_eq!(acceptor.receive_prepare(number(1)), promise(1));
}

#[test]
fn an_acceptor_accepts_a_proposal_above_its_promise() {
    let mut acceptor = Acceptor::restore(0, Some(number(1)), None);
    let proposal = number(2);
    let answer = acceptor.receive_accept(proposal, value());
    assert_eq!(answer, Phase2Message::Accepted { proposal });
}

#[test]
fn a_nack_names_the_promised_number() {
    let mut acceptor = Acceptor::restore(0, Some(number(5)), Some((number(2), value())));
    assert_eq!(acceptor.receive_prepare(number(3)), nack(3, 5));
}

#[test]
fn a_nack_for_an_earlier_proposal_raises_the_next_number() {
    let mut proposer = Proposer::restore(1, 2);
    proposer.receive_promise(0, nack(1, 7));
    let proposal = number(8);
    assert_eq!(proposer.prepare(), Phase1Message::Prepare { proposal });
}

#[test]
fn a_nack_does_not_cancel_promises() {
    let mut proposer = Proposer::new(1);
    proposer.prepare();
    for (from, answer) in (0..).zip([promise(1), nack(1, 7), promise(1)]) {
        proposer.receive_promise(from, answer);
    }
    assert!(proposer.has_promise_quorum(3));
}

#[tokio::test]
async fn a_refusal_by_a_minority_is_no_conflict() {
    // Only acceptor 0 promises the number of proposer 2, so it refuses that of proposer 1.
    for (alive, expected) in [
        (2, ConsensusResult::NoQuorum),
        (4, ConsensusResult::Chosen(value())),
    ] {
        let mut instance = PaxosInstance::new(1, 4, 1);
        (1..4).for_each(|id| instance.fail_acceptor(id));
        instance.propose_as(2, value()).await;
        (1..alive).for_each(|id| instance.recover_acceptor(id));
        let result = instance.propose(value()).await;
        assert_eq!(result, expected, "with {alive} of 4 acceptors alive");
    }
}

#[test]
fn a_leader_appends_in_one_round_trip() {
    let mut log = PaxosLog::new(3);
    assert!(log.lead(1));
    let before = log.round_trips();
    log.append(value());
    assert_eq!(log.round_trips() - before, 1);
}
