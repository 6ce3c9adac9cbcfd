//! Criterion "instances": all roles together, and acceptors that fail.

use testbed::block_on;
use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};

use super::calls::InstanceCall as Call;
use super::diagram::{self, READER};
use super::explore::text;
use super::histories::{History, SHORT_HISTORIES, all_keep_the_rule, note};
use super::{check, value};
use crate::{ConsensusResult, Learner, PaxosInstance, ProposalNumber, Value};

testbed::sides!(pub(crate) "instance_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        2 => (0..7_u64).prop_map(Call::Fail),
        2 => (0..7_u64).prop_map(Call::Recover),
        1 => (0..7_u64).prop_map(Call::RecoverOnly),
        1 => Just(Call::RecoverAll),
        5 => option::of(0..4_u64).prop_map(Call::Propose),
    ];
    let new = (select(vec![3, 3, 4, 5, 1, 2, 7]), 0..3_usize);
    (new, vec(call, 1..20)).prop_map(|((acceptors, learners), mut calls)| {
        for call in &mut calls {
            if let Call::Fail(id) | Call::Recover(id) | Call::RecoverOnly(id) = call {
                *id %= acceptors;
            }
        }
        calls.insert(
            0,
            Call::New {
                acceptors,
                learners,
            },
        );
        calls
    })
}

#[test]
fn instances_agree_with_the_reference() {
    testbed::compare_sides!("instances", 220, calls, Instance::default());
}

#[test]
fn an_instance_of_300_acceptors_needs_151() {
    let mut instance = PaxosInstance::new(1, 300, 70);
    (150..300).for_each(|id| instance.fail_acceptor(id));
    let half = block_on(instance.propose(value("x")));
    instance.recover_acceptor(299);
    let majority = block_on(instance.propose(value("x")));

    let found = (half, majority, instance.learned(69));
    let expected = (
        ConsensusResult::NoQuorum,
        ConsensusResult::Chosen(value("x")),
        Some(value("x")),
    );
    check(
        found == expected,
        "propose(x) with 150 and then 151 of 300 acceptors, and learned(69)",
        &found,
        "NoQuorum, then Chosen(x), then Some(x), because a majority of 300 acceptors is 151 (1.7)",
    );
}

#[test]
fn the_greatest_u64_is_a_number_like_any_other() {
    const MAX: u64 = u64::MAX;

    let mut learner = Learner::new(0);
    for from in [0, MAX] {
        learner.learn(
            ProposalNumber {
                round: 1,
                proposer_id: 1,
            },
            value("x"),
            from,
        );
    }
    let found = (
        learner.learned_value(3),
        block_on(PaxosInstance::new(MAX, 3, 0).propose(value("x"))),
    );
    check(
        found == (Some(value("x")), ConsensusResult::Chosen(value("x"))),
        "learned_value(3) after the acceptors 0 and u64::MAX have accepted x, and propose(x) of \
         proposer u64::MAX",
        &found,
        "Some(x) and Chosen(x), because every u64 is a valid id (1.2)",
    );
}

/// Checks that three healthy acceptors choose a value, so that a test cannot pass vacuously.
async fn check_that_three_choose() {
    let result = PaxosInstance::new(1, 3, 0).propose(value("x")).await;
    let right = result == ConsensusResult::Chosen(value("x"));
    check(
        right,
        &testbed::in_setup("propose(x)"),
        &result,
        "x to be chosen, because all three acceptors are up (1.7)",
    );
}

/// The two proposers in both orders, since either of them may start with the greater number.
const EARLY_AND_LATE: [(u64, u64); 2] = [(2, 1), (1, 2)];

/// Lets `early` propose five times while only the first `up` of four acceptors are up, and then
/// lets `late` propose once. With `restarts`, those acceptors fail and recover in between.
///
/// Returns the instance, and the result of the late proposal.
async fn propose_late(
    (early, late): (u64, u64),
    up: u64,
    restarts: bool,
) -> (PaxosInstance, ConsensusResult) {
    let mut instance = PaxosInstance::new(late, 4, 0);
    (up..4).for_each(|id| instance.fail_acceptor(id));
    for _ in 0..5 {
        instance.propose_as(early, value("x")).await;
    }
    (up..4).for_each(|id| instance.recover_acceptor(id));
    if restarts {
        for id in 0..up {
            instance.fail_acceptor(id);
            instance.recover_acceptor(id);
        }
    }

    let result = instance.propose(value("y")).await;
    (instance, result)
}

