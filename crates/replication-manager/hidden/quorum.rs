//! Criterion "quorum": a node needs a majority to become and to stay the primary (1.9).

use std::sync::Arc;

use testbed::no_progress_if;
use tokio::runtime::Builder;
use tokio::time::Duration;

use super::Run as _;
use super::driver::{self, Rule};
use super::fake_voters::FakeVoters;
use super::leading::{self, Scope};
use super::nodes::ASYNCHRONOUS;
use super::{
    Cluster, FIVE_VOTERS, Link, PATIENCE, THREE_VOTERS, lone_node, own_address, started_tcp_node,
    tcp_config, wait_over_tcp,
};
use crate::ReplicationMode;

const FIRST_PORT: u16 = 5501;

#[tokio::test(start_paused = true)]
async fn a_quorum_is_more_than_half_of_the_voters() {
    for (voters, quorum) in [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3), (6, 4), (70, 36)] {
        // Two observers, which do not count.
        let mut priorities = vec![10; voters];
        priorities.extend([0, 0]);
        let node = lone_node(1, &priorities, Arc::new(FakeVoters::Silent)).await;
        for votes in [quorum - 1, quorum] {
            let is_quorum = node.has_quorum(votes);
            let message = format!(
                "has_quorum({votes}) with {voters} voters and 2 observers: got {is_quorum}, but a \
                 quorum is more than half of the voters (1.9)"
            );
            // Asking for too many votes prevents elections, but cannot lead to two primaries.
            let message = no_progress_if(!is_quorum, message);
            assert!(is_quorum == (votes == quorum), "{message}");
        }
    }
}

#[test]
fn a_majority_is_enough_though_the_others_never_answer() {
    testbed::paused_runtime!().run(three_of_five_elect_a_primary());
    driver::check(Rule::SuccessorIsFound, 0..12);
    let runtime = Builder::new_current_thread()
        .enable_all()
        .start_paused(true)
        .build();
    runtime
        .expect("a runtime")
        .run(a_frozen_node_blocks_no_election_over_tcp());
}

async fn three_of_five_elect_a_primary() {
    let cluster = Cluster::running(&FIVE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.board.part(&[1, 5], &[2, 3, 4], Link::Silent);
    cluster.crash(1).await;
    let winner = cluster.confirmed(&[2, 3, 4]).await;
    cluster.write(winner, "a").await;

    // Many elections fail before a majority is back.
    cluster.board.part(&[2, 3, 4], &[2, 3, 4], Link::Cut);
    tokio::time::sleep(Duration::from_secs(25)).await;
    cluster.board.heal();
    cluster.confirmed(&[2, 3, 4, 5]).await;
}

async fn a_frozen_node_blocks_no_election_over_tcp() {
    // The kernel still accepts connections for a frozen process, which never answers them.
    let frozen = tokio::net::TcpListener::bind(own_address(FIRST_PORT)).await;
    let _frozen = frozen.expect("a free port");
    let config = |id| tcp_config(id, &THREE_VOTERS, ReplicationMode::SemiSync, FIRST_PORT);
    // A solution can pass without `new` (1.15).
    let Some(second) = testbed::if_written(started_tcp_node(config(2))).await else {
        return;
    };
    let third = started_tcp_node(config(3)).await;

    let has_primary = async || second.is_confirmed().await || third.is_confirmed().await;
    let message = format!(
        "nodes 2 and 3 have elected no primary over TCP in {PATIENCE:?}, while node 1 accepts \
         connections and never answers. A call to one node must not hold up calls to others (1.9)"
    );
    assert!(
        wait_over_tcp(PATIENCE, has_primary).await,
        "{}",
        testbed::no_progress(message)
    );
}

#[test]
fn leads_agree_with_the_reference() {
    leading::agree(
        "leads",
        leading::Topic::Quorum,
        &[ASYNCHRONOUS],
        Scope::Everything,
    );
}
