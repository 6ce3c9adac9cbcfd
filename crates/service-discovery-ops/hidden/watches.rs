//! Watches of etcd (1.7).

use std::collections::BTreeMap;
use std::time::Duration;

use testbed::{MANY, Random};
use tokio::time::{sleep, timeout};

use super::fixture::{A, B, cluster};
use super::http::secs;
use super::network::{Cut, Mode};
use super::report::{ExpectOk, check_next, within};
use super::{check, check_eq};
use crate::{EtcdClient, EtcdError, WatchEvent, WatchStream};

fn put(key: &str, value: &str) -> WatchEvent {
    let (key, value) = (key.to_owned(), value.to_owned());
    WatchEvent::Put { key, value }
}

fn delete(key: &str) -> WatchEvent {
    WatchEvent::Delete { key: key.into() }
}

fn snapshot(pairs: &[(&str, &str)]) -> WatchEvent {
    WatchEvent::Snapshot(
        pairs
            .iter()
            .map(|&(key, value)| (key.into(), value.into()))
            .collect(),
    )
}

/// A watch of `/w/` whose snapshot is read, and which has had the time to connect.
async fn watching(client: &EtcdClient) -> WatchStream {
    let mut watch = client
        .watch_prefix("/w/")
        .await
        .expect_ok("starting a watch");
    let first = within(1, "the first `next`", watch.next()).await;
    check(
        matches!(first, Ok(WatchEvent::Snapshot(_))),
        "the first event",
        &first,
        "a snapshot (1.7)",
    );
    expect_events(&mut watch, "nothing has changed", &[]).await;
    watch
}

/// Checks that these events come, each within 3 s, and then no other.
async fn expect_events(watch: &mut WatchStream, situation: &str, expected: &[WatchEvent]) {
    for (number, event) in expected.iter().map(Some).chain([None]).enumerate() {
        let actual = timeout(secs(3), watch.next()).await.ok();
        let action = format!("event {} within 3 s, when {situation}", number + 1);
        let rule = match event {
            Some(WatchEvent::Snapshot(_)) => {
                "A watch must report a `Snapshot` of its keys at the start, and again whenever it cannot resume \
                 because etcd was compacted or restored from a backup. (1.7)"
            }
            _ => {
                "After its snapshot, a watch must report each change of its keys exactly once, in order, and nothing else. (1.7)"
            }
        };
        check_next(&action, actual, event.cloned().map(Ok), rule);
    }
}

/// A caller's copy of the keys.
#[derive(Default)]
struct Mirror(BTreeMap<String, String>);

impl Mirror {
    /// Applies events until none has come for 100 s.
    async fn follow(&mut self, watch: &mut WatchStream) -> Vec<(String, String)> {
        for _ in 0..3 * MANY {
            match timeout(secs(100), watch.next()).await {
                Ok(Ok(WatchEvent::Snapshot(pairs))) => self.0 = pairs.into_iter().collect(),
                Ok(Ok(WatchEvent::Put { key, value })) => drop(self.0.insert(key, value)),
                Ok(Ok(WatchEvent::Delete { key })) => drop(self.0.remove(&key)),
                Ok(Err(_)) => {}
                Err(_) => break,
            }
        }
        self.0.clone().into_iter().collect()
    }
}

