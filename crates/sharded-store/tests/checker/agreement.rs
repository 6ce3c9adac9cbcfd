//! Strict serializability is linearizability of the whole store, so a search over all orders must
//! give the same verdict.

use std::collections::BTreeMap;
use std::time::Duration;

use testbed::Random;

use crate::checker::{LinearizabilityChecker, Verdict};
use crate::simulation::checker::check;
use crate::simulation::history::{Operation, keys_of};
use crate::simulation::plan::transaction;
use crate::{History, Key, Model, Reply, Request, Version};

type Values = BTreeMap<Key, (Version, String)>;

const KEYS: [Key; 3] = [0, 1, 2];

/// The sequential specification in section 1.4 of the handout.
struct Store;

impl Model for Store {
    type State = Values;
    type Op = Request;
    type Ret = Reply;

    fn init(&self) -> Values {
        KEYS.map(|key| (key, Default::default())).into()
    }

    fn apply(&self, state: &Values, request: &Request) -> (Values, Reply) {
        let Request::Transact {
            expects, writes, ..
        } = request
        else {
            unreachable!("these histories have only transactions");
        };
        let named = keys_of(request).into_iter();
        let before = named.map(|key| (key, state[&key].clone())).collect();
        let committed = expects
            .iter()
            .all(|(key, version)| state[key].0 == *version);
        let mut next = state.clone();
        if committed {
            for (key, value) in writes {
                next.insert(*key, (state[key].0 + 1, value.clone()));
            }
        }
        (next, Reply::Done { committed, before })
    }
}

/// Includes each key with a chance of one in `one_in`.
fn draw_keys(random: &mut Random, one_in: usize) -> Vec<Key> {
    KEYS.into_iter()
        .filter(|_| random.below(one_in) == 0)
        .collect()
}

/// Draws a transaction, most of whose expectations hold in `state`.
fn draw_request(random: &mut Random, state: &Values, value: &str) -> Request {
    let mut reads = draw_keys(random, 3);
    let expected = draw_keys(random, 4);
    let writes = draw_keys(random, 2);
    if writes.is_empty() {
        reads.push(random.pick(&KEYS));
    }
    let mut request = transaction(&reads, &expected, &writes, value);
    if let Request::Transact { expects, .. } = &mut request {
        for (key, version) in expects {
            *version = state[key].0 + u64::from(random.below(5) == 0);
        }
    }
    request
}

enum Bug {
    StaleAnswer,
    StaleKeyInAnswer,
    KeyRolledBack,
    AppliedTwice,
    AppliedToOldState,
    WritesDespiteRefusal,
}

const BUGS: [Bug; 6] = [
    Bug::StaleAnswer,
    Bug::StaleKeyInAnswer,
    Bug::KeyRolledBack,
    Bug::AppliedTwice,
    Bug::AppliedToOldState,
    Bug::WritesDespiteRefusal,
];

/// Runs a transaction on the last of the `states`. One time in `one_in`, it does so with a mistake.
fn execute(
    random: &mut Random,
    states: &[Values],
    request: &Request,
    one_in: usize,
) -> (Values, Reply) {
    let present = &states[states.len() - 1];
    let key = random.pick(&KEYS);
    let earlier = &states[random.below(states.len())];

    let (mut next, mut reply) = Store.apply(present, request);
    match BUGS.get(random.below(BUGS.len() * one_in)) {
        Some(Bug::StaleAnswer) => (_, reply) = Store.apply(earlier, request),
        Some(Bug::StaleKeyInAnswer) => {
            let mut mixed = present.clone();
            mixed.insert(key, earlier[&key].clone());
            (_, reply) = Store.apply(&mixed, request);
        }
        Some(Bug::KeyRolledBack) => next.extend([(key, earlier[&key].clone())]),
        Some(Bug::AppliedTwice) => (next, _) = Store.apply(&next, request),
        Some(Bug::AppliedToOldState) => (next, reply) = Store.apply(earlier, request),
        Some(Bug::WritesDespiteRefusal) => {
            if let Request::Transact { writes, .. } = request {
                for (key, value) in writes {
                    next.insert(*key, (present[key].0 + 1, value.clone()));
                }
            }
        }
        None => {}
    }
    (next, reply)
}

/// Up to six overlapping transactions, of which `unanswered` lose their answers, and then a read of
/// all keys.
fn draw_history(random: &mut Random, unanswered: usize, mistakes_one_in: usize) -> Vec<Operation> {
    let count = 2 + random.below(5);
    let mut states = vec![Store.init()];
    let mut history = Vec::new();
    for index in 0..count {
        let request = draw_request(random, &states[index], &format!("value {index}"));
        let (next, reply) = execute(random, &states, &request, mistakes_one_in);
        states.push(next);

        // The start and the answer surround the moment of the effect. No two steps are equal:
        // modulo 20, a start is at `index`, and an answer at `index + 10`.
        let index = index as u64;
        let moment = 1_000 + 100 * index;
        history.push(Operation {
            node: index,
            request,
            time: Duration::ZERO,
            started: moment - 20 - 20 * random.below(15) as u64 + index,
            answer: Some((moment + 10 + 20 * random.below(15) as u64 + index, reply)),
        });
    }
    for _ in 0..unanswered {
        history[random.below(count)].answer = None;
    }

    // The final read starts after all other answers.
    let request = transaction(&KEYS, &[], &[], "");
    history.push(Operation {
        node: 9,
        time: Duration::ZERO,
        started: 5_000,
        answer: Some((5_001, Store.apply(&states[count], &request).1)),
        request,
    });
    history.sort_by_key(|operation| operation.started);
    history
}

fn is_linearizable(operations: &[Operation]) -> bool {
    let history = History::new();
    let mut events = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        events.push((operation.started, index, None));
        if let Some((step, reply)) = &operation.answer {
            events.push((*step, index, Some(reply)));
        }
    }
    events.sort_by_key(|(step, ..)| *step);

    for (_, index, reply) in events {
        match reply {
            None => {
                let id = history.invoke(0, operations[index].request.clone());
                assert_eq!(id, index);
            }
            Some(reply) => history.ok(index, reply.clone()),
        }
    }
    let verdict = LinearizabilityChecker::new(Store).check(&history);
    assert_ne!(verdict, Verdict::Unknown);
    verdict == Verdict::Linearizable
}

#[test]
fn both_checkers_agree_on_random_histories() {
    let mut random = Random::of("agreement");
    let mut valid = 0;
    for _ in 0..3_000 {
        let seed = random.next();
        let history = draw_history(&mut Random::from_seed(seed), seed as usize % 2, 2);
        let ours = check(&history);
        let theirs = is_linearizable(&history);
        assert_eq!(
            ours.is_ok(),
            theirs,
            "seed {seed:#x}: {ours:?}\n{history:#?}"
        );
        valid += usize::from(theirs);
    }
    println!("{valid} of 3,000 histories are valid");
    assert!(
        (1_000..2_000).contains(&valid),
        "{valid} of 3,000 are valid, expected about half"
    );
}

/// A game in the playground is checked after every answer.
#[test]
fn both_checkers_agree_however_many_answers_are_missing() {
    let mut random = Random::of("missing answers");
    for _ in 0..1_000 {
        let seed = random.next();
        let mut history = draw_history(&mut Random::from_seed(seed), 4, 4);
        // Half of the histories lack the final read.
        history.truncate(history.len() - seed as usize % 2);
        let ours = check(&history);
        assert_eq!(
            ours.is_ok(),
            is_linearizable(&history),
            "seed {seed:#x}: {ours:?}\n{history:#?}"
        );
    }
}
