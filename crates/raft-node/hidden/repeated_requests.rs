//! Criterion "repeated requests": a request takes effect only once, however often it is sent.

use http::Method;
use testbed::{MANY, check_eq};
use uuid::Uuid;

use super::catalogues::{compare, repetitions};
use super::check;
use super::cluster::{Answer, TestCluster, concurrently, create_while_leader_dies, id_of};

const KEYS: [&str; 2] = [
    "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0001",
    "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0002",
];

#[tokio::test(start_paused = true)]
async fn a_repeated_key_gives_one_product_and_equal_answers() {
    let mut cluster = TestCluster::new(3).await;
    let mut answers = Vec::new();
    for round in 0..3 {
        let leader = cluster.leader().await;
        for key in KEYS {
            // An impatient client asks two nodes at the same moment.
            let both = [1, 2].map(|n| cluster.create_once((leader + n) % 3, key, Some(key)));
            let both = concurrently(both.into()).await;
            let again = cluster
                .create_once((leader + round) % 3, key, Some(key))
                .await;
            for answer in both.iter().filter(|answer| answer.0 != 504) {
                check_eq(
                    "one of two concurrent requests with the same key",
                    answer,
                    &again,
                    "A request that is repeated with the same `Idempotency-Key` must get the same answer as the first time. (1.7)",
                );
            }
            answers.push(again);
        }
        // Force an election. In the second round, restart the other nodes too.
        cluster.machines.kill(leader, 1);
        if round == 1 {
            for node in cluster.others(leader) {
                cluster.machines.kill(node, 1);
                cluster.machines.start(node);
            }
        }
        cluster.machines.start(leader);
    }
    for first in 0..2 {
        let equal = answers[first..]
            .iter()
            .step_by(2)
            .all(|answer| *answer == answers[first]);
        let done =
            "the answers to two requests, each sent three times with its own Idempotency-Key";
        check(
            equal && answers[first].0 == 201,
            done,
            &answers,
            "201, and the same answer to each repetition (1.7)",
        );
    }
    cluster.leader().await;
    let (_, names) = cluster.agreement().await;
    let done = "the products after repeated requests, a change of leader and a restart";
    check(names == KEYS, done, &names, "one product for each key");
}

/// Creates tea, and repeats the request after snapshots and a restart of all nodes. Returns both
/// answers.
async fn repeat_after_own_snapshot() -> (TestCluster, Answer, Answer) {
    let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 5);
    let leader = cluster.leader().await;
    let first = cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    for n in 0..12 {
        drop(cluster.create(leader, &format!("product {n}")).await);
    }
    for node in 0..3 {
        cluster.machines.kill(node, 1);
        cluster.machines.start(node);
    }
    let again = cluster
        .create_once(cluster.leader().await, "tea", Some(KEYS[0]))
        .await;
    (cluster, first, again)
}

#[tokio::test(start_paused = true)]
async fn keys_are_known_after_a_snapshot_too() {
    let (cluster, first, again) = repeat_after_own_snapshot().await;
    let done = "the answer to a request that is repeated after snapshots and a restart";
    check(
        again == first,
        done,
        &again,
        &format!("the same answer as the first time, {first:?} (1.7)"),
    );
    let (_, names) = cluster.agreement().await;
    let teas = names.iter().filter(|name| *name == "tea").count();
    check(
        teas == 1,
        "the number of products called tea after the repeated request",
        &teas,
        "1, since a snapshot keeps the keys of the entries that it replaces",
    );
}

/// Like `repeat_after_own_snapshot`, but the repetition goes to a leader that received the key in
/// another node's snapshot.
async fn repeat_after_received_snapshot() -> (TestCluster, Answer, Answer) {
    // Node 1 leads first. Node 3 is suspended and leads later, since node 2 has a long election
    // timeout.
    let mut cluster = TestCluster::with(3, 1, |node, config| {
        config.snapshot_threshold = 5;
        config.election_timeout_ms = [300, 5_000, 300][node];
    });
    let leader = cluster.leader().await;
    cluster.agreement().await;
    cluster.machines.machine(2).stop(true);
    let first = cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    for n in 0..12 {
        drop(cluster.create(leader, &format!("product {n}")).await);
    }
    cluster.machines.machine(2).stop(false);
    cluster.agreement().await;
    let leader = cluster.leader().await;
    cluster.machines.kill(leader, 1);
    let next = cluster.leader().await;
    let again = cluster.create_once(next, "tea", Some(KEYS[0])).await;
    (cluster, first, again)
}

#[tokio::test(start_paused = true)]
async fn a_node_that_got_a_snapshot_knows_the_keys_too() {
    let (_, first, again) = repeat_after_received_snapshot().await;
    let done = "the answer to a repeated request at a leader that got the key in a snapshot";
    check(
        again == first,
        done,
        &again,
        &format!("the same answer as the first time, {first:?} (1.7)"),
    );
}

