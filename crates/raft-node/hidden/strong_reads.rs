//! Criterion "strong reads": they show everything that was acknowledged before they began.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

use serde_json::Value;
use testbed::{ms, no_progress_if};
use tokio::time::sleep;

use super::answer::in_background;
use super::check;
use super::checks::check_served;
use super::cluster::{Answer, STRONG_LIST, TestCluster, concurrently, id_of};
use super::random_faults::run_with_random_faults;
use crate::ReadConsistency;

const MONOTONIC_READS: &str = "a node must never return an older state than it has returned \
    before, even after a restart (1.5)";

/// Creates a product at the leader, and returns its id.
async fn create_tea(cluster: &TestCluster) -> String {
    id_of(&cluster.create(cluster.leader().await, "tea").await)
}

/// Lets a leader among `nodes` change a product's price from 1 to 2, and returns that leader.
async fn set_new_price(cluster: &TestCluster, nodes: &[usize], id: &str) -> usize {
    let node = cluster.leader_among(nodes).await;
    cluster
        .until("the other nodes set a new price", async |cluster| {
            cluster.set_price(node, id, 2).await.status() == 200
        })
        .await;
    node
}

/// Checks a strong read that began after price 2 was acknowledged.
#[track_caller]
fn check_not_stale(action: &str, read: &Answer, reason: &str) {
    let is_stale = read.status() == 200 && read.price() != Some(2.0);
    let expected = format!("price 2 or a refusal, since {reason}");
    check(!is_stale, action, read, &expected);
}

/// Checks that a leader answers strong reads at all, since a refusal passes most of these tests.
async fn check_reads_are_served() {
    let cluster = TestCluster::new(3).await;
    let is_served = async |cluster: &TestCluster| {
        cluster
            .get(cluster.leader().await, STRONG_LIST)
            .await
            .status()
            == 200
    };
    cluster
        .until("a leader answers a strong read", is_served)
        .await;
}

#[tokio::test(start_paused = true)]
async fn a_strong_read_at_any_node_shows_the_last_acknowledged_price() {
    read_each_new_price().await;
}

