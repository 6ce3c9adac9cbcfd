//! Watches of etcd (1.7).
//!
//! The tests of the essential rule apply the events to a `Mirror`, and compare only its final
//! contents with etcd. The others check the exact sequence of events.

use std::collections::BTreeMap;
use std::time::Duration;

use testbed::{LONG, MANY, Random};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::etcd_server::Etcd;
use super::fixture::{A, B, cluster};
use super::http::secs;
use super::network::{Cut, Mode, Network};
use super::report::{ExpectOk, check_next, within};
use super::{check, check_eq};
use crate::{EtcdClient, EtcdError, WatchEvent, WatchStream};

const SNAPSHOT_RULE: &str = "A watch must report a `Snapshot` of its keys at the start, and again \
    whenever it cannot resume because etcd was compacted or restored from a backup. (1.7)";
const CHANGE_RULE: &str = "After its snapshot, a watch must report each change of its keys exactly \
    once, in order, and nothing else. (1.7)";

fn put(key: &str, value: &str) -> WatchEvent {
    WatchEvent::Put {
        key: key.into(),
        value: value.into(),
    }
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

async fn start_watch(client: &EtcdClient) -> WatchStream {
    client
        .watch_prefix("/w/")
        .await
        .expect_ok("starting a watch")
}

/// Starts a watch of `/w/`, reads its snapshot, and gives it time to connect.
async fn watching(client: &EtcdClient) -> WatchStream {
    let mut watch = start_watch(client).await;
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

/// Checks that the watch reports exactly these events, each within 3 s.
async fn expect_events(watch: &mut WatchStream, situation: &str, expected: &[WatchEvent]) {
    for (number, event) in expected.iter().map(Some).chain([None]).enumerate() {
        let actual = timeout(secs(3), watch.next()).await.ok();
        let action = format!("event {} within 3 s, when {situation}", number + 1);
        let rule = match event {
            Some(WatchEvent::Snapshot(_)) => SNAPSHOT_RULE,
            _ => CHANGE_RULE,
        };
        check_next(&action, actual, event.cloned().map(Ok), rule);
    }
}

/// A caller's copy of the keys.
#[derive(Default)]
struct Mirror {
    pairs: BTreeMap<String, String>,
}

impl Mirror {
    /// Applies events until there has been no `Put` or `Delete` for five minutes, and returns the
    /// resulting pairs. Errors and needless snapshots may go on forever, so they prolong nothing.
    async fn follow(&mut self, watch: &mut WatchStream) -> Vec<(String, String)> {
        let mut last_change = Instant::now();
        // The bound stops a watch that repeats events forever.
        for _ in 0..3 * MANY {
            let Ok(event) = timeout_at(last_change + secs(300), watch.next()).await else {
                break;
            };
            if let Ok(WatchEvent::Put { .. } | WatchEvent::Delete { .. }) = event {
                last_change = Instant::now();
            }
            match event {
                Ok(WatchEvent::Snapshot(pairs)) => self.pairs = pairs.into_iter().collect(),
                Ok(WatchEvent::Put { key, value }) => {
                    self.pairs.insert(key, value);
                }
                Ok(WatchEvent::Delete { key }) => {
                    self.pairs.remove(&key);
                }
                Err(_) => {}
            }
        }
        self.pairs.clone().into_iter().collect()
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

    for round in 0..30 {
        let faults = change_keys_during_outage(&etcd, &network, round).await;
        for (key, watch, copy) in &mut watches {
            let action = format!("the caller's copy of {key} after outage {round} ({faults})");
            check_eq(
                &action,
                copy.follow(watch).await,
                etcd.pairs(key),
                "A caller that applies all events must end up with what etcd holds, even after \
                 outages and compactions. (1.7)",
            );
        }
    }
}

/// Replaces the watched keys during an outage, and returns a description of its faults. Each round
/// has another combination, because the faults repeat with periods of 5, 7 and 2.
async fn change_keys_during_outage(etcd: &Etcd, network: &Network, round: usize) -> String {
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
    let cut = cuts[round % cuts.len()];
    let mode = modes[round % modes.len()];
    let compacts = round % 2 == 1;
    network.set(A, mode);
    network.cut(cut);

    // Leave up to two keys, whose values are sometimes empty.
    etcd.delete("/w/");
    let keys = ["/w/é".to_owned(), format!("/w/{round}")];
    for key in keys.iter().take(round % 3) {
        etcd.put(key, &"x".repeat(round % 4));
    }
    if compacts {
        etcd.compact();
        // The first attempt to read a new snapshot meets the same fault.
        network.set_once("/v3/kv/range", mode);
    }

    // Two long outages catch a watch that eventually gives up.
    let length = match round {
        0 => secs(600),
        1 => LONG,
        _ => secs(6),
    };
    sleep(length).await;
    network.set(A, Mode::Up);
    format!("connection: {cut:?}; etcd {mode}; compaction: {compacts}")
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
    let mut watch = start_watch(&client).await;
    let copy = Mirror::default().follow(&mut watch).await;
    check_eq(
        "the caller's copy when `/v3/watch` takes 2 s",
        copy,
        etcd.pairs("/w/"),
        "A watch must start at the revision right after its snapshot, so that it misses no change \
         made while it connects. (1.7)",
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

    let mut all = start_watch(&client).await;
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
    let watch = watching(&client).await;
    let reader = tokio::spawn(collect_events(watch));

    let expected = write_amid_random_outages(&etcd, &network).await;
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
            CHANGE_RULE,
        );
    }
}

/// Reads events until there is none for 200 s, or there are far more than the test has caused.
async fn collect_events(mut watch: WatchStream) -> Vec<Result<WatchEvent, EtcdError>> {
    let mut events = Vec::new();
    while events.len() < 1_000 {
        let Ok(event) = timeout(secs(200), watch.next()).await else {
            break;
        };
        events.push(event);
    }
    events
}

/// Mixes random writes and faults, and returns the events that a watch of `/w/` must report.
async fn write_amid_random_outages(etcd: &Etcd, network: &Network) -> Vec<WatchEvent> {
    let mut random = Random::of("watches::random_outages");
    let cuts = [Cut::Broken, Cut::Closed, Cut::ErrorLine, Cut::Torn];
    let modes = [
        Mode::Up,
        Mode::Up,
        Mode::Down,
        Mode::Status(503),
        Mode::Silent,
    ];

    let mut expected = Vec::new();
    for step in 0..300 {
        let folder = format!("/w/{}", random.below(2));
        let key = format!("{folder}/{}", random.below(3));
        match random.below(10) {
            0 => network.cut(cuts[random.below(cuts.len())]),
            1 => network.set([A, B][random.below(2)], modes[random.below(modes.len())]),
            2 => network.set_once("/v3/watch", Mode::BreaksAfter(random.below(4))),
            3 => sleep(Duration::from_millis(random.below(3000) as u64)).await,
            4 => {
                let deleted = etcd.delete(&folder);
                expected.extend(deleted.iter().map(|key| delete(key)));
            }
            5 => etcd.put("/other", ""),
            _ => {
                etcd.put(&key, &step.to_string());
                expected.push(put(&key, &step.to_string()));
            }
        }
    }
    expected
}

#[tokio::test(start_paused = true)]
async fn a_copy_of_the_keys_is_right_when_connections_break_while_they_catch_up() {
    for lines in [1, 2] {
        let (etcd, network, client) = cluster(&[A]);
        let mut watch = start_watch(&client).await;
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
            "A watch must resume after the `mod_revision` of its last event. The revision in a \
             header may be ahead of the events received so far. (1.7)",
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
    let situation = "a compaction has removed nothing that the watch needs";
    expect_events(&mut watch, situation, &[put("/w/2", "b")]).await;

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
        "If etcd has compacted changes that a watch still needs, the watch must report a new \
         `Snapshot`, even an empty one. If reading that snapshot fails, the watch must try again. \
         (1.7)",
    );

    etcd.put("/w/3", "c");
    let situation = "a key is written after the second snapshot";
    expect_events(&mut watch, situation, &[put("/w/3", "c")]).await;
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
    let situation = "etcd has restarted with a smaller revision";
    expect_events(&mut watch, situation, &[snapshot(&[("/w/1", "a")])]).await;

    etcd.put("/w/2", "b");
    let situation = "a key is written after that";
    expect_events(&mut watch, situation, &[put("/w/2", "b")]).await;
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
        "A watch must reconnect when it has received no line from etcd for 30 s. If the first \
         endpoint does not answer, the watch must try the next one. (1.7)",
    );

    let idle = timeout(secs(200), watch.next()).await.ok();
    check_next(
        "`next` during 200 s without a change",
        idle,
        None,
        "While nothing changes, `next` must keep waiting. Reconnecting after a silence produces \
         neither an event nor an error. (1.7)",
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
                "A watch must deliver every event in order, even if the caller is slow or drops \
                 calls of `next`. (1.7)",
            );

            count += 1;
            // Stop reading for a while, so that the watch's queue fills up.
            if count == 10 {
                sleep(secs(100)).await;
            }
        }
    }
    check_eq(
        "the number of events received by a caller that drops each `next` after 20 ms",
        count,
        1500,
        "Dropping the future of `next` must neither lose an event nor interrupt the watch's \
         attempt to connect. (1.7)",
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

        let situation = "etcd accepts the watch again";
        expect_events(&mut watch, situation, &[put("/w/1", "a")]).await;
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

#[tokio::test(start_paused = true)]
async fn a_copy_of_the_keys_is_right_when_the_caller_reads_late() {
    let (etcd, network, client) = cluster(&[A]);
    let mut watch = start_watch(&client).await;
    let mut copy = Mirror::default();
    copy.follow(&mut watch).await;
    let mut check_late_read = async |change: &str| {
        sleep(secs(100)).await;
        check_eq(
            &format!("the number of keys in the copy of a caller that reads 100 s after {change}"),
            copy.follow(&mut watch).await.len(),
            etcd.keys("/w/").len(),
            "A caller that applies all events must end up with what etcd holds, however late it \
             reads them. (1.7)",
        );
    };

    for number in 0..MANY {
        etcd.put(&format!("/w/{number}"), "new");
    }
    check_late_read("4,200 puts").await;

    // The watch still has unread deletions when it loses its connection and its history.
    etcd.delete("/w/1");
    sleep(secs(1)).await;
    network.cut(Cut::Broken);
    etcd.delete("/w/20");
    etcd.compact();
    check_late_read("1,111 deletions in one revision, followed by a compaction").await;

    etcd.delete("/w/");
    check_late_read("a deletion of all keys").await;
}

#[tokio::test(start_paused = true)]
async fn a_copy_of_the_keys_is_right_after_a_restore() {
    for (kept, later_puts) in [(1, 0), (1, 20), (9, 0), (0, 0)] {
        let (etcd, network, client) = cluster(&[A]);
        network.fail_slowly();
        let mut watch = start_watch(&client).await;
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

        // With enough puts, etcd passes the watch's old revision before a snapshot can be read.
        for number in 0..later_puts {
            etcd.put(&format!("/w/{number}"), "new");
        }
        network.set_path("/v3/kv/range", Mode::Up);
        let action = format!(
            "the caller's copy after etcd went back from 10 writes to {kept}, and got {later_puts} \
             puts while reads failed"
        );
        check_eq(
            &action,
            copy.follow(&mut watch).await,
            etcd.pairs("/w/"),
            "When etcd's revision falls below that of the watch's last event, etcd was restored \
             from a backup. The watch must then report a new `Snapshot`, however long reading it \
             takes. (1.7)",
        );

        etcd.put("/w/next", "new");
        check_eq(
            &format!("{action}, and one more put after that"),
            copy.follow(&mut watch).await,
            etcd.pairs("/w/"),
            "After the snapshot of a restored etcd, the watch must continue from that snapshot's \
             revision. (1.7)",
        );
    }
}