#[tokio::test(start_paused = true)]
async fn requests_without_a_key_are_requests_of_their_own() {
    let cluster = TestCluster::new(3).await;
    for node in 0..3 {
        let answer = cluster.create(node, "tea").await;
        check(
            answer.0 == 201,
            "POST /api/products without a key",
            &answer,
            "201, since any node accepts any request (1.8)",
        );
    }
    let (_, names) = cluster.agreement().await;
    check(
        names == ["tea"; 3],
        "the products after three requests without a key",
        &names,
        "three products called tea",
    );
}

#[tokio::test(start_paused = true)]
async fn a_request_without_a_key_is_executed_once_if_its_leader_dies() {
    let (answer, names) = create_while_leader_dies(|_, _| {}).await;
    let done = "the answer and the products after one request without a key, forwarded to a leader that crashed after its \
                followers had the event";
    check(
        names.len() == usize::from(answer.0 == 201) || answer.0 == 504 && names.len() == 1,
        done,
        &(answer, &names),
        "one product. The next leader already has this request in its log, and must not execute the request \
         again when it is forwarded a second time. (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_forwarded_request_that_may_still_commit_gets_no_503() {
    // No node can be elected before the request times out.
    let (answer, names) = create_while_leader_dies(|cluster, followers| {
        cluster.machines.part(&followers[..1], &followers[1..]);
    })
    .await;
    let done =
        "POST /api/products, forwarded to a leader that crashed after its followers had the event";
    check(
        answer.0 != 503 || names.is_empty(),
        done,
        &answer,
        "504, since the product is created later. A client that gets 503 may send a new request, and would end \
         up with two products. (1.8)",
    );

    let mut cluster = TestCluster::new(5).await;
    let others = cluster.others(cluster.leader().await);
    cluster.agreement().await;
    for &node in &others[1..] {
        cluster.machines.kill(node, 1);
    }
    let answer = cluster.create(others[0], "tea").await;
    // Of these three nodes, only one that has the event can be elected.
    cluster.machines.start(others[1]);
    let names = cluster.acknowledged().await;
    check(
        answer.0 != 503 || names.is_empty(),
        "POST /api/products, forwarded to a leader that appended the event and then stepped down without a majority",
        &answer,
        "504, since the product is created later. Even if a later attempt to forward the request is refused, the \
         first attempt can still take effect. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_repetition_does_not_show_later_changes() {
    let cluster = TestCluster::new(3).await;
    let id = id_of(&cluster.create(0, "tea").await);
    let path = format!("/api/products/{id}/price");
    let set_five = |node| cluster.ask(node, Method::PUT, &path, Some(KEYS[0]), r#"{"price": 5}"#);
    let first = set_five(0).await;
    cluster.set_price(1, &id, 7).await;
    let again = set_five(2).await;
    let done = "PUT …/price 5 with a key, repeated after another request has set the price 7";
    let expected = format!(
        "200 with the same body as the first time ({first:?}), since a repeated request gets the first answer (1.7)"
    );
    check(again.0 == 200 && again == first, done, &again, &expected);
}

#[test]
fn each_repetition_gets_the_first_answer() {
    compare("each_repetition_gets_the_first_answer", 9, repetitions);
}

#[tokio::test(start_paused = true)]
async fn a_key_is_known_after_thousands_of_later_ones() {
    let others = MANY * 3 / 2;
    let mut cluster = TestCluster::with(3, 1, move |_, config| {
        config.snapshot_threshold = others as u64 - 10;
    });
    let leader = cluster.leader().await;
    let away = (leader + 1) % 3;
    cluster.machines.kill(away, 1);
    let first = cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    for batch in 0..others as u64 / 100 {
        let keys = (1..=100).map(|n| Uuid::from_u64_pair(batch, n).to_string());
        let post = |key: String| cluster.create_once(leader, "coffee", Some(&key));
        concurrently(keys.map(post).collect()).await;
    }
    cluster.machines.start(away);
    let applied = |node| cluster.metrics(node).map(|it| it.last_applied_index);
    let what = format!("a node that has missed {others} products catches up (1.6)");
    cluster
        .until(&what, async |_| applied(away) == applied(leader))
        .await;
    let again = cluster.create_once(away, "tea", Some(KEYS[0])).await;
    let done = format!("the answer to a request that is repeated after {others} other requests");
    check_eq(
        &done,
        again,
        first,
        "The cluster must remember at least the last 100,000 idempotency keys. A request that repeats one of \
         those keys must get the same answer as the first time. (1.7)",
    );
}

/// What keeps a leader from completing a write.
#[derive(Clone, Copy, PartialEq)]
enum LeaderFault {
    CutOff,
    FullDisk,
    FullDiskThenRestart,
}

const LEADER_FAULTS: [(LeaderFault, &str); 3] = [
    (LeaderFault::CutOff, "is cut off"),
    (LeaderFault::FullDisk, "has a full disk"),
    (
        LeaderFault::FullDiskThenRestart,
        "has a failed commit that a restart brings back",
    ),
];

/// Sends the leader a POST during one of the [`LEADER_FAULTS`], and then ends the fault. Returns
/// the cluster, that node and its answer.
async fn create_during(fault: LeaderFault) -> (TestCluster, usize, Answer) {
    // Node 1 leads, and is the first to stand for election again.
    let mut cluster = TestCluster::with(3, 1, |node, config| {
        config.election_timeout_ms = [300, 1_500, 1_500][node];
        config.request_timeout_ms = 430;
    });
    let leader = cluster.leader().await;
    cluster.agreement().await;
    cluster.isolate(leader);
    let store = cluster.machines.machine(leader).store().clone();
    store.fill_up(fault != LeaderFault::CutOff);
    let answer = cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    store.fill_up(false);
    if fault == LeaderFault::FullDiskThenRestart {
        cluster.restart(leader);
    }
    cluster.machines.network().heal();
    (cluster, leader, answer)
}

#[tokio::test(start_paused = true)]
async fn a_write_that_its_leader_may_still_commit_gets_no_503() {
    for (fault, label) in LEADER_FAULTS {
        let (cluster, _, answer) = create_during(fault).await;
        let names = cluster.acknowledged().await;
        check(
            answer.0 != 503 || names.is_empty(),
            &format!("POST /api/products at a leader that {label}"),
            &answer,
            "504, since the product is created later, and 503 would promise that nothing has changed (1.8)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_request_that_has_failed_can_be_repeated_with_its_key() {
    for (fault, label) in LEADER_FAULTS {
        let (cluster, leader, _) = create_during(fault).await;
        cluster.acknowledged().await;
        cluster.agreement().await;
        let again = cluster.create_once(leader, "tea", Some(KEYS[0])).await;
        let done = format!(
            "the status and the number of products after a POST /api/products at a leader that {label} is \
             repeated with the same key once the fault is over"
        );
        check_eq(
            &done,
            (again.0, cluster.acknowledged().await.len()),
            (201, 1),
            "A client may repeat a failed request with the same key. The request must then succeed, and take \
             effect exactly once. (1.7)",
        );
    }
}

fn check_at_most_once(names: &[String], name: &str, request: &str) {
    let count = names.iter().filter(|found| *found == name).count();
    let done = format!("the number of products that were created by one request, {request}");
    check(
        count <= 1,
        &done,
        &count,
        "at most 1, since a request must not take effect twice (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn no_request_creates_a_second_product() {
    let cluster = TestCluster::new(3).await;
    let at_all_nodes = (0..3).map(|node| cluster.create_once(node, "tea", Some(KEYS[0])));
    concurrently(at_all_nodes.collect()).await;
    let request = "sent to all nodes at once with the same key";
    check_at_most_once(&cluster.acknowledged().await, "tea", request);

    let (_, names) = create_while_leader_dies(|_, _| {}).await;
    let request =
        "without a key, and forwarded to a leader that crashed after its followers had the event";
    check_at_most_once(&names, "in doubt", request);

    let (cluster, ..) = repeat_after_own_snapshot().await;
    let request = "repeated after snapshots and a restart";
    check_at_most_once(&cluster.acknowledged().await, "tea", request);

    let (cluster, ..) = repeat_after_received_snapshot().await;
    let request = "repeated at a leader that got the key in a snapshot";
    check_at_most_once(&cluster.acknowledged().await, "tea", request);
}

#[tokio::test(start_paused = true)]
async fn a_late_repetition_creates_no_second_product() {
    let others = MANY as u64 * 5 / 2;
    let mut cluster = TestCluster::with(3, 1, move |_, config| {
        config.snapshot_threshold = others * 2;
    });
    let leader = cluster.leader().await;
    // Kill a follower just to make the test faster.
    cluster.machines.kill((leader + 1) % 3, 1);
    let id = id_of(&cluster.create_once(leader, "tea", Some(KEYS[0])).await);
    let path = format!("/api/products/{id}/stock");
    for batch in 0..others / 100 {
        let keys = (1..=100).map(|n| Uuid::from_u64_pair(batch, n).to_string());
        let put =
            |key: String| cluster.ask(leader, Method::PUT, &path, Some(&key), r#"{"stock":1}"#);
        concurrently(keys.map(put).collect()).await;
    }
    cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    let request = format!("repeated with its key after {others} other requests");
    check_at_most_once(&cluster.acknowledged().await, "tea", &request);
}
