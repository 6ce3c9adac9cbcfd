//! Strong reads at nodes that are out of date.

use http::Method;
use tokio::time::{Duration, sleep};

use super::cluster::TestCluster;

/// The price that a strong read shows; `None` if the read is refused.
async fn read_price(cluster: &TestCluster, node: usize, product: &str) -> Option<f64> {
    let path = format!("{product}?consistency=strong");
    let (status, product) = cluster.ask(node, Method::GET, &path, &[], "").await;
    product["price"].as_f64().filter(|_| status == 200)
}

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn a_replaced_leader_does_not_answer_from_memory() {
    let cluster = TestCluster::new(5).await;
    let old = cluster.wait_for_leader().await;
    let tea = cluster.add(old, "tea").await;
    let others = cluster.others(old);
    cluster.machines.part(&[old, others[0]], &others[1..]);
    cluster.set_price(others[1], &tea, 2).await;
    let prices = tokio::join!(
        read_price(&cluster, old, &tea),
        read_price(&cluster, others[0], &tea)
    );
    assert!(
        prices.0 != Some(1.0) && prices.1 != Some(1.0),
        "the old leader and its last follower must not show price 1 after the three other nodes \
         have acknowledged price 2; got {prices:?}"
    );
    assert_eq!(
        read_price(&cluster, others[1], &tea).await,
        Some(2.0),
        "the majority should answer a strong read with the acknowledged price"
    );
}

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn a_lagging_follower_does_not_answer_from_memory() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.wait_for_leader().await;
    let tea = cluster.add(leader, "tea").await;
    let follower = cluster.others(leader)[0];
    cluster.set_distance(Duration::from_millis(20));
    for price in 2..10 {
        sleep(Duration::from_millis(100)).await;
        cluster.machines.part(&[leader], &[follower]);
        cluster.set_price(leader, &tea, price).await;
        sleep(Duration::from_millis(25)).await;
        cluster.machines.network().heal();
        let read = read_price(&cluster, follower, &tea).await;
        assert!(
            read.is_none_or(|read| read == f64::from(price)),
            "a follower that missed price {price} showed {read:?}; expected {price} or a refusal"
        );
    }
}

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn replies_to_earlier_heartbeats_confirm_no_read() {
    for moment in [200, 210, 220, 230, 240] {
        let cluster = TestCluster::new(3).await;
        let old = cluster.wait_for_leader().await;
        let tea = cluster.add(old, "tea").await;
        cluster.set_distance(Duration::from_millis(20));
        sleep(Duration::from_millis(moment)).await;

        // The leader is suspended. When it continues, it finds the read, and the replies that were
        // on their way.
        cluster.machines.machine(old).stop(true);
        sleep(Duration::from_millis(60)).await;
        cluster.isolate(old);
        cluster.set_price(cluster.others(old)[0], &tea, 2).await;
        let (read, ()) = tokio::join!(read_price(&cluster, old, &tea), async {
            sleep(Duration::from_millis(40)).await;
            cluster.machines.machine(old).stop(false);
        });
        assert_ne!(
            read,
            Some(1.0),
            "a leader that was suspended while price 2 was acknowledged must not show price 1: \
             only replies to messages sent after the read began confirm that it leads"
        );
    }
}

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn a_new_leader_first_learns_what_is_committed() {
    let cluster = TestCluster::new(3).await;
    let old = cluster.wait_for_leader().await;
    let tea = cluster.add(old, "tea").await;
    let others = cluster.others(old);
    cluster.set_distance(Duration::from_millis(20));
    sleep(Duration::from_millis(500)).await;

    // One follower gets the new price, but never hears from this leader that it is committed.
    cluster.machines.part(&[old], &others[1..]);
    cluster.set_price(old, &tea, 2).await;
    cluster.isolate(old);
    let new = cluster.wait_for_leader_among(&others).await;
    assert_ne!(
        read_price(&cluster, new, &tea).await,
        Some(1.0),
        "the new leader must not show price 1 after the old one has acknowledged price 2: it \
         should first commit an entry of its own term"
    );
}
