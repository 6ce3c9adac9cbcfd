//! Criterion "membership": a node has the log before it gets a vote.

use testbed::{check, check_eq, ms};
use tokio::time::{Duration, Instant, sleep, timeout};

use super::cluster::{Cluster, info, set, settle};
use crate::{Config, REQUEST_TIMEOUT, RaftError, Response};

const LEARNER_IS_ADDED: &str = "`add_learner` at the leader must succeed if the new node is \
    running and can be reached. (1.8)";
const CHANGE_SUCCEEDS: &str = "A change must succeed if a majority of the old voters and a \
    majority of the new voters are running. (1.8)";
const VOTERS_AS_NAMED: &str = "After `change_membership`, the voters are exactly the nodes that it \
    named. (1.8)";

#[tokio::test(start_paused = true)]
async fn a_node_joins_with_the_whole_log() {
    // With such small batches, a new node needs many round trips to catch up.
    let config = Config {
        max_payload_entries: 2,
        ..Config::default()
    };
    let mut cluster = Cluster::with(1, config).await;
    for _ in 0..20 {
        cluster.write("key", "value").await;
    }
    cluster.links.delay(ms(2));

    a_learner_gets_the_log_but_no_vote(&mut cluster, 2).await;
    a_learner_gets_the_log_but_no_vote(&mut cluster, 3).await;
    the_learners_become_voters_and_take_over(&mut cluster).await;
}

async fn a_learner_gets_the_log_but_no_vote(cluster: &mut Cluster, id: u64) {
    cluster.start(id).await;
    let added = cluster.node(1).add_learner(info(id)).await;
    check_eq("add_learner", added, Ok(()), LEARNER_IS_ADDED);

    let learner = cluster.node(id).metrics();
    let leader = cluster.node(1).metrics();
    let action = "the last index at the new node when add_learner returns";
    check_eq(
        action,
        learner.last_log_index,
        leader.last_log_index,
        "`add_learner` may return only after the new node has received the log, up to the entry \
         that added this node to the cluster. (1.8)",
    );
    check_eq(
        "the voters",
        leader.membership,
        vec![1],
        "A learner has no vote, so adding one must not change the list of voters. (1.8)",
    );
}

