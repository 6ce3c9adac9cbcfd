//! Scenarios for the essential rule that only a majority elects or keeps a primary (1.7, 1.9).

use tokio::time::{Duration, Instant, sleep, timeout};

use super::board::{Message, Vote};
use super::cluster::{ElectionCall, Observers, Voters, priorities};
use super::{
    Cluster, ELECTION, EMPTY_LOG, HEARTBEAT, LATE, Link, Must, ballot, check, heartbeat_from,
    record,
};
use crate::NodeRole;
use crate::ReplicationMode::SemiSync;

/// Far longer than a primary may take to notice that it has lost its majority.
const PARTITION_TIME: Duration = ELECTION.saturating_mul(10);

/// Checks that each elected primary has the votes of a majority of the nodes 1 to `voters`.
async fn check_votes(cluster: &Cluster, voters: u64, situation: &str) {
    for id in cluster.ids() {
        let Some(epoch) = cluster.led_epoch(id).await else {
            continue;
        };
        let mut votes = cluster.board.votes();
        votes.retain(|vote| vote.epoch == epoch);
        let supports = |&voter: &u64| {
            voter == id
                || votes.contains(&Vote {
                    epoch,
                    voter,
                    candidate: id,
                })
        };
        let majority = voters as usize / 2 + 1;
        let has_majority = (1..=voters).filter(supports).count() >= majority;

        let action = format!(
            "the ballots granted in epoch {epoch}, which node {id} leads after {situation}"
        );
        let rule = format!(
            "votes for node {id} from {majority} of the voters 1 to {voters}, where a voter may \
             count itself (1.7, 1.9)"
        );
        check(has_majority, &action, &votes, &rule);

        let is_for_rival = |vote: &Vote| vote.voter == id && vote.candidate != id;
        let rule = "no vote of that node for another one, because it has voted for itself (1.7)";
        check(!votes.iter().any(is_for_rival), &action, &votes, rule);
    }
}

/// Creates an idle cluster with two observers, in which node 1 is a replica without a primary.
async fn leaderless_cluster(voters: u64) -> Cluster {
    let cluster = Cluster::of(&priorities(Voters(voters), Observers(2)), SemiSync).await;
    // Node 1 starts as a primary. It gives up that role for another one, which then falls silent.
    cluster
        .node(1)
        .on_heartbeat(heartbeat_from(2, NodeRole::Primary, 1))
        .await;
    sleep(ELECTION * 2).await;
    cluster
}

/// All nodes answer heartbeats, but the ballots reach one voter too few.
pub(super) async fn no_call_wins_with_a_minority() {
    for voters in 2..=6 {
        for call in ElectionCall::ALL {
            stand_with_a_minority(voters, call, Link::Cut).await;
            stand_with_a_minority(voters, call, Link::Silent).await;
        }
    }
}

/// Lets node 1 stand once as the first primary, and once as a replica.
async fn stand_with_a_minority(voters: u64, call: ElectionCall, fault: Link) {
    let unreachable: Vec<u64> = (voters / 2 + 1..=voters).collect();
    let fresh = Cluster::of(&priorities(Voters(voters), Observers(2)), SemiSync).await;
    for cluster in [fresh, leaderless_cluster(voters).await] {
        cluster.board.set_for(Message::Ballot, &unreachable, fault);
        call.make(&cluster.node(1)).await;
        let situation = format!("{call}, with no ballot reaching {unreachable:?}");
        check_votes(&cluster, voters, &situation).await;
    }
}

/// With a single voter, one vote is a majority, but an observer's own vote is not that one.
pub(super) async fn an_observer_does_not_elect_itself() {
    for call in ElectionCall::ALL {
        let cluster = Cluster::of(&priorities(Voters(1), Observers(1)), SemiSync).await;
        cluster.board.part(&[1], &[2], Link::Cut);
        call.make(&cluster.node(2)).await;
        check_votes(&cluster, 1, &format!("{call} on an isolated observer")).await;
    }
}

