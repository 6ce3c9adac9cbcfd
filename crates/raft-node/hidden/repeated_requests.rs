//! Criterion "repeated requests": a request takes effect only once, however often it is sent.

use http::Method;
use testbed::{MANY, check_eq, ms};
use tokio::time::{Duration, sleep};
use uuid::Uuid;

use super::answer::in_background;
use super::calls::repetitions;
use super::catalogues::{SAME_ANSWER, compare};
use super::check;
use super::checks::check_served;
use super::cluster::{Answer, Asked, TestCluster, concurrently, id_of};

const KEYS: [&str; 2] = [
    "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0001",
    "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0002",
];

#[tokio::test(start_paused = true)]
async fn a_repeated_key_gives_one_product_and_equal_answers() {
    let mut cluster = TestCluster::new(3).await;
    let mut answers_by_key = KEYS.map(|_| Vec::new());
    for round in 0..3 {
        let leader = cluster.leader().await;
        for (key, answers) in KEYS.into_iter().zip(&mut answers_by_key) {
            // An impatient client asks both followers at the same moment, and then asks again.
            let send = |offset: usize| cluster.create_once((leader + offset) % 3, key, Some(key));
            let both = concurrently(vec![send(1), send(2)]).await;
            let again = send(round).await;
            for answer in both.iter().filter(|answer| answer.status() != 504) {
                let action = "one of two concurrent requests with the same key";
                check_eq(action, answer, &again, SAME_ANSWER);
            }
            answers.push(again);
        }

        // Force an election. In the second round, restart the other nodes too.
        cluster.crash(leader);
        if round == 1 {
            for node in cluster.others(leader) {
                cluster.restart(node);
            }
        }
        cluster.machines.start(leader);
    }

    for answers in answers_by_key {
        let first = &answers[0];
        check(
            first.status() == 201 && answers.iter().all(|answer| answer == first),
            "the answers to a request that is sent three times with the same Idempotency-Key",
            &answers,
            "201, and the same answer to each repetition (1.7)",
        );
    }
    cluster.leader().await;
    let (_, names) = cluster.agreement().await;
    let action = "the products after repeated requests, a change of leader and a restart";
    check(names == KEYS, action, &names, "one product for each key");
}

/// A cluster that has received the same request twice, and its two answers.
struct Repetition {
    cluster: TestCluster,
    first: Answer,
    again: Answer,
}

/// Creates tea, and repeats the request after snapshots and a restart of all nodes.
async fn repeat_after_own_snapshot() -> Repetition {
    let mut cluster = TestCluster::with_snapshot_threshold(5);
    let leader = cluster.leader().await;
    let first = cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    cluster.create_in_turn(leader, 12).await;

    for node in 0..3 {
        cluster.restart(node);
    }
    let again = cluster
        .create_once(cluster.leader().await, "tea", Some(KEYS[0]))
        .await;
    Repetition {
        cluster,
        first,
        again,
    }
}

