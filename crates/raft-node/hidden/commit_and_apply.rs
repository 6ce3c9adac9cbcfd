//! Criterion "commit and apply": the majority stays available, and all nodes apply the same events.

use std::cell::Cell;

use tokio::time::{Duration, Instant, sleep};

use super::check;
use super::cluster::{LIMIT, TestCluster, check_kept, id_of};

#[tokio::test(start_paused = true)]
async fn all_nodes_list_the_same_products_in_the_same_order() {
    let cluster = TestCluster::new(3).await;
    let asked: Vec<_> = (0..30)
        .map(|n| tokio::spawn(cluster.create(n % 3, &format!("product {n}"))))
        .collect();
    for answer in asked {
        let answer = answer.await.expect("a request does not panic");
        check(
            answer.0 == 201,
            "POST /api/products, one of 30 concurrent requests",
            &answer,
            "201, since all nodes are running",
        );
    }
    let (took, names) = cluster.agreement().await;
    check(
        names.len() == 30,
        "the list of products after 30 creations",
        &names,
        "30 products, each once",
    );
    check(
        took <= LIMIT,
        "the time until all lists are equal",
        &took,
        "at most 2 s. A majority must accept writes within that time, and every reachable node must catch up \
         within that time. (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn of_a_cluster_in_two_parts_only_the_majority_creates() {
    let cluster = TestCluster::new(5).await;
    // The leader is first in the minority, then in the majority.
    for small in [true, false] {
        let leader = cluster.leader().await;
        let others = cluster.others(leader);
        let few = if small {
            vec![leader, others[0]]
        } else {
            vec![others[0], others[1]]
        };
        let many: Vec<_> = cluster.nodes().filter(|node| !few.contains(node)).collect();
        cluster.machines.part(&few, &many);
        sleep(Duration::from_secs(1)).await;
        for &node in &few {
            let answer = cluster.create(node, &format!("minority {small}")).await;
            check(
                answer.0 != 201,
                "POST /api/products at a node of the minority (2 of 5 nodes)",
                &answer,
                "any status but 201, since only a majority can create products",
            );
        }
        // An attempt that ends with 504 may create a product too, so each has a name of its own.
        let attempts = Cell::new(0);
        let name = || format!("majority {small}, attempt {}", attempts.get());
        let took = cluster.until("a product is created", async |cluster| {
            attempts.set(attempts.get() + 1);
            cluster.create(many[0], &name()).await.0 == 201
        });
        let took = took.await;
        check(
            took <= LIMIT,
            "the time until the majority creates a product",
            &took,
            "at most 2 s. A majority must accept writes within that time, and every reachable node must catch up \
             within that time. (1.4)",
        );
        cluster.machines.network().heal();
        let (took, names) = cluster.agreement().await;
        check(
            took <= LIMIT,
            "the time until all five lists are equal after the partition heals",
            &took,
            "at most 2 s. A majority must accept writes within that time, and every reachable node must catch up \
             within that time. (1.4)",
        );
        let wanted = names.iter().filter(|found| **found == name()).count();
        check(
            wanted == 1,
            "the list of products after the partition heals",
            &names,
            &format!(
                "{:?} once: the majority has answered 201 for it (1.4)",
                name()
            ),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn nobody_hears_created_because_of_somebody_elses_product() {
    let cluster = TestCluster::new(3).await;
    let old = cluster.leader().await;
    let others = cluster.others(old);
    cluster.machines.part(&[old], &others);
    let asked: Vec<_> = (0..5)
        .map(|n| tokio::spawn(cluster.create(old, &format!("cut off {n}"))))
        .collect();
    cluster
        .until("the other nodes create a product", async |cluster| {
            cluster.create(others[0], "by others").await.0 == 201
        })
        .await;
    for n in 0..5 {
        drop(cluster.create(others[0], &format!("by others {n}")).await);
    }
    cluster.machines.network().heal();
    let mut told = Vec::new();
    for answer in asked {
        let answer = answer.await.expect("a request does not panic");
        told.extend(
            answer.1["name"]
                .as_str()
                .filter(|_| answer.0 == 201)
                .map(str::to_owned),
        );
    }
    let (_, names) = cluster.agreement().await;
    let wrong: Vec<_> = told
        .iter()
        .filter(|name| !name.starts_with("cut off") || !names.contains(name))
        .collect();
    let done = "products in a 201 of the old leader that are another client's or not in the list";
    check(
        wrong.is_empty(),
        done,
        &wrong,
        "none, since a client may get 201 only for its own event, and only after that event is committed (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_next_product_is_created_two_seconds_after_the_leader_died_at_the_latest() {
    for seed in 0..4 {
        let mut cluster = TestCluster::with(3 + 2 * (seed as usize % 2), seed, |_, _| {});
        let leader = cluster.leader().await;
        sleep(Duration::from_millis(37 * seed)).await;
        let alive = cluster.others(leader);
        // A crashed machine refuses connections; a machine that is cut off does not answer at all.
        if seed % 3 == 0 {
            cluster.machines.kill(leader, seed);
        } else {
            cluster.machines.part(&[leader], &alive);
        }
        cluster.create_in_time(alive[0], "the leader failed").await;
    }
}

#[tokio::test(start_paused = true)]
async fn without_a_majority_each_client_has_an_answer_and_service_returns_with_it() {
    let mut cluster = TestCluster::new(5).await;
    let leader = cluster.leader().await;
    let dead = &cluster.others(leader)[..3];
    for &node in dead {
        cluster.machines.kill(node, 1);
    }
    let mut refused = Vec::new();
    for n in 0..3 {
        let (start, name) = (Instant::now(), format!("refused {n}"));
        let node = if n % 2 == 0 {
            leader
        } else {
            cluster.others(leader)[3]
        };
        let answer = cluster.create(node, &name).await;
        let done = "POST /api/products with 3 of 5 nodes down";
        check(
            matches!(answer.0, 503 | 504),
            done,
            &answer,
            "503 or 504, since there is no majority",
        );
        let took = start.elapsed();
        check(
            took <= LIMIT + Duration::from_millis(50),
            "the time until a POST with 3 of 5 nodes down is answered",
            &took,
            "at most 2 s, since a node must answer every request within `request_timeout_ms` (1.8)",
        );
        if answer.0 == 503 {
            refused.push(name);
        }
    }
    for &node in dead {
        cluster.machines.start(node);
    }
    let took = cluster.until("a product is created", async |cluster| {
        cluster.create(leader, "with a majority").await.0 == 201
    });
    let took = took.await;
    check(
        took <= LIMIT,
        "the time until the next creation after the majority is back",
        &took,
        "at most 2 s. A majority must accept writes within that time, and every reachable node must catch up \
         within that time. (1.4)",
    );
    let (_, names) = cluster.agreement().await;
    let wrong: Vec<_> = refused.iter().filter(|name| names.contains(name)).collect();
    check(
        wrong.is_empty(),
        "products in the list whose creation was answered with 503",
        &wrong,
        "none, since 503 promises that the request has changed nothing (1.7, 1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn any_majority_that_returns_serves_again() {
    for returns in 0..2 {
        let mut cluster = TestCluster::new(3).await;
        let leader = cluster.leader().await;
        let others = cluster.others(leader);
        // Let the timers from the election expire.
        sleep(Duration::from_secs(1)).await;
        // Only the leader and the first follower have this product.
        cluster.machines.part(&[leader], &others[1..]);
        let answer = cluster.create(leader, "at two nodes").await;
        let expected = "201, since two of three nodes are a majority";
        check(answer.0 == 201, "POST /api/products", &answer, expected);
        for &other in &others {
            cluster.machines.kill(other, 1);
        }
        cluster.machines.network().heal();
        // This is long enough for a leader without followers to step down.
        sleep(Duration::from_secs(2)).await;
        cluster.machines.start(others[returns]);
        let failure = "one of two crashed followers was restarted";
        cluster.create_in_time(leader, failure).await;
        let names = cluster.acknowledged().await;
        check(
            names.contains(&"at two nodes".to_owned()),
            "the list of products",
            &names,
            "a list that includes the product that was acknowledged before the followers crashed (1.3)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_was_cut_off_has_the_snapshot_soon() {
    let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 5);
    for (round, millis) in [150, 1_350, 2_550, 13_000, 60].into_iter().enumerate() {
        let leader = cluster.leader().await;
        let others = cluster.others(leader);
        // In the last round the follower first refuses connections, and so is sent the snapshot
        // many times.
        let is_down = round == 4;
        if is_down {
            cluster.machines.kill(others[0], 1);
        } else {
            cluster.isolate(others[0]);
        }
        for n in 0..12 {
            let answer = cluster
                .create(leader, &format!("product {round} {n}"))
                .await;
            let done = "POST /api/products while one follower is cut off";
            let expected = "201, since two of three nodes are a majority";
            check(answer.0 == 201, done, &answer, expected);
        }
        if is_down {
            sleep(Duration::from_millis(300)).await;
            cluster.isolate(others[0]);
            cluster.machines.start(others[0]);
        }
        // The leader sends the snapshot into the partition, either at once or after an earlier
        // request has timed out.
        sleep(Duration::from_millis(millis)).await;
        if is_down {
            let address = |node| cluster.machines.machine(node).address();
            let (network, far) = (cluster.machines.network(), Duration::from_millis(30));
            network.distance(address(leader), address(others[0]), far);
        }
        cluster.machines.network().heal();
        let (took, _) = cluster.agreement().await;
        let done = "the time until all lists are equal after the partition heals";
        check(
            took <= LIMIT,
            done,
            &took,
            "at most 2 s, even if a message with the snapshot was lost (1.4)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_long_log_reaches_a_follower_soon_and_survives_a_restart() {
    let mut cluster = TestCluster::with(3, 1, |_, config| config.max_payload_entries = 22);
    let mut created = Vec::new();
    // The first partition is too short for an election.
    for numbers in [0..5, 5..1_100] {
        let leader = cluster.leader().await;
        let away = (leader + 1) % 3;
        cluster.isolate(away);
        created.extend(cluster.create_many(leader, numbers.clone()).await);
        let last = format!(
            "/api/products/{}",
            id_of(&cluster.create(leader, "last").await)
        );
        sleep(Duration::from_millis(100)).await;
        cluster.machines.network().heal();
        let took = cluster
            .until("a follower catches up", async |cluster| {
                cluster.get(away, &last).await.0 == 200
            })
            .await;
        let done = format!(
            "the time until a follower has the {} events that it missed in a partition, with `max_payload_entries` 22",
            numbers.len()
        );
        check(
            took <= LIMIT,
            &done,
            &took,
            "at most 2 s. A majority must accept writes within that time, and every reachable node must catch up \
             within that time. (1.4)",
        );
    }
    cluster.machines.kill(2, 1);
    (0..2).for_each(|node| cluster.restart(node));
    check_kept(
        &created,
        &cluster.acknowledged().await,
        "a crash of all nodes",
    );
}

#[tokio::test(start_paused = true)]
async fn an_old_leader_applies_nothing_that_was_overwritten() {
    // With 12 later events, the old leader gets a snapshot. With none, the new log is shorter than
    // its own.
    for (restarts, later) in [(true, 0), (true, 12), (false, 12)] {
        let mut cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 6);
        let old = cluster.leader().await;
        cluster.isolate(old);
        cluster.create_many(old, 100..120).await;
        if restarts {
            cluster.restart(old);
        }
        let names = cluster.names(old).await;
        let done = "the list of a leader that was cut off before all creations";
        check(
            names.is_empty(),
            done,
            &names,
            "no product, since an event is committed only when a majority has stored it (1.4)",
        );
        cluster.create_many((old + 1) % 3, 0..later).await;
        cluster.machines.network().heal();
        cluster.agreement().await;
        cluster.restart(old);
        cluster.agreement().await;
    }
}

#[tokio::test(start_paused = true)]
async fn service_returns_each_time_that_the_disks_work_again() {
    let cluster = TestCluster::with(3, 1, |_, config| config.snapshot_threshold = 6);
    let mut created = Vec::new();
    for round in 0..3 {
        let leader = cluster.leader().await;
        created.extend(cluster.create_many(leader, round * 3..round * 3 + 3).await);
        for is_broken in [true, false] {
            for node in cluster.nodes() {
                cluster.machines.machine(node).store().fill_up(is_broken);
            }
            cluster.create(leader, "asked").await;
        }
    }
    cluster.leader().await;
    let (_, mut names) = cluster.agreement().await;
    names.retain(|name| created.contains(name));
    names.sort();
    created.sort();
    let done = "the acknowledged products in the list after all disks have failed three times";
    testbed::check_eq(
        done,
        names,
        created,
        "Every node must apply each acknowledged event exactly once, even if it has to reload its store after a \
         failed commit. (1.3, 1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_with_the_longer_log_and_one_with_the_later_term_elect_a_leader() {
    let mut cluster = TestCluster::new(3).await;
    let old = cluster.leader().await;
    let slow = Duration::from_millis(20);
    cluster.machines.network().delay(slow..slow);
    cluster.isolate(old);
    tokio::spawn(cluster.create(old, "at one node"));
    let successor =
        |cluster: &TestCluster| cluster.leaders().into_iter().find(|(_, node)| *node != old);
    cluster
        .until("another node leads", async |cluster| {
            successor(cluster).is_some()
        })
        .await;
    // The successor crashes before its voter has an entry of the new term.
    let (_, new) = successor(&cluster).expect("it was just seen");
    cluster.isolate(new);
    cluster.machines.kill(new, 1);
    cluster.restart(old);
    sleep(slow * 2).await;
    cluster.machines.network().heal();
    cluster.leader().await;
}
