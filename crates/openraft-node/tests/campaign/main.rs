//! The fault campaign: clients write and read while an operator changes the members.

mod cluster;
mod network;
mod register;

use std::sync::Arc;
use std::time::Duration;

use openraft::SnapshotPolicy;
use openraft_node::{Config, REQUEST_TIMEOUT, RaftError, RaftNode};
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, lock, ms};
use tokio::time::{Instant, sleep, timeout};

use cluster::{Cluster, member};
use register::{Register, Write};

/// No client or operator begins a call later than this.
const WORKLOAD: Duration = Duration::from_secs(2);
/// How long the cluster may take to recover once the faults have ended.
const PATIENCE: Duration = Duration::from_secs(30);
const RETRY_AFTER: Duration = Duration::from_millis(40);

#[derive(Clone, Copy, PartialEq)]
enum Operators {
    One,
    /// A `rival` interferes with each change of the voters.
    Two,
}

#[derive(Clone, Copy)]
enum Role {
    Writer,
    Reader,
}

#[test]
fn the_store_keeps_its_guarantees() {
    let with = |operators| {
        move |faults: &Injector| testbed::paused_runtime!().block_on(run(faults, operators))
    };
    Campaign::new(include_str!("../../README.md"))
        .scenario("one operator", 24, with(Operators::One))
        .scenario("two operators", 4, with(Operators::Two))
        .run();
}

async fn run(faults: &Injector, operators: Operators) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let founders = [1, 2, 3, 3, 3, 4, 5][random.below(7)];
    let cluster = Cluster::start(faults, founders + 1, &config(&mut random));
    let result = tokio::select! {
        biased;
        violation = cluster.violation() => Err(violation),
        result = use_and_check(&cluster, founders, operators, random) => result,
    };
    cluster.forget_nodes();
    result
}

/// Draws the settings. Most have frequent snapshots, which no run would reach with the defaults.
fn config(random: &mut Random) -> Config {
    let default = Config::default();
    if random.below(5) == 0 {
        return default;
    }
    let heartbeat_interval = [37, 50, 50, 110][random.below(4)];
    Config {
        heartbeat_interval,
        election_timeout_min: 3 * heartbeat_interval,
        election_timeout_max: 6 * heartbeat_interval,
        snapshot_policy: SnapshotPolicy::LogsSinceLast([2, 4, 8][random.below(3)]),
        max_in_snapshot_log_to_keep: [0, 0, 2][random.below(3)],
        max_payload_entries: [2, default.max_payload_entries][random.below(2)],
        ..default
    }
}

async fn use_and_check(
    cluster: &Arc<Cluster>,
    founders: u64,
    operators: Operators,
    mut random: Random,
) -> Result<(), String> {
    let registers = ["a", "b"].map(Register::new);
    let mut split = || Random::from_seed(random.next());
    tokio::try_join!(
        client(cluster, &registers[0], Role::Writer, split()),
        client(cluster, &registers[1], Role::Writer, split()),
        client(cluster, &registers[0], Role::Reader, split()),
        operator(cluster, founders, operators, split()),
    )?;
    cluster.end_faults();
    initialize(cluster, founders).await;

    let voters = finish_change(cluster).await?;
    a_bare_majority_serves_clients(cluster, &voters, &registers, &mut random).await?;
    all_voters_catch_up(cluster).await?;
    let voter = voters[random.below(voters.len())];
    one_voter_has_all_values(cluster, voter, &registers).await
}

/// Leaves any joint configuration that the faults have left behind, and returns the voters.
async fn finish_change(cluster: &Cluster) -> Result<Vec<u64>, String> {
    until(cluster, "a change succeeds (1.8)", async |leader| {
        let voters = leader.metrics().membership;
        let change = leader.change_membership(voters.clone());
        let changed = in_time("change_membership", change).await?;
        Ok(changed.is_ok().then_some(voters))
    })
    .await
}

async fn a_bare_majority_serves_clients(
    cluster: &Cluster,
    voters: &[u64],
    registers: &[Register; 2],
    random: &mut Random,
) -> Result<(), String> {
    let mut minority = voters.to_vec();
    while 2 * minority.len() >= voters.len() {
        minority.remove(random.below(minority.len()));
    }
    cluster.note(format_args!("the voters {minority:?} are cut off"));
    lock(&cluster.cut_off).extend(&minority);

    let expected = "a bare majority serves clients (1.1)";
    until(cluster, expected, async |leader| {
        if minority.contains(&leader.metrics().id) {
            return Ok(None);
        }
        let has_written = registers[1].write(cluster, leader, Write::Set).await?;
        if !has_written {
            return Ok(None);
        }
        let has_read = registers[0].read(cluster, leader).await?;
        Ok(has_read.then_some(()))
    })
    .await?;

    lock(&cluster.cut_off).clear();
    Ok(())
}

async fn all_voters_catch_up(cluster: &Cluster) -> Result<(), String> {
    let expected = "all voters have applied the leader's log (1.7)";
    until(cluster, expected, async |leader| {
        let metrics = leader.metrics();
        let has_all = |id| {
            let node = cluster.node(id);
            node.is_some_and(|node| node.metrics().last_applied == metrics.last_log_index)
        };
        Ok(metrics
            .membership
            .iter()
            .copied()
            .all(has_all)
            .then_some(()))
    })
    .await
}

