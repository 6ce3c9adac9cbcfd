//! Injects faults into a running Raft cluster on a fixed schedule.

use std::io;
use std::sync::Arc;

use tokio::time::{Duration, Instant, sleep, timeout};

use super::client::Load;
use super::cluster::{Cluster, Limits};

/// No fault begins within this time of the start or the end of a run.
const QUIET_PERIOD: Duration = Duration::from_secs(5);
const FAULT_INTERVAL: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How many times `StartCrash` kills a node. Each time, the node runs for one `START_STEP` longer.
const STARTS: u32 = 10;
const START_STEP: Duration = Duration::from_millis(3);

/// The fault that is injected every 10 s.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
#[value(rename_all = "snake_case")]
pub enum Scenario {
    /// The leader is killed, and comes back after 3 s.
    LeaderCrash,
    /// A follower is killed, and comes back after 3 s.
    FollowerCrash,
    /// The leader is killed, and killed again several times while it starts.
    StartCrash,
    /// The leader is cut off for 5 s. Successive faults cut both directions, only its incoming
    /// traffic, and only its outgoing traffic.
    NetworkPartition,
    /// All nodes but one are killed for 5 s.
    MajorityLoss,
    /// The leader is stopped for 3 s, and then still believes that it leads.
    LeaderPause,
    /// The leader's disk is full for 5 s. In successive faults, it fills up while the node leads
    /// (only on Linux), and the node is restarted on a full disk.
    DiskFull,
}

/// A cluster during a scenario.
struct Runner<'a> {
    cluster: &'a mut Cluster,
    load: Arc<Load>,
    start: Instant,
    reported_leader: Option<(u64, usize)>,
    outages: Vec<(Instant, Instant)>,
}

/// Runs a scenario for the duration `lasts`, printing each event, and then repairs the cluster.
/// Returns the periods in which no majority was running. A run of less than 10 s has no fault, so
/// its [`Judgement`](super::Judgement) is incomplete.
///
/// # Errors
///
/// Fails if a process cannot be started or killed, or if there are fewer than two nodes.
pub async fn run(
    scenario: Scenario,
    cluster: &mut Cluster,
    load: &Arc<Load>,
    lasts: Duration,
) -> io::Result<Vec<(Instant, Instant)>> {
    if cluster.size() < 2 {
        return Err(io::Error::other("a scenario needs at least two nodes"));
    }
    let start = Instant::now();
    let mut runner = Runner {
        cluster,
        load: load.clone(),
        start,
        reported_leader: None,
        outages: Vec::new(),
    };
    let mut next = QUIET_PERIOD;
    let mut round = 0;
    while start.elapsed() < lasts {
        runner.report_leader().await;
        if start.elapsed() >= next && next + QUIET_PERIOD <= lasts {
            runner.inject(scenario, round).await?;
            round += 1;
            next += FAULT_INTERVAL;
        }
        sleep(POLL_INTERVAL).await;
    }
    *load.state().faults.get_or_insert(0) += round;
    runner.repair()?;
    Ok(runner.outages)
}

