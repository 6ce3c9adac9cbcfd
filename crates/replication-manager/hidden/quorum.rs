//! Criterion "quorum": a node needs a majority to become and to stay the primary (1.9).

use tokio::time::Duration;

use super::leading::{self, Scope};
use super::nodes::ASYNCHRONOUS;
use super::{Cluster, FIVE_VOTERS, Link, check};
use crate::ReplicationMode;

#[tokio::test(start_paused = true)]
async fn a_quorum_is_more_than_half_of_the_voters() {
    for (voters, quorum) in [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3), (6, 4), (70, 36)] {
        // Two observers, which do not count.
        let mut priorities = vec![10; voters];
        priorities.extend([0, 0]);
        let cluster = Cluster::of(&priorities, ReplicationMode::SemiSync).await;
        let node = cluster.node(1);
        let actual = (node.has_quorum(quorum - 1), node.has_quorum(quorum));
        let action = format!(
            "(has_quorum({}), has_quorum({quorum})) with {voters} voters and 2 observers",
            quorum - 1
        );
        let rule = "(false, true): a quorum is more than half of the voters";
        check(actual == (false, true), &action, &actual, rule);
    }
}

#[tokio::test(start_paused = true)]
async fn a_majority_is_enough_though_the_others_never_answer() {
    let cluster = Cluster::running(&FIVE_VOTERS, ReplicationMode::SemiSync).await;
    cluster.board.part(&[1, 5], &[2, 3, 4], Link::Silent);
    cluster.crash(1).await;
    let winner = cluster.confirmed(&[2, 3, 4]).await;
    cluster.write(winner, "a").await;
    cluster.logs_read(&[2, 3, 4], &["a"]).await;

    tokio::time::sleep(Duration::from_secs(3)).await;
    let stays = cluster.node(winner).is_confirmed().await;
    let action = format!("is_confirmed() of node {winner}, 3 s after 2, 3 and 4 elected it");
    let rule = "true: three of five are a majority, and calls to the silent nodes have a deadline";
    check(stays, &action, &stays, rule);

    // Many elections fail before a majority is back.
    cluster.board.part(&[2, 3, 4], &[2, 3, 4], Link::Cut);
    tokio::time::sleep(Duration::from_secs(25)).await;
    cluster.board.heal();
    cluster.confirmed(&[2, 3, 4, 5]).await;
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
