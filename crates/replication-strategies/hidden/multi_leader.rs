//! Criterion "multi_leader": leaders accept writes on their own, and agree once they have exchanged
//! them.

use std::fmt;

use chrono::{DateTime, Utc};
use testbed::strategy::{BoxedStrategy, Strategy, edge, prop_oneof, select, vec};
use testbed::{Difference, block_on, check, check_eq, in_setup, no_progress};

use super::{DIFFERING_KEYS, keys, time, times};
use crate::{ConflictResolver, ConflictableValue, LeaderNode, MultiLeaderCluster};

testbed::sides!(pub(super) "leaders_side.rs");

const LEADERS: [&str; 3] = ["paris", "tokyo", "lima"];

/// Selects a `ConflictResolver`. `Merge` uses `union`, which keeps all siblings visible.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Resolver {
    LastWriteWins,
    Merge,
}

#[derive(Clone)]
enum Call {
    New(Resolver),
    /// Writes at a leader whose clock shows `at`.
    Write {
        leader: &'static str,
        key: &'static str,
        at: DateTime<Utc>,
    },
    AddAgain(&'static str),
    Exchange(&'static str, &'static str),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Call::New(resolver) => {
                let resolver = match resolver {
                    Resolver::Merge => "Merge(all words of both, sorted)",
                    Resolver::LastWriteWins => "LastWriteWins",
                };
                write!(
                    f,
                    "new({resolver}) with the leaders {}; the writes have the values v1, v2 and so \
                     on",
                    LEADERS.join(", ")
                )
            }
            Call::Write { leader, key, at } => write!(f, "write({leader}, {key}) at {at:?}"),
            Call::AddAgain(leader) => write!(f, "add_leader({leader}, elsewhere)"),
            Call::Exchange(one, other) => write!(f, "exchange({one}, {other})"),
        }
    }
}

fn calls(resolvers: &[Resolver]) -> BoxedStrategy<Vec<Call>> {
    // One name in seven is that of an unknown leader.
    let leader = || {
        select(vec![
            "paris", "tokyo", "lima", "paris", "tokyo", "lima", "oslo",
        ])
    };
    let key = select(vec!["tea", "milk"]);
    let call = prop_oneof![
        1 => select(LEADERS.to_vec()).prop_map(Call::AddAgain),
        6 => (leader(), key, times()).prop_map(|(leader, key, at)| Call::Write { leader, key, at }),
        6 => (leader(), leader()).prop_map(|(one, other)| Call::Exchange(one, other)),
    ];
    let new = select(resolvers.to_vec()).prop_map(Call::New);
    (new, vec(call, 1..20)).prop_map(|(new, calls)| std::iter::once(new).chain(calls).collect())
}

#[test]
fn leaders_agree_with_the_reference_and_exchange_any_number_of_keys() {
    testbed::compare_sides!(
        "multi_leader",
        150,
        || calls(&[Resolver::Merge, Resolver::LastWriteWins]),
        Cluster::default()
    );
    one_exchange_copies_many_keys();
}

fn one_exchange_copies_many_keys() {
    let cluster = merging_cluster();
    let keys = keys(DIFFERING_KEYS);
    for key in &keys {
        let _ = block_on(cluster.write("lima", key, key, time(0)));
    }
    let _ = block_on(cluster.exchange("paris", "lima"));

    let paris = cluster.leaders().swap_remove(0).data;
    for key in &keys {
        let action =
            format!("{DIFFERING_KEYS} writes at lima, exchange(paris, lima): {key:?} at paris");
        check_eq(
            &action,
            paris.get(key).map(|found| &found.value),
            Some(key),
            "After `exchange`, each of the two leaders must have all the writes of both. (1.5)",
        );
    }
}

fn merging_cluster() -> MultiLeaderCluster {
    let cluster = MultiLeaderCluster::new(ConflictResolver::Merge(Box::new(union)));
    for leader in LEADERS {
        cluster.add_leader(leader, "earth");
    }
    cluster
}

/// The values that a leader of a merging cluster shows under a key.
fn siblings(leader: &LeaderNode, key: &str) -> Vec<String> {
    match leader.data.get(key) {
        Some(merged) => merged.value.split(' ').map(str::to_owned).collect(),
        None => Vec::new(),
    }
}

