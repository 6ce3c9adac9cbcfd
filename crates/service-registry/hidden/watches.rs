//! Criterion "watches": each change once, in order, without gaps.

use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, option::of, prop_oneof, subsequence};

use super::calls::{Call, Op, deletes, lists, plain_put, plain_puts, puts, ranges};
use super::invariants::check_invariant;
use super::sides::{Topic, compare};
use super::{check, check_eq, events, from, many, next, put, race, registry, seconds};
use crate::{RegistryConfig, RegistryError, ServiceRegistry, WatchEvent};

fn watches() -> BoxedStrategy<Call> {
    let filters = prop_oneof![
        6 => Just((false, false)),
        1 => Just((true, false)),
        1 => Just((false, true)),
        1 => Just((true, true)),
    ];
    let watch = (ranges(), of(0..12_u64), any::<bool>(), filters);
    watch.prop_map(
        |((key, prefix), start_revision, prev_kv, (no_put, no_delete))| Call::Watch {
            key,
            prefix,
            start_revision,
            prev_kv,
            no_put,
            no_delete,
        },
    )
}

/// Writes of several keys, not in the order of the keys.
fn transactions() -> BoxedStrategy<Call> {
    let delete = Op::Delete {
        key: "a/",
        prefix: true,
    };
    let [b, a, ab] = ["b", "a", "ab"].map(|key| plain_put(key, "5", None));
    subsequence(vec![b, delete, a, ab], 2..=4).prop_map(|success| Call::Txn {
        compare: Vec::new(),
        success,
        failure: Vec::new(),
    })
}

#[test]
fn watchers_agree_with_the_reference() {
    compare("watches", Topic::Watches, || {
        let call = prop_oneof![
            4 => plain_puts().prop_map(Call::Op),
            2 => deletes().prop_map(Call::Op),
            2 => transactions(),
            3 => watches(),
            1 => (0..10_u64).prop_map(Call::Compact),
        ];
        lists(call, 20)
    });
}

/// The numbers that a watcher gets from these keys, up to `last`.
async fn numbers(watch: &mut crate::WatchHandle, last: u64) -> Vec<u64> {
    let mut numbers = Vec::new();
    while numbers.last() != Some(&last)
        && let Some(response) = next(watch).await
    {
        numbers.extend(response.events.iter().filter_map(|event| match event {
            WatchEvent::Put(kv) => String::from_utf8_lossy(&kv.value).parse::<u64>().ok(),
            WatchEvent::Delete { .. } => None,
        }));
    }
    numbers
}

#[test]
fn a_watcher_that_starts_amid_writes_misses_and_repeats_nothing() {
    race(200, async |rounds, threads| {
        let registry = registry();
        // Each task watches from its own write on, and writes three times more. The others write at the same time.
        let tasks = (0..4).map(|_| {
            let registry = Arc::clone(&registry);
            tokio::spawn(async move {
                for _ in 0..rounds {
                    let start = put(&registry, "key", "x").await;
                    let Ok(mut watch) = registry.watch("key", from(Some(start))).await else {
                        return Some((start, Vec::new()));
                    };
                    for _ in 0..3 {
                        put(&registry, "key", "x").await;
                    }
                    let mut got = Vec::new();
                    while got.len() < 4
                        && let Some(response) = next(&mut watch).await
                    {
                        got.push(response.revision);
                    }
                    if !got.iter().copied().eq(start..start + 4) {
                        return Some((start, got));
                    }
                }
                None
            })
        });
        for task in tasks.collect::<Vec<_>>() {
            if let Some((start, got)) = task.await.expect("no call should panic") {
                let done = format!(
                    "the first revisions of a watcher with `start_revision` {start}, while four tasks {threads} write its key"
                );
                let rule = "A watcher must get each change once, in order and without gaps, even if writes \
                            happen while the watch is being set up. (1.6)";
                check_eq(&done, got, (start..start + 4).collect(), rule);
            }
        }
    });
}