/// Only a leader shows its state, so this shrinks the cluster to `voter` and reads there.
async fn one_voter_has_all_values(
    cluster: &Cluster,
    mut voter: u64,
    registers: &[Register],
) -> Result<(), String> {
    let expected = "the only voter serves reads (1.8)";
    until(cluster, expected, async |leader| {
        let metrics = leader.metrics();
        if !metrics.membership.contains(&voter) {
            voter = metrics.membership[0];
        }
        let mut is_done = metrics.id == voter && metrics.membership == [voter];
        for register in registers {
            is_done &= register.read(cluster, leader).await?;
        }
        // Each repeated change would postpone the moment at which a removed leader steps down.
        if metrics.membership != [voter] {
            let _ = in_time("change_membership", leader.change_membership(vec![voter])).await?;
        }
        Ok(is_done.then_some(()))
    })
    .await
}

/// Makes calls at any node that believes that it leads, until six have succeeded.
async fn client(
    cluster: &Cluster,
    register: &Register,
    role: Role,
    mut random: Random,
) -> Result<(), String> {
    let mut successes = 0;
    while successes < 6 && cluster.elapsed() < WORKLOAD {
        sleep(ms(1 + random.below(30) as u64)).await;
        let Some(leader) = cluster.any_leader(&mut random) else {
            continue;
        };
        let call = async {
            match (role, random.below(5)) {
                (Role::Writer, 0) => register.write(cluster, &leader, Write::Delete).await,
                (Role::Writer, 1..4) => register.write(cluster, &leader, Write::Set).await,
                _ => register.read(cluster, &leader).await,
            }
        };
        let result = unless_cancelled(cluster, "a client", call).await;
        if result.transpose()? == Some(true) {
            successes += 1;
        }
    }
    Ok(())
}

/// Forms the cluster, adds a node, and makes it a voter, perhaps in place of others.
async fn operator(
    cluster: &Cluster,
    founders: u64,
    operators: Operators,
    mut random: Random,
) -> Result<(), String> {
    let _ = timeout(WORKLOAD, initialize(cluster, founders)).await;
    let joiner = founders + 1;
    let mut voters: Vec<_> = (1..=founders).filter(|_| random.below(3) > 0).collect();
    voters.push(joiner);

    let mut has_log = false;
    let mut were_all_refused = true;
    while cluster.elapsed() < WORKLOAD {
        sleep(ms(1 + random.below(80) as u64)).await;
        let Some(leader) = cluster.any_leader(&mut random) else {
            continue;
        };
        if !has_log {
            let added = in_time("add_learner", leader.add_learner(member(joiner))).await?;
            cluster.note(format_args!("add_learner({joiner}): {added:?}"));
            has_log = added.is_ok();
            continue;
        }

        let change = in_time(
            "change_membership",
            leader.change_membership(voters.clone()),
        );
        if operators == Operators::Two {
            tokio::spawn(rival(leader.clone(), joiner));
        }
        let changed = unless_cancelled(cluster, "the operator", change).await;
        let changed = changed.transpose()?;
        cluster.note(format_args!("change_membership({voters:?}): {changed:?}"));

        were_all_refused &= matches!(changed, Some(Err(RaftError::Refused(_))));
        if were_all_refused && leader.metrics().membership.contains(&joiner) {
            return Err(format!(
                "change_membership({voters:?}) returned {changed:?}, yet node {joiner} has a vote; \
                 expected that a refused call has changed nothing (1.8)"
            ));
        }
        if changed == Some(Ok(())) {
            break;
        }
    }
    Ok(())
}

/// A second operator, who repeats `add_learner` as fast as it is refused, for three milliseconds.
async fn rival(leader: RaftNode, learner: u64) {
    for attempt in 0..60 {
        if attempt % 20 == 0 {
            sleep(ms(1)).await;
        }
        let added = leader.add_learner(member(learner)).await;
        if !matches!(added, Err(RaftError::Refused(_))) {
            return;
        }
    }
}

/// Repeats `initialize` until node 1 has taken it, or says that it has done so before.
async fn initialize(cluster: &Cluster, founders: u64) {
    for _ in 0..1_000 {
        sleep(ms(5)).await;
        if let Some(node) = cluster.node(1)
            && let Ok(()) | Err(RaftError::Refused(_)) =
                node.initialize((1..=founders).map(member).collect()).await
        {
            return;
        }
    }
}

/// Awaits a call, or returns `None` if the injector cancels it first.
async fn unless_cancelled<T>(
    cluster: &Cluster,
    caller: &str,
    call: impl Future<Output = T>,
) -> Option<T> {
    let step = format!("a call of {caller}");
    match cluster.faults.at(step, &[Fault::Cancellation]) {
        Some(mut fault) => timeout(ms(fault.below(4) as u64), call).await.ok(),
        None => Some(call.await),
    }
}

async fn in_time<T>(name: &str, call: impl Future<Output = T>) -> Result<T, String> {
    let result = timeout(REQUEST_TIMEOUT + ms(100), call).await;
    result.map_err(|_| format!("{name} has not returned, expected a result after 2 s (1.6, 1.8)"))
}

/// Tries `attempt` at a leader until it returns a value.
async fn until<T>(
    cluster: &Cluster,
    expected: &str,
    mut attempt: impl AsyncFnMut(&RaftNode) -> Result<Option<T>, String>,
) -> Result<T, String> {
    let began = Instant::now();
    let mut random = Random::from_seed(cluster.faults.seed());
    while began.elapsed() < PATIENCE {
        if let Some(leader) = cluster.any_leader(&mut random)
            && let Some(value) = attempt(&leader).await?
        {
            return Ok(value);
        }
        sleep(RETRY_AFTER).await;
    }
    let nodes = cluster.describe();
    Err(format!(
        "expected that {expected}, but after {PATIENCE:?} without faults:\n{nodes}"
    ))
}
