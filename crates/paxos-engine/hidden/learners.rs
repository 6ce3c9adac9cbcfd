//! Criterion "learners": a value is chosen when a majority has accepted it under one number.

use testbed::strategy::{BoxedStrategy, Strategy, select, vec};

use super::calls::{Accepted, Number};
use super::{check, value};
use crate::{Learner, ProposalNumber};

testbed::sides!(pub(crate) "learner_side.rs");

fn calls() -> BoxedStrategy<Vec<Accepted>> {
    // The last two numbers equal the first if they are truncated to 32 bits.
    let of = select(vec![
        Number(1, 1),
        Number(1, 2),
        Number(2, 1),
        Number(1, (1 << 32) + 1),
        Number((1 << 32) + 1, 1),
    ]);
    vec(
        (of, 0..5_u64).prop_map(|(of, by)| Accepted { of, by }),
        1..15,
    )
}

#[test]
fn learners_agree_with_the_reference() {
    let id = Learner::new(7).id();
    check(id == 7, "id() after new(7)", &id, "the given id, 7 (1.2)");
    testbed::compare_sides!("learners", 260, calls, Learners::default());
}

#[test]
fn a_late_majority_counts_after_thousands_of_other_proposals() {
    let mut learner = Learner::new(0);
    let number = |round| ProposalNumber {
        round,
        proposer_id: 1,
    };
    (1..=testbed::MANY as u64).for_each(|round| learner.learn(number(round), value("x"), 0));

    for round in [1, testbed::MANY as u64] {
        let mut learner = learner.clone();
        (1..300).for_each(|from| learner.learn(number(round), value("x"), from));
        let action = format!(
            "learned_value(599) after acceptor 0 has accepted thousands of proposals, and 299 \
             other acceptors have accepted the proposal of round {round}"
        );
        let learned = learner.learned_value(599);
        check(
            learned == Some(value("x")),
            &action,
            &learned,
            "Some(x). A learner must count an acceptance however late it arrives, and 300 of 599 \
             acceptors are a majority. (1.5)",
        );
    }
}

#[test]
fn it_names_nothing_that_is_not_chosen() {
    testbed::compare_bounds!("learned", 260, calls, Learners::default());
}
