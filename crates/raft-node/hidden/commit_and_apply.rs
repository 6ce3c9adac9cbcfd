//! Criterion "commit and apply": the majority stays available, and all nodes apply the same events.

use std::ops::Range;

use testbed::{check_eq, ms, no_progress};
use tokio::time::{Duration, Instant, sleep, timeout};

use super::answer::{THROWAWAY, in_background};
use super::check;
use super::checks::{check_in_time, check_kept, check_served};
use super::cluster::{Answer, LIMIT, TestCluster, concurrently, id_of};

#[tokio::test(start_paused = true)]
async fn all_nodes_list_the_same_products_in_the_same_order() {
    let cluster = TestCluster::new(3).await;
    let leader = cluster.leader().await;
    let requests = (0..30).map(|n| cluster.create(n % 3, &format!("product {n}")));
    let answers = concurrently(requests.collect()).await;
    let action = "POST /api/products, one of 30 concurrent requests";
    check_served(action, &answers[leader], 201);

    // The order of a list is an ordinary rule, but the last price shows the order of events too.
    let id = id_of(&answers[leader]);
    let changes = (2..20).map(|price| cluster.set_price(price % 3, &id, price as u64));
    concurrently(changes.collect()).await;

    let (took, names) = cluster.agreement().await;
    for (n, answer) in answers.iter().enumerate() {
        let name = format!("product {n}");
        let count = names.iter().filter(|listed| **listed == name).count();
        check(
            count == 1 || (count == 0 && answer.status() != 201),
            &format!("the list of products after the answer {answer:?} for {name:?}"),
            &names,
            "each acknowledged product exactly once, and no product twice (1.4)",
        );
    }
    check_in_time(&no_progress("the time until all lists are equal"), took);
}

#[tokio::test(start_paused = true)]
async fn an_idle_cluster_keeps_its_leader() {
    let cluster = TestCluster::new(3).await;
    let term = || cluster.metrics(0).unwrap_or_default().current_term;
    let before = term();
    sleep(Duration::from_secs(10)).await;
    let elections = term().saturating_sub(before);
    check(
        elections <= 2,
        "the number of new terms in 10 s without faults or clients",
        &elections,
        "at most 2, since a leader stays in office while it and its followers hear each other \
         (1.4, 1.10)",
    );
}

#[tokio::test(start_paused = true)]
async fn of_a_cluster_in_two_parts_only_the_majority_creates() {
    let cluster = TestCluster::new(5).await;
    let leader = cluster.leader().await;
    let with_the_leader = [leader, cluster.others(leader)[0]];
    only_the_majority_creates(&cluster, &with_the_leader, "tea").await;

    let followers = cluster.others(cluster.leader().await);
    only_the_majority_creates(&cluster, &followers[..2], "coffee").await;
}

/// Checks that a leader among `nodes` creates a product within the time limit, and returns it.
async fn check_service_returns(cluster: &TestCluster, nodes: &[usize], after: &str) -> usize {
    let start = Instant::now();
    let leader = loop {
        let attempt = cluster.leader_among(nodes);
        if start.elapsed() > LIMIT {
            break attempt.await;
        }
        // A request may wait in vain at a leader that is being replaced, so try again meanwhile.
        if let Ok(leader) = timeout(LIMIT / 4, attempt).await {
            break leader;
        }
    };
    let action = format!("the time until a product is created after {after}");
    check_in_time(&no_progress(action), start.elapsed());
    leader
}

/// Cuts `minority` off, tries to create `product` on both sides, and heals the partition.
async fn only_the_majority_creates(cluster: &TestCluster, minority: &[usize], product: &str) {
    let majority: Vec<_> = cluster
        .nodes()
        .filter(|node| !minority.contains(node))
        .collect();
    cluster.machines.part(minority, &majority);
    sleep(Duration::from_secs(1)).await;
    for &node in minority {
        let answer = cluster.create(node, &format!("minority's {product}")).await;
        check(
            answer.status() != 201,
            "POST /api/products at a node of the minority (2 of 5 nodes)",
            &answer,
            "any status but 201, since only a majority can create products",
        );
    }

    let leader = check_service_returns(cluster, &majority, "the minority was cut off").await;
    let created = format!("majority's {product}");
    let answer = cluster.create(leader, &created).await;
    check_served("POST /api/products at the majority's leader", &answer, 201);

    cluster.heal();
    let (took, names) = cluster.agreement().await;
    check_in_time(
        &no_progress("the time until all five lists are equal after the partition heals"),
        took,
    );
    check(
        names.iter().filter(|name| **name == created).count() == 1,
        "the list of products after the partition heals",
        &names,
        &format!("{created:?} once: the majority has answered 201 for it (1.4)"),
    );
}