/// An acknowledged write.
struct Write {
    key: &'static str,
    value: String,
    /// Each leader that had the value when it got another write of its key, and the new value.
    replacements: Vec<(&'static str, String)>,
}

/// Makes the calls, except those that name an unknown leader, and then lets all leaders exchange.
fn run_to_convergence(cluster: &MultiLeaderCluster, calls: &[Call]) -> Vec<Write> {
    let mut writes: Vec<Write> = Vec::new();
    let mut number = 0;
    for call in calls {
        match *call {
            Call::Write { leader, key, at } => {
                number += 1;
                let value = format!("v{number}");
                let leaders = cluster.leaders();
                if let Some(node) = leaders.iter().find(|node| node.id == leader) {
                    let replaced = siblings(node, key);
                    for write in writes.iter_mut().filter(|it| replaced.contains(&it.value)) {
                        write.replacements.push((leader, value.clone()));
                    }
                }
                if !LEADERS.contains(&leader) {
                    continue;
                }

                if block_on(cluster.write(leader, key, &value, at)).is_ok() {
                    writes.push(Write {
                        key,
                        value,
                        replacements: Vec::new(),
                    });
                }
            }
            Call::Exchange(one, other)
                if one != other && LEADERS.contains(&one) && LEADERS.contains(&other) =>
            {
                let _ = block_on(cluster.exchange(one, other));
            }
            Call::AddAgain(leader) => cluster.add_leader(leader, "elsewhere"),
            _ => {}
        }
    }

    // Pass each pair in both orders, in case `exchange` copies only towards one of its arguments.
    for (one, other) in [(0, 1), (1, 2), (2, 0), (1, 0), (2, 1), (0, 2)] {
        let _ = block_on(cluster.exchange(LEADERS[one], LEADERS[other]));
    }
    writes
}

/// What must not happen to a value.
#[derive(Clone, Copy)]
enum Forbidden {
    Loss,
    Return,
}

/// Checks what has become of each value after random calls. Editing `seed_label` would change the
/// calls that every stored seed generates.
#[track_caller]
fn check_final_values(seed_label: &str, rule: &'static str, forbidden: Forbidden) {
    let mut three_siblings = vec![Call::New(Resolver::Merge)];
    three_siblings.extend(LEADERS.map(|leader| Call::Write {
        leader,
        key: "tea",
        at: time(0),
    }));
    let calls = || edge::or(calls(&[Resolver::Merge]), vec![three_siblings]);

    testbed::compare(seed_label, 80, calls, move |calls| {
        let cluster = merging_cluster();
        let writes = run_to_convergence(&cluster, calls);
        let leaders = cluster.leaders();
        for Write {
            key,
            value,
            replacements,
        } in writes
        {
            let found: Vec<_> = leaders
                .iter()
                .flat_map(|leader| siblings(leader, key))
                .collect();
            // A leader that has not heard of the replacement may still show the value.
            let is_back = leaders.iter().any(|leader| {
                let shown = siblings(leader, key);
                let knows = |(at, new): &(&str, String)| leader.id == *at || shown.contains(new);
                shown.contains(&value) && replacements.iter().any(knows)
            });
            let expected = match forbidden {
                Forbidden::Loss if !found.contains(&value) && replacements.is_empty() => "with",
                Forbidden::Return if is_back => "without",
                _ => continue,
            };
            let message = format!(
                "after all leaders have exchanged their writes, they have {found:?} under {key}, \
                 expected values {expected} {value}. {rule}"
            );
            return Err(Difference {
                after: calls.len(),
                message,
            });
        }
        Ok(())
    });
    a_leader_stores_a_write();
}

/// A cluster that accepts no writes would keep both essential rules trivially.
fn a_leader_stores_a_write() {
    let cluster = merging_cluster();
    let _ = block_on(cluster.write("paris", "tea", "1", time(0)));
    let stored = cluster
        .leaders()
        .iter()
        .any(|leader| leader.data.contains_key("tea"));
    check_eq(
        &in_setup("write(paris, tea): whether a leader has tea"),
        stored,
        true,
        "Every leader must accept and store writes. (1.5)",
    );
}

#[test]
fn leaders_lose_no_concurrent_write() {
    let rule = "A value may disappear only when a leader that has it accepts a new write to the \
                same key. (1.3, 1.5)";
    let seed_label = "a value is lost only if a leader that has it accepts a write (1.3, 1.5)";
    check_final_values(seed_label, rule, Forbidden::Loss);
}

#[test]
fn leaders_bring_back_no_replaced_value() {
    let rule = "A write replaces everything that its leader has under the key, and the replaced \
                values must never come back. (1.3, 1.5)";
    let seed_label = "a write replaces all that its leader has under the key, for good (1.3, 1.5)";
    check_final_values(seed_label, rule, Forbidden::Return);
}

#[test]
fn leaders_that_keep_exchanging_get_every_write() {
    let cluster = merging_cluster();
    let write_and_exchange = |writes: &[(&str, &str, &str)]| {
        for (leader, key, value) in writes {
            let _ = block_on(cluster.write(leader, key, value, time(0)));
        }
        for _ in 0..100 {
            run_to_convergence(&cluster, &[]);
        }

        let leaders = cluster.leaders();
        for id in LEADERS {
            let leader = leaders.iter().find(|leader| leader.id == id);
            for (writer, key, value) in writes {
                let action = format!(
                    "{writer} writes {value:?} to the key {key}, and then each pair of leaders \
                     exchanges 200 times: the values of that key at {id}"
                );
                let found = leader.map_or(Vec::new(), |leader| siblings(leader, key));
                check(
                    found.iter().any(|found| found == value),
                    &no_progress(action),
                    &found,
                    &format!(
                        "values that include {value:?}, because `exchange` must give each of the \
                         two leaders the writes of both (1.5)"
                    ),
                );
            }
        }
    };

    // The leaders write keys of their own, then all the same key, and then overwrite it in turn.
    write_and_exchange(&LEADERS.map(|leader| (leader, leader, "1")));
    write_and_exchange(&LEADERS.map(|leader| (leader, "tea", leader)));
    for (leader, value) in LEADERS.into_iter().zip(["2", "3", "4"]) {
        write_and_exchange(&[(leader, "tea", value)]);
    }
}

/// Returns the sorted union of the words in two strings.
fn union(one: &str, other: &str) -> String {
    let mut words: Vec<_> = one.split(' ').chain(other.split(' ')).collect();
    words.sort_unstable();
    words.dedup();
    words.join(" ")
}

#[test]
fn a_conflict_has_one_result_in_whatever_order_it_is_resolved() {
    let value = || (times(), 1..4_u64, select(LEADERS.to_vec()));
    let values = (value(), value(), value()).prop_map(|(one, two, three)| {
        [(0, one), (1, two), (2, three)].map(|(place, (at, version, origin))| {
            // No two writes share origin and version.
            let version = 3 * version + place;
            ConflictableValue {
                value: format!("v{}", version % 2),
                version,
                timestamp: at,
                origin: origin.to_owned(),
            }
        })
    });

    testbed::property("conflicts", 200, values, |values| {
        for resolver in [Resolver::LastWriteWins, Resolver::Merge] {
            check_resolver(resolver, &values).map_err(|error| {
                format!("{resolver:?}, with the input [x, y, z] below: {error}")
            })?;
        }
        Ok(())
    });
}

/// Checks that `resolve_conflict` gives the handout's result, and is commutative and associative.
fn check_resolver(resolver: Resolver, [x, y, z]: &[ConflictableValue; 3]) -> Result<(), String> {
    let cluster = submission_side::empty_cluster(resolver);
    let rank = |value: &ConflictableValue| (value.timestamp, value.origin.clone(), value.version);
    let mut expected = std::cmp::max_by_key(x.clone(), y.clone(), rank);
    if resolver == Resolver::Merge {
        expected.value = union(&x.value, &y.value);
        expected.version = x.version.max(y.version);
        expected.origin = "merged".to_owned();
    }
    let xy = cluster.resolve_conflict(x, y);
    if xy != expected {
        return Err(format!(
            "resolve_conflict(x, y) is {xy:?}, expected {expected:?} (1.5)"
        ));
    }

    let rule = "The result must not depend on the order of the values. (1.5)";
    let yx = cluster.resolve_conflict(y, x);
    if xy != yx {
        return Err(format!(
            "resolve_conflict(x, y) is {xy:?}, but resolve_conflict(y, x) is {yx:?}. {rule}"
        ));
    }

    let left = cluster.resolve_conflict(&xy, z);
    let right = cluster.resolve_conflict(x, &cluster.resolve_conflict(y, z));
    if left != right {
        return Err(format!(
            "resolving x and y first, then z, gives {left:?}; resolving y and z first, then x, \
             gives {right:?}. {rule}"
        ));
    }
    Ok(())
}
