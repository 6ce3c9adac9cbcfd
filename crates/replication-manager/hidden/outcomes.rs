//! Performs one act on one side of a comparison, and records the results that belong to the topic.

use testbed::View;
use tokio::time::{Duration, Instant, sleep, timeout};

use super::acts::Act;
use super::calls::{LONGEST_WAIT, NODE, OBSERVER, PEERS, PRIMARIES, Topic};
use super::nodes::{Subject, Way, World, heartbeat, result_text};
use super::reference::{AppendRequest, BallotReply, BallotRequest, HeartbeatRequest, NodeRole};
use super::{EMPTY_LOG, LATENCY, try_call};

/// Selects the results of an act that are compared.
#[derive(Clone, Copy)]
pub(super) struct Focus {
    pub(super) topic: Topic,
    /// Whether the handout determines which primary the node considers alive.
    pub(super) is_clear: bool,
    pub(super) is_reference: bool,
}

/// Performs `act`, adds its results to `view`, and returns how long it took.
pub(super) fn perform<N: Subject>(
    world: &World<N>,
    act: &Act,
    focus: Focus,
    view: &mut View,
) -> Duration {
    world.run(async |world| {
        let start = Instant::now();
        let ended = timeout(LONGEST_WAIT * 2, dispatch(world, act, focus, view)).await;
        let rule =
            "a node must answer requests at once, and give each of its own calls a deadline (1.9)";
        assert!(ended.is_ok(), "the last step never returns: {rule}");
        if act.calls_peers() {
            // Let any messages arrive that the call has left to background tasks.
            sleep(LATENCY).await;
            inform_peers(world).await;
        }
        if focus.topic == Topic::Primaries {
            observe_leadership(&world.node, act, view).await;
        }
        start.elapsed()
    })
}

async fn observe_leadership(node: &impl Subject, act: &Act, view: &mut View) {
    let shown = node.shows().await;
    let state = format!("({}, {}, {})", shown.role, shown.is_elected, shown.epoch);
    view.text("(role(), is_confirmed(), epoch())", state, act.rule());

    let question = heartbeat(OBSERVER, NodeRole::Observer, 0, EMPTY_LOG);
    let reply = node.heartbeat(question).await;
    let rule = "A heartbeat reports the epoch and LSN of the last log entry. Records that a \
                primary accepts before its election are left out until it is elected, and then \
                belong to the epoch of that election. (1.3, 1.4)";
    let end = (reply.last_epoch.0, reply.response.applied_lsn.0);
    view.equal("(last_epoch, applied_lsn) in heartbeats", end, rule);
}

/// Tells every peer the role and the epoch of the node, so that no later answer depends on which
/// messages it chose to send.
async fn inform_peers<N: Subject>(World { node, peers, .. }: &World<N>) {
    let shown = node.shows().await;
    let role = if shown.is_elected {
        NodeRole::Primary
    } else {
        NodeRole::Replica
    };
    for peer in PEERS.into_iter().filter_map(|id| peers.get(id)) {
        peer.on_heartbeat(heartbeat(NODE, role, shown.epoch, EMPTY_LOG))
            .await;
    }
}

