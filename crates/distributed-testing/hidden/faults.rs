//! Criterion "faults": fail points, and a sweep over all their hits.

use std::cell::RefCell;
use std::collections::BTreeMap;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{check_eq, check_items};

use crate::{DatabaseService, FailPointRegistry, FailedHit, fail_each_hit};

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

testbed::sides!("faults_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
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
    let pair = || (select(vec!["a", "A ", ""]), select(vec!["1", " É ", ""]));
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
struct Hits<R>(R, fn(&R));

impl<R: Send + Sync + 'static> Hits<R> {
    fn on_two_threads(self) -> usize {
        let rounds = testbed::race(
            "`hit`",
            2_000,
            "Clones of a registry share their fail points, so calls of `hit` from all threads count. (1.9)",
            move |_, _| (self.1)(&self.0),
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
    let failed = RefCell::new(Vec::new());
    let result = fail_each_hit(|registry| {
        let hits = ["open", "write", "write", "close"].map(|name| registry.hit(name).is_err());
        failed.borrow_mut().push(hits);
        Ok(())
    });
    // The runs with a fault may come in any order, so sort them.
    let mut failed = failed.into_inner();
    if let Some((_, with_a_fault)) = failed.split_first_mut() {
        with_a_fault.sort_by(|one, other| other.cmp(one));
    }
    let one = |index| [0, 1, 2, 3].map(|hit| hit == index);
    check_eq(
        "which of four hits fail in each run of `fail_each_hit`",
        failed,
        vec![[false; 4], one(0), one(1), one(2), one(3)],
        "`fail_each_hit` first runs the test without a fault. It then runs the test once for each call of `hit`, \
         and makes only that call fail. (1.9)",
    );
    check_eq(
        "the result of `fail_each_hit`",
        result,
        Ok(4),
        "`fail_each_hit` returns how many times the test called `hit` in the run without a fault. (1.9)",
    );
    for count in [0, 1_100] {
        let mut failed = Vec::new();
        let result = fail_each_hit(|registry| {
            failed.extend((0..count).find(|_| registry.hit("write").is_err()));
            Ok(())
        });
        failed.sort_unstable();
        let action = format!(
            "`fail_each_hit` of a test that makes {count} hits and stops at the first one that fails"
        );
        let rule = "`fail_each_hit` must run the test once for each call of `hit`, and make only that call fail. \
                    (1.9)";
        check_eq(
            &action,
            result,
            Ok(count),
            "`fail_each_hit` returns how many times the test called `hit` in the run without a fault. (1.9)",
        );
        check_items(
            &format!("the failed hits of {action}"),
            &failed,
            &Vec::from_iter(0..count),
            rule,
        );
    }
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
        failures.push(
            (0..5)
                .take_while(|_| registry.clone().hit("off").is_err())
                .count(),
        );
        Ok(())
    });
    failures.sort_unstable();
    check_eq(
        "the result of `fail_each_hit` and the retries in each run, for a test that hits an enabled point and \
         then retries a disabled one until it passes",
        (result, failures),
        (Ok(2), vec![0, 0, 1]),
        "`fail_each_hit` counts every call of `hit` in the first run, even on an enabled point. Each later run \
         gets a new registry, in which `fail_each_hit` makes just one call fail. (1.9)",
    );
    // On a busy machine the threads take turns on one processor, and meet only if one is preempted
    // inside `hit`. So the race is repeated, and a long name makes the lookup of the point take
    // most of the time. It must not be much longer, because a correct solution may store the name
    // of every hit.
    for length in [5, 5, 5, 2_048, 2_048] {
        let name = "x".repeat(length);
        let mut hits = None;
        let result = fail_each_hit(|registry| {
            hits.get_or_insert_with(|| {
                registry.cfg(&name, false);
                let point = (registry.clone(), name.clone());
                Hits(point, |(registry, name)| drop(registry.hit(name))).on_two_threads()
            });
            Ok(())
        });
        check_eq(
            "`fail_each_hit` of a test whose first run hits a point on two threads",
            result.ok(),
            hits,
            "`fail_each_hit` must count every call of `hit`, even when two threads call `hit` at the same time. (1.9)",
        );
    }
    let result = fail_each_hit(|registry| {
        let database = DatabaseService::new(registry.clone());
        let _ = database.write("a", "0");
        let _ = database.write_all(&many_pairs());
        let _ = ["a", "b", "c"].map(|key| database.read(key));
        Ok(())
    });
    check_eq(
        "`fail_each_hit` of a `write`, a `write_all` of 301 pairs with repeated keys, and three reads",
        result,
        Ok(305),
        "A write calls `hit` once for each pair, even if keys repeat. A read calls `hit` once. (1.9)",
    );
}

#[test]
fn half_a_write_is_found() {
    let transfer = |registry: &FailPointRegistry| {
        let mut accounts = [5, 5];
        // A fault between the debit and the credit loses money.
        let _ = registry.hit("debit").and_then(|()| {
            accounts[0] -= 1;
            registry.hit("credit")?;
            accounts[1] += 1;
            Ok(())
        });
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
        "When the test returns an error, `fail_each_hit` returns that error in a `FailedHit`. The field `hit` \
         says which call of `hit()` failed in that run: 1 for the first call, 2 for the second, and so on. (1.9)",
    );
    check_eq(
        "`fail_each_hit` of a program that fails without a fault",
        fail_each_hit(|_| Err("broken".to_owned())),
        Err(FailedHit {
            hit: 0,
            message: "broken".to_owned(),
        }),
        "If the test returns an error in the run without a fault, `fail_each_hit` returns that error in a \
         `FailedHit` with `hit: 0`. (1.9)",
    );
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

#[test]
fn a_fault_in_the_middle_of_a_write_leaves_nothing_behind() {
    let mut reads = Vec::new();
    let mut write_and_read = |registry: &FailPointRegistry| {
        let database = DatabaseService::new(registry.clone());
        let old = database.write("a", "0").map_or("", |()| "0");
        let written = database.write_all(&many_pairs());
        let expected = match written {
            Ok(()) => ["1", "2", "3"],
            Err(_) => [old, "", ""],
        };
        for (key, expected) in ["a", "b", "c"].into_iter().zip(expected) {
            // A read may be the hit that fails, in which case there is nothing to check.
            if let Ok(value) = database.read(key) {
                reads.push((key, written.is_ok(), value, expected));
            }
        }
        Ok(())
    };
    let _ = write_and_read(&FailPointRegistry::new());
    let _ = fail_each_hit(write_and_read);
    for (key, is_written, value, expected) in reads {
        let outcome = if is_written { "succeeded" } else { "failed" };
        check_eq(
            &format!("read({key:?}) after a `write_all` of 301 pairs has {outcome}"),
            value.as_str(),
            expected,
            "A write must store all of its pairs if it succeeds, and none of them if it fails. (1.9)",
        );
    }
}
