//! The load that the clients put on their servers (1.12).

use std::collections::BTreeMap;
use std::future::pending;

use futures_util::future::join;
use testbed::ms;
use tokio::time::{sleep, timeout};

use super::etcd_server::Etcd;
use super::fixture::{A, AGENT, agent, cluster};
use super::http::secs;
use super::network::{Cut, Mode, Network};
use super::report::{ExpectOk, within};
use super::{check, check_eq};
use crate::{EtcdClient, EtcdServiceRegistry, WatchStream};

const PUT_RULE: &str = "A renewal may put the key only if it has found that the key does not \
    exist. (1.12)";
const DROP_RULE: &str = "A watch that was dropped must close its connection and make no further \
    requests. (1.12)";

/// The maximum number of requests to one path within a period. Paths are counted separately,
/// because one round of a client's loop may make several calls.
#[derive(Clone, Copy)]
struct Budget {
    seconds: u64,
    requests: usize,
}

impl Budget {
    /// Allows a retry every 50 ms, which is the shortest pause, and five spare requests.
    const fn retries_for(seconds: u64) -> Self {
        Self {
            seconds,
            requests: seconds as usize * 20 + 5,
        }
    }
}

const WATCH_RETRIES: Budget = Budget::retries_for(5);
/// The period is longer than for a watch, since the next renewal may be 10 s away.
const RENEWAL_RETRIES: Budget = Budget::retries_for(15);

async fn watch_after_snapshot(client: &EtcdClient) -> WatchStream {
    let mut watch = client.watch("key").await.expect_ok("starting a watch");
    within(1, "the first `next`", watch.next())
        .await
        .expect_ok("the first `next`");
    watch
}

/// Runs `activity` for the budget's period, and checks that there are some requests, but not too
/// many.
async fn check_requests(network: &Network, what: &str, budget: Budget, activity: impl Future) {
    let seconds = budget.seconds;
    let limit = budget.requests;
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
            "some requests, but at most {limit} to any one path. A client must not poll, and must \
             pause for 50 ms to 1 s after a failure. (1.12)"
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

    the_default_ttl_is_30_seconds(&etcd);
    the_lease_is_renewed_after_each_third_of_its_ttl(&network).await;
    an_existing_key_is_not_put_again(&etcd, &network).await;
    a_failed_renewal_pauses(&etcd, &network).await;
}

fn the_default_ttl_is_30_seconds(etcd: &Etcd) {
    for ttl in etcd.lease_ttls() {
        check_eq(
            "the TTL in seconds of the lease that `register` has granted",
            ttl,
            30,
            "Unless `with_lease_ttl` is called, a registry must grant leases of 30 s. (1.2)",
        );
    }
}

async fn the_lease_is_renewed_after_each_third_of_its_ttl(network: &Network) {
    let budget = Budget {
        seconds: 90,
        requests: 60,
    };
    let what = "a registration with a TTL of 30 s";
    check_requests(network, what, budget, pending::<()>()).await;

    let renewals = network.requests("/v3/lease/keepalive");
    check(
        (8..=10).contains(&renewals),
        "the number of renewals in 90 s, with a TTL of 30 s",
        &renewals,
        "about 9, one after each third of the TTL (1.6)",
    );
}

async fn an_existing_key_is_not_put_again(etcd: &Etcd, network: &Network) {
    etcd.put("/services/web/10.0.0.1:80", "changed");
    let writes = etcd.writes();
    network.set_once("/v3/kv/range", Mode::Status(503));
    sleep(secs(25)).await;
    check_eq(
        "the number of puts of a key that another client has changed, and whose read failed once",
        etcd.writes() - writes,
        0,
        PUT_RULE,
    );

    // `register` and this test each wrote the key once, and each expiry justifies another put.
    let needed_writes = 2 + etcd.deletions();
    check_eq(
        "the number of puts of a key that already existed, in 90 s of a registration",
        etcd.writes().saturating_sub(needed_writes),
        0,
        PUT_RULE,
    );
}

async fn a_failed_renewal_pauses(etcd: &Etcd, network: &Network) {
    network.set_path("/v3/kv/put", Mode::Status(403));
    etcd.delete("");
    let what = "a registration whose puts are refused";
    check_requests(network, what, RENEWAL_RETRIES, pending::<()>()).await;

    network.kill(A);
    let what = "a registration while etcd is down";
    check_requests(network, what, RENEWAL_RETRIES, pending::<()>()).await;
}