#[tokio::test(start_paused = true)]
async fn a_copy_of_the_keys_is_right_after_each_restart_and_compaction() {
    let (etcd, network, client) = cluster(&[A]);
    network.fail_slowly();
    let watches = [
        ("/w/", client.watch_prefix("/w/").await),
        ("/w/é", client.watch("/w/é").await),
    ];
    let mut watches =
        watches.map(|(key, watch)| (key, watch.expect_ok("starting a watch"), Mirror::default()));
    // The lengths of these cycles have no common factor, so that the faults meet in many pairs.
    let cuts = [
        Cut::Broken,
        Cut::Closed,
        Cut::Frozen,
        Cut::ErrorLine,
        Cut::Torn,
    ];
    let modes = [
        Mode::Down,
        Mode::Silent,
        Mode::Status(403),
        Mode::NotJson,
        Mode::BodyStalls,
        Mode::Status(503),
        Mode::Up,
    ];
    for round in 0..30 {
        let (cut, mode, compacts) = (cuts[round % 5], modes[round % 7], round % 2 == 1);
        network.set(A, mode);
        network.cut(cut);
        etcd.delete("/w/");
        for key in &["/w/é".to_owned(), format!("/w/{round}")][..round % 3] {
            etcd.put(key, &"x".repeat(round % 4));
        }
        if compacts {
            etcd.compact();
            network.set_once("/v3/kv/range", mode);
        }
        sleep(secs(match round {
            0 => 600,
            1 => 4_300,
            _ => 6,
        }))
        .await;
        network.set(A, Mode::Up);
        for (key, watch, copy) in &mut watches {
            let action = format!(
                "the caller's copy of {key} after outage {round} (connection: {cut:?}; etcd {mode}; compaction: {compacts})"
            );
            check_eq(
                &action,
                copy.follow(watch).await,
                etcd.pairs(key),
                "A caller that applies all events must end up with what etcd holds, even after outages and compactions. (1.7)",
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_change_between_the_snapshot_and_the_watch_is_not_missed() {
    let (etcd, network, client) = cluster(&[A]);
    network.set_path("/v3/watch", Mode::Late(2));
    let writer = etcd.clone();
    tokio::spawn(async move {
        sleep(secs(1)).await;
        writer.put("/w/1", "between");
    });
    let mut watch = client
        .watch_prefix("/w/")
        .await
        .expect_ok("starting a watch");
    let copy = Mirror::default().follow(&mut watch).await;
    check_eq(
        "the caller's copy when `/v3/watch` takes 2 s",
        copy,
        etcd.pairs("/w/"),
        "A watch must start at the revision right after its snapshot, so that it misses no change made while it connects. (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_watch_reports_a_snapshot_and_then_the_changes_of_its_keys() {
    let (etcd, _, client) = cluster(&[A]);
    for (key, value) in [
        ("/w/2", ""),
        ("/w/1", "a"),
        ("/w/1", "b"),
        ("/w/9", ""),
        ("/w0", "other"),
    ] {
        etcd.put(key, value);
    }
    etcd.delete("/w/9");
    let mut all = client
        .watch_prefix("/w/")
        .await
        .expect_ok("starting a watch");
    let mut one = client
        .watch("/w/1")
        .await
        .expect_ok("starting a second watch");
    for (key, value) in [
        ("/w/1", ""),
        ("/w/10", "c"),
        ("/w/10", "c"),
        ("/w0", "other"),
    ] {
        etcd.put(key, value);
    }
    etcd.delete("/w/1");
    let first = snapshot(&[("/w/1", "b"), ("/w/2", "")]);
    let expected = [
        first,
        put("/w/1", ""),
        put("/w/10", "c"),
        put("/w/10", "c"),
        delete("/w/1"),
        delete("/w/10"),
    ];
    expect_events(&mut all, "the prefix `/w/` is watched", &expected).await;
    let expected = [snapshot(&[("/w/1", "b")]), put("/w/1", ""), delete("/w/1")];
    expect_events(&mut one, "the key `/w/1` is watched", &expected).await;
}

#[tokio::test(start_paused = true)]
async fn random_outages_lose_and_repeat_no_event() {
    let (etcd, network, client) = cluster(&[A, B]);
    network.fail_slowly();
    let mut random = Random::of("watches::random_outages");
    let mut watch = watching(&client).await;
    let reader = tokio::spawn(async move {
        let mut events = Vec::new();
        while let (Ok(event), ..1000) = (timeout(secs(200), watch.next()).await, events.len()) {
            events.push(event);
        }
        events
    });
    let mut expected = Vec::new();
    for step in 0..300 {
        let key = format!("/w/{}/{}", random.below(2), random.below(3));
        let modes = [
            Mode::Up,
            Mode::Up,
            Mode::Down,
            Mode::Status(503),
            Mode::Silent,
        ];
        match random.below(10) {
            0 => {
                network.cut([Cut::Broken, Cut::Closed, Cut::ErrorLine, Cut::Torn][random.below(4)])
            }
            1 => network.set([A, B][random.below(2)], modes[random.below(modes.len())]),
            2 => network.set_once("/v3/watch", Mode::BreaksAfter(random.below(4))),
            3 => sleep(Duration::from_millis(random.below(3000) as u64)).await,
            4 => expected.extend(etcd.delete(&key[..4]).iter().map(|key| delete(key))),
            5 => etcd.put("/other", ""),
            _ => {
                etcd.put(&key, &step.to_string());
                expected.push(put(&key, &step.to_string()));
            }
        }
    }
    network.set(A, Mode::Up);
    let events = reader.await.expect("`next` should not panic");
    for number in 0..events.len().max(expected.len()) {
        let action = format!(
            "event {} of {} amid random outages",
            number + 1,
            expected.len()
        );
        check_next(
            &action,
            events.get(number).cloned(),
            expected.get(number).cloned().map(Ok),
            "After its snapshot, a watch must report each change of its keys exactly once, in order, and nothing else. (1.7)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_copy_of_the_keys_is_right_when_connections_break_while_they_catch_up() {
    for lines in [1, 2] {
        let (etcd, network, client) = cluster(&[A]);
        let mut watch = client
            .watch_prefix("/w/")
            .await
            .expect_ok("starting a watch");
        let mut copy = Mirror::default();
        copy.follow(&mut watch).await;
        network.set_once("/v3/watch", Mode::BreaksAfter(lines));
        network.cut(Cut::Broken);
        for number in 1..=6 {
            etcd.put(&format!("/w/{number}"), "new");
        }
        let action =
            format!("the caller's copy when the next connection breaks after {lines} line(s)");
        check_eq(
            &action,
            copy.follow(&mut watch).await,
            etcd.pairs("/w/"),
            "A watch must resume after the `mod_revision` of its last event. The revision in a header may be \
             ahead of the events received so far. (1.7)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_compaction_comes_a_snapshot_and_then_the_changes() {
    let (etcd, network, client) = cluster(&[A]);
    etcd.put("/w/1", "a");
    let mut watch = watching(&client).await;
    etcd.compact();
    etcd.put("/w/2", "b");
    expect_events(
        &mut watch,
        "a compaction has removed nothing that the watch needs",
        &[put("/w/2", "b")],
    )
    .await;
    network.set_once("/v3/kv/range", Mode::Status(503));
    network.cut(Cut::Broken);
    etcd.delete("/w/");
    etcd.compact();
    let first = within(
        5,
        "`next` after a compaction, when the first read fails (1.7)",
        watch.next(),
    )
    .await;
    check_eq(
        "the event after a compaction",
        first,
        Ok(snapshot(&[])),
        "If etcd has compacted changes that a watch still needs, the watch must report a new `Snapshot`, even an \
         empty one. If reading that snapshot fails, the watch must try again. (1.7)",
    );
    etcd.put("/w/3", "c");
    expect_events(
        &mut watch,
        "a key is written after the second snapshot",
        &[put("/w/3", "c")],
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_cluster_whose_revision_went_back_is_read_anew() {
    let (etcd, network, client) = cluster(&[A]);
    for value in ["1", "2", "3", "4"] {
        etcd.put("/w/old", value);
    }
    let mut watch = watching(&client).await;
    network.cut(Cut::Broken);
    etcd.wipe();
    etcd.put("/w/1", "a");
    expect_events(
        &mut watch,
        "etcd has restarted with a smaller revision",
        &[snapshot(&[("/w/1", "a")])],
    )
    .await;
    etcd.put("/w/2", "b");
    expect_events(
        &mut watch,
        "a key is written after that",
        &[put("/w/2", "b")],
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_silent_connection_is_replaced() {
    let (etcd, network, client) = cluster(&[A, B]);
    let mut watch = watching(&client).await;
    network.set(A, Mode::BodyStalls);
    network.cut(Cut::Frozen);
    etcd.put("/w/1", "a");
    let event = within(
        40,
        "`next` when the first endpoint has gone silent (1.7)",
        watch.next(),
    )
    .await;
    check_eq(
        "the event after 30 s of silence",
        event,
        Ok(put("/w/1", "a")),
        "A watch must reconnect when it has received no line from etcd for 30 s. If the first endpoint does not \
         answer, the watch must try the next one. (1.7)",
    );
    let idle = timeout(secs(200), watch.next()).await.ok();
    check_next(
        "`next` during 200 s without a change",
        idle,
        None,
        "While nothing changes, `next` must keep waiting. Reconnecting after a silence produces neither an event \
         nor an error. (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_slow_caller_that_drops_its_calls_gets_all_of_1500_events() {
    let (etcd, network, client) = cluster(&[A]);
    let mut watch = watching(&client).await;
    network.set_once("/v3/watch", Mode::Late(1));
    network.cut(Cut::Closed);
    for number in 0..1500 {
        etcd.put("/w/1", &number.to_string());
    }
    let mut count = 0;
    for _ in 0..2000 {
        if let Ok(event) = timeout(Duration::from_millis(20), watch.next()).await {
            check_eq(
                "the next event of a slow caller",
                event,
                Ok(put("/w/1", &count.to_string())),
                "A watch must deliver every event in order, even if the caller is slow or drops calls of `next`. (1.7)",
            );
            count += 1;
            if count == 10 {
                sleep(secs(100)).await;
            }
        }
    }
    check_eq(
        "the number of events received by a caller that drops each `next` after 20 ms",
        count,
        1500,
        "Dropping the future of `next` must neither lose an event nor interrupt the watch's attempt to connect. (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_refusal_is_reported_and_the_watch_goes_on() {
    let (etcd, network, client) = cluster(&[A]);
    let mut watch = watching(&client).await;
    for cut in [Cut::Broken, Cut::ErrorLine, Cut::Closed] {
        network.set_once("/v3/watch", Mode::Status(403));
        network.cut(cut);
        etcd.put("/w/1", "a");
        let result = within(
            3,
            &format!("`next` when a connection ends ({cut:?}) and etcd answers the next with 403"),
            watch.next(),
        )
        .await;
        check(
            matches!(result, Err(EtcdError::Status(403, _))),
            "`next` when etcd answers 403",
            &result,
            "`Status(403, …)` (1.7)",
        );
        expect_events(
            &mut watch,
            "etcd accepts the watch again",
            &[put("/w/1", "a")],
        )
        .await;
    }
    network.fail_slowly();
    network.kill(A);
    let idle = timeout(secs(300), watch.next()).await.ok();
    check_next(
        "`next` during an outage of 300 s",
        idle,
        None,
        "During an outage, `next` must keep waiting and not return an error. (1.7)",
    );
    network.set(A, Mode::Up);
    etcd.put("/w/1", "b");
    expect_events(&mut watch, "that outage has ended", &[put("/w/1", "b")]).await;
}

/// A large change to the watched keys, made while the caller is not reading.
#[derive(Clone, Copy)]
enum Burst {
    Puts,
    Compaction,
    DeleteAll,
}

#[tokio::test(start_paused = true)]
async fn a_copy_of_the_keys_is_right_when_the_caller_reads_late() {
    let (etcd, network, client) = cluster(&[A]);
    let mut watch = client
        .watch_prefix("/w/")
        .await
        .expect_ok("starting a watch");
    let mut copy = Mirror::default();
    copy.follow(&mut watch).await;
    for (burst, step) in [
        (Burst::Puts, "4,200 puts"),
        (
            Burst::Compaction,
            "a compaction behind 1,111 deletions in one revision",
        ),
        (Burst::DeleteAll, "a deletion of all keys"),
    ] {
        match burst {
            Burst::Puts => (0..MANY).for_each(|number| etcd.put(&format!("/w/{number}"), "new")),
            Burst::DeleteAll => drop(etcd.delete("/w/")),
            Burst::Compaction => {
                etcd.delete("/w/1");
                sleep(secs(1)).await;
                network.cut(Cut::Broken);
                etcd.delete("/w/20");
                etcd.compact();
            }
        }
        sleep(secs(100)).await;
        let action =
            format!("the number of keys in the copy of a caller that reads 100 s after {step}");
        check_eq(
            &action,
            copy.follow(&mut watch).await.len(),
            etcd.keys("/w/").len(),
            "A caller that applies all events must end up with what etcd holds, however late it reads them. (1.7)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_copy_of_the_keys_is_right_after_a_restore() {
    for (kept, later_puts) in [(1, 0), (1, 20), (9, 0), (0, 0)] {
        let (etcd, network, client) = cluster(&[A]);
        network.fail_slowly();
        let mut watch = client
            .watch_prefix("/w/")
            .await
            .expect_ok("starting a watch");
        let mut copy = Mirror::default();
        copy.follow(&mut watch).await;
        for number in 0..10 {
            etcd.put("/w/lost", &number.to_string());
        }
        copy.follow(&mut watch).await;

        // The backup is not older than the snapshot, but older than the last event.
        network.set_path("/v3/kv/range", Mode::Status(503));
        network.cut(Cut::Broken);
        etcd.wipe();
        for _ in 0..kept {
            etcd.put("/w/restored", "old");
        }
        copy.follow(&mut watch).await;
        for number in 0..later_puts {
            etcd.put(&format!("/w/{number}"), "new");
        }
        network.set_path("/v3/kv/range", Mode::Up);
        let action = format!(
            "the caller's copy after etcd went back from 10 writes to {kept}, and got {later_puts} puts while reads failed"
        );
        check_eq(
            &action,
            copy.follow(&mut watch).await,
            etcd.pairs("/w/"),
            "When etcd's revision falls below that of the watch's last event, etcd was restored from a backup. \
             The watch must then report a new `Snapshot`, however long reading it takes. (1.7)",
        );
        etcd.put("/w/next", "new");
        check_eq(
            &format!("{action}, and one more put after that"),
            copy.follow(&mut watch).await,
            etcd.pairs("/w/"),
            "After the snapshot of a restored etcd, the watch must continue from that snapshot's revision. (1.7)",
        );
    }
}