pub(super) async fn read_each_new_price() {
    let cluster = TestCluster::new(3).await;
    let id = create_tea(&cluster).await;
    let leader = cluster.leader().await;
    // The client's read reaches a follower before the news of the commit does.
    for follower in cluster.others(leader) {
        cluster.set_distance(leader, follower, ms(10));
    }
    for price in 2..8 {
        let written = cluster.set_price(leader, &id, price as u64).await;
        check_served("PUT …/price", &written, 200);

        let node = (price + 1) % 3;
        let read = cluster.strong_read(node, &id).await;
        // A follower that does not forward reads loses points elsewhere.
        if node != leader && !matches!(read.status(), 200 | 404) {
            continue;
        }
        let action = format!("the price in a strong read at node {}", node + 1);
        check(
            read.price() == Some(price as f64),
            &no_progress_if(!matches!(read.status(), 200 | 404), action),
            &read,
            &format!("{price}, which was acknowledged before the read began"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_was_cut_off_shows_no_old_price() {
    check_reads_are_served().await;
    the_minority_refuses_strong_reads(3, ReadConsistency::Strong).await;
    the_minority_refuses_strong_reads(5, ReadConsistency::Strong).await;
    the_minority_refuses_strong_reads(5, ReadConsistency::Eventually).await;
}

/// Cuts off the largest minority that includes the leader. `default` is the nodes'
/// `read_consistency`. The bare majority that remains must go on answering.
async fn the_minority_refuses_strong_reads(nodes: usize, default: ReadConsistency) {
    let timeout = Arc::new(AtomicU64::new(1_500));
    let at_start = timeout.clone();
    let mut cluster = TestCluster::configured(nodes, move |_, config| {
        config.election_timeout_ms = at_start.load(SeqCst);
        config.read_consistency = default;
    });
    let old = cluster.leader().await;
    let id = id_of(&cluster.create(old, "tea").await);
    // The confirmation of this read must not be reused for later ones.
    cluster.price(old, &id).await;

    let mut minority = cluster.others(old);
    let majority = minority.split_off(nodes / 2 - 1);
    minority.push(old);
    // With their shorter timeout, the others have a leader long before the old one steps down.
    timeout.store(300, SeqCst);
    for &node in &majority {
        cluster.restart(node);
    }
    cluster.machines.part(&minority, &majority);
    let successor = set_new_price(&cluster, &majority, &id).await;
    let new = id_of(&cluster.create(successor, "coffee").await);

    let query = match default {
        ReadConsistency::Strong => "",
        ReadConsistency::Eventually => "?consistency=strong",
    };
    let mut requests = Vec::new();
    for &node in &minority {
        for rest in [format!("/{id}"), format!("/{new}"), String::new()] {
            requests.push((node, format!("/api/products{rest}{query}")));
        }
    }
    let reads = requests.iter().map(|(node, path)| cluster.get(*node, path));
    for (read, (_, path)) in concurrently(reads.collect()).await.iter().zip(&requests) {
        let action = format!(
            "GET {path} on the side of the old leader, with `read_consistency` {default:?}, after \
             the other side of a partition has changed a price and created a product"
        );
        check(
            !matches!(read.status(), 200 | 404),
            &action,
            read,
            "a refusal, since the nodes on the old leader's side of the partition cannot know \
             about these changes (1.5)",
        );
    }

    let goal = "the leader on the other side of the partition answers a strong read";
    let is_served = async |cluster: &TestCluster| {
        let leader = cluster.leader_among(&majority).await;
        cluster.get(leader, STRONG_LIST).await.status() == 200
    };
    cluster.until(goal, is_served).await;
}

#[tokio::test(start_paused = true)]
async fn what_followers_said_before_the_question_confirms_nothing() {
    check_reads_are_served().await;
    // The leader is suspended at five moments between two heartbeats.
    for phase in 0..5 {
        let cluster = TestCluster::new(3).await;
        let id = create_tea(&cluster).await;
        let old = cluster.leader().await;
        let others = cluster.others(old);
        // Slow the network down, so that there is almost always a reply in flight.
        let delay = ms(20);
        cluster.set_delay(delay);
        sleep(ms(200 + 10 * phase)).await;
        if phase % 2 == 1 {
            // The replies that confirm this read must not confirm the later one.
            tokio::spawn(cluster.get(old, STRONG_LIST));
            sleep(delay + delay / 2).await;
        }

        // Suspend the old leader, so that those replies are waiting for it when it resumes.
        cluster.suspend(old);
        sleep(delay * 3).await;
        cluster.isolate(old);
        set_new_price(&cluster, &others, &id).await;

        let read = in_background(cluster.strong_read(old, &id));
        sleep(delay * 2).await;
        cluster.resume(old);
        check_not_stale(
            "a strong read at an old leader that was suspended, and then cut off, while price 2 \
             was acknowledged",
            &read.await,
            "replies to earlier messages do not confirm that it still leads",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_lacks_a_price_does_not_show_the_old_one() {
    check_reads_are_served().await;
    let cluster = TestCluster::new(3).await;
    let id = create_tea(&cluster).await;
    let leader = cluster.leader().await;
    let others = cluster.others(leader);
    let delay = ms(20);
    cluster.set_distance(leader, others[0], delay);

    for price in 2..10 {
        // This follower misses the new price, and the partition heals before the read.
        cluster.machines.part(&[leader], &others[..1]);
        let written = cluster.set_price(leader, &id, price).await;
        check_served("PUT …/price", &written, 200);
        // The pause varies, so that the read begins at different moments between two heartbeats.
        sleep(delay + ms(price)).await;
        cluster.heal();

        let read = cluster.price(others[0], &id).await;
        let action =
            format!("the price in a strong read at a follower that has missed price {price}");
        check(
            read.is_none_or(|read| read == price as f64),
            &action,
            &read,
            &format!(
                "either {price} or a refusal, since a strong read must include every change that \
                 was acknowledged before the read began (1.5)"
            ),
        );
        sleep(delay * 5).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_slept_shows_no_old_price() {
    check_reads_are_served().await;
    let cluster = TestCluster::new(3).await;
    let id = create_tea(&cluster).await;
    let old = cluster.leader().await;
    let others = cluster.others(old);
    cluster.suspend(old);
    // Suspending a node does not stop the tasks that it has spawned.
    cluster.isolate(old);
    set_new_price(&cluster, &others, &id).await;

    let reads: Vec<_> = (0..5)
        .map(|_| in_background(cluster.strong_read(old, &id)))
        .collect();
    sleep(ms(20)).await;
    cluster.heal();
    cluster.resume(old);
    for read in reads {
        check_not_stale(
            "a strong read at an old leader that was suspended while price 2 was acknowledged",
            &read.await,
            "another node leads by now",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_knows_what_the_old_one_has_acknowledged() {
    check_reads_are_served().await;
    for round in 0..6 {
        let mut cluster = TestCluster::with(3, round, |_, _| {});
        cluster.leader().await;
        // Messages can arrive out of order.
        let delay = ms(20);
        cluster.machines.network().delay(delay / 4..delay * 4);
        let id = create_tea(&cluster).await;
        let old = cluster.leader().await;
        sleep(delay * 5).await;

        let commit_index = || cluster.metrics(old).unwrap_or_default().commit_index;
        let before = commit_index();
        let write = tokio::spawn(cluster.set_price(old, &id, 2));
        let is_committed = async |_: &TestCluster| commit_index() > before || write.is_finished();
        cluster.until("the price is committed", is_committed).await;
        // The followers have the entry, but never learn from this leader that it is committed.
        cluster.isolate(old);
        let written = write.await.expect("a request does not panic");
        check_served("PUT …/price at the leader", &written, 200);
        cluster.machines.kill(old, round);

        let new = cluster.successor_of(old).await;
        let mut reads = Vec::new();
        for _ in 0..10 {
            reads.push(in_background(cluster.strong_read(new, &id)));
            sleep(ms(5)).await;
        }
        for read in reads {
            check_not_stale(
                "a strong read at the new leader after the old one acknowledged price 2 and \
                 crashed",
                &read.await,
                "a new leader must first learn which entries are committed",
            );
        }
    }
}

/// The length of the longest list that each of three nodes has returned.
#[derive(Default)]
struct LongestLists([usize; 3]);

impl LongestLists {
    /// Reads a node's list, checks that it has not shrunk, and records its length. The node may
    /// refuse the read.
    async fn read_and_check(&mut self, cluster: &TestCluster, node: usize) {
        let Answer(200, Value::Array(list)) = cluster.get(node, "/api/products").await else {
            return;
        };
        let longest = &mut self.0[node];
        let action = format!("the number of products in the list at node {}", node + 1);
        let expected = format!("at least {longest}, since {MONOTONIC_READS}");
        check(list.len() >= *longest, &action, &list.len(), &expected);
        *longest = list.len();
    }
}

/// A fault after which a node no longer knows which entries are committed.
#[derive(Clone, Copy)]
enum Fault {
    Restart,
    TwoRestartsInPartition,
    StepDown,
    FullDisk,
}

impl Fault {
    async fn inject(self, cluster: &mut TestCluster, victim: usize, leader: usize) {
        match self {
            Self::Restart => {
                cluster.restart(victim);
                sleep(ms(1)).await;
            }
            Self::TwoRestartsInPartition => {
                cluster.isolate(victim);
                for _ in 0..2 {
                    cluster.restart(victim);
                    sleep(ms(1)).await;
                }
            }
            Self::StepDown => {
                cluster.isolate(victim);
                // This is more than twice the longest election timeout.
                sleep(ms(1_300)).await;
            }
            Self::FullDisk => {
                cluster.fill_disks(&[victim]);
                cluster.create(leader, "on a full disk").await;
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_eventual_read_never_goes_back_on_one_node() {
    enum Victim {
        Leader,
        Follower,
    }
    // The long pause catches a node that refuses reads only for a while.
    let rounds = [
        (Victim::Leader, Fault::Restart, ms(5)),
        (Victim::Follower, Fault::Restart, ms(5)),
        (Victim::Leader, Fault::TwoRestartsInPartition, ms(5)),
        (Victim::Follower, Fault::TwoRestartsInPartition, ms(3_000)),
        (Victim::Leader, Fault::StepDown, ms(5)),
        (Victim::Follower, Fault::FullDisk, ms(5)),
    ];
    let mut cluster = TestCluster::with_snapshot_threshold(13);
    let mut lists = LongestLists::default();
    for (victim, fault, last_pause) in rounds {
        for writer in 0..2 {
            cluster.create(writer, "tea").await;
            for node in cluster.nodes() {
                lists.read_and_check(&cluster, node).await;
            }
        }
        let leader = cluster.leader().await;
        let victim = match victim {
            Victim::Leader => leader,
            Victim::Follower => (leader + 1) % 3,
        };
        let last = id_of(&cluster.create(leader, "last").await);
        cluster.agreement().await;
        lists.read_and_check(&cluster, victim).await;

        fault.inject(&mut cluster, victim, leader).await;
        for pause in [ms(5), ms(45), last_pause, ms(0)] {
            let read = in_background(cluster.get(victim, &format!("/api/products/{last}")));
            lists.read_and_check(&cluster, victim).await;
            let read = read.await;
            let action = "GET of a product that the node has listed before a failure";
            let expected = format!("either the product or a refusal, since {MONOTONIC_READS}");
            check(read.status() != 404, action, &read, &expected);
            sleep(pause).await;
        }

        cluster.free_disks();
        cluster.heal();
        cluster
            .until("the restarted node lists its products", async |cluster| {
                cluster.get(victim, "/api/products").await.status() == 200
            })
            .await;
        lists.read_and_check(&cluster, victim).await;
    }
}

#[tokio::test(start_paused = true)]
async fn in_storms_strong_reads_and_writes_are_linearizable() {
    // Without forwarding, few requests succeed in a run, and stale reads could go unnoticed.
    read_each_new_price().await;
    for (round, nodes) in [3, 5].into_iter().enumerate() {
        let run = run_with_random_faults("linearizable", round, nodes, |_, config| {
            config.snapshot_threshold = 60
        })
        .await;
        if let Some(violation) = run.violation() {
            panic!(
                "prices written and strongly read during random faults, round {round}: \
                 {violation}; expected one order of all reads and writes that explains the answers \
                 (1.5)"
            );
        }
    }
}