#[tokio::test(start_paused = true)]
async fn a_watch_of_etcd_waits_on_its_connection_and_pauses_after_a_failure() {
    let (_, network, client) = cluster(&[A]);
    let mut watch = watch_after_snapshot(&client).await;
    let budget = Budget {
        seconds: 120,
        requests: 8,
    };
    check_requests(&network, "a watch without changes", budget, watch.next()).await;

    network.set_path("/v3/watch", Mode::BreaksAfter(1));
    network.kill(A);
    let what = "a watch while etcd is down";
    check_requests(&network, what, WATCH_RETRIES, watch.next()).await;

    network.set(A, Mode::Up);
    let what = "a watch whose connections break at once";
    check_requests(&network, what, WATCH_RETRIES, watch.next()).await;

    network.set_path("/v3/watch", Mode::Up);
    for cut in [Cut::Closed, Cut::ErrorLine] {
        let cuts = async {
            loop {
                sleep(ms(10)).await;
                network.cut(cut);
            }
        };
        let what = format!("a watch whose connections end after 10 ms ({cut:?})");
        check_requests(&network, &what, WATCH_RETRIES, join(cuts, watch.next())).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_dropped_watch_closes_its_connection() {
    a_watch_is_dropped_while_connected().await;
    a_watch_is_dropped_during_an_outage().await;
}

async fn a_watch_is_dropped_while_connected() {
    let (_, network, client) = cluster(&[A]);
    let mut watch = watch_after_snapshot(&client).await;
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
        DROP_RULE,
    );

    sleep(secs(100)).await;
    check_eq(
        "the number of requests after the watch was dropped",
        network.paths().len() - before,
        0,
        DROP_RULE,
    );
}

async fn a_watch_is_dropped_during_an_outage() {
    let (_, network, client) = cluster(&[A]);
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
        DROP_RULE,
    );
}

#[tokio::test(start_paused = true)]
async fn a_watch_of_consul_blocks_and_pauses_after_a_failure() {
    // A query with index 0 never blocks, so the watch must ask with 1 instead.
    for index in [100, 0] {
        let (consul, network, client) = agent();
        consul.set_index(index);
        let mut watch = client.with_timeout(ms(100)).watch_service("web");
        within(1, "the first `next`", watch.next())
            .await
            .expect_ok("the first `next`");
        let what = format!("a watch without changes at index {index}, with a timeout of 100 ms");
        let budget = Budget {
            seconds: 120,
            requests: 5,
        };
        check_requests(&network, &what, budget, watch.next()).await;

        network.kill(AGENT);
        let what = "a watch while Consul is down";
        check_requests(&network, what, WATCH_RETRIES, watch.next()).await;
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
        "A watch must keep its connection as long as etcd sends a line at least every 30 s. The \
         watch may reconnect only after 30 s of silence. (1.7, 1.12)",
    );
}

#[tokio::test(start_paused = true)]
async fn watches_pause_although_the_caller_calls_again_at_once() {
    // The callers stop eventually, because the clock stands still if `next` never waits.
    const MAX_CALLS: usize = 5_000;
    let patience = ms(10);

    for mode in [Mode::Status(403), Mode::Down] {
        let what = |server| {
            format!(
                "a watch whose `next` is called again at once or after 10 ms, while {server} \
                 {mode}"
            )
        };

        let (_, network, client) = cluster(&[A]);
        let mut watch = client.watch("key").await.expect_ok("starting a watch");
        network.set(A, mode);
        network.cut(Cut::Broken);
        let caller = async {
            for _ in 0..MAX_CALLS {
                let _ = timeout(patience, watch.next()).await;
            }
        };
        check_requests(&network, &what("etcd"), WATCH_RETRIES, caller).await;

        let (_, network, client) = agent();
        let mut watch = client.watch_service("web");
        network.set(AGENT, mode);
        let caller = async {
            for _ in 0..MAX_CALLS {
                let _ = timeout(patience, watch.next()).await;
            }
        };
        // After each pause, one query may end with a dropped call and be sent again.
        let budget = Budget {
            requests: 2 * WATCH_RETRIES.requests,
            ..WATCH_RETRIES
        };
        check_requests(&network, &what("Consul"), budget, caller).await;
    }
}
