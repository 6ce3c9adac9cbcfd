//! The acceptor, the proposer and the learner, each on its own.

use crate::{Acceptor, Learner, Phase1Message, Phase2Message, ProposalNumber, Proposer, Value};

fn number(round: u64, proposer_id: u64) -> ProposalNumber {
    ProposalNumber { round, proposer_id }
}

fn value(text: &str) -> Value {
    Value(text.into())
}

fn promise(proposal: ProposalNumber, accepted: Option<(ProposalNumber, Value)>) -> Phase1Message {
    Phase1Message::Promise { proposal, accepted }
}

fn start_proposal(proposer: &mut Proposer) -> ProposalNumber {
    match proposer.prepare() {
        Phase1Message::Prepare { proposal } => proposal,
        other => panic!("`prepare` should return a `Prepare`, but returned {other:?}"),
    }
}

/// Section 1.3.
#[test_kit::test]
fn a_slow_accept_is_rejected() {
    let proposal = number(1, 1);
    let mut acceptor = Acceptor::new(0);
    acceptor.receive_prepare(number(1, 2));
    assert_eq!(
        acceptor.receive_accept(proposal, value("x")),
        Phase2Message::Rejected { proposal },
        "an acceptor that has promised (1,2) should reject (1,1)"
    );

    let mut acceptor = Acceptor::new(0);
    acceptor.receive_accept(number(1, 2), value("y"));
    assert_eq!(
        acceptor.receive_accept(proposal, value("x")),
        Phase2Message::Rejected { proposal },
        "an `Accept` for (1,2) counts as a promise even without a `Prepare`, so (1,1) should be \
         rejected"
    );
}

/// Section 1.3, hint 4.
#[test_kit::test]
fn every_promise_reports_the_accepted_value() {
    let mut acceptor = Acceptor::new(0);
    acceptor.receive_prepare(number(1, 1));
    acceptor.receive_accept(number(1, 1), value("x"));
    for round in [2, 3] {
        assert_eq!(
            acceptor.receive_prepare(number(round, 2)),
            promise(number(round, 2), Some((number(1, 1), value("x")))),
            "the promise for ({round},2) should report x with the number under which it was \
             accepted"
        );
    }
}

/// Section 1.4.
#[test_kit::test]
fn the_report_with_the_greatest_number_wins() {
    for first in 0..3 {
        let mut proposer = Proposer::new(9);
        // Raise its number above those that will be reported.
        for _ in 0..3 {
            proposer.prepare();
        }
        let proposal = start_proposal(&mut proposer);

        let mut reports = [
            (number(1, 3), value("x")),
            (number(2, 2), value("y")),
            (number(2, 1), value("x")),
        ];
        reports.rotate_left(first);
        for (from, report) in (0..).zip(reports) {
            proposer.receive_promise(from, promise(proposal, Some(report)));
        }
        proposer.receive_promise(3, promise(proposal, None));
        assert_eq!(
            proposer.accept(value("z"), 7),
            Some(Phase2Message::Accept {
                proposal,
                value: value("y")
            }),
            "four promises report x(1,3), y(2,2), x(2,1) and nothing: in any order, the proposer \
             should send y under its own number"
        );
    }
}

/// Section 1.4, hint 3.
#[test_kit::test]
fn only_fresh_promises_make_a_quorum() {
    let mut proposer = Proposer::new(1);
    let old = start_proposal(&mut proposer);
    proposer.receive_promise(2, promise(old, None));
    let current = start_proposal(&mut proposer);
    proposer.receive_promise(0, promise(current, None));
    proposer.receive_promise(0, promise(current, None));
    assert!(
        !proposer.has_promise_quorum(3),
        "one acceptor of three is no quorum, even if its promise arrives twice; acceptor 2 \
         promised before the last `prepare`"
    );

    proposer.receive_promise(1, promise(old, None));
    assert!(
        !proposer.has_promise_quorum(3),
        "a promise for an earlier proposal should not count"
    );

    proposer.receive_promise(1, promise(current, None));
    assert!(
        proposer.has_promise_quorum(3),
        "two of three acceptors have promised the current proposal, which is a quorum"
    );
    assert_eq!(
        proposer.accept(value("x"), 4),
        None,
        "two of four acceptors are no quorum, so there should be no `Accept`"
    );
}

