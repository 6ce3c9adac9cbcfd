//! Criterion "strong reads": they show everything that was acknowledged before they began.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

use tokio::time::{Duration, sleep};

use super::check;
use super::cluster::{Answer, TestCluster, concurrently, id_of};
use super::storm::storm;
use crate::ReadConsistency;

#[tokio::test(start_paused = true)]
async fn a_strong_read_at_any_node_shows_the_last_acknowledged_price() {
    let cluster = TestCluster::new(3).await;
    let id = id_of(&cluster.create(0, "tea").await);
    for price in 2..8 {
        let written = cluster.set_price(price % 3, &id, price as u64).await;
        check(
            written.0 == 200,
            "PUT …/price",
            &written,
            "200, since all nodes are running",
        );
        let node = (price + 1) % 3;
        let read = cluster.price(node, &id).await;
        let done = format!("the price in a strong read at node {}", node + 1);
        check(
            read == Some(price as f64),
            &done,
            &read,
            &format!("{price}, which was acknowledged before the read began"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_was_cut_off_shows_no_old_price() {
    // The old leader is cut off either alone, or together with one of its four followers.
    for (nodes, faithful, default, query) in [
        (3, 0, ReadConsistency::Strong, ""),
        (5, 1, ReadConsistency::Strong, ""),
        (5, 1, ReadConsistency::Eventually, "?consistency=strong"),
    ] {
        let timeout = Arc::new(AtomicU64::new(1_500));
        let at_start = timeout.clone();
        let mut cluster = TestCluster::with(nodes, 1, move |_, config| {
            config.election_timeout_ms = at_start.load(SeqCst);
            config.read_consistency = default;
        });
        let old = cluster.leader().await;
        let id = id_of(&cluster.create(old, "tea").await);
        cluster.price(old, &id).await;
        let mut few = cluster.others(old);
        let many = few.split_off(faithful);
        few.push(old);
        // With their shorter timeout, the others have a leader long before the old one steps down.
        timeout.store(300, SeqCst);
        many.iter().for_each(|&node| cluster.restart(node));
        cluster.machines.part(&few, &many);
        cluster
            .until("the other nodes set a new price", async |cluster| {
                cluster.set_price(many[0], &id, 2).await.0 == 200
            })
            .await;
        let new = id_of(&cluster.create(many[0], "coffee").await);
        let mut requests = Vec::new();
        for &node in &few {
            for rest in [format!("/{id}"), format!("/{new}"), String::new()] {
                requests.push((node, format!("/api/products{rest}{query}")));
            }
        }
        let reads = requests.iter().map(|(node, path)| cluster.get(*node, path));
        for (read, (_, path)) in concurrently(reads.collect()).await.iter().zip(&requests) {
            let done = format!(
                "GET {path} on the side of the old leader, with `read_consistency` {default:?}, after the other side of a \
                 partition has changed a price and created a product"
            );
            check(
                !matches!(read.0, 200 | 404),
                &done,
                read,
                "a refusal, since the nodes on the old leader's side of the partition cannot know about these changes (1.5)",
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn what_followers_said_before_the_question_confirms_nothing() {
    for phase in 0..5 {
        let cluster = TestCluster::new(3).await;
        let id = id_of(&cluster.create(0, "tea").await);
        let old = cluster.leader().await;
        let others = cluster.others(old);
        // Slow the network down, so that there is almost always a reply in flight.
        let far = Duration::from_millis(20);
        cluster.machines.network().delay(far..far);
        sleep(Duration::from_millis(200 + 10 * phase)).await;
        if phase % 2 == 1 {
            // The replies that confirm this read must not confirm the later one.
            tokio::spawn(cluster.get(old, "/api/products?consistency=strong"));
            sleep(far + far / 2).await;
        }
        // Suspend the old leader, so that those replies are waiting for it when it resumes.
        cluster.machines.machine(old).stop(true);
        sleep(far * 3).await;
        cluster.machines.part(&[old], &others);
        cluster
            .until("the other nodes set a new price", async |cluster| {
                cluster.set_price(others[0], &id, 2).await.0 == 200
            })
            .await;
        let path = format!("/api/products/{id}?consistency=strong");
        let read = tokio::spawn(cluster.get(old, &path));
        sleep(far * 2).await;
        cluster.machines.machine(old).stop(false);
        let Answer(status, product) = read.await.expect("a request does not panic");
        let stale = status == 200 && product["price"] != 2.0;
        let done = "a strong read at an old leader that was suspended, and then cut off, while price 2 was \
                    acknowledged";
        check(
            !stale,
            done,
            &Answer(status, product),
            "price 2 or a refusal, since replies to earlier messages do not confirm that it still leads",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_lacks_a_price_does_not_show_the_old_one() {
    let cluster = TestCluster::new(3).await;
    let id = id_of(&cluster.create(0, "tea").await);
    let leader = cluster.leader().await;
    let others = cluster.others(leader);
    let address = |node: usize| cluster.machines.machine(node).address();
    let far = Duration::from_millis(20);
    let network = cluster.machines.network();
    network.distance(address(leader), address(others[0]), far);
    for price in 2..10 {
        // This follower misses the new price, and the partition heals before the read.
        cluster.machines.part(&[leader], &others[..1]);
        let written = cluster.set_price(leader, &id, price).await;
        check(
            written.0 == 200,
            "PUT …/price",
            &written,
            "200, since a majority is running",
        );
        sleep(far + Duration::from_millis(price)).await;
        network.heal();
        let read = cluster.price(others[0], &id).await;
        let done =
            format!("the price in a strong read at a follower that has missed price {price}");
        check(
            read.is_none_or(|read| read == price as f64),
            &done,
            &read,
            &format!(
                "either {price} or a refusal, since a strong read must include every change that was \
                 acknowledged before the read began (1.5)"
            ),
        );
        sleep(far * 5).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_slept_shows_no_old_price() {
    let cluster = TestCluster::new(3).await;
    let id = id_of(&cluster.create(0, "tea").await);
    let old = cluster.leader().await;
    let others = cluster.others(old);
    cluster.machines.machine(old).stop(true);
    cluster
        .until("the other nodes set a new price", async |cluster| {
            cluster.set_price(others[0], &id, 2).await.0 == 200
        })
        .await;
    let path = format!("/api/products/{id}?consistency=strong");
    let reads: Vec<_> = (0..5)
        .map(|_| tokio::spawn(cluster.get(old, &path)))
        .collect();
    sleep(Duration::from_millis(20)).await;
    cluster.machines.machine(old).stop(false);
    for read in reads {
        let Answer(status, product) = read.await.expect("a request does not panic");
        let stale = status == 200 && product["price"] != 2.0;
        let done =
            "a strong read at an old leader that was suspended while price 2 was acknowledged";
        check(
            !stale,
            done,
            &Answer(status, product),
            "price 2 or a refusal, since another node leads by now",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_knows_what_the_old_one_has_acknowledged() {
    for round in 0..6 {
        let mut cluster = TestCluster::with(3, round, |_, _| {});
        cluster.leader().await;
        // Messages can arrive out of order.
        let slow = Duration::from_millis(20);
        cluster.machines.network().delay(slow / 4..slow * 4);
        let id = id_of(&cluster.create(0, "tea").await);
        let old = cluster.leader().await;
        sleep(slow * 5).await;
        let before = cluster
            .metrics(old)
            .map_or(0, |metrics| metrics.commit_index);
        let write = tokio::spawn(cluster.set_price(old, &id, 2));
        cluster
            .until("the price is committed", async |cluster| {
                cluster
                    .metrics(old)
                    .is_some_and(|metrics| metrics.commit_index > before)
            })
            .await;
        // The followers have the entry, but never learn from this leader that it is committed.
        cluster.machines.part(&[old], &cluster.others(old));
        let written = write.await.expect("a request does not panic");
        check(
            written.0 == 200,
            "PUT …/price at the leader",
            &written,
            "200, since a majority has stored the event",
        );
        cluster.machines.kill(old, round);
        cluster
            .until("another node leads", async |cluster| {
                !cluster.leaders().is_empty()
            })
            .await;
        let (_, new) = cluster.leaders()[0];
        let path = format!("/api/products/{id}?consistency=strong");
        let mut reads = Vec::new();
        for _ in 0..10 {
            reads.push(tokio::spawn(cluster.get(new, &path)));
            sleep(Duration::from_millis(5)).await;
        }
        for read in reads {
            let Answer(status, product) = read.await.expect("a request does not panic");
            let stale = status == 200 && product["price"] != 2.0;
            let done = "a strong read at the new leader after the old one acknowledged price 2 and crashed";
            check(
                !stale,
                done,
                &Answer(status, product),
                "price 2 or a refusal, since a new leader must first learn which entries are committed",
            );
        }
    }
}

/// Checks that a node lists at least `most` products, and updates `most`. Returns the list's
/// length, or `None` if the node refuses the read.
async fn look(cluster: &TestCluster, node: usize, most: &mut usize) -> Option<usize> {
    let Answer(status, list) = cluster.get(node, "/api/products").await;
    let length = list.as_array().filter(|_| status == 200)?.len();
    let done = format!("the number of products in the list at node {}", node + 1);
    let expected = format!(
        "at least {most}, since a node must never return an older state than it has returned before, even after a restart (1.5)"
    );
    check(length >= *most, &done, &length, &expected);
    *most = length;
    Some(length)
}

#[tokio::test(start_paused = true)]
async fn an_eventual_read_never_goes_back_on_one_node() {
    let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 13);
    let mut most = [0; 3];
    for round in 0..6 {
        for n in 0..2 {
            drop(cluster.create(n % 3, &format!("product {round} {n}")).await);
            for (node, most) in most.iter_mut().enumerate() {
                look(&cluster, node, most).await;
            }
        }
        let leader = cluster.leader().await;
        let victim = (leader + round % 2) % 3;
        let last = format!(
            "/api/products/{}",
            id_of(&cluster.create(leader, "last").await)
        );
        cluster.agreement().await;
        look(&cluster, victim, &mut most[victim]).await;
        // Rounds 0 and 1 restart the victim, and rounds 2 and 3 restart it twice in a partition.
        // Round 4 makes the leader step down, and round 5 fills the victim's disk.
        if (2..5).contains(&round) {
            cluster.isolate(victim);
        }
        match round {
            0..4 => {
                for _ in 0..=round / 2 {
                    cluster.restart(victim);
                    sleep(Duration::from_millis(1)).await;
                }
            }
            4 => sleep(Duration::from_millis(1_300)).await,
            _ => {
                cluster.machines.machine(victim).store().fill_up(true);
                cluster.create(leader, "on a full disk").await;
            }
        }
        for pause in [5, 45, if round == 3 { 3_000 } else { 5 }, 0] {
            let read = tokio::spawn(cluster.get(victim, &last));
            look(&cluster, victim, &mut most[victim]).await;
            let read = read.await.expect("a request does not panic");
            let done = "GET of a product that the node has listed before a failure";
            check(
                read.0 != 404,
                done,
                &read,
                "either the product or a refusal, since a node must never return an older state than it has returned before (1.5)",
            );
            sleep(Duration::from_millis(pause)).await;
        }
        cluster.machines.machine(victim).store().fill_up(false);
        cluster.machines.network().heal();
        cluster
            .until("the restarted node lists its products", async |cluster| {
                cluster.get(victim, "/api/products").await.0 == 200
            })
            .await;
        look(&cluster, victim, &mut most[victim]).await;
    }
}

#[tokio::test(start_paused = true)]
async fn in_storms_strong_reads_and_writes_are_linearizable() {
    for round in 0..2 {
        let after = storm("linearizable", round, 3 + 2 * round, |_, config| {
            config.snapshot_threshold = 60
        })
        .await;
        if let Some(violation) = after.violation() {
            panic!(
                "prices written and strongly read during random faults, round {round}: {violation}; \
                 expected one order of all reads and writes that explains the answers (1.5)"
            );
        }
    }
}