async fn dispatch<N: Subject>(world: &World<N>, act: &Act, focus: Focus, view: &mut View) {
    let World { node, peers, .. } = world;
    let topic = focus.topic;
    match act {
        Act::Announce(epoch) => {
            for peer in PEERS.into_iter().filter_map(|id| peers.get(id)) {
                // This also keeps the peers from naming the node itself as their primary, which the
                // node may or may not believe.
                let news = heartbeat(NODE, NodeRole::Replica, *epoch, EMPTY_LOG);
                peer.on_heartbeat(news).await;
            }
        }
        Act::Append(to, request) => {
            for peer in to.iter().filter_map(|&id| peers.get(id)) {
                peer.on_append(request.clone()).await;
            }
            if to.contains(&NODE) {
                send_append(node, request, topic, view).await;
            }
        }
        Act::Heartbeat(to, request) => {
            for peer in to.iter().filter_map(|&id| peers.get(id)) {
                peer.on_heartbeat((**request).clone()).await;
            }
            if to.contains(&NODE) {
                send_heartbeat(node, request, focus, view).await;
            }
        }
        Act::Ballot(request) => send_ballot(node, request, act.rule(), focus, view).await,
        Act::Vote(candidate, lsn) => {
            let granted = node.vote_for(*candidate, *lsn).await;
            if topic == Topic::Votes {
                let rule = "`vote()` must decide as `on_ballot` would for a ballot in the next \
                            epoch. `vote()` assumes that the last entries of the candidate and the \
                            voter have the same epoch. (1.7)";
                view.equal("the result of vote()", granted, rule);
            }
        }
        Act::StartElection if topic == Topic::Elections => start_election(node, view).await,
        Act::StartElection => drop(node.elect().await),
        Act::AutoFailover => auto_failover(world, topic, view).await,
        Act::Promote => promote(node, topic, view).await,
        Act::Demote if topic == Topic::Primaries => {
            let outcome = node.make_replica().await.map(|()| "()".to_owned());
            let rule = "On a primary, `demote()` succeeds and makes the node a replica. (1.4)";
            view.text("the result of demote()", result_text(outcome), rule);
        }
        Act::Demote => drop(try_call(node.make_replica()).await),
        Act::Replicate(entry) => drop(node.write(entry.clone(), false).await),
        Act::Cut(cut) => {
            for peer in PEERS {
                let is_cut = cut.contains(&peer);
                peers.set(peer, if is_cut { Way::Cut } else { Way::Open });
            }
        }
        Act::Wait(time) => sleep(*time).await,
    }
}

async fn send_ballot(
    node: &impl Subject,
    request: &BallotRequest,
    epoch_rule: &'static str,
    focus: Focus,
    view: &mut View,
) {
    let own_epoch = node.shows().await.epoch;
    let reply = node.ballot(request.clone()).await;
    let name = "`granted` of the answer";
    let rule = rule_of_ballot(request, &reply, own_epoch);
    match focus.topic {
        // Only a vote that the reference refuses breaks the essential rule.
        Topic::ForbiddenVotes if focus.is_reference && reply.granted => view.open(name),
        Topic::ForbiddenVotes if !focus.is_reference && !reply.granted => view.open(name),
        Topic::ForbiddenVotes => view.equal(name, reply.granted, rule),
        Topic::Votes => {
            view.equal(name, reply.granted, rule);
            view.equal("`epoch` of the answer", reply.epoch.0, epoch_rule);
        }
        _ => {}
    }
}

/// The rule that explains the reply of a voter that was in `own_epoch`.
fn rule_of_ballot(request: &BallotRequest, reply: &BallotReply, own_epoch: u64) -> &'static str {
    if reply.granted {
        "A voter grants its vote if it knows no living primary, has not voted in the ballot's \
         epoch yet, and the candidate's log is not behind its own. (1.7)"
    } else if request.epoch.0 < own_epoch {
        "A voter refuses a ballot whose epoch is older than the voter's own epoch. (1.7)"
    } else if request.candidate.0 == OBSERVER {
        "A voter refuses a ballot from an observer. (1.7)"
    } else if reply.epoch < request.epoch {
        "A voter refuses every ballot while it is the elected primary, or has heard from one \
         within the last `election_timeout`. (1.4, 1.7)"
    } else if request.epoch.0 > own_epoch {
        "A voter refuses a candidate whose log is behind its own. Logs are compared by the epoch \
         of their last entry, and then by its LSN. (1.7)"
    } else {
        "A voter refuses a ballot if it has already voted or followed a primary in that epoch. It \
         also refuses a candidate whose log is behind its own. (1.7)"
    }
}

