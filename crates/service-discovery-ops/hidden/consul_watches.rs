//! Watches of Consul, which use blocking queries (1.9).

use std::sync::Arc;

use testbed::LONG;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use tokio::time::{sleep, timeout};

use super::consul_server::{Consul, Instance, web};
use super::fixture::{AGENT, agent, ids};
use super::http::secs;
use super::network::{Cut, Mode, Network};
use super::report::{ExpectOk, check_next, within};
use super::{check, check_eq};
use crate::{ConsulError, ServiceWatch};

const CHANGE_RULE: &str = "`next` must return the list of passing instances as soon as it differs \
    from the last one returned. (1.9)";
const WAIT_RULE: &str = "`next` must keep waiting while the list of passing instances is \
    unchanged, or Consul cannot be reached. (1.9)";
const PASSING_RULE: &str = "A watch must list an instance only if all checks are `passing`, both \
    the instance's own and those of the Consul node that it runs on. (1.8)";

/// Enough seconds for a blocking query to return by itself, which takes 31.875 s.
const QUERY_RETURNS: u64 = 34;
/// Enough seconds for an unanswered blocking query to time out, and be repeated after a pause.
const QUERY_TIMES_OUT: u64 = 40;

/// Returns how many seconds a watch may need to notice that this kind of outage has ended.
fn recovery_seconds(outage: Mode) -> u64 {
    match outage {
        Mode::Silent => QUERY_TIMES_OUT,
        _ => 2,
    }
}

/// A task that calls `next` in a loop, and never drops a call.
struct Caller {
    lists: UnboundedReceiver<Result<Vec<String>, ConsulError>>,
}

impl Caller {
    /// Checks that the watch reports the instances with these ids within `seconds`.
    async fn expect_list(&mut self, seconds: u64, situation: &str, ids: &[&str]) {
        let action = format!("`next` within {seconds} s, when {situation}");
        let expected = Some(Ok(ids.iter().map(|&id| id.to_owned()).collect()));
        check_next(&action, self.receive(seconds).await, expected, CHANGE_RULE);
    }

    /// Checks that the watch reports nothing for `seconds`.
    async fn expect_nothing(&mut self, seconds: u64, situation: &str) {
        let action = format!("`next` within {seconds} s, when {situation}");
        check_next(&action, self.receive(seconds).await, None, WAIT_RULE);
    }

    async fn receive(&mut self, seconds: u64) -> Option<Result<Vec<String>, ConsulError>> {
        timeout(secs(seconds), self.lists.recv()).await.ok()?
    }
}

/// Starts an agent with the instance `a`, and a caller that has already received its first list.
async fn watching() -> (Arc<Consul>, Arc<Network>, Caller) {
    let (consul, network, client) = agent();
    consul.set(web("a"));
    let (sender, lists) = unbounded_channel();
    let mut watch = client.watch_service("web");
    tokio::spawn(async move { while sender.send(watch.next().await.map(ids)).is_ok() {} });
    let mut caller = Caller { lists };
    caller.expect_list(1, "the watch is new", &["a"]).await;
    caller.expect_nothing(1, "nothing has changed").await;

    (consul, network, caller)
}

#[tokio::test(start_paused = true)]
async fn a_watch_never_reports_a_failing_instance() {
    let (consul, network, client) = agent();
    consul.set(web("a"));
    let mut watch = client.watch_service("web");
    within(60, "the first `next`", watch.next())
        .await
        .expect_ok("the first `next`");
    consul.set(Instance {
        checks: vec!["passing", "critical"],
        ..web("a")
    });
    consul.set(web("b"));
    let list = within(600, "`next` after a check has failed", watch.next()).await;
    check_eq(
        "`next` after the check of `a` has failed",
        list.map(ids),
        Ok(vec!["b".into()]),
        PASSING_RULE,
    );

    for (status, expected) in [("warning", vec![]), ("passing", vec!["b".to_owned()])] {
        network.set_once("/v1/health/service/web", Mode::Down);
        consul.set(Instance {
            checks: vec![status, "passing"],
            ..web("b")
        });
        let action =
            format!("`next` after an outage, when the node of the only instance is {status}");
        let list = within(600, &action, decisive_list(&mut watch, &expected)).await;
        check_eq(&action, list, expected, PASSING_RULE);
    }
}

