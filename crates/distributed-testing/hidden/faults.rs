//! Criterion "faults": fail points, and a sweep over all their hits.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{check, check_eq, check_items, no_progress};

use crate::{DatabaseService, FailPointRegistry, FailedHit, fail_each_hit};

/// The keys of the database. A solution that trims keys or ignores their case confuses them.
const KEYS: [&str; 3] = ["a", "A ", ""];

const RETURNS_HITS: &str = "`fail_each_hit` returns how many times the test called `hit` in the \
    run without a fault. (1.9)";

#[derive(Debug, Clone)]
enum Call {
    Cfg {
        registry: usize,
        name: &'static str,
        enabled: bool,
    },
    Hit {
        registry: usize,
        name: &'static str,
    },
    EnableFail(&'static str),
    DisableFail(&'static str),
    NewDatabase,
    Write(&'static str, &'static str),
    WriteAll(Vec<(&'static str, &'static str)>),
}

testbed::sides!("fail_points_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    // `db_write_fail` is listed twice, so that more writes fail.
    let name = || {
        select(vec![
            "early",
            "late",
            "Late ",
            "",
            "db_write_fail",
            "db_write_fail",
            "db_read_timeout",
        ])
    };
    let pair = || (select(KEYS.to_vec()), select(vec!["1", " É ", ""]));
    let call = prop_oneof![
        (0..2_usize, name(), any::<bool>()).prop_map(|(registry, name, enabled)| Call::Cfg {
            registry,
            name,
            enabled
        }),
        (0..2_usize, name()).prop_map(|(registry, name)| Call::Hit { registry, name }),
        name().prop_map(Call::EnableFail),
        name().prop_map(Call::DisableFail),
        Just(Call::NewDatabase),
        pair().prop_map(|(key, value)| Call::Write(key, value)),
        // Avoid duplicate keys, since the handout does not say which of their values is stored.
        vec(pair(), 0..4)
            .prop_map(|pairs| Call::WriteAll(BTreeMap::from_iter(pairs).into_iter().collect())),
    ];
    vec(call, 1..12)
}

#[test]
fn fail_points_agree_with_the_reference() {
    testbed::compare_sides!("faults", 250, calls, Program::default());
}

/// Hits a fail point from two threads, if the registry is `Send + Sync`. The handout does not
/// require that, so for other registries, method resolution falls back to `NotShared`.
struct Hits<R> {
    registry: R,
    name: String,
    hit: fn(&R, &str),
}

impl<R: Send + Sync + 'static> Hits<R> {
    /// Returns the number of hits that were made.
    fn on_two_threads(self) -> usize {
        let rounds = testbed::race(
            "`hit`",
            2_000,
            "Clones of a registry share their fail points, so calls of `hit` from all threads \
             count. (1.9)",
            move |_, _| (self.hit)(&self.registry, &self.name),
        );
        rounds[0] + rounds[1]
    }
}

#[allow(dead_code, reason = "the reference's registry can be shared")]
trait NotShared: Sized {
    fn on_two_threads(self) -> usize {
        0
    }
}

impl<R> NotShared for Hits<R> {}

#[test]
fn each_hit_of_a_run_fails_once() {
    each_run_fails_one_hit();
    every_hit_gets_a_run(0);
    every_hit_gets_a_run(1_100);
    each_run_gets_a_new_registry();
    concurrent_hits_are_counted();
    the_database_hits_once_for_each_pair_and_read();
}

fn each_run_fails_one_hit() {
    let mut failed = Vec::new();
    let result = fail_each_hit(|registry| {
        let hits = ["open", "write", "write", "close"].map(|name| registry.hit(name).is_err());
        failed.push(hits);
        Ok(())
    });

    // The runs with a fault may come in any order, so sort them.
    if let Some((_, with_a_fault)) = failed.split_first_mut() {
        with_a_fault.sort_by(|one, other| other.cmp(one));
    }
    let only = |index| [0, 1, 2, 3].map(|hit| hit == index);
    check_eq(
        "which of four hits fail in each run of `fail_each_hit`",
        failed,
        vec![[false; 4], only(0), only(1), only(2), only(3)],
        "`fail_each_hit` first runs the test without a fault. It then runs the test once for each \
         call of `hit`, and makes only that call fail. (1.9)",
    );
    check_eq("the result of `fail_each_hit`", result, Ok(4), RETURNS_HITS);
}

fn every_hit_gets_a_run(count: usize) {
    let mut failed = Vec::new();
    let result = fail_each_hit(|registry| {
        for index in 0..count {
            if registry.hit("write").is_err() {
                failed.push(index);
                break;
            }
        }
        Ok(())
    });
    failed.sort_unstable();

    let action = format!(
        "`fail_each_hit` of a test that makes {count} hits and stops at the first one that fails"
    );
    check_eq(&action, result, Ok(count), RETURNS_HITS);
    check_items(
        &format!("the failed hits of {action}"),
        &failed,
        &(0..count).collect::<Vec<_>>(),
        "`fail_each_hit` must run the test once for each call of `hit`, and make only that call \
         fail. (1.9)",
    );
}

fn each_run_gets_a_new_registry() {
    let mut failures = Vec::new();
    let result = fail_each_hit(|registry| {
        if registry.get("on").is_some() {
            return Err("the registry has a point of an earlier run".to_owned());
        }
        FailPointRegistry::new()
            .hit("other")
            .map_err(|_| "a hit of another registry has failed")?;

        registry.cfg("on", true);
        if registry.hit("on").is_ok() {
            return Err("an enabled point has not failed".to_owned());
        }

        registry.cfg("off", false);
        let mut retries = 0;
        while retries < 5 && registry.clone().hit("off").is_err() {
            retries += 1;
        }
        failures.push(retries);
        Ok(())
    });
    failures.sort_unstable();

    check_eq(
        "the result of `fail_each_hit` and the retries in each run, for a test that hits an \
         enabled point and then retries a disabled one until it passes",
        (result, failures),
        (Ok(2), vec![0, 0, 1]),
        "`fail_each_hit` counts every call of `hit` in the first run, even on an enabled point. \
         Each later run gets a new registry, in which `fail_each_hit` makes just one call fail. \
         (1.9)",
    );
}

fn concurrent_hits_are_counted() {
    // On a busy machine the threads take turns on one processor, and meet only if one is preempted
    // inside `hit`. So the race is repeated, and a long name makes the lookup of the point take
    // most of the time. It must not be much longer, because a correct solution may store the name
    // of every hit.
    for length in [5, 5, 5, 2_048, 2_048] {
        let name = "x".repeat(length);
        let mut hits = None;
        let result = fail_each_hit(|registry| {
            if hits.is_none() {
                registry.cfg(&name, false);
                let race = Hits {
                    registry: registry.clone(),
                    name: name.clone(),
                    hit: |registry, name| drop(registry.hit(name)),
                };
                hits = Some(race.on_two_threads());
            }
            Ok(())
        });
        check_eq(
            "`fail_each_hit` of a test whose first run hits a point on two threads",
            result.ok(),
            hits,
            "`fail_each_hit` must count every call of `hit`, even when two threads call `hit` at \
             the same time. (1.9)",
        );
    }
}

fn the_database_hits_once_for_each_pair_and_read() {
    let result = fail_each_hit(|registry| {
        let database = DatabaseService::new(registry.clone());
        let _ = database.write("a", "0");
        let _ = database.write_all(&many_pairs());
        for key in ["a", "b", "c"] {
            let _ = database.read(key);
        }
        Ok(())
    });
    check_eq(
        "`fail_each_hit` of a `write`, a `write_all` of 301 pairs with repeated keys, and three \
         reads",
        result,
        Ok(305),
        "A write calls `hit` once for each pair, even if keys repeat. A read calls `hit` once. \
         (1.9)",
    );
}

#[test]
fn half_a_write_is_found() {
    the_hit_that_breaks_a_transfer_is_reported();
    a_failure_without_a_fault_is_hit_zero();
    the_first_error_ends_the_sweep();
}

fn the_hit_that_breaks_a_transfer_is_reported() {
    let transfer = |registry: &FailPointRegistry| {
        let mut accounts = [5, 5];
        // A fault between the debit and the credit loses money.
        if registry.hit("debit").is_ok() {
            accounts[0] -= 1;
            if registry.hit("credit").is_ok() {
                accounts[1] += 1;
            }
        }
        let total = accounts[0] + accounts[1];
        if total == 10 {
            Ok(())
        } else {
            Err(format!("{total} in all"))
        }
    };
    check_eq(
        "`fail_each_hit` of a transfer that debits one account before it credits the other",
        fail_each_hit(transfer),
        Err(FailedHit {
            hit: 2,
            message: "9 in all".to_owned(),
        }),
        "When the test returns an error, `fail_each_hit` returns that error in a `FailedHit`. The \
         field `hit` says which call of `hit()` failed in that run: 1 for the first call, 2 for \
         the second, and so on. (1.9)",
    );
}

fn a_failure_without_a_fault_is_hit_zero() {
    check_eq(
        "`fail_each_hit` of a program that fails without a fault",
        fail_each_hit(|_| Err("broken".to_owned())),
        Err(FailedHit {
            hit: 0,
            message: "broken".to_owned(),
        }),
        "If the test returns an error in the run without a fault, `fail_each_hit` returns that \
         error in a `FailedHit` with `hit: 0`. (1.9)",
    );
}

fn the_first_error_ends_the_sweep() {
    let mut runs = 0;
    let _ = fail_each_hit(|registry| {
        runs += 1;
        (0..3).try_for_each(|_| registry.hit("write").map_err(|_| String::new()))
    });
    check_eq(
        "the number of runs of `fail_each_hit`, when each of three faults makes the test fail",
        runs,
        2,
        "`fail_each_hit` must stop as soon as the test returns an error. (1.9)",
    );
}

/// 301 pairs with repeated keys.
fn many_pairs() -> Vec<(&'static str, &'static str)> {
    let mut pairs = [("a", "1"), ("b", "2")].repeat(150);
    pairs.push(("c", "3"));
    pairs
}

/// A read that followed a `write_all`.
struct Read {
    key: &'static str,
    write_succeeded: bool,
    actual: String,
    expected: &'static str,
}

#[test]
fn a_fault_in_the_middle_of_a_write_leaves_nothing_behind() {
    // A database that refuses every write or every read would pass the rest trivially.
    let database = DatabaseService::new(FailPointRegistry::new());
    let written = database.write_all(&[("a", "1"), ("b", "2")]);
    let read = written.and_then(|()| database.read("a"));
    check(
        read.is_ok(),
        &no_progress("a `write_all` and a `read`, while no fail point is enabled"),
        &read,
        "`Ok`, because only a hit that fails may make a write or a read fail (1.9)",
    );

    let mut reads = Vec::new();
    let mut write_and_read = |registry: &FailPointRegistry| {
        let database = DatabaseService::new(registry.clone());
        let first_write = database.write("a", "0");
        let written = database.write_all(&many_pairs());

        let old = if first_write.is_ok() { "0" } else { "" };
        let expected = match written {
            Ok(()) => ["1", "2", "3"],
            Err(_) => [old, "", ""],
        };
        for (key, expected) in ["a", "b", "c"].into_iter().zip(expected) {
            // A read may be the hit that fails, in which case there is nothing to check.
            if let Ok(actual) = database.read(key) {
                reads.push(Read {
                    key,
                    write_succeeded: written.is_ok(),
                    actual,
                    expected,
                });
            }
            // A later write must not store what a failed one has left behind.
            let _ = database.write("other", "4");
        }
        Ok(())
    };
    let _ = write_and_read(&FailPointRegistry::new());
    let failing = FailPointRegistry::new();
    failing.cfg("db_write_fail", true);
    let _ = write_and_read(&failing);
    // Other tests check whether `fail_each_hit` itself works.
    let _ = catch_unwind(AssertUnwindSafe(|| fail_each_hit(write_and_read)));

    for read in reads {
        let key = read.key;
        let outcome = if read.write_succeeded {
            "succeeded"
        } else {
            "failed"
        };
        check_eq(
            &format!("read({key:?}) some time after a `write_all` of 301 pairs has {outcome}"),
            read.actual.as_str(),
            read.expected,
            "A write must store all of its pairs if it succeeds, and none of them if it fails. \
             (1.9)",
        );
    }
}