async fn start_election(node: &impl Subject, view: &mut View) {
    // The counters are not needed for an election. `auto_failover` grades whether they exist.
    let before = try_call(node.election_count()).await;
    let outcome = node.elect().await.map(Winner::from_id);
    let rule = rule_of_election(&outcome);
    view.text(
        "the result of start_election()",
        result_text(outcome.map(Winner::text)),
        rule,
    );

    let shown = node.shows().await;
    view.equal("epoch()", shown.epoch, Act::StartElection.rule());

    let rule = "A candidate becomes `Primary` if a majority votes for it. Otherwise it becomes a \
                `Replica` again. A primary that learns of a newer epoch steps down. (1.4, 1.7)";
    view.text("role()", shown.role, rule);

    let name = "the increase of stats().elections";
    let rule = "`stats().elections` counts the epochs in which the node stood for election. (1.15)";
    match before {
        Some(before) => view.equal(name, node.election_count().await - before, rule),
        None => view.open(name),
    }
}

async fn auto_failover<N: Subject>(world: &World<N>, topic: Topic, view: &mut View) {
    let World { node, peers, .. } = world;
    let outcome = node.fail_over().await.map(Winner::from_id);
    let nominated = peers.take_nominated();
    if topic == Topic::Failover {
        let rule = "If a majority answers and no node knows a living primary, `auto_failover()` \
                    picks the best voter, and calls `nominate()` if that voter is another node. \
                    Voters are ranked by the epoch of their last entry, then by LSN, then by \
                    priority. (1.7, 1.8)";
        view.equal("the list of nodes that got nominate()", nominated, rule);

        let rule = match &outcome {
            Ok(Winner::Node(_)) => {
                "`auto_failover()` returns the best voter that answers, once that voter is \
                 elected. Voters are ranked by the epoch of their last entry, then by LSN, then by \
                 priority. (1.8)"
            }
            _ => rule_of_election(&outcome),
        };
        view.text(
            "the result of auto_failover()",
            result_text(outcome.map(Winner::text)),
            rule,
        );

        let rule = "`auto_failover()` makes this node `Primary` only if this node is the best \
                    voter that answers and a majority votes for it. A primary that learns of a \
                    newer epoch steps down. (1.4, 1.7, 1.8)";
        view.text("role()", node.shows().await.role, rule);
    }
}

async fn promote(node: &impl Subject, topic: Topic, view: &mut View) {
    let outcome = node.make_primary().await.map(|()| "()".to_owned());
    if topic == Topic::Primaries {
        let rule = match outcome.as_ref().map_err(String::as_str) {
            Ok(_) => {
                "`promote()` succeeds if the node is already the primary or wins the election. It \
                 also succeeds if too few nodes answer to hold an election. (1.4)"
            }
            Err("SplitBrain") => {
                "`promote()` returns `SplitBrain` if this node, or any node that answers, knows \
                 another living primary. (1.4)"
            }
            Err(_) => {
                "`promote()` returns `NoQuorum` if the node stands for election and loses. (1.4, \
                 1.7)"
            }
        };
        view.text("the result of promote()", result_text(outcome), rule);
    }
}

async fn send_append(node: &impl Subject, request: &AppendRequest, topic: Topic, view: &mut View) {
    let is_stale = node.shows().await.epoch > request.epoch.0;
    let reply = node.append(request.clone()).await;
    if matches!(topic, Topic::Log | Topic::Answers) {
        let rule = if is_stale {
            "A node refuses an append whose epoch is older than the node's own epoch. (1.4)"
        } else if reply.accepted {
            "A node accepts an append if its own entry at `prev_lsn` has the epoch `prev_epoch`. \
             An append with a `prev_lsn` of 0 matches every log. (1.6)"
        } else {
            "A node refuses an append unless it has an entry at `prev_lsn` with the epoch \
             `prev_epoch`. The new entries must also follow that entry without a gap. (1.6)"
        };
        view.equal("`accepted` of the answer", reply.accepted, rule);
    }

    if topic == Topic::Log {
        let mut log = node.shows().await.log;
        let mut name = "the log";
        if !reply.accepted && !is_stale {
            // The node may have dropped an entry of another epoch at `prev_lsn`, or stored the
            // entries before a gap.
            log.truncate(request.prev_lsn.0.saturating_sub(1) as usize);
            name = "the log before prev_lsn";
        }
        let rule = "A replica that accepts an append stores the entries that it lacks. The \
                    replica removes entries only from the first LSN at which its own entry and the \
                    new entry have different epochs. (1.4)";
        view.equal(name, log, rule);
    } else if topic == Topic::Answers && reply.accepted {
        let rule = "When a node accepts an append, the `lsn` in its answer is `prev_lsn` plus the \
                    number of entries, even if its own log is longer. (1.5)";
        view.equal("`lsn` of the answer", reply.lsn.0, rule);
    } else if topic == Topic::Answers && !is_stale && request.entries.is_empty() {
        let rule = "When a node refuses an append because the logs do not match, the `lsn` in its \
                    answer is a lower `prev_lsn` for the primary to try. (1.3)";
        let is_lower = reply.lsn < request.prev_lsn;
        view.holds("`lsn` of the answer is below `prev_lsn`", is_lower, rule);
    } else if topic == Topic::Primaries {
        let rule = "The answer to an append carries the newer of the sender's epoch and the \
                    receiver's. (1.4)";
        view.equal("`epoch` of the answer", reply.epoch.0, rule);
    }
}