/// Waits for a list that is the expected one, or contains the failing instance `a`. Errors and
/// repeated lists are skipped, because they do not break the essential rule.
async fn decisive_list(watch: &mut ServiceWatch, expected: &[String]) -> Vec<String> {
    loop {
        let Ok(list) = watch.next().await.map(ids) else {
            continue;
        };
        if list == expected || list.iter().any(|id| id == "a") {
            return list;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn each_change_is_reported_at_once_and_nothing_else() {
    let (consul, _, mut caller) = watching().await;
    consul.set(web("b"));
    let situation = "an instance is added";
    caller.expect_list(1, situation, &["a", "b"]).await;

    consul.set(web("b"));
    let situation = "only the index and Consul's order have changed";
    caller.expect_nothing(200, situation).await;

    consul.set(Instance {
        port: 81,
        ..web("b")
    });
    let situation = "an instance has a new port";
    caller.expect_list(1, situation, &["a", "b"]).await;

    for address in ["10.0.0.3", "10.0.0.2"].repeat(20) {
        consul.set(Instance {
            address,
            port: 81,
            ..web("b")
        });
        let situation = "an instance has a new address";
        caller.expect_list(2, situation, &["a", "b"]).await;
    }

    for id in ["a", "b"] {
        consul.set(Instance {
            name: "api",
            ..web(id)
        });
    }
    let situation = "the last instances have left";
    caller.expect_list(1, situation, &[]).await;
    let situation = "the list stays empty";
    caller.expect_nothing(LONG.as_secs(), situation).await;
}

#[tokio::test(start_paused = true)]
async fn the_first_list_may_be_empty_and_a_dropped_call_loses_nothing() {
    let (consul, _, client) = agent();
    let mut watch = client.watch_service("web");
    let first = within(
        1,
        "the first `next` for a service without instances (1.9)",
        watch.next(),
    )
    .await;
    check_eq(
        "the first list",
        first,
        Ok(vec![]),
        "The first `next` must return the current list at once, even if it is empty. (1.9)",
    );

    let idle = timeout(secs(3), watch.next()).await.ok();
    check_next(
        "`next` without a change",
        idle,
        None,
        "After the first list, `next` must wait until the list changes. (1.9)",
    );

    consul.set(web("a"));
    let second = within(1, "`next` after a call was dropped (1.9)", watch.next()).await;
    check_eq(
        "the list after a dropped call",
        second.map(ids),
        Ok(vec!["a".into()]),
        "Dropping a call of `next` must not lose a change, so the next call must report the \
         instance that was added. (1.9)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_watch_goes_on_after_each_kind_of_outage() {
    let (consul, network, mut caller) = watching().await;
    network.fail_slowly();
    let mut expected = vec!["a"];
    for (id, mode) in [
        ("b", Mode::Down),
        ("c", Mode::Status(500)),
        ("d", Mode::NotJson),
        ("e", Mode::Silent),
    ] {
        network.set(AGENT, mode);
        network.cut(Cut::Broken);
        let length = if mode == Mode::Down { LONG } else { secs(100) };
        caller
            .expect_nothing(length.as_secs(), &format!("Consul {mode}"))
            .await;

        consul.set(web(id));
        expected.push(id);
        network.set(AGENT, Mode::Up);
        let seconds = recovery_seconds(mode);
        let situation = format!("an outage has ended in which Consul {mode}");
        caller.expect_list(seconds, &situation, &expected).await;
    }

    network.cut(Cut::Broken);
    let situation = "a connection broke, and the list is the same";
    caller.expect_nothing(5, situation).await;

    // Give a rate-limited watch time to send the query whose connection is to freeze.
    caller.expect_nothing(1, "nothing has changed").await;

    network.cut(Cut::Frozen);
    consul.set(web("f"));
    expected.push("f");
    let situation = "the answer to a blocking query never comes";
    caller
        .expect_list(QUERY_TIMES_OUT, situation, &expected)
        .await;
}

#[tokio::test(start_paused = true)]
async fn a_restart_with_a_smaller_index_delays_no_change() {
    for mode in [Mode::Down, Mode::Status(503), Mode::NotJson, Mode::Silent] {
        let (consul, network, mut caller) = watching().await;
        // Complete the pending query without changing the list, so that the next one fails.
        network.set(AGENT, mode);
        consul.set(web("a"));
        sleep(secs(2)).await;

        consul.set_index(5);
        consul.set(web("b"));
        network.set(AGENT, Mode::Up);
        let situation = "Consul has restarted with a smaller index";
        caller
            .expect_list(recovery_seconds(mode), situation, &["a", "b"])
            .await;

        consul.set(web("c"));
        let situation = "an instance is added after the restart";
        caller.expect_list(1, situation, &["a", "b", "c"]).await;
    }
}

#[tokio::test(start_paused = true)]
async fn an_index_that_goes_back_without_an_error_is_followed() {
    let (consul, _, mut caller) = watching().await;
    consul.set_index(5);
    consul.set(web("b"));
    let situation = "the index went back during a blocking query";
    caller
        .expect_list(QUERY_RETURNS, situation, &["a", "b"])
        .await;

    consul.set(web("c"));
    let situation = "an instance is added after the index went back";
    caller.expect_list(1, situation, &["a", "b", "c"]).await;

    // Even the smallest index must be followed.
    consul.state().instances.push(web("d"));
    consul.set_index(1);
    let situation = "the index is 1";
    caller
        .expect_list(QUERY_RETURNS, situation, &["a", "b", "c", "d"])
        .await;

    sleep(secs(2)).await;
    consul.state().instances.push(web("e"));
    consul.set_index(2);
    let situation = "the index is 2";
    caller
        .expect_list(1, situation, &["a", "b", "c", "d", "e"])
        .await;
}

#[tokio::test(start_paused = true)]
async fn a_refusal_is_reported_and_the_watch_goes_on() {
    let (consul, network, client) = agent();
    consul.set(web("a"));
    network.set_once("/v1/health/service/web", Mode::Status(403));
    let mut watch = client.watch_service("web");
    let result = within(3, "`next` when Consul answers 403", watch.next()).await;
    check(
        matches!(result, Err(ConsulError::Status(403, _))),
        "`next` when Consul answers 403",
        &result,
        "`Status(403, …)` (1.9)",
    );

    let list = within(3, "`next` after the refusal", watch.next()).await;
    check_eq(
        "`next` after the refusal",
        list.map(ids),
        Ok(vec!["a".into()]),
        "A watch must continue after Consul has refused a request, so `next` must return the list \
         once Consul accepts requests again. (1.9)",
    );

    for status in [403, 404, 429] {
        network.set_once("/v1/health/service/web", Mode::Status(status));
        let action = format!("`next` when Consul later answers {status}");
        let result = within(QUERY_TIMES_OUT, &action, watch.next()).await;
        check(
            result.is_err(),
            &action,
            &result,
            "an error. `next` must report every refusal. (1.9)",
        );
    }
    check_next(
        "`next` after these refusals",
        timeout(secs(QUERY_TIMES_OUT), watch.next()).await.ok(),
        None,
        "`next` must not return a list that equals the last one it returned, even after a refusal. \
         (1.9)",
    );
}