/// Section 1.3, hint 3.
#[test_kit::test]
fn a_promise_survives_a_restart() {
    let mut before = Acceptor::new(0);
    before.receive_accept(number(1, 1), value("x"));
    before.receive_prepare(number(2, 2));
    before.receive_prepare(number(1, 2));

    let mut after = Acceptor::restore(0, before.promised(), before.accepted());
    let proposal = number(2, 1);
    assert_eq!(
        after.receive_accept(proposal, value("y")),
        Phase2Message::Rejected { proposal },
        "the acceptor promised (2,2) and refused (1,2) before its restart, so it should reject \
         (2,1)"
    );
    assert_eq!(
        after.receive_prepare(number(3, 1)),
        promise(number(3, 1), Some((number(1, 1), value("x")))),
        "the restarted acceptor should still report x(1,1)"
    );
}

/// Section 1.4, hint 5.
#[test_kit::test]
fn a_restarted_proposer_takes_a_new_round() {
    let mut proposer = Proposer::restore(1, 70);
    for from in 0..3 {
        proposer.receive_promise(from, promise(number(70, 1), None));
    }
    assert_eq!(
        proposer.accept(value("y"), 3),
        None,
        "late promises for (70,1) should not count after the restart: another value may have been \
         sent under that number"
    );

    let round = start_proposal(&mut proposer).round;
    assert!(
        round > 70,
        "rounds up to 70 were used before the restart, so the next should be greater; got {round}"
    );
}

/// Section 1.4, hint 2.
#[test_kit::test]
fn a_proposer_jumps_past_every_nack() {
    let mut proposer = Proposer::new(1);
    let proposal = start_proposal(&mut proposer);
    for (from, highest_seen) in [(0, number(5_000, 2)), (1, number(3_000, 2))] {
        proposer.receive_promise(
            from,
            Phase1Message::Nack {
                proposal,
                highest_seen,
            },
        );
    }
    let next = start_proposal(&mut proposer);
    assert!(
        next > number(5_000, 2),
        "after refusals that name (5000,2) and (3000,2), the next number should be above both; got \
         {next:?}"
    );
}

/// Section 1.4, hint 4.
#[test_kit::test]
fn a_nack_does_not_renumber_the_current_proposal() {
    let mut proposer = Proposer::new(1);
    let proposal = start_proposal(&mut proposer);
    for from in 0..2 {
        proposer.receive_promise(from, promise(proposal, None));
    }
    let highest_seen = number(5_000, 2);
    proposer.receive_promise(
        2,
        Phase1Message::Nack {
            proposal,
            highest_seen,
        },
    );

    let sent = proposer.accept(value("x"), 3);
    assert!(
        sent.is_none()
            || sent
                == Some(Phase2Message::Accept {
                    proposal,
                    value: value("x")
                }),
        "an `Accept` should have the number that a quorum has promised, {proposal:?}, whatever a \
         `Nack` names; got {sent:?}"
    );
}

/// Section 1.5.
#[test_kit::test]
fn acceptances_count_under_one_number() {
    let mut learner = Learner::new(0);
    learner.learn(number(1, 1), value("x"), 0);
    learner.learn(number(2, 1), value("x"), 1);
    learner.learn(number(2, 2), value("x"), 2);
    assert_eq!(
        learner.learned_value(3),
        None,
        "x(1,1), x(2,1) and x(2,2) have one acceptor each, so x is not chosen"
    );
    learner.learn(number(2, 1), value("x"), 0);
    assert_eq!(
        learner.learned_value(3),
        Some(value("x")),
        "two of three acceptors have accepted x(2,1), so x is chosen"
    );
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_learner_needs_three_acceptors_of_four() {
    let mut learner = Learner::new(0);
    for from in [0, 1, 1] {
        learner.learn(number(1, 1), value("x"), from);
    }
    assert_eq!(
        learner.learned_value(4),
        None,
        "acceptors 0, 1 and 1 again are two of four, which is no majority"
    );
    learner.learn(number(1, 1), value("x"), 2);
    assert_eq!(
        learner.learned_value(4),
        Some(value("x")),
        "three of four acceptors have accepted x(1,1), so x is chosen"
    );
}