async fn send_heartbeat(
    node: &impl Subject,
    request: &HeartbeatRequest,
    focus: Focus,
    view: &mut View,
) {
    let is_stale = node.shows().await.epoch > request.epoch.0;
    let reply = node.heartbeat(request.clone()).await;
    if focus.topic == Topic::Primaries && focus.is_clear {
        let rule = "An elected primary puts its own id in `primary`. Any other node names the \
                    primary that it heard from less than `election_timeout` ago, ignoring messages \
                    from older epochs. (1.4)";
        view.equal("`primary` of the answer", reply.primary, rule);
    }
    if focus.topic != Topic::Heartbeats {
        return;
    }

    let rule = "The answer to a heartbeat reports the receiver's own id, role, epoch and last log \
                entry, as they are after it has handled the request. (1.3)";
    let end = (reply.last_epoch.0, reply.response.applied_lsn.0);
    view.equal("(last_epoch, applied_lsn) of the answer", end, rule);
    view.equal("`epoch` of the answer", reply.epoch.0, rule);
    view.equal("`node_id` of the answer", reply.response.node_id.0, rule);
    view.equal("`role` of the answer", reply.response.role, rule);

    if !is_stale {
        let known = node.knows().await;
        let sender = known.iter().find(|known| known.id == request.node_id.0);
        let sender = sender.map_or("missing".to_owned(), |known| {
            let health = if known.is_healthy { "" } else { "not " };
            format!(
                "({}, applied_lsn {}, {health}Healthy, last_heartbeat {:?} ago)",
                known.role, known.applied, known.silence
            )
        });
        let rule = "The receiver of a heartbeat records the sender's role, its `applied_lsn` and \
                    the current time, and marks the sender as `Healthy`. (1.12)";
        view.text("the sender in replica_states()", sender, rule);
    }
}

/// Why an election has this outcome.
fn rule_of_election(outcome: &Result<Winner, String>) -> &'static str {
    match outcome {
        Ok(Winner::LivingPrimary) => {
            "If this node, or any node that answers, knows a living primary, the call returns \
             that primary and holds no election. (1.7)"
        }
        Ok(_) => {
            "The call returns this node's id if a majority votes for this node, or if it is the \
             elected primary already. (1.7)"
        }
        Err(_) => {
            "The call returns `NoQuorum` if no majority answers, or if no majority votes for the \
             candidate. (1.7)"
        }
    }
}

/// The node that an election returns.
enum Winner {
    /// Peers may know different living primaries, and any of them is a correct result.
    LivingPrimary,
    Node(u64),
}

impl Winner {
    fn from_id(id: u64) -> Self {
        if PRIMARIES.contains(&id) {
            Self::LivingPrimary
        } else {
            Self::Node(id)
        }
    }

    fn text(self) -> String {
        match self {
            Self::LivingPrimary => "a living primary".to_owned(),
            Self::Node(id) => format!("NodeId({id})"),
        }
    }
}