#[tokio::test(start_paused = true)]
async fn nobody_hears_created_because_of_somebody_elses_product() {
    let cluster = TestCluster::new(3).await;
    let old = cluster.leader().await;
    let others = cluster.others(old);
    cluster.isolate(old);
    let asked: Vec<_> = (0..5)
        .map(|n| in_background(cluster.create(old, &format!("cut off {n}"))))
        .collect();

    // The next leader commits other events at the indices for which those clients are waiting.
    let new = cluster.leader_among(&others).await;
    for n in 0..5 {
        cluster.create(new, &format!("by others {n}")).await;
    }
    cluster.heal();

    let mut confirmed = Vec::new();
    for answer in asked {
        let answer = answer.await;
        if answer.status() == 201
            && let Some(name) = answer.body()["name"].as_str()
        {
            confirmed.push(name.to_owned());
        }
    }
    let (_, names) = cluster.agreement().await;
    let wrong: Vec<_> = confirmed
        .iter()
        .filter(|name| !name.starts_with("cut off") || !names.contains(name))
        .collect();
    let action = "products in a 201 of the old leader that are another client's or not in the list";
    check(
        wrong.is_empty(),
        action,
        &wrong,
        "none, since a client may get 201 only for its own event, and only after that event is \
         committed (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn the_next_product_is_created_two_seconds_after_the_leader_died_at_the_latest() {
    // A crashed machine refuses connections; a machine that is cut off does not answer at all.
    enum Failure {
        Crash,
        CutOff,
    }
    let cases = [
        (3, Failure::Crash),
        (5, Failure::CutOff),
        (3, Failure::CutOff),
        (5, Failure::Crash),
    ];
    for (seed, (nodes, failure)) in (0..).zip(cases) {
        let mut cluster = TestCluster::with(nodes, seed, |_, _| {});
        let leader = cluster.leader().await;
        // Each case fails at a different moment between two heartbeats.
        sleep(ms(37 * seed)).await;
        match failure {
            Failure::Crash => cluster.machines.kill(leader, seed),
            Failure::CutOff => cluster.isolate(leader),
        }

        check_service_returns(&cluster, &cluster.others(leader), "the leader failed").await;
    }
}

/// Crashes three of five nodes, sends three POSTs to the others, and starts the three again.
/// Returns each product's name, with the answer and the time that it took.
async fn create_without_a_majority(cluster: &mut TestCluster) -> Vec<(String, Answer, Duration)> {
    let leader = cluster.leader().await;
    let followers = cluster.others(leader);
    let dead = &followers[..3];
    for &node in dead {
        cluster.crash(node);
    }

    let mut answers = Vec::new();
    for (n, node) in [leader, followers[3], leader].into_iter().enumerate() {
        let name = format!("refused {n}");
        let start = Instant::now();
        let answer = cluster.create(node, &name).await;
        answers.push((name, answer, start.elapsed()));
    }

    for &node in dead {
        cluster.machines.start(node);
    }
    answers
}

#[tokio::test(start_paused = true)]
async fn without_a_majority_each_client_has_an_answer_and_service_returns_with_it() {
    let mut cluster = TestCluster::new(5).await;
    for (_, _, took) in create_without_a_majority(&mut cluster).await {
        check(
            took <= LIMIT + ms(50),
            "the time until a POST with 3 of 5 nodes down is answered",
            &took,
            "at most 2 s, since a node must answer every request within `request_timeout_ms` (1.8)",
        );
    }
    check_service_returns(&cluster, &[0, 1, 2, 3, 4], "the majority came back").await;
}

#[tokio::test(start_paused = true)]
async fn a_minority_promises_neither_success_nor_failure_falsely() {
    let mut cluster = TestCluster::new(5).await;
    let answers = create_without_a_majority(&mut cluster).await;
    let names = cluster.acknowledged().await;
    for (name, answer, _) in answers {
        check(
            answer.status() != 201 && !(answer.status() == 503 && names.contains(&name)),
            &format!("POST of {name:?} with 3 of 5 nodes down, if the list is later {names:?}"),
            &answer,
            "no 201, since there is no majority, and 503 only if the product never appears (1.4, \
             1.7)",
        );
    }
}

/// The `absent` nodes are down from the start. The others must create a product without them, and
/// bring them up to date when they arrive.
async fn a_bare_majority_starts_alone(nodes: usize, absent: Range<usize>) {
    let mut cluster = TestCluster::configured(nodes, |_, _| {});
    for node in absent.clone() {
        cluster.crash(node);
    }
    let goal = "a node of a new cluster leads";
    let has_leader = async |cluster: &TestCluster| cluster.latest_leader().is_some();
    cluster.until(goal, has_leader).await;
    cluster.leader().await;

    for node in absent {
        cluster.machines.start(node);
    }
    cluster.agreement().await;
}

#[tokio::test(start_paused = true)]
async fn any_majority_that_returns_serves_again() {
    for (nodes, absent) in [(3, 0..1), (4, 3..4), (5, 0..2)] {
        a_bare_majority_starts_alone(nodes, absent).await;
    }

    for returning in 0..2 {
        let mut cluster = TestCluster::new(3).await;
        // Let the timers from the election expire.
        sleep(Duration::from_secs(1)).await;
        let leader = cluster.leader().await;
        let others = cluster.others(leader);

        // Only the leader and the first follower have this product.
        cluster.machines.part(&[leader], &others[1..]);
        let answer = cluster.create(leader, "at two nodes").await;
        check_served("POST /api/products", &answer, 201);

        for &other in &others {
            cluster.crash(other);
        }
        cluster.heal();
        // This is long enough for a leader without followers to step down.
        sleep(Duration::from_secs(2)).await;

        cluster.machines.start(others[returning]);
        let failure = "one of two crashed followers was restarted";
        check_service_returns(&cluster, &[0, 1, 2], failure).await;
        let names = cluster.acknowledged().await;
        check(
            names.contains(&"at two nodes".to_owned()),
            "the list of products",
            &names,
            "a list that includes the product that was acknowledged before the followers crashed \
             (1.3)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_was_cut_off_has_the_snapshot_soon() {
    let mut cluster = TestCluster::with_snapshot_threshold(5);
    // The leader sends the snapshot into the partition, either at once or after an earlier request
    // has timed out.
    for partition in [150, 1_350, 2_550, 13_000].map(ms) {
        let leader = cluster.leader().await;
        cluster.isolate(cluster.others(leader)[0]);
        create_enough_for_a_snapshot(&cluster, leader).await;
        sleep(partition).await;
        heal_and_check_catch_up(&cluster).await;
    }

    // This follower first refuses connections, and so is sent the snapshot many times.
    let leader = cluster.leader().await;
    let follower = cluster.others(leader)[0];
    cluster.crash(follower);
    create_enough_for_a_snapshot(&cluster, leader).await;
    sleep(ms(300)).await;
    cluster.isolate(follower);
    cluster.machines.start(follower);
    sleep(ms(60)).await;
    cluster.set_distance(leader, follower, ms(30));
    heal_and_check_catch_up(&cluster).await;
}

async fn create_enough_for_a_snapshot(cluster: &TestCluster, leader: usize) {
    for n in 0..12 {
        let answer = cluster.create(leader, &format!("product {n}")).await;
        check_served(
            "POST /api/products while one follower is cut off",
            &answer,
            201,
        );
    }
}

async fn heal_and_check_catch_up(cluster: &TestCluster) {
    cluster.heal();
    let (took, _) = cluster.agreement().await;
    check(
        took <= LIMIT,
        "the time until all lists are equal after the partition heals",
        &took,
        "at most 2 s, even if a message with the snapshot was lost (1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_long_log_reaches_a_follower_soon_and_survives_a_restart() {
    let mut cluster = TestCluster::configured(3, |_, config| config.max_payload_entries = 22);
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
        sleep(ms(100)).await;

        cluster.heal();
        let took = cluster
            .until("a follower catches up", async |cluster| {
                cluster.get(away, &last).await.status() == 200
            })
            .await;
        let action = format!(
            "the time until a follower has the {} events that it missed in a partition, with \
             `max_payload_entries` 22",
            numbers.len()
        );
        check_in_time(&action, took);
    }

    cluster.crash(2);
    cluster.restart(0);
    cluster.restart(1);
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
        let mut cluster = TestCluster::with_snapshot_threshold(6);
        let old = cluster.leader().await;
        cluster.isolate(old);
        cluster.create_many(old, 100..120).await;
        if restarts {
            cluster.restart(old);
        }
        let names = cluster.names(old).await;
        let action = "the list of a leader that was cut off before all creations";
        check(
            names.is_empty(),
            action,
            &names,
            "no product, since an event is committed only when a majority has stored it (1.4)",
        );

        // The old leader must end up with the same list as the others, and keep it over a restart.
        cluster.create_many((old + 1) % 3, 0..later).await;
        cluster.heal();
        cluster.agreement().await;
        cluster.restart(old);
        cluster.agreement().await;
    }
}

#[tokio::test(start_paused = true)]
async fn service_returns_each_time_that_the_disks_work_again() {
    let cluster = TestCluster::with_snapshot_threshold(6);
    let mut created = Vec::new();
    for round in 0..3 {
        let leader = cluster.leader().await;
        created.extend(cluster.create_many(leader, round * 3..round * 3 + 3).await);
        cluster.fill_disks(&[0, 1, 2]);
        cluster.create(leader, THROWAWAY).await;
        cluster.free_disks();
        cluster.create(leader, THROWAWAY).await;
    }

    cluster.leader().await;
    let (_, mut names) = cluster.agreement().await;
    names.retain(|name| created.contains(name));
    created.sort();
    let action = "the acknowledged products in the list after all disks have failed three times";
    check_eq(
        action,
        names,
        created,
        "Every node must apply each acknowledged event exactly once, even if it has to reload its \
         store after a failed commit. (1.3, 1.4)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_with_the_longer_log_and_one_with_the_later_term_elect_a_leader() {
    let mut cluster = TestCluster::new(3).await;
    let old = cluster.leader().await;
    let delay = ms(20);
    cluster.set_delay(delay);
    cluster.isolate(old);
    tokio::spawn(cluster.create(old, "at one node"));

    // The successor crashes before its voter has an entry of the new term.
    let new = cluster.successor_of(old).await;
    cluster.isolate(new);
    cluster.crash(new);
    cluster.restart(old);
    sleep(delay * 2).await;

    cluster.heal();
    cluster.leader().await;
}