#[tokio::test]
async fn an_acceptor_that_was_away_keeps_its_promise() {
    check_that_three_choose().await;
    for (early, late) in EARLY_AND_LATE {
        for up in [2, 4] {
            // A conflict is the only visible sign of a promise. Since a submission may pick its
            // rounds at random, fail only if restarting makes the conflict disappear every time.
            let mut is_lost = true;
            for _ in 0..20 {
                let (_, stayed) = propose_late((early, late), up, false).await;
                let (_, restarted) = propose_late((early, late), up, true).await;
                is_lost &= matches!(stayed, ConsensusResult::Conflict(_))
                    && matches!(restarted, ConsensusResult::Chosen(_));
            }
            assert!(
                !is_lost,
                "{up} of 4 acceptors promised a number to proposer {early}, failed and recovered. \
                 Proposer {late} then proposed with a smaller number: got `Chosen`, expected \
                 `Conflict`. A recovered acceptor must keep its promise. (1.3, 1.7)"
            );
        }
    }
}

#[tokio::test]
async fn retries_get_a_value_chosen_once_all_acceptors_are_up() {
    for (early, late) in EARLY_AND_LATE {
        for up in 0..=4 {
            let (mut instance, result) = propose_late((early, late), up, true).await;
            let situation = format!(
                "Proposer {early} proposes five times while {up} of 4 acceptors are up. Then all \
                 recover, and proposer {late} proposes"
            );
            retry_until_chosen(&mut instance, result, &situation).await;
        }
    }
    a_bare_majority_is_enough().await;
}

async fn a_bare_majority_is_enough() {
    for total in 1..=7_u64 {
        // Each minority is a run of neighbouring ids, which may wrap around.
        for first in 0..total {
            let down: Vec<u64> = (0..(total - 1) / 2).map(|n| (first + n) % total).collect();
            let mut instance = PaxosInstance::new(1, total as usize, 0);
            for &id in &down {
                instance.fail_acceptor(id);
            }

            let result = instance.propose(value("y")).await;
            let situation =
                format!("Proposer 1 proposes to {total} acceptors, of which {down:?} are down");
            retry_until_chosen(&mut instance, result, &situation).await;
        }
    }
}

/// Repeats a proposal that has ended with `result`, and fails unless a value is chosen in the end.
async fn retry_until_chosen(
    instance: &mut PaxosInstance,
    mut result: ConsensusResult,
    situation: &str,
) {
    // A proposer that ignores every `Nack` needs only five retries to catch up.
    const MAX_RETRIES: usize = 1_000;

    for _ in 0..MAX_RETRIES {
        if matches!(result, ConsensusResult::Chosen(_)) {
            break;
        }
        result = instance.propose(value("y")).await;
    }
    check(
        matches!(result, ConsensusResult::Chosen(_)),
        &testbed::no_progress(format!(
            "{situation}. The result of its retry {MAX_RETRIES}"
        )),
        &result,
        "`Chosen`. While a majority of the acceptors is up, a proposer that keeps retrying must \
         get a value chosen. (1.7)",
    );
}

#[tokio::test]
async fn whoever_comes_late_is_told_the_greater_number() {
    let x = ConsensusResult::Chosen(value("x"));
    for (early, late) in EARLY_AND_LATE {
        let (mut instance, first) = propose_late((early, late), 4, false).await;
        let action =
            format!("propose(y) of proposer {late} after five proposals of x by proposer {early}");
        let is_right = match &first {
            ConsensusResult::Conflict(highest) => highest.proposer_id == early,
            other => *other == x,
        };
        check(
            is_right,
            &action,
            &first,
            &format!(
                "either `Conflict` with a number of proposer {early}, or Chosen(x) if the new \
                 proposal has the greater number. All acceptors answer, and x is already chosen. \
                 (1.7)"
            ),
        );

        let result = instance.propose(value("y")).await;
        check(
            result == x,
            &format!("the second {action}"),
            &result,
            "Chosen(x). After a conflict, the next attempt must use a greater number, and then it \
             finds that x was accepted. (1.7)",
        );
    }
}

