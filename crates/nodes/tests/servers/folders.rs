//! Servers that are started on a folder that is not theirs, or is incomplete.

use std::fs;

use nodes::chaos::free_ports;

use crate::trio::{KINDS, Kind, Trio};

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

        // Without a recorded owner, a running peer gives the mistake away.
        trio.ports = ports[..3].to_vec();
        trio.start(1).await;
        trio.expect_read(1, "/splitbrain/identity").await;
        fs::remove_file(trio.data_file(0).with_extension("owner")).unwrap();
        trio.ports = ports;
        trio.expect_refusal(0, "original --peers").await;
        trio.ports.truncate(3);
        trio.start(0).await;
        trio.process(0).expect_output("had no recorded owner").await;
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
