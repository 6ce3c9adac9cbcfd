//! Criterion "multi_leader": leaders accept writes on their own, and agree once they have exchanged
//! them.

use std::fmt;

use chrono::{DateTime, Utc};
use testbed::strategy::{BoxedStrategy, Strategy, edge, prop_oneof, select, vec};
use testbed::{Difference, block_on, check_eq, in_setup};

use super::{DIFFERING_KEYS, keys, time, times};
use crate::{ConflictResolver, ConflictableValue, MultiLeaderCluster};

testbed::sides!(pub(super) "multi_leader_side.rs");

const LEADERS: [&str; 3] = ["paris", "tokyo", "lima"];

#[derive(Clone)]
enum Call {
    New {
        is_merged: bool,
    },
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
            Call::New { is_merged } => {
                let resolver = if is_merged {
                    "Merge(all words of both, sorted)"
                } else {
                    "LastWriteWins"
                };
                write!(
                    f,
                    "new({resolver}) with the leaders {}; the writes have the values v1, v2 and so on",
                    LEADERS.join(", ")
                )
            }
            Call::Write { leader, key, at } => write!(f, "write({leader}, {key}) at {at:?}"),
            Call::AddAgain(leader) => write!(f, "add_leader({leader}, elsewhere)"),
            Call::Exchange(one, other) => write!(f, "exchange({one}, {other})"),
        }
    }
}

fn calls(are_merged: &[bool]) -> BoxedStrategy<Vec<Call>> {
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
    let new = select(are_merged.to_vec()).prop_map(|is_merged| Call::New { is_merged });
    (new, vec(call, 1..20)).prop_map(|(new, calls)| std::iter::once(new).chain(calls).collect())
}

#[test]
fn leaders_agree_with_the_reference_and_exchange_any_number_of_keys() {
    testbed::compare_sides!(
        "multi_leader",
        150,
        || calls(&[true, false]),
        Cluster::default()
    );
    let (cluster, keys) = (merging_cluster(), keys(DIFFERING_KEYS));
    for key in &keys {
        let _ = block_on(cluster.write("lima", key, key, time(0)));
    }
    let _ = block_on(cluster.exchange("paris", "lima"));
    let paris = cluster.leaders().swap_remove(0).data;
    for key in &keys {
        let done =
            format!("{DIFFERING_KEYS} writes at lima, exchange(paris, lima): {key:?} at paris");
        check_eq(
            &done,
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

/// Makes random calls with a resolver that keeps all siblings visible, lets all leaders exchange,
/// and then checks each value that was written. The calls are seeded from `name`.
///
/// `is_wrong` takes two arguments: whether the value survived, and whether it was overwritten at a
/// leader that had it.
#[track_caller]
fn check_final_values(name: &str, rule: &'static str, is_wrong: fn(bool, bool) -> bool) {
    let mut three_siblings = vec![Call::New { is_merged: true }];
    three_siblings.extend(LEADERS.map(|leader| Call::Write {
        leader,
        key: "tea",
        at: time(0),
    }));
    testbed::compare(
        name,
        80,
        || edge::or(calls(&[true]), vec![three_siblings]),
        move |calls| {
            let cluster = merging_cluster();
            let words = |id: Option<&str>, key: &str| {
                let mut words = Vec::new();
                for leader in cluster.leaders() {
                    if id.is_none_or(|id| id == leader.id)
                        && let Some(found) = leader.data.get(key)
                    {
                        words.extend(found.value.split(' ').map(str::to_owned));
                    }
                }
                words
            };
            let (mut written, mut replaced) = (Vec::new(), Vec::new());
            for call in calls {
                match *call {
                    Call::Write { leader, key, at } => {
                        let value = format!("v{}", written.len() + 1);
                        replaced.extend(words(Some(leader), key));
                        let is_ok = LEADERS.contains(&leader)
                            && block_on(cluster.write(leader, key, &value, at)).is_ok();
                        written.push(is_ok.then_some((key, value)));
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
            for (one, other) in [(0, 1), (1, 2), (2, 0), (1, 0), (2, 1), (0, 2)] {
                let _ = block_on(cluster.exchange(LEADERS[one], LEADERS[other]));
            }
            for (key, value) in written.into_iter().flatten() {
                let found = words(None, key);
                let is_left = found.contains(&value);
                if is_wrong(is_left, replaced.contains(&value)) {
                    let expected = if is_left { "without" } else { "with" };
                    let message = format!(
                        "after all leaders have exchanged their writes, they have {found:?} under {key}, \
                         expected values {expected} {value}. {rule}"
                    );
                    return Err(Difference {
                        after: calls.len(),
                        message,
                    });
                }
            }
            Ok(())
        },
    );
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
    let rule = "A value may disappear only when a leader that has it accepts a new write to the same key. (1.3, 1.5)";
    let name = "a value is lost only if a leader that has it accepts a write (1.3, 1.5)";
    check_final_values(name, rule, |is_left, is_replaced| !is_left && !is_replaced);
}

#[test]
fn leaders_bring_back_no_replaced_value() {
    let rule = "A write replaces everything that its leader has under the key, and the replaced values must \
        never come back. (1.3, 1.5)";
    let name = "a write replaces all that its leader has under the key, for good (1.3, 1.5)";
    check_final_values(name, rule, |is_left, is_replaced| is_left && is_replaced);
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
        let [one, two, three] = &values;
        let last_write_wins = ("LastWriteWins", ConflictResolver::LastWriteWins);
        let merge = ("Merge", ConflictResolver::Merge(Box::new(union)));
        for (name, resolver) in [last_write_wins, merge] {
            let merges = matches!(resolver, ConflictResolver::Merge(_));
            let cluster = MultiLeaderCluster::new(resolver);
            let resolve = |one, other| cluster.resolve_conflict(one, other);
            let rank =
                |value: &ConflictableValue| (value.timestamp, value.origin.clone(), value.version);
            let mut expected = if rank(one) > rank(two) { one } else { two }.clone();
            if merges {
                expected.value = union(&one.value, &two.value);
                expected.version = one.version.max(two.version);
                expected.origin = "merged".to_owned();
            }
            let found = resolve(one, two);
            if found != expected {
                return Err(format!(
                    "{name}, with the input [x, y, z] below: resolve_conflict(x, y) is {found:?}, expected {expected:?} (1.5)"
                ));
            }
            let rule = "The result must not depend on the order of the values. (1.5)";
            if resolve(one, two) != resolve(two, one) {
                let (found, other) = (resolve(one, two), resolve(two, one));
                return Err(format!(
                    "{name}, with the input [x, y, z] below: resolve_conflict(x, y) is {found:?}, but \
                     resolve_conflict(y, x) is {other:?}. {rule}"
                ));
            }
            let (left, right) = (
                resolve(&resolve(one, two), three),
                resolve(one, &resolve(two, three)),
            );
            if left != right {
                return Err(format!(
                    "{name}, with the input [x, y, z] below: resolving x and y first, then z, gives {left:?}; \
                     resolving y and z first, then x, gives {right:?}. {rule}"
                ));
            }
        }
        Ok(())
    });
}