#[tokio::test(start_paused = true)]
async fn keys_are_known_after_a_snapshot_too() {
    let Repetition {
        cluster,
        first,
        again,
    } = repeat_after_own_snapshot().await;
    let action = "the answer to a request that is repeated after snapshots and a restart";
    check_eq(action, again, first, SAME_ANSWER);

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
async fn repeat_after_received_snapshot() -> Repetition {
    // Node 1 leads first. Node 3 is suspended and leads later, since node 2 has a long election
    // timeout.
    let mut cluster = TestCluster::configured(3, |node, config| {
        config.snapshot_threshold = 5;
        config.election_timeout_ms = [300, 5_000, 300][node];
    });
    let leader = cluster.leader().await;
    cluster.agreement().await;

    cluster.suspend(2);
    let first = cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    cluster.create_in_turn(leader, 12).await;
    cluster.resume(2);
    cluster.agreement().await;

    let leader = cluster.leader().await;
    cluster.crash(leader);
    let next = cluster.leader().await;
    let again = cluster.create_once(next, "tea", Some(KEYS[0])).await;
    Repetition {
        cluster,
        first,
        again,
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_that_got_a_snapshot_knows_the_keys_too() {
    let Repetition { first, again, .. } = repeat_after_received_snapshot().await;
    let action = "the answer to a repeated request at a leader that got the key in a snapshot";
    check_eq(action, again, first, SAME_ANSWER);
}

#[tokio::test(start_paused = true)]
async fn requests_without_a_key_are_requests_of_their_own() {
    let cluster = TestCluster::new(3).await;
    for node in 0..3 {
        let answer = cluster.create(node, "tea").await;
        check_served("POST /api/products without a key", &answer, 201);
    }
    let (_, names) = cluster.agreement().await;
    check(
        names == ["tea"; 3],
        "the products after three requests without a key",
        &names,
        "three products called tea",
    );
}

/// Sends a follower a POST without a key, and kills the leader once both followers have the event.
/// At that moment, calls `then` with the followers.
///
/// Returns the answer, and the names of the products once all nodes are running again.
pub(crate) async fn create_while_leader_dies(
    then: impl FnOnce(&TestCluster, &[usize]),
) -> (Answer, Vec<String>) {
    let mut cluster = TestCluster::new(3).await;
    cluster.set_delay(ms(20));
    let leader = cluster.leader().await;
    let followers = cluster.others(leader);
    cluster.agreement().await;

    let before: Vec<_> = cluster.nodes().map(|node| cluster.log_size(node)).collect();
    let asked = tokio::spawn(cluster.create(followers[0], "in doubt"));
    cluster
        .until("both followers have the event", async |cluster| {
            let has_event = |&node: &usize| cluster.log_size(node) > before[node];
            followers.iter().all(has_event) || asked.is_finished()
        })
        .await;

    cluster.crash(leader);
    // Remove the delay, so that retries to the dead leader are refused at once and none is still in
    // flight when the request times out.
    cluster.set_delay(Duration::ZERO);
    then(&cluster, &followers);
    let answer = asked.await.expect("a request does not panic");

    cluster.heal();
    cluster.machines.start(leader);
    cluster.leader().await;
    let (_, names) = cluster.agreement().await;
    (answer, names)
}

#[tokio::test(start_paused = true)]
async fn a_request_without_a_key_is_executed_once_if_its_leader_dies() {
    let (answer, names) = create_while_leader_dies(|_, _| {}).await;
    let action = "the answer and the products after one request without a key, forwarded to a \
        leader that crashed after its followers had the event";
    let is_right = match answer.status() {
        201 => names.len() == 1,
        504 => names.len() <= 1,
        _ => names.is_empty(),
    };
    check(
        is_right,
        action,
        &(answer, &names),
        "one product. The next leader already has this request in its log, and must not execute \
         the request again when it is forwarded a second time. (1.7)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_forwarded_request_that_may_still_commit_gets_no_503() {
    no_503_after_the_leader_crashes().await;
    no_503_after_the_leader_steps_down().await;
    no_503_after_the_leader_restarts().await;
}

async fn no_503_after_the_leader_crashes() {
    // No node can be elected before the request times out.
    let (answer, names) = create_while_leader_dies(|cluster, followers| {
        cluster.machines.part(&followers[..1], &followers[1..]);
    })
    .await;
    let action =
        "POST /api/products, forwarded to a leader that crashed after its followers had the event";
    check(
        answer.status() != 503 || names.is_empty(),
        action,
        &answer,
        "504, since the product is created later. A client that gets 503 may send a new request, \
         and would end up with two products. (1.8)",
    );
}

async fn no_503_after_the_leader_steps_down() {
    no_503_without_a_majority("stepped down without a majority", |_, _| {}).await;
}

/// The restarted node knows nothing of the first attempt, so it may well refuse the next with 503.
async fn no_503_after_the_leader_restarts() {
    no_503_without_a_majority("restarted", TestCluster::restart).await;
}

/// Sends a POST to the only follower that a leader of five nodes has left. Calls `fail` with the
/// leader once that has had time to append the event.
async fn no_503_without_a_majority(failure: &str, fail: fn(&mut TestCluster, usize)) {
    let mut cluster = TestCluster::new(5).await;
    let leader = cluster.leader().await;
    let others = cluster.others(leader);
    cluster.agreement().await;
    for &node in &others[1..] {
        cluster.crash(node);
    }
    let asked = in_background(cluster.create(others[0], "tea"));
    sleep(ms(100)).await;
    fail(&mut cluster, leader);
    let answer = asked.await;

    // Of these three nodes, only one that has the event can be elected.
    cluster.machines.start(others[1]);
    let names = cluster.acknowledged().await;
    let action = format!(
        "POST /api/products, forwarded to a leader that appended the event and then {failure}"
    );
    check(
        answer.status() != 503 || names.is_empty(),
        &action,
        &answer,
        "504, since the product is created later. Even if a later attempt to forward the request \
         is refused, the first attempt can still take effect. (1.8)",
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
    let action = "PUT …/price 5 with a key, repeated after another request has set the price 7";
    let expected = format!(
        "200 with the same body as the first time ({first:?}), since a repeated request gets the \
         first answer (1.7)"
    );
    check(
        again.status() == 200 && again == first,
        action,
        &again,
        &expected,
    );
}

#[test]
fn each_repetition_gets_the_first_answer() {
    compare("each_repetition_gets_the_first_answer", 9, repetitions);
}

/// Sends `count` requests, a hundred at a time, each with a key of its own.
async fn send_with_new_keys(count: u64, request: impl Fn(&str) -> Asked) {
    for batch in 0..count / 100 {
        let keys = (1..=100).map(|n| Uuid::from_u64_pair(batch, n).to_string());
        concurrently(keys.map(|key| request(&key)).collect()).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_is_known_after_thousands_of_later_ones() {
    let others = MANY as u64 * 3 / 2;
    // There is one snapshot, near the end, and it holds almost all keys.
    let mut cluster = TestCluster::with_snapshot_threshold(others - 10);
    let leader = cluster.leader().await;
    let away = (leader + 1) % 3;
    cluster.crash(away);
    let first = cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    send_with_new_keys(others, |key| {
        cluster.create_once(leader, "coffee", Some(key))
    })
    .await;

    cluster.machines.start(away);
    let what = format!("a node that has missed {others} products catches up (1.6)");
    cluster
        .until(&what, async |_| {
            cluster.last_applied(away) == cluster.last_applied(leader)
        })
        .await;

    let again = cluster.create_once(away, "tea", Some(KEYS[0])).await;
    let action = format!("the answer to a request that is repeated after {others} other requests");
    check_eq(
        &action,
        again,
        first,
        "The cluster must remember at least the last 100,000 idempotency keys. A request that \
         repeats one of those keys must get the same answer as the first time. (1.7)",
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
    let mut cluster = TestCluster::configured(3, |node, config| {
        config.election_timeout_ms = [300, 1_500, 1_500][node];
        // The request times out between two heartbeats, and before the leader steps down.
        config.request_timeout_ms = 430;
    });
    let leader = cluster.leader().await;
    cluster.agreement().await;

    cluster.isolate(leader);
    if fault != LeaderFault::CutOff {
        cluster.fill_disks(&[leader]);
    }
    let answer = cluster.create_once(leader, "tea", Some(KEYS[0])).await;

    cluster.free_disks();
    if fault == LeaderFault::FullDiskThenRestart {
        cluster.restart(leader);
    }
    cluster.heal();
    (cluster, leader, answer)
}

#[tokio::test(start_paused = true)]
async fn a_write_that_its_leader_may_still_commit_gets_no_503() {
    for (fault, label) in LEADER_FAULTS {
        let (cluster, _, answer) = create_during(fault).await;
        let names = cluster.acknowledged().await;
        check(
            answer.status() != 503 || names.is_empty(),
            &format!("POST /api/products at a leader that {label}"),
            &answer,
            "504, since the product is created later, and 503 would promise that nothing has \
             changed (1.8)",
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
        let action = format!(
            "the status and the number of products after a POST /api/products at a leader that \
             {label} is repeated with the same key once the fault is over"
        );
        check_eq(
            &action,
            (again.status(), cluster.acknowledged().await.len()),
            (201, 1),
            "A client may repeat a failed request with the same key. The request must then \
             succeed, and take effect exactly once. (1.7)",
        );
    }
}

fn check_at_most_once(names: &[String], name: &str, request: &str) {
    let count = names.iter().filter(|found| *found == name).count();
    let action = format!("the number of products that were created by one request, {request}");
    check(
        count <= 1,
        &action,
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

    let Repetition { cluster, .. } = repeat_after_own_snapshot().await;
    let request = "repeated after snapshots and a restart";
    check_at_most_once(&cluster.acknowledged().await, "tea", request);

    let Repetition { cluster, .. } = repeat_after_received_snapshot().await;
    let request = "repeated at a leader that got the key in a snapshot";
    check_at_most_once(&cluster.acknowledged().await, "tea", request);
}

#[tokio::test(start_paused = true)]
async fn a_late_repetition_creates_no_second_product() {
    let others = MANY as u64 * 5 / 2;
    // No snapshot is taken.
    let mut cluster = TestCluster::with_snapshot_threshold(others * 2);
    let leader = cluster.leader().await;
    // Kill a follower just to make the test faster.
    cluster.crash((leader + 1) % 3);
    let id = id_of(&cluster.create_once(leader, "tea", Some(KEYS[0])).await);
    let path = format!("/api/products/{id}/stock");
    send_with_new_keys(others, |key| {
        cluster.ask(leader, Method::PUT, &path, Some(key), r#"{"stock":1}"#)
    })
    .await;

    cluster.create_once(leader, "tea", Some(KEYS[0])).await;
    let request = format!("repeated with its key after {others} other requests");
    check_at_most_once(&cluster.acknowledged().await, "tea", &request);
}
