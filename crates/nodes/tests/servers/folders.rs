//! Servers that are started on a folder that is not theirs, or is incomplete.

use std::fs;

use nodes::chaos::free_ports;

use crate::trio::{KINDS, Kind, Trio, others};
use crate::wait::eventually;

/// Returns stopped servers, of which the first two have a folder.
async fn with_folders(kind: Kind) -> Trio {
    let mut trio = Trio::stopped(kind);
    trio.start(0).await;
    trio.start(1).await;
    trio.stop_all();
    trio
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_folder_of_another_node_or_server_is_refused_and_stays_usable() {
    for kind in KINDS {
        let mut trio = with_folders(kind).await;
        trio.swap_folders(0, 1);
        trio.expect_refusal(0, "needs its own folder").await;
        trio.swap_folders(0, 1);
        for other in KINDS.into_iter().filter(|&other| other != kind) {
            trio.kind = other;
            trio.expect_refusal(1, "another kind of server").await;
        }

        // New addresses do not make it another node.
        trio.kind = kind;
        trio.ports = free_ports(3).unwrap();
        trio.start(1).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_of_an_earlier_cluster_stops_and_changes_no_data() {
    for kind in [Kind::Raft, Kind::Orders] {
        println!("{kind:?}");
        let mut earlier = Trio::running(kind).await;
        // The longer log would win an election.
        for _ in 0..3 {
            earlier.create(2).await;
        }
        earlier.expect_all_writes().await;
        earlier.stop_all();

        let mut trio = Trio::running(kind).await;
        trio.create(0).await;
        trio.expect_all_writes().await;
        trio.stop(2);
        let aside = trio.move_aside(2);
        fs::rename(earlier.data(2), trio.data(2)).unwrap();
        trio.expect_stop(2, "another cluster than most of its peers")
            .await;

        trio.put_back(2, aside);
        trio.start(2).await;
        trio.create(2).await;
        trio.expect_all_writes().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_number_of_nodes_is_refused() {
    for kind in [Kind::Raft, Kind::Orders] {
        let mut trio = with_folders(kind).await;
        let ports = [trio.ports.clone(), free_ports(2).unwrap()].concat();
        for size in [2, 5] {
            trio.ports = ports[..size].to_vec();
            trio.expect_refusal(0, "original --peers").await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_foreign_or_missing_file_is_damage() {
    for kind in [Kind::Raft, Kind::Orders] {
        let mut trio = Trio::running(kind).await;
        trio.create(0).await;
        trio.stop(1);
        trio.create(0).await;
        trio.stop_all();

        fs::copy(trio.data_file(1), trio.data_file(0)).unwrap();
        trio.expect_refusal(0, "an empty folder").await;
        fs::remove_file(trio.data_file(0)).unwrap();
        trio.expect_refusal(0, "the file is missing").await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_folder_that_was_replaced_stays_refused() {
    let mut trio = Trio::running(Kind::Raft).await;
    trio.stop(1);
    let old_folder = trio.move_aside(1);
    trio.recover(&[1], "--rejoin").await;

    trio.put_back(1, old_folder);
    trio.expect_stop(1, "is out of date").await;
    trio.stop_all();
    trio.expect_refusal(1, "is out of date").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_copy_survives_the_advice_for_a_damaged_file_beside_it() {
    let only_this = "this file";
    let all = "delete orders.cluster, orders.owner and orders.seal";
    for (kind, damaged, advice, deleted) in [
        (Kind::Raft, "owner", only_this, &["owner"][..]),
        (Kind::Raft, "cluster", only_this, &["cluster"]),
        (Kind::Feed, "owner", only_this, &["owner"]),
        (Kind::Orders, "cluster", only_this, &["cluster"]),
        (Kind::Orders, "seal", all, &["cluster", "owner", "seal"]),
    ] {
        println!("{kind:?}, {damaged}");
        let mut trio = Trio::running(kind).await;
        trio.create(0).await;
        trio.expect_all_writes().await;
        trio.stop_all();
        for node in others(0) {
            fs::remove_dir_all(trio.data(node)).unwrap();
        }
        fs::write(trio.data_file(0).with_extension(damaged), "?").unwrap();

        trio.expect_refusal(0, advice).await;
        for extension in deleted {
            fs::remove_file(trio.data_file(0).with_extension(extension)).unwrap();
        }
        if kind == Kind::Feed {
            trio.start_all().await;
        } else {
            trio.recover(&others(0), "--rejoin --accept-loss").await;
        }
        trio.create(0).await;
        trio.expect_all_writes().await;
    }
}

/// One of two Raft nodes cannot wait for a majority without it, so it takes part while it is empty.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_raft_node_that_has_entered_empty_does_not_count_as_intact() {
    let mut trio = Trio::with_links(Kind::Raft).await;
    trio.ports.truncate(2);
    trio.start(0).await;
    trio.start(1).await;
    trio.create(0).await;
    trio.stop_all();

    trio.slow_links(true);
    trio.move_aside(1);
    trio.start(0).await;
    trio.restart(1, "--rejoin").await;
    assert!(eventually(async || trio.check_health(1).await.is_ok()).await);
    trio.stop(0);
    let has_joined = trio.process(1).output().contains("has joined");
    trio.move_aside(0);

    trio.slow_links(false);
    trio.restart(1, "").await;
    trio.restart(0, "--rejoin").await;
    if has_joined {
        trio.expect_all_writes().await;
    } else {
        trio.process(0).expect_output("--accept-loss").await;
    }
}