async fn the_learners_become_voters_and_take_over(cluster: &mut Cluster) {
    let changed = cluster.node(1).change_membership(vec![1, 2, 3]).await;
    check_eq(
        "change_membership([1, 2, 3])",
        changed,
        Ok(()),
        "`change_membership` must succeed if every node that it names is running and is already \
         either a voter or a learner. (1.8)",
    );

    settle().await;
    check_eq(
        "the voters",
        cluster.node(1).metrics().membership,
        vec![1, 2, 3],
        VOTERS_AS_NAMED,
    );

    cluster.kill(1).await;
    let read = cluster.read("key").await;
    let action = "a read at the new nodes, without the first one";
    check_eq(
        action,
        read.as_deref(),
        Some("value"),
        "Two of the three new voters are a majority, so they must elect a leader and serve the \
         data that was written before they joined. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn an_absent_node_is_not_reported_as_added() {
    let mut cluster = Cluster::new(1).await;
    // Node 2 has never run, node 3 is up to date, and node 4 falls behind.
    for id in [3, 4] {
        cluster.start(id).await;
        let _ = cluster.node(1).add_learner(info(id)).await;
    }
    cluster.kill(4).await;
    cluster.write("key", "without node 4").await;

    for (id, which) in [
        (2, "that is absent"),
        (2, "that is absent, again"),
        (4, "that has an old log and is absent"),
    ] {
        let start = Instant::now();
        let added = cluster.node(1).add_learner(info(id)).await;
        let elapsed = start.elapsed();
        let is_in_time = elapsed <= REQUEST_TIMEOUT + ms(100);
        let rule = "`Network` after 2 s. The node does not have the log, and giving it a vote \
                    would stop the cluster. (1.8)";
        check(
            matches!(added, Err(RaftError::Network(_))) && is_in_time,
            &format!("add_learner of a node {which}"),
            &(added, elapsed),
            rule,
        );
    }

    cluster.start(2).await;
    let has_log = || cluster.node(2).metrics().last_log_index > 0;
    cluster
        .until_true(
            "the absent node has stayed a learner, and gets the log once it runs (1.8)",
            has_log,
        )
        .await;
    let written = cluster.node(1).client_write(set("key", "value")).await;
    check_eq(
        "a write after add_learner has failed for absent nodes",
        written,
        Ok(Response::Ok),
        "A learner has no vote, so an absent learner must not keep the cluster from committing \
         writes. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn an_invalid_change_is_refused() {
    let cluster = Cluster::new(3).await;
    let leader = cluster.leader().await;
    invalid_lists_of_voters_are_refused(&cluster, leader).await;
    a_follower_refuses_changes(&cluster, leader).await;
    a_valid_change_finishes_although_its_call_is_dropped(&cluster, leader).await;
}

async fn invalid_lists_of_voters_are_refused(cluster: &Cluster, leader: u64) {
    for members in [vec![1, 2, 3, 4], vec![]] {
        let action = format!("change_membership({members:?})");
        let changed = cluster.node(leader).change_membership(members).await;
        let is_refused = matches!(changed, Err(RaftError::Refused(_)));
        check(
            is_refused,
            &action,
            &changed,
            "`Refused`. The list of new voters must not be empty. Every node in it must already be \
             a voter or a learner. (1.8)",
        );
    }
}

async fn a_follower_refuses_changes(cluster: &Cluster, leader: u64) {
    // Wait until the followers know the leader.
    cluster.agreement().await;
    let follower = cluster.others(leader)[0];
    let changed = cluster.node(follower).change_membership(vec![1, 2]).await;
    let rule = "A follower refuses `add_learner` and `change_membership` with `NotLeader` and the \
                id of the leader. (1.8)";
    check_eq(
        "change_membership at a follower",
        changed,
        Err(RaftError::NotLeader(Some(leader))),
        rule,
    );

    let added = cluster.node(follower).add_learner(info(4)).await;
    check_eq(
        "add_learner at a follower",
        added,
        Err(RaftError::NotLeader(Some(leader))),
        rule,
    );
    check_eq(
        "the voters",
        cluster.node(leader).metrics().membership,
        vec![1, 2, 3],
        "A change that is refused must leave the voters as they were. (1.8)",
    );
}

async fn a_valid_change_finishes_although_its_call_is_dropped(cluster: &Cluster, leader: u64) {
    // The caller gives up before the first of the two steps is committed.
    cluster.links.delay(ms(5));
    let change = cluster.node(leader).change_membership(vec![leader]);
    let _ = timeout(ms(2), change).await;

    let finished = || cluster.node(leader).metrics().membership == [leader];
    cluster
        .until_true(
            "a valid change after the refused ones is finished, although its call was dropped \
             (1.8)",
            finished,
        )
        .await;
}

#[tokio::test(start_paused = true)]
async fn a_change_that_takes_too_long_is_finished_later() {
    // A leader that hears from no majority for an election timeout answers `NotLeader` (1.6).
    let config = Config {
        election_timeout_min: 60_000,
        election_timeout_max: 70_000,
        ..Config::default()
    };
    let mut cluster = Cluster::with(3, config).await;
    cluster.start(4).await;
    let leader = cluster.leader().await;
    let added = cluster.node(leader).add_learner(info(4)).await;
    check_eq("add_learner", added, Ok(()), LEARNER_IS_ADDED);

    cluster.kill(4).await;
    the_change_stalls_without_node_4(&cluster, leader).await;

    // The change must outlast any time limit that the node may have put on its background task.
    sleep(Duration::from_secs(12)).await;
    cluster.start(4).await;
    the_change_finishes_and_allows_the_next(&cluster, leader).await;
}

async fn the_change_stalls_without_node_4(cluster: &Cluster, leader: u64) {
    let changed = cluster
        .node(leader)
        .change_membership(vec![leader, 4])
        .await;
    let is_network = matches!(changed, Err(RaftError::Network(_)));
    let rule = "`Network`, because a majority of the new voters must agree too, and one of the two \
                is down (1.8)";
    check(
        is_network,
        "change_membership to two voters, one of which is absent",
        &changed,
        rule,
    );

    let second = cluster.node(leader).change_membership(vec![leader]).await;
    check(
        matches!(second, Err(RaftError::Refused(_))),
        "a second change_membership while the first one is unfinished",
        &second,
        "`Refused` (1.8)",
    );

    let voters = cluster.node(leader).metrics().membership;
    check(
        voters.is_sorted_by(|a, b| a < b),
        "the voters during the change",
        &voters,
        "each voter once, in ascending order (1.2)",
    );
}

async fn the_change_finishes_and_allows_the_next(cluster: &Cluster, leader: u64) {
    let finished = || cluster.node(leader).metrics().membership == [leader, 4];
    let what = "the change that took too long is finished, now that all nodes run (1.8)";
    cluster.until_true(what, finished).await;

    sleep(Duration::from_secs(1)).await;
    let next = cluster.leader().await;
    check_eq(
        "the next change_membership, after the slow one has finished",
        cluster.node(next).change_membership(vec![next]).await,
        Ok(()),
        "Once a change has finished, the leader must accept the next one, even if the call for the \
         first one timed out. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_is_removed_makes_way() {
    let mut cluster = Cluster::new(3).await;
    cluster.write("key", "value").await;
    let leader = cluster.leader().await;
    let others = cluster.others(leader);
    let changed = cluster.node(leader).change_membership(others.clone()).await;
    check_eq(
        "change_membership without the leader",
        changed,
        Ok(()),
        CHANGE_SUCCEEDS,
    );

    let follows = || cluster.leader_among(&[leader]).is_none();
    cluster
        .until_true("the removed leader stops leading", follows)
        .await;
    cluster.kill(leader).await;
    let read = cluster.read("key").await;
    check_eq(
        "a read at the remaining nodes after the leader was removed",
        read.as_deref(),
        Some("value"),
        "When the leader is removed, the remaining voters must elect a new leader and keep serving \
         the data. (1.8)",
    );

    let next = cluster.leader().await;
    check_eq(
        "the voters",
        cluster.node(next).metrics().membership,
        others,
        VOTERS_AS_NAMED,
    );
}

#[tokio::test(start_paused = true)]
async fn a_node_that_is_removed_gets_no_more_entries() {
    let cluster = Cluster::new(3).await;
    cluster.agreement().await;
    let leader = cluster.leader().await;
    let removed = cluster.others(leader)[0];
    let mut voters = cluster.running();
    voters.retain(|&id| id != removed);
    let changed = cluster.node(leader).change_membership(voters).await;
    check_eq(
        "change_membership without a follower",
        changed,
        Ok(()),
        CHANGE_SUCCEEDS,
    );

    for n in 0..10 {
        cluster.write("key", &n.to_string()).await;
    }
    sleep(Duration::from_secs(1)).await;

    let at_removed = cluster.node(removed).metrics().last_log_index;
    let at_leader = cluster.node(leader).metrics().last_log_index;
    let action = "the last index at a node that was removed, a second after ten more writes";
    check(
        at_removed < at_leader,
        action,
        &at_removed,
        &format!(
            "less than {at_leader}. A voter that `change_membership` does not name leaves the \
             cluster and gets no more entries. (1.8)"
        ),
    );
}