#[tokio::test]
async fn each_proposal_has_a_number_of_its_own() {
    check_that_three_choose().await;
    let mut instance = PaxosInstance::new(2, 3, 0);
    let mut numbers = Vec::new();
    for late in 0..2 {
        instance.propose(value("x")).await;
        // A new proposer's `Conflict` reveals the number that proposer 2 just used.
        if let ConsensusResult::Conflict(highest) = instance.propose_as(late, value("y")).await
            && highest.proposer_id == 2
        {
            numbers.push(highest);
        }
    }

    let is_new = numbers.len() < 2 || numbers[0] != numbers[1];
    check(
        is_new,
        "the numbers of two proposals of proposer 2",
        &numbers,
        "two different numbers. A proposer must never use a number twice, because two values under \
         one number cannot be told apart. (1.4)",
    );
}

/// Records a call of `propose_as`, and marks it if it reports a chosen value.
fn record_result(history: &mut History, id: u64, own: &Value, result: &ConsensusResult) {
    history.record(|run| {
        if own.0.is_empty() {
            run.step(id, "propose_as, empty");
        } else {
            run.step(id, format!("propose_as {}", text(own)));
        }
        match result {
            ConsensusResult::Chosen(value) => {
                run.set_state(id, format!("{} is chosen", text(value)));
                run.mark(id);
            }
            ConsensusResult::Conflict(highest) => {
                run.set_state(id, format!("Conflict {}", diagram::number(*highest)))
            }
            other => run.set_state(id, format!("{other:?}")),
        }
    });
}

#[test]
fn an_instance_never_says_two_values() {
    half_of_300_acceptors_choose_nothing();
    let test = "an_instance_never_says_two_values";
    all_keep_the_rule(test, SHORT_HISTORIES, propose_at_random);
}

fn half_of_300_acceptors_choose_nothing() {
    let mut large = PaxosInstance::new(1, 300, 0);
    (150..300).for_each(|id| large.fail_acceptor(id));
    let result = block_on(large.propose(value("x")));
    check(
        !matches!(result, ConsensusResult::Chosen(_)),
        "propose(x) with 150 of 300 acceptors",
        &result,
        "any result but `Chosen`. Half of the acceptors are not a majority, since the other half \
         could choose a different value. (1.5, 1.7)",
    );
}

/// Makes `length` proposals, each with other acceptors up, and checks that all results agree.
fn propose_at_random(history: &mut History, length: usize) -> Result<bool, String> {
    let total = 3 + history.random.below(3) as u64;
    let mut instance = PaxosInstance::new(0, total as usize, 1);
    let mut known = None;
    for n in 0..length {
        let up = history.some_of(total);
        (0..total).for_each(|id| instance.fail_acceptor(id));
        up.iter().for_each(|&id| instance.recover_acceptor(id));

        let id = history.random.below(3) as u64;
        // The empty value is a value like any other.
        let own = if n == 1 {
            value("")
        } else {
            value(&format!("v{n}"))
        };
        let result = block_on(instance.propose_as(id, own.clone()));
        history.record_up(&up, total);
        record_result(history, id, &own, &result);

        if let ConsensusResult::Chosen(value) = result {
            note(&mut known, value, "the value chosen by propose_as")?;
        }
        if let Some(value) = instance.learned(0) {
            if known.as_ref() != Some(&value) {
                history.record(|run| {
                    run.name(READER, "learner");
                    run.step(READER, "learned");
                    run.set_state(READER, format!("{} is chosen", text(&value)));
                    run.mark(READER);
                });
            }
            note(
                &mut known,
                value,
                "the value that the learner reports as chosen",
            )?;
        }
    }
    Ok(known.is_some())
}