impl Runner<'_> {
    fn report(&self, what: &str) {
        println!("{:>6.1} s  {what}", self.start.elapsed().as_secs_f64());
    }

    /// Returns the latest term for which any node knows a leader, and that leader's index.
    async fn leader(&self) -> Option<(u64, usize)> {
        let mut latest = None;
        for node in (0..self.cluster.size()).filter(|&node| self.cluster.runs(node)) {
            let asked = self.load.get(node, "/raft/metrics");
            let Ok((200, metrics)) = timeout(POLL_INTERVAL, asked).await else {
                continue;
            };
            let leader = metrics["current_leader"]
                .as_u64()
                .filter(|&id| id <= self.cluster.size() as u64)
                .zip(metrics["current_term"].as_u64());
            latest = latest.max(leader.map(|(id, term)| (term, id)));
        }
        latest.and_then(|(term, id)| Some((term, usize::try_from(id).ok()?.checked_sub(1)?)))
    }

    /// Prints the leader if it has changed.
    async fn report_leader(&mut self) {
        let Some((term, node)) = self.leader().await else {
            return;
        };
        let leads = Some((term, node));
        if leads != self.reported_leader {
            self.reported_leader = leads;
            self.report(&format!("node {} leads term {term}", node + 1));
        }
    }

    async fn wait(&mut self, time: Duration) {
        let until = Instant::now() + time;
        while Instant::now() < until {
            self.report_leader().await;
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn inject(&mut self, scenario: Scenario, round: usize) -> io::Result<()> {
        let all = self.cluster.size();
        // On a busy machine, all nodes may be too slow for one poll.
        self.report_leader().await;
        let leader = self.reported_leader.map_or(0, |(_, node)| node);
        if self.reported_leader.is_none() {
            self.report("/raft/metrics names no leader, so node 1 is taken for it");
        }
        let other = (leader + 1 + round % (all - 1)) % all;
        match scenario {
            Scenario::LeaderCrash => self.crash(&[leader], Duration::from_secs(3)).await,
            Scenario::FollowerCrash => self.crash(&[other], Duration::from_secs(3)).await,
            Scenario::MajorityLoss => {
                let victims: Vec<_> = (0..all).filter(|&node| node != other).collect();
                let from = Instant::now();
                self.crash(&victims, Duration::from_secs(5)).await?;
                self.outages.push((from, Instant::now()));
                Ok(())
            }
            Scenario::StartCrash => {
                for time in (0..STARTS).map(|start| START_STEP * start) {
                    self.cluster.kill(leader).await?;
                    self.cluster.revive(leader)?;
                    sleep(time).await;
                }
                self.report(&format!(
                    "killed node {} during {STARTS} starts",
                    leader + 1
                ));
                self.crash(&[leader], Duration::ZERO).await
            }
            Scenario::NetworkPartition => {
                let (sends, receives, how) = partition(round);
                self.link(leader, sends, receives);
                self.report(&format!("node {} {how}", leader + 1));
                self.wait(Duration::from_secs(5)).await;
                self.link(leader, true, true);
                self.report("the partition heals");
                Ok(())
            }
            Scenario::LeaderPause => {
                self.cluster.pause(leader, true)?;
                self.report(&format!("stopped node {}", leader + 1));
                self.wait(Duration::from_secs(3)).await;
                self.cluster.pause(leader, false)?;
                self.report(&format!(
                    "node {} goes on, and believes that it leads",
                    leader + 1
                ));
                Ok(())
            }
            #[cfg(target_os = "linux")]
            Scenario::DiskFull if round.is_multiple_of(2) => {
                self.cluster.limit_files(leader, Some(FULL_KIB))?;
                self.report(&format!("the disk of node {} fills up", leader + 1));
                self.wait(Duration::from_secs(5)).await;
                self.cluster.limit_files(leader, None)?;
                self.report(&format!("node {} has room again", leader + 1));
                Ok(())
            }
            Scenario::DiskFull => {
                self.cluster.kill(leader).await?;
                let limits = Limits {
                    file_kib: Some(FULL_KIB),
                    ..Limits::default()
                };
                self.cluster.revive_with(leader, limits)?;
                self.report(&format!("node {} restarts on a full disk", leader + 1));
                self.wait(Duration::from_secs(5)).await;
                self.cluster.kill(leader).await?;
                self.cluster.revive(leader)?;
                self.report(&format!("node {} has room again", leader + 1));
                Ok(())
            }
        }
    }

    async fn crash(&mut self, victims: &[usize], downtime: Duration) -> io::Result<()> {
        for &node in victims {
            self.cluster.kill(node).await?;
            self.report(&format!("killed node {}", node + 1));
        }
        self.wait(downtime).await;
        for &node in victims {
            if self.load.text(node, "/raft/metrics").await.is_ok() {
                return Err(io::Error::other(format!(
                    "node {} still answers after it was killed; if its program is a script, that \
                     must start the server with `exec`",
                    node + 1
                )));
            }
            self.cluster.revive(node)?;
            self.report(&format!("node {} is back", node + 1));
        }
        Ok(())
    }

    /// Sets whether a node can send to the others, and whether it can receive from them.
    fn link(&self, node: usize, sends: bool, receives: bool) {
        for other in 0..self.cluster.size() {
            self.cluster.cut(node, other, !sends);
            self.cluster.cut(other, node, !receives);
        }
    }

    fn repair(&mut self) -> io::Result<()> {
        for node in 0..self.cluster.size() {
            self.link(node, true, true);
            self.cluster.revive(node)?;
        }
        Ok(())
    }
}

/// Returns whether the leader can still send and receive in this round, and a description.
fn partition(round: usize) -> (bool, bool, &'static str) {
    match round % 3 {
        0 => (false, false, "is cut off"),
        1 => (true, false, "receives nothing from the others"),
        _ => (false, true, "reaches none of the others"),
    }
}

/// A limit below the size of any store, so that every commit fails.
const FULL_KIB: u64 = 8;

#[cfg(test)]
mod tests {
    use super::partition;

    #[test]
    fn each_direction_is_cut_alone_too() {
        let links = [0, 1, 2].map(|round| {
            let (sends, receives, _) = partition(round);
            (sends, receives)
        });
        assert_eq!(links, [(false, false), (true, false), (false, true)]);
    }
}
