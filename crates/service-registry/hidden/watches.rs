//! Criterion "watches": each change once, in order, without gaps.

use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, option::of, prop_oneof, subsequence};
use tokio::time::{sleep, timeout};

use super::calls::{Call, Op, deletes, lists, plain_put, plain_puts, puts, ranges};
use super::invariants::check_invariant;
use super::sides::{Topic, compare};
use super::{
    check, check_eq, events, from, many, next, prepared, put, race, registry, seconds, try_call,
    watch_prefix, with_leases_if_finished,
};
use crate::{RegistryConfig, RegistryError, ServiceRegistry, WatchEvent, WatchHandle};

fn registry_with_buffer(event_buffer_size: usize) -> ServiceRegistry {
    ServiceRegistry::new(RegistryConfig {
        event_buffer_size,
        ..RegistryConfig::default()
    })
}

/// Writes each of the numbers to `key`, one after the other.
async fn put_numbers(registry: &ServiceRegistry, numbers: impl Iterator<Item = u64>) {
    for number in numbers {
        put(registry, "key", &number.to_string()).await;
    }
}

/// Reads the numbers that were put, until `last` arrives or the watcher ends or falls silent.
async fn read_until(watch: &mut WatchHandle, last: u64) -> Vec<u64> {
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

async fn read_all(watch: &mut WatchHandle) -> Vec<u64> {
    read_until(watch, u64::MAX).await
}

fn counts_up_from_zero(numbers: &[u64]) -> bool {
    numbers.iter().copied().eq(0..numbers.len() as u64)
}

fn watches() -> BoxedStrategy<Call> {
    // The pairs are `(no_put, no_delete)`.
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

/// Draws a transaction that writes several keys, mostly not in alphabetical order.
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

#[test]
fn a_watcher_that_starts_amid_writes_misses_and_repeats_nothing() {
    race(200, async |rounds, threads| {
        // The limit is never reached, even if dropped watchers still count.
        let registry = Arc::new(ServiceRegistry::new(RegistryConfig {
            max_watchers_per_key: 1_000,
            ..RegistryConfig::default()
        }));
        let mut tasks = Vec::new();
        for _ in 0..4 {
            tasks.push(tokio::spawn(watch_own_writes(registry.clone(), rounds)));
        }

        for task in tasks {
            if let Err(wrong) = task.await.expect("no call should panic") {
                let start = wrong.expected[0];
                let action = format!(
                    "the first revisions of a watcher with `start_revision` {start}, while four \
                     tasks {threads} write its key"
                );
                let rule = "A watcher must get each change once, in order and without gaps, even \
                            if writes happen while the watch is being set up. (1.6)";
                check_eq(&action, wrong.actual, wrong.expected, rule);
            }
        }
    });
}

struct WrongRevisions {
    actual: Vec<u64>,
    expected: Vec<u64>,
}

/// In each round, writes a key, watches it from that write on, and writes it a few more times. All
/// tasks write the same key, so the watcher must get consecutive revisions.
async fn watch_own_writes(
    registry: Arc<ServiceRegistry>,
    rounds: u64,
) -> Result<(), WrongRevisions> {
    const LATER_WRITES: u64 = 3;
    for _ in 0..rounds {
        let start = put(&registry, "key", "x").await;
        let expected: Vec<u64> = (start..=start + LATER_WRITES).collect();
        let mut actual = Vec::new();
        if let Ok(mut watch) = registry.watch("key", from(Some(start))).await {
            for _ in 0..LATER_WRITES {
                put(&registry, "key", "x").await;
            }
            while actual.len() < expected.len()
                && let Some(response) = next(&mut watch).await
            {
                actual.push(response.revision);
            }
        }
        if actual != expected {
            return Err(WrongRevisions { actual, expected });
        }
    }
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_slow_watcher_ends_and_delays_no_other() {
    let registry = registry_with_buffer(10);
    let mut slow = watch_prefix(&registry, "key", None).await;
    let mut fast = watch_prefix(&registry, "key", None).await;

    for number in 0..100 {
        let write = timeout(seconds(10), put(&registry, "key", &number.to_string())).await;
        check(
            write.is_ok(),
            &format!("write {number} while a watcher does not read"),
            &"still waiting after 10 s",
            "`Ok`. A write must never wait for a watcher. (1.6)",
        );

        let response = next(&mut fast).await;
        check_eq(
            &format!("what a watcher gets after write {number}, while another does not read"),
            events(response.as_ref()),
            format!("key={number}"),
            "A watcher that reads must get every change, even while another watcher is not \
             reading. (1.6)",
        );
    }

    an_overflowed_watcher_gets_its_queue_and_ends(&mut slow).await;
    a_replay_does_not_enlarge_the_queue(&registry).await;
}

async fn an_overflowed_watcher_gets_its_queue_and_ends(slow: &mut WatchHandle) {
    let queued = read_all(slow).await;

    let action = "`next` of a watcher that did not read during 100 writes, with \
                  `event_buffer_size` 10, after it has read all waiting responses";
    let expected = "`None`. A watcher whose queue has overflowed must end. (1.6)";
    let Ok(end) = timeout(seconds(60), slow.next()).await else {
        panic!("{action}: it still waits after 60 s, expected {expected}");
    };
    check(end.is_none(), action, &end, expected);

    check(
        counts_up_from_zero(&queued) && (10..=20).contains(&queued.len()),
        "what a watcher gets after not reading during 100 writes, with `event_buffer_size` 10",
        &queued,
        "the first 10 to 20 numbers without a gap, then `None` (1.6)",
    );
}

/// Needs a registry whose history has the numbers 0 to 99.
async fn a_replay_does_not_enlarge_the_queue(registry: &ServiceRegistry) {
    let mut watch = watch_prefix(registry, "key", Some(1)).await;
    read_until(&mut watch, 99).await;
    for _ in 0..100 {
        put(registry, "key", "0").await;
    }

    let queued = read_all(&mut watch).await.len();
    check(
        queued <= 20,
        "the number of responses waiting after 100 writes, with `event_buffer_size` 10, for a \
         watcher that had read a history of 100",
        &queued,
        "at most 20, which is twice `event_buffer_size` (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_watcher_that_was_too_slow_can_go_on_without_a_gap() {
    let registry = registry_with_buffer(10);
    let first_revision = put(&registry, "key", "0").await;
    let mut received = Vec::new();

    for written in [0, 40, 80] {
        // Resume where the previous watcher ended.
        let next_number = received.len() as u64;
        let mut watch = watch_prefix(&registry, "key", Some(first_revision + next_number)).await;

        // Fill the queue, and then read a few responses. A watcher that has silently skipped
        // changes now has room for later ones, which reveals the gap.
        put_numbers(&registry, written + 1..=written + 20).await;
        received.extend(read_until(&mut watch, next_number + 4).await);
        put_numbers(&registry, written + 21..=written + 40).await;
        received.extend(read_until(&mut watch, written + 40).await);
    }
    // The last watcher makes progress even if an overflow discards the queued responses.
    let next_revision = first_revision + received.len() as u64;
    let mut watch = watch_prefix(&registry, "key", Some(next_revision)).await;
    received.extend(read_all(&mut watch).await);

    let action = "what four successive watchers get, when each starts at the revision after the \
                  last one received";
    check(
        counts_up_from_zero(&received),
        action,
        &received,
        "consecutive numbers, without a gap (1.6)",
    );
    check(
        received.len() >= 30,
        &testbed::no_progress(action),
        &received,
        "30 numbers or more (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_long_history_is_delivered_whole() {
    let registry = registry_with_buffer(10);
    past_revisions_take_no_room_in_the_queue(&registry).await;
    only_a_watchers_own_responses_take_room(&registry).await;
    a_large_queue_holds_all_its_responses().await;
}

async fn past_revisions_take_no_room_in_the_queue(registry: &ServiceRegistry) {
    put_numbers(registry, 0..100).await;
    let mut watch = registry
        .watch("key", from(Some(1)))
        .await
        .expect("a watch from revision 1 should succeed, since nothing was compacted");
    put(registry, "key", "100").await;

    let received = read_until(&mut watch, 100).await;
    check_eq(
        "the number of events from revision 1 on, with 100 writes before the watch and one more \
         before the watcher reads, and `event_buffer_size` 10",
        received.len(),
        101,
        "A watcher must get all the requested changes from before the watch began. These older \
         changes do not count towards the limit `event_buffer_size`. (1.6)",
    );
}

async fn only_a_watchers_own_responses_take_room(registry: &ServiceRegistry) {
    for number in 0..50 {
        put(registry, &format!("key{number}"), "0").await;
    }
    let mut watch = watch_prefix(registry, "key", None).await;

    prepared("delete", registry.delete("key", true).await);
    for _ in 0..50 {
        put(registry, "other", "0").await;
    }
    sleep(testbed::LONG).await;
    put(registry, "key", "1").await;

    let received = read_until(&mut watch, 1).await;
    check_eq(
        "the puts that a watcher gets after one deletion of 51 keys, 50 writes of another key and \
         an hour, `event_buffer_size` 10",
        received,
        vec![1],
        "Only the responses for this watcher count towards `event_buffer_size`. Each revision \
         counts as one response, however many events it has. (1.6)",
    );
}

async fn a_large_queue_holds_all_its_responses() {
    let size = testbed::MANY;
    let registry = registry_with_buffer(size);
    let mut watch = watch_prefix(&registry, "key", None).await;
    let mut count = 0;
    for _ in many() {
        put(&registry, "key", "0").await;
        count += 1;
    }

    let queued = read_all(&mut watch).await;
    let action = format!(
        "the number of responses waiting after {count} writes, with `event_buffer_size` {size}"
    );
    let rule = "A watcher's queue must hold at least `event_buffer_size` responses, however large \
                that number is. (1.6)";
    check_eq(&action, queued.len(), count, rule);
}

#[tokio::test(start_paused = true)]
async fn watchers_are_limited_and_a_dropped_one_frees_its_place() {
    let registry = registry();

    // A watch of a compacted revision is refused, and must not count towards the limit.
    put(&registry, "key", "1").await;
    let latest = put(&registry, "key", "2").await;
    let _ = registry.compact(latest).await;
    drop(registry.watch("key", from(Some(1))).await);
    sleep(seconds(1)).await;

    let mut watches = Vec::new();
    for number in 1..=100 {
        let mut options = from(None);
        options.prefix = number % 2 == 0;
        let watch = registry.watch("key", options).await;
        check(
            watch.is_ok(),
            &format!("watcher {number} of a key"),
            &watch.as_ref().err(),
            "`Ok`, because `max_watchers_per_key` is 100 (1.6)",
        );
        watches.extend(watch);
    }

    only_the_full_key_refuses_watchers(&registry).await;
    ending_two_watchers_frees_two_places(&registry, watches).await;
}

async fn only_the_full_key_refuses_watchers(registry: &ServiceRegistry) {
    let error = registry.watch("key", from(None)).await.err();
    check(
        matches!(&error, Some(RegistryError::TooManyWatchers(key)) if key == "key"),
        "watcher 101 of a key",
        &error,
        "`TooManyWatchers(\"key\")` (1.6)",
    );

    let error = registry.watch("key2", from(None)).await.err();
    check(
        error.is_none(),
        "the first watcher of another key",
        &error,
        "`Ok`, because the limit applies to each key separately (1.6)",
    );
}

async fn ending_two_watchers_frees_two_places(
    registry: &ServiceRegistry,
    mut watches: Vec<WatchHandle>,
) {
    drop(watches.remove(0));
    watches.remove(0).cancel();
    // The registry may clean up in a background task.
    sleep(seconds(1)).await;

    for number in [99, 100] {
        let watch = registry.watch("key", from(None)).await;
        check(
            watch.is_ok(),
            &format!("watcher {number} of a key after one was dropped and one cancelled"),
            &watch.as_ref().err(),
            "`Ok`. A watcher that is dropped or cancelled no longer counts towards the limit. \
             (1.6)",
        );
        watches.extend(watch);
    }

    let is_refused = registry.watch("key", from(None)).await.is_err();
    check_eq(
        "whether one more watcher is refused",
        is_refused,
        true,
        "At most `max_watchers_per_key` watchers, here 100, may watch the same key at a time. \
         (1.6)",
    );
}

#[test]
fn a_watcher_gets_every_change() {
    testbed::paused_runtime!().block_on(a_long_history_and_a_large_revision_arrive());
    testbed::paused_runtime!().block_on(the_compacted_revision_keeps_its_events());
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
        let calls = lists(call, 20).prop_map(|calls| [vec![Call::Grant(60)], calls].concat());
        with_leases_if_finished(calls)
    });
}

async fn the_compacted_revision_keeps_its_events() {
    let registry = registry();
    put(&registry, "a", "1").await;
    compact_and_replay_last_write(&registry, "a=1").await;

    prepared("delete", registry.delete("a", false).await);
    compact_and_replay_last_write(&registry, "a deleted").await;
}

async fn compact_and_replay_last_write(registry: &ServiceRegistry, expected: &str) {
    let revision = registry.current_revision().await;
    // A watcher that skips the compacted revision gets this write first.
    put(registry, "b", "1").await;
    try_call(registry.compact(revision)).await;

    // Refusing the watch would break section 1.4, but leaves no gap.
    if let Ok(mut watch) = registry.watch("", from(Some(revision))).await
        && let Some(response) = next(&mut watch).await
    {
        let action = format!(
            "the first response of a watcher from revision {revision}, after `compact({revision})`"
        );
        let rule = "A watcher may start at the revision of the last compaction, and must then get \
                    that revision's events too. (1.6)";
        check_eq(&action, events(Some(&response)).as_str(), expected, rule);
    }
}

async fn a_long_history_and_a_large_revision_arrive() {
    let rule = "A watcher must get each change exactly once and without gaps, however many \
                changes there are. (1.6)";
    let registry = registry();
    let next_revision = registry.current_revision().await + 1;
    let mut count = 0;
    for number in many() {
        put(&registry, &format!("key{number}"), "x").await;
        count += 1;
    }

    let watch = watch_prefix(&registry, "key", Some(next_revision)).await;
    let mut client = ResumingClient {
        watch,
        next_revision,
    };
    // Dropping another watcher of the same key must not affect the first.
    drop(registry.watch("key", from(None)).await);
    let received = client.count_events(&registry).await;
    let action = format!("the number of events for {count} keys that are in the history");
    check_eq(&action, received, count, rule);

    let count = prepared("delete", registry.delete("key", true).await).deleted;
    let received = client.count_events(&registry).await;
    let action =
        format!("the number of events for {count} keys that were deleted at once an hour later");
    check_eq(&action, received, count, rule);
}

/// Watches the prefix `key`, and resumes whenever its watcher ends. A watcher that ends too early
/// leaves no gap, and so does not break the essential rule.
struct ResumingClient {
    watch: WatchHandle,
    next_revision: u64,
}

impl ResumingClient {
    /// Reads and counts events until none has arrived for an hour.
    async fn count_events(&mut self, registry: &ServiceRegistry) -> usize {
        const MAX_RESTARTS: usize = 100;
        let mut count = 0;
        let mut restarts = 0;
        while restarts < MAX_RESTARTS
            && let Ok(response) = timeout(testbed::LONG, self.watch.next()).await
        {
            if let Some(response) = response {
                self.next_revision = response.revision + 1;
                count += response.events.len();
            } else {
                self.watch = watch_prefix(registry, "key", Some(self.next_revision)).await;
                restarts += 1;
            }
        }
        count
    }
}
