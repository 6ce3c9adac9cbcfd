//! How often the clients ask (1.12).

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::fixture::{A, AGENT, agent, cluster};
use super::http::secs;
use super::network::{Cut, Mode, Network};
use super::report::{ExpectOk, within};
use super::{check, check_eq};
use crate::EtcdServiceRegistry;

/// Checks that there are requests while `activity` runs for `seconds`, and at most `limit` for each path: one
/// round of a loop may make several calls.
async fn check_requests(
    network: &Network,
    what: &str,
    seconds: u64,
    limit: usize,
    activity: impl Future,
) {
    let before = network.paths().len();
    let _ = timeout(secs(seconds), activity).await;
    let mut requests = BTreeMap::<String, usize>::new();
    for path in network.paths().split_off(before) {
        *requests.entry(path).or_default() += 1;
    }
    check(
        requests.values().max().is_some_and(|&most| most <= limit),
        &format!("the number of requests to each path in {seconds} s of {what}"),
        &requests,
        &format!(
            "some requests, but at most {limit} to any one path. A client must not poll, and must pause for 50 \
             ms to 1 s after a failure. (1.12)"
        ),
    );
}

#[tokio::test(start_paused = true)]
async fn a_registration_asks_seldom_and_pauses_after_a_failure() {
    let (etcd, network, client) = cluster(&[A]);
    let registry = EtcdServiceRegistry::new(client, "/services");
    registry
        .register("web", "10.0.0.1:80")
        .await
        .expect_ok("`register`");
    check_requests(
        &network,
        "a registration with a TTL of 30 s",
        90,
        60,
        sleep(secs(90)),
    )
    .await;
    etcd.put("/services/web/10.0.0.1:80", "changed");
    let writes = etcd.writes();
    let renewals = network.requests("/v3/lease/keepalive");
    network.set_once("/v3/kv/range", Mode::Status(503));
    sleep(secs(25)).await;
    check_eq(
        "the number of puts of a key that another client has changed, and whose read failed once",
        etcd.writes() - writes,
        0,
        "A renewal may put the key only if it has found that the key does not exist. (1.12)",
    );
    check_eq(
        "the number of puts of a key that already existed, in 90 s of a registration",
        etcd.writes().saturating_sub(etcd.deletions() + 2),
        0,
        "A renewal may put the key only if it has found that the key does not exist. (1.12)",
    );
    check(
        (8..=10).contains(&renewals),
        "the number of renewals in 90 s, with a TTL of 30 s",
        &renewals,
        "about 9, one after each third of the TTL (1.6)",
    );
    network.set_path("/v3/kv/put", Mode::Status(403));
    etcd.delete("");
    check_requests(
        &network,
        "a registration whose puts are refused",
        15,
        305,
        sleep(secs(15)),
    )
    .await;
    network.kill(A);
    check_requests(
        &network,
        "a registration while etcd is down",
        15,
        305,
        sleep(secs(15)),
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_watch_of_etcd_waits_on_its_connection_and_pauses_after_a_failure() {
    let (_, network, client) = cluster(&[A]);
    let mut watch = client.watch("key").await.expect_ok("starting a watch");
    within(1, "the first `next`", watch.next())
        .await
        .expect_ok("the first `next`");
    check_requests(&network, "a watch without changes", 120, 8, watch.next()).await;
    network.set_path("/v3/watch", Mode::BreaksAfter(1));
    network.kill(A);
    check_requests(&network, "a watch while etcd is down", 5, 105, watch.next()).await;
    network.set(A, Mode::Up);
    check_requests(
        &network,
        "a watch whose connections break at once",
        5,
        105,
        watch.next(),
    )
    .await;
    network.set_path("/v3/watch", Mode::Up);
    for cut in [Cut::Closed, Cut::ErrorLine] {
        let cuts = async {
            loop {
                sleep(testbed::ms(10)).await;
                network.cut(cut);
            }
        };
        check_requests(
            &network,
            &format!("a watch whose connections end after 10 ms ({cut:?})"),
            5,
            105,
            futures_util::future::join(cuts, watch.next()),
        )
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_dropped_watch_closes_its_connection() {
    let (_, network, client) = cluster(&[A]);
    let mut watch = client.watch("key").await.expect_ok("starting a watch");
    within(1, "the first `next`", watch.next())
        .await
        .expect_ok("the first `next`");
    let _ = timeout(secs(1), watch.next()).await;
    check_eq(
        "the number of open connections of a watch",
        network.open_connections(),
        1,
        "A watch must keep one connection open while it waits for changes. (1.7)",
    );
    drop(watch);
    let before = network.paths().len();
    sleep(secs(1)).await;
    check_eq(
        "the number of open connections after the watch was dropped",
        network.open_connections(),
        0,
        "A watch that was dropped must close its connection and make no further requests. (1.12)",
    );
    sleep(secs(100)).await;
    check_eq(
        "the number of requests after the watch was dropped",
        network.paths().len() - before,
        0,
        "A watch that was dropped must close its connection and make no further requests. (1.12)",
    );
    let watch = client.watch("key").await.expect_ok("starting a watch");
    network.kill(A);
    sleep(secs(2)).await;
    drop(watch);
    sleep(secs(2)).await;
    let before = network.paths().len();
    sleep(secs(10)).await;
    check_eq(
        "the number of further requests of a watch that was dropped during an outage",
        network.paths().len() - before,
        0,
        "A watch that was dropped must close its connection and make no further requests. (1.12)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_watch_of_consul_blocks_and_pauses_after_a_failure() {
    for index in [100, 0] {
        let (consul, network, client) = agent();
        consul.set_index(index);
        let mut watch = client.with_timeout(testbed::ms(100)).watch_service("web");
        within(1, "the first `next`", watch.next())
            .await
            .expect_ok("the first `next`");
        let what = format!("a watch without changes at index {index}, with a timeout of 100 ms");
        check_requests(&network, &what, 120, 5, watch.next()).await;
        network.kill(AGENT);
        check_requests(
            &network,
            "a watch while Consul is down",
            5,
            105,
            watch.next(),
        )
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_watch_of_etcd_keeps_a_connection_that_works() {
    let (etcd, network, client) = cluster(&[A]);
    let mut watch = client.watch("key").await.expect_ok("starting a watch");
    let caller = tokio::spawn(async move { while watch.next().await.is_ok() {} });
    for _ in 0..6 {
        sleep(secs(29)).await;
        etcd.put("key", "value");
    }
    caller.abort();
    check_eq(
        "the number of connections opened by a watch with a change every 29 s",
        network.requests("/v3/watch"),
        1,
        "A watch must keep its connection as long as etcd sends a line at least every 30 s. The watch may \
         reconnect only after 30 s of silence. (1.7, 1.12)",
    );
}

#[tokio::test(start_paused = true)]
async fn watches_pause_although_the_caller_calls_again_at_once() {
    let patience = Duration::from_millis(10);
    for mode in [Mode::Status(403), Mode::Down] {
        let what = |server| {
            format!(
                "a watch whose `next` is called again at once or after 10 ms, while {server} {mode}"
            )
        };

        let (_, network, client) = cluster(&[A]);
        let mut watch = client.watch("key").await.expect_ok("starting a watch");
        network.set(A, mode);
        network.cut(Cut::Broken);
        let caller = async {
            for _ in 0..5000 {
                let _ = timeout(patience, watch.next()).await;
            }
        };
        check_requests(&network, &what("etcd"), 5, 105, caller).await;

        let (_, network, client) = agent();
        let mut watch = client.watch_service("web");
        network.set(AGENT, mode);
        let caller = async {
            for _ in 0..5000 {
                let _ = timeout(patience, watch.next()).await;
            }
        };
        // After each pause, one query may end with a dropped call and be sent again.
        check_requests(&network, &what("Consul"), 5, 210, caller).await;
    }
}