/// What reaches a node in the middle of its election.
#[derive(Debug, Clone, Copy)]
enum Interruption {
    NewerReplica,
    NewerPrimary,
    RivalInSameEpoch,
    RivalInNextEpoch,
    SecondElection,
}

impl Interruption {
    const ALL: [Self; 5] = [
        Self::NewerReplica,
        Self::NewerPrimary,
        Self::RivalInSameEpoch,
        Self::RivalInNextEpoch,
        Self::SecondElection,
    ];

    /// Interrupts node 1 after `delay`.
    async fn deliver(self, cluster: &Cluster, delay: Duration) {
        sleep(delay).await;
        let node = cluster.node(1);
        let epoch = node.epoch().await.0;
        let request_vote = async |epoch| {
            if node.on_ballot(ballot(3, epoch, EMPTY_LOG)).await.granted {
                cluster.board.record_vote(Vote {
                    epoch,
                    voter: 1,
                    candidate: 3,
                });
            }
        };
        match self {
            Self::NewerReplica => {
                let heartbeat = heartbeat_from(3, NodeRole::Replica, epoch + 1);
                node.on_heartbeat(heartbeat).await;
            }
            Self::NewerPrimary => cluster.give_log(1, epoch + 1, &[]).await,
            Self::RivalInSameEpoch => request_vote(epoch).await,
            Self::RivalInNextEpoch => request_vote(epoch + 1).await,
            Self::SecondElection => {
                // The only votes that can still arrive are those of the first election.
                cluster.board.heal();
                cluster
                    .board
                    .set_for(Message::Ballot, &[2, 3], Link::Silent);
                ElectionCall::StartElection.make(&node).await;
            }
        }
    }
}

/// Interrupts each kind of election, once during its heartbeats and once during its ballots.
pub(super) async fn an_interrupted_election_needs_the_votes_of_its_epoch() {
    for call in ElectionCall::ALL {
        for interruption in Interruption::ALL {
            for delay in [LATE / 2, LATE * 3 / 2] {
                let cluster = leaderless_cluster(3).await;
                cluster.board.part(&[1], &[2, 3], Link::AnswersLate);
                let node = cluster.node(1);
                tokio::join!(call.make(&node), interruption.deliver(&cluster, delay));

                let situation = format!(
                    "{call} with answers that take {LATE:?}, interrupted at {delay:?} by a \
                     {interruption:?}"
                );
                check_votes(&cluster, 3, &situation).await;
            }
        }
    }
}

/// A busy primary is repeatedly left with one replica and an observer, which could acknowledge its
/// writes while the other three voters elect a successor.
pub(super) async fn a_minority_stops_acknowledging_every_time() {
    let cluster = Cluster::of(&priorities(Voters(5), Observers(1)), SemiSync).await;
    let minority = [1, 2, 6];
    for id in minority {
        cluster.node(id).start().await.must("start() on a node");
    }

    for (round, fault) in (1..).zip([Link::Cut, Link::Silent, Link::Cut]) {
        let primary = cluster.confirmed(&[1, 2]).await;
        sleep(ELECTION).await;
        cluster.board.part(&minority, &[3, 4, 5], fault);
        let start = Instant::now();
        while start.elapsed() < PARTITION_TIME {
            cluster.begin_write(primary, "a").await;
            sleep(HEARTBEAT * 2).await;
        }

        let node = cluster.node(primary);
        let lsn = node.current_lsn().await.0 + 1;
        let outcome = timeout(ELECTION, node.replicate_sync(record(lsn, "b"))).await;
        let action = format!(
            "replicate_sync() on node {primary}, {PARTITION_TIME:?} into partition number {round}, \
             which leaves it with an observer and one of four other voters"
        );
        let rule = "an error or no result, because a primary must step down every time that it \
                    loses its majority. Observers do not count. (1.9)";
        check(!matches!(outcome, Ok(Ok(()))), &action, &outcome, rule);
        cluster.board.heal();
    }
}
