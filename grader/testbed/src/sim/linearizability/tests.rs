mod long;

use super::{Apply, Call, Checker, Model, Verdict};
use crate::random::Random;
use crate::random::seed::seed_for;

/// A request that is an arbitrary function from each state to the next state and a response.
type Table = [(usize, u8); 4];

const TABLES: Model<usize, Table, u8> = Model {
    initial: 0,
    apply: Apply::Computes(|state, table| {
        let (next, response) = table[*state];
        *state = next;
        response
    }),
};

/// A write has a value and returns 0. A read has none, and returns the last value.
const REGISTER: Model<u64, Option<u64>, u64> = Model {
    initial: 0,
    apply: Apply::Computes(|value, request| match request {
        Some(new) => {
            *value = *new;
            0
        }
        None => *value,
    }),
};

/// A request, the step in which it starts, and its last step with its response.
type Row<Q, R> = (Q, u64, Option<(u64, R)>);

fn history<Q, R>(rows: &[Row<Q, R>]) -> Vec<Call<'_, Q, R>> {
    rows.iter()
        .enumerate()
        .map(|(index, (request, started, finished))| Call {
            index,
            request,
            key: 0,
            started: *started,
            finished: finished.as_ref().map(|(step, response)| (*step, response)),
        })
        .collect()
}

/// Tries every permutation, straight from the definition.
fn has_order(state: usize, rows: &[Row<Table, u8>]) -> bool {
    let Some((deadline, _)) = rows.iter().filter_map(|row| row.2).min() else {
        return true;
    };
    (0..rows.len()).any(|first| {
        let mut rest = rows.to_vec();
        let (table, started, finished) = rest.remove(first);
        let (next, response) = table[state];
        started <= deadline
            && finished.is_none_or(|(_, actual)| actual == response)
            && has_order(next, &rest)
    })
}

/// Draws a read, a blind write or an arbitrary function. Most of its responses are 0.
fn random_table(random: &mut Random) -> Table {
    let kind = random.below(4);
    let value = random.below(4);
    std::array::from_fn(|state| match kind {
        0 => (state, u8::from(state != value)),
        1 => (value, 0),
        _ => (random.below(4), random.pick(&[0, 0, 1])),
    })
}

/// Draws a short history. In half of them, the requests are alike and often get no response.
fn random_rows(random: &mut Random) -> Vec<Row<Table, u8>> {
    let has_twins = random.below(2) == 0;
    let common = random_table(random);
    let mut rows = Vec::new();
    let mut started = 0;
    for _ in 0..1 + random.below(8) {
        started += random.next() % 3;
        if has_twins && random.below(2) == 0 {
            let mut table = common;
            table[random.below(4)].0 = random.below(4);
            rows.push((table, started, None));
        } else {
            let finished = (random.below(5) > 0).then(|| (started + random.next() % 7, 0));
            rows.push((random_table(random), started, finished));
        }
    }
    rows
}

#[test]
fn the_checker_agrees_with_brute_force_on_arbitrary_models() {
    let first_seed = seed_for("linearizability").as_u64() / 2;
    let mut violations = 0;
    for seed in first_seed..first_seed + 20_000 {
        let rows = random_rows(&mut Random::from_seed(seed));
        let expected = if has_order(0, &rows) {
            Verdict::Linearizable
        } else {
            violations += 1;
            Verdict::Violation
        };
        assert_eq!(
            TABLES.check(&history(&rows), &|| {}),
            expected,
            "seed {seed}: {rows:?}"
        );
    }
    assert!(
        (4_000..16_000).contains(&violations),
        "expected both verdicts to be common, but got {violations} violations"
    );
}

#[test]
fn two_clients_cannot_take_one_lock_although_a_release_overwrites_either() {
    let take = [(1, 0), (1, 1), (2, 1), (3, 1)];
    let close = [(2, 0); 4];
    let rows = [
        (close, 0, Some((1, 0))),
        (take, 0, Some((2, 0))),
        (take, 0, Some((2, 0))),
    ];
    assert_eq!(TABLES.check(&history(&rows), &|| {}), Verdict::Violation);
}

#[test]
fn sixty_unanswered_additions_are_decided() {
    let counter: Model<u64, u64, u64> = Model {
        initial: 0,
        apply: Apply::Computes(|sum, amount| {
            *sum += amount;
            *sum
        }),
    };
    for (sum, expected) in [(1_515, Verdict::Linearizable), (1_531, Verdict::Violation)] {
        let mut rows: Vec<_> = (0..30)
            .flat_map(|step| [(1, step, None), (100, step, None)])
            .collect();
        rows.push((0, 30, Some((31, sum))));
        let verdict = counter.check(&history(&rows), &|| {});
        assert_eq!(verdict, expected, "a sum of {sum}");
    }
}

#[test]
fn a_stale_read_is_found_at_the_end_of_a_thousand_calls() {
    let write = |value| (Some(value), value, Some((value + 3, 0)));
    let mut rows: Vec<_> = (1..=1_000).map(write).collect();
    for (value, expected) in [(997, Verdict::Linearizable), (996, Verdict::Violation)] {
        rows.truncate(1_000);
        rows.push((None, 2_000, Some((2_001, value))));
        assert_eq!(
            REGISTER.check(&history(&rows), &|| {}),
            expected,
            "a read of {value}"
        );
    }
}

#[test]
fn a_value_that_no_client_wrote_is_found_among_sixty_overlapping_calls() {
    let mut rows = Vec::new();
    for value in 1..=30 {
        rows.push((Some(value), value, Some((100, 0))));
        rows.push((None, value, Some((100, value))));
    }
    assert_eq!(
        REGISTER.check(&history(&rows), &|| {}),
        Verdict::Linearizable
    );
    rows[7].2 = Some((100, 999));
    assert_eq!(REGISTER.check(&history(&rows), &|| {}), Verdict::Violation);
}

#[test]
fn a_conflict_has_the_overwriting_call_and_the_legal_responses_of_its_own_key() {
    let rows = [
        (Some(1), 0, Some((1, 0))),
        (Some(2), 2, Some((3, 0))),
        (Some(3), 4, Some((5, 0))),
        (Some(4), 6, None),
        (None, 7, Some((8, 1))),
    ];
    let mut calls = history(&rows);
    calls[2].key = 1;
    let violation = REGISTER.explain(&calls, &|| {}).unwrap().unwrap();
    assert_eq!(violation.conflict, [1, 4]);
    assert_eq!(violation.legal_responses, [2, 4]);
}