#[tokio::test(start_paused = true)]
async fn a_slow_watcher_ends_and_delays_no_other() {
    let registry = ServiceRegistry::new(RegistryConfig {
        event_buffer_size: 10,
        ..RegistryConfig::default()
    });
    let mut slow = registry
        .watch("key", from(None))
        .await
        .expect("the first `watch` should succeed");
    let mut fast = registry
        .watch("key", from(None))
        .await
        .expect("the second `watch` should succeed");
    for number in 0..100_u64 {
        let value = number.to_string();
        let write = tokio::time::timeout(seconds(10), put(&registry, "key", &value));
        let done = format!("write {number} while a watcher does not read");
        check(
            write.await.is_ok(),
            &done,
            &"still waiting after 10 s",
            "`Ok`. A write must never wait for a watcher. (1.6)",
        );
        let got = events(next(&mut fast).await.as_ref());
        let done = format!("what a watcher gets after write {number}, while another does not read");
        check_eq(
            &done,
            got,
            format!("key={number}"),
            "A watcher that reads must get every change, even while another watcher is not reading. (1.6)",
        );
    }
    let got = numbers(&mut slow, u64::MAX).await;
    let end = tokio::time::timeout(seconds(60), slow.next()).await;
    let done = "`next` of a watcher that did not read during 100 writes, with `event_buffer_size` 10, after it \
                has read all waiting responses";
    let rule = "`None`. A watcher whose queue has overflowed must end. (1.6)";
    let end = end.unwrap_or_else(|_| panic!("{done}: it still waits after 60 s, expected {rule}"));
    check(end.is_none(), done, &end, rule);
    let is_start = got.iter().copied().eq(0..got.len() as u64);
    let done =
        "what a watcher gets after not reading during 100 writes, with `event_buffer_size` 10";
    let rule = "the first 10 to 20 numbers without a gap, then `None` (1.6)";
    check(is_start && (10..=20).contains(&got.len()), done, &got, rule);

    let mut late = super::prepared("watch", registry.watch("key", from(Some(1))).await);
    numbers(&mut late, 99).await;
    for _ in 0..100 {
        put(&registry, "key", "0").await;
    }
    let waiting = numbers(&mut late, u64::MAX).await.len();
    let done = "the number of responses waiting after 100 writes, with `event_buffer_size` 10, for a watcher \
                that had read a history of 100";
    check(
        waiting <= 20,
        done,
        &waiting,
        "at most 20, which is twice `event_buffer_size` (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_watcher_that_was_too_slow_can_go_on_without_a_gap() {
    let registry = ServiceRegistry::new(RegistryConfig {
        event_buffer_size: 10,
        ..RegistryConfig::default()
    });
    let first = put(&registry, "key", "0").await;
    let mut got = Vec::new();
    // Each watcher reads a little after 20 writes and the rest after 40. The next one goes on where it ended.
    for written in [0, 40, 80] {
        let watch = registry
            .watch("key", from(Some(first + got.len() as u64)))
            .await;
        let mut watch = super::prepared("watch", watch);
        for (from, to) in [(written + 1, written + 20), (written + 21, written + 40)] {
            for number in from..=to {
                put(&registry, "key", &number.to_string()).await;
            }
            let until = if from == written + 1 {
                got.len() as u64 + 4
            } else {
                to
            };
            got.extend(numbers(&mut watch, until).await);
        }
    }
    let is_whole = got.iter().copied().eq(0..got.len() as u64);
    let done = "what three successive watchers get, when each starts at the revision after the last one received";
    check(
        is_whole,
        done,
        &got,
        "consecutive numbers, without a gap (1.6)",
    );
    check(
        got.len() >= 30,
        &testbed::no_progress(done),
        &got,
        "30 numbers or more (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_long_history_is_delivered_whole() {
    let registry = ServiceRegistry::new(RegistryConfig {
        event_buffer_size: 10,
        ..RegistryConfig::default()
    });
    for number in 0..100_u64 {
        put(&registry, "key", &number.to_string()).await;
    }
    let watch = registry.watch("key", from(Some(1))).await;
    let mut watch =
        watch.expect("a watch from revision 1 should succeed, since nothing was compacted");
    // The watcher has not read any of it yet.
    put(&registry, "key", "100").await;
    let got = numbers(&mut watch, 100).await.len();
    let done = "the number of events from revision 1 on, with 100 writes before the watch and one more before \
                the watcher reads, and `event_buffer_size` 10";
    check_eq(
        done,
        got,
        101,
        "A watcher must get all the requested changes from before the watch began. These older changes do not \
         count towards the limit `event_buffer_size`. (1.6)",
    );
    for number in 0..50 {
        put(&registry, &format!("key{number}"), "0").await;
    }
    let mut watch = registry
        .watch("key", from(None))
        .await
        .expect("`watch` should succeed");
    super::prepared("delete", registry.delete("key", true).await);
    for _ in 0..50 {
        put(&registry, "other", "0").await;
    }
    tokio::time::sleep(testbed::LONG).await;
    put(&registry, "key", "1").await;
    let done = "the puts that a watcher gets after one deletion of 51 keys, 50 writes of another key and an hour, `event_buffer_size` 10";
    check_eq(
        done,
        numbers(&mut watch, 1).await,
        vec![1],
        "Only the responses for this watcher count towards `event_buffer_size`. Each revision counts as one \
         response, however many events it has. (1.6)",
    );

    let registry = ServiceRegistry::new(RegistryConfig {
        event_buffer_size: testbed::MANY,
        ..RegistryConfig::default()
    });
    let mut watch = registry
        .watch("key", from(None))
        .await
        .expect("`watch` should succeed");
    let mut count = 0;
    for _ in many() {
        put(&registry, "key", "0").await;
        count += 1;
    }
    let done = format!(
        "the number of responses waiting after {count} writes, with `event_buffer_size` 4,200"
    );
    check_eq(
        &done,
        numbers(&mut watch, 1).await.len(),
        count,
        "A watcher's queue must hold at least `event_buffer_size` responses, however large that number is. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn watchers_are_limited_and_a_dropped_one_frees_its_place() {
    let registry = registry();
    put(&registry, "key", "1").await;
    let _ = registry.compact(put(&registry, "key", "2").await).await;
    // A call that is refused takes no place.
    drop(registry.watch("key", from(Some(1))).await);
    tokio::time::sleep(seconds(1)).await;
    let mut watches = Vec::new();
    for number in 1..=100 {
        let mut options = from(None);
        options.prefix = number % 2 == 0;
        let watch = registry.watch("key", options).await;
        let done = format!("watcher {number} of a key");
        check(
            watch.is_ok(),
            &done,
            &watch.as_ref().err(),
            "`Ok`, because `max_watchers_per_key` is 100 (1.6)",
        );
        watches.extend(watch);
    }
    let more = registry.watch("key", from(None)).await.err();
    let is_refused = matches!(&more, Some(RegistryError::TooManyWatchers(key)) if key == "key");
    check(
        is_refused,
        "watcher 101 of a key",
        &more,
        "`TooManyWatchers(\"key\")` (1.6)",
    );
    let other = registry.watch("key2", from(None)).await.err();
    check(
        other.is_none(),
        "the first watcher of another key",
        &other,
        "`Ok`, because the limit applies to each key separately (1.6)",
    );
    let mut watches = watches.into_iter();
    drop(watches.next());
    watches
        .next()
        .expect("there should be 100 watchers")
        .cancel();
    // A task of the registry may have to notice it.
    tokio::time::sleep(seconds(1)).await;
    for number in [100, 101] {
        let again = registry.watch("key", from(None)).await;
        let done = format!("watcher {number} of a key after one was dropped and one cancelled");
        check(
            again.is_ok(),
            &done,
            &again.as_ref().err(),
            "`Ok`. A watcher that is dropped or cancelled no longer counts towards the limit. (1.6)",
        );
        std::mem::forget(again);
    }
    let is_refused = registry.watch("key", from(None)).await.is_err();
    check_eq(
        "whether one more watcher is refused",
        is_refused,
        true,
        "At most `max_watchers_per_key` watchers, here 100, may watch the same key at a time. (1.6)",
    );
}

#[test]
fn a_watcher_gets_every_change() {
    testbed::paused_runtime!().block_on(check_many_events());
    testbed::paused_runtime!().block_on(check_compacted_revision());
    check_invariant(Topic::Watches, || {
        let call = prop_oneof![
            6 => puts(2).prop_map(Call::Op),
            2 => deletes().prop_map(Call::Op),
            2 => transactions(),
            5 => watches(),
            2 => (0..8_u64).prop_map(Call::Compact),
            1 => (0..3_usize).prop_map(Call::Revoke),
            1 => Just(Call::Pass(40)),
            1 => Just(Call::Register { has_new_name: true }),
            1 => Just(Call::Deregister),
        ];
        lists(call, 20).prop_map(|calls| [vec![Call::Grant(60)], calls].concat())
    });
}

/// A watcher may start at the oldest revision that is left, and gets its events.
async fn check_compacted_revision() {
    let registry = registry();
    for (is_put, expected) in [(true, "a=1"), (false, "a deleted")] {
        if is_put {
            put(&registry, "a", "1").await;
        } else {
            let _ = super::prepared("delete", registry.delete("a", false).await);
        }
        let revision = registry.current_revision().await;
        put(&registry, "b", "1").await;
        let _ = registry.compact(revision).await;
        // A refusal is a mistake of 1.4, but leaves no gap.
        if let Ok(mut watch) = registry.watch("", from(Some(revision))).await
            && let Ok(response @ Some(_)) = tokio::time::timeout(seconds(60), watch.next()).await
        {
            let done = format!(
                "the first response of a watcher from revision {revision}, after `compact({revision})`"
            );
            check_eq(
                &done,
                events(response.as_ref()).as_str(),
                expected,
                "A watcher may start at the revision of the last compaction, and must then get that revision's events too. (1.6)",
            );
        }
    }
}

/// A long history, a long silence and a large revision. The client goes on whenever its watcher ends.
async fn check_many_events() {
    let registry = registry();
    let (mut start, mut count) = (registry.current_revision().await + 1, 0);
    for number in many() {
        put(&registry, &format!("key{number}"), "x").await;
        count += 1;
    }
    let mut watch = super::prepared("watch", registry.watch("key", from(Some(start))).await);
    drop(registry.watch("key", from(None)).await);
    for what in ["are in the history", "were deleted at once an hour later"] {
        let (mut got, mut restarts) = (0, 0);
        while restarts < 100
            && let Ok(response) = tokio::time::timeout(testbed::LONG, watch.next()).await
        {
            if let Some(response) = response {
                (start, got) = (response.revision + 1, got + response.events.len());
            } else {
                watch = super::prepared("watch", registry.watch("key", from(Some(start))).await);
                restarts += 1;
            }
        }
        let done = format!("the number of events for {count} keys that {what}");
        check_eq(
            &done,
            got,
            count,
            "A watcher must get each change exactly once and without gaps, however many changes there are. (1.6)",
        );
        count = super::prepared("delete", registry.delete("key", true).await).deleted;
    }
}
