//! The command `crash-test`, which kills each node under load and checks the clients' history.

use std::hash::{BuildHasher, RandomState};
use std::net::{SocketAddr, TcpListener};
use std::process::{ExitCode, Stdio};
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Error, Result, bail, ensure};
use testbed::sim::{ClientEvent, NodeId, Random, RequestId, Sim, ms};

use crate::client::{self, Client, Outcome};
use crate::cluster::Cluster;
use crate::network::PacketOf;
use crate::options::{self, Options};
use crate::text::Portable;

/// In one round, each node is killed alone, and then all are killed at once.
const ROUNDS: usize = 3;
const CLIENTS: usize = 6;
/// How many requests end between a restart and the next kill.
const REQUESTS_PER_PHASE: usize = 20;
const MAX_DOWNTIME: Duration = ms(300);
/// The slowest of the simulator's disks. A faster one leaves a kill little time to strike.
const SYNC_DELAY: Duration = ms(20);

/// The clients, and what they have seen so far.
struct Load<'a, S: Portable> {
    sim: &'a Sim<S>,
    client: Client,
    random: Random,
    sender: Sender<(RequestId, Outcome)>,
    outcomes: Receiver<(RequestId, Outcome)>,
    events: Vec<ClientEvent<S>>,
    started: usize,
    ended: usize,
    answered: usize,
}

pub fn run<S: Portable>(sim: &Sim<S>, mut options: Options) -> Result<ExitCode> {
    let victims: Vec<NodeId> = (1..=sim.node_count())
        .filter(|id| sim.may_restart(*id))
        .collect();
    ensure!(
        !victims.is_empty(),
        "this test restarts nodes, but your `Sim` never does; allow `Fault::Crash` without \
         `crash_stop`, or try the nodes by hand with `cluster`"
    );
    ensure!(
        sim.has_model() && !sim.sample_requests(1).is_empty(),
        "there is nothing to check; give your `Sim` both a `request` and `linearizable`"
    );
    let folder = tempfile::tempdir()?;
    options.data = folder.path().to_owned();
    options.addresses = free_addresses(sim.node_count())?;
    options.sync_delay.get_or_insert(SYNC_DELAY);

    let (sender, outcomes) = mpsc::channel();
    let mut load = Load {
        sim,
        client: Client {
            addresses: options.addresses.clone(),
            retry_after: sim.retry_timeout(),
            // Without retries, many requests may rightly go unanswered.
            patience: ms(if sim.retry_timeout().is_some() {
                60_000
            } else {
                1_000
            }),
        },
        random: Random::from_seed(0),
        sender,
        outcomes,
        events: Vec::new(),
        started: 0,
        ended: 0,
        answered: 0,
    };
    let mut cluster = Cluster::start(&options, Stdio::null)?;
    let round: Vec<&[NodeId]> = victims.chunks(1).chain([&victims[..]]).collect();
    let result = load.run_with_kills(&mut cluster, &round.repeat(ROUNDS));
    drop(cluster);

    // A node that has forgotten something often stalls or panics too, so the history comes first.
    if let Err(failure) = load.check_history().and(result) {
        println!("{failure:#}");
        return Ok(ExitCode::FAILURE);
    }
    println!(
        "The history is linearizable. {} of {} requests were answered, and nodes were killed \
         {} times.",
        load.answered,
        load.started,
        2 * ROUNDS * victims.len()
    );
    Ok(ExitCode::SUCCESS)
}

impl<S: Portable> Load<'_, S> {
    fn run_with_kills(&mut self, cluster: &mut Cluster<'_>, kills: &[&[NodeId]]) -> Result<()> {
        for &victims in kills {
            self.run_phase(cluster, Duration::MAX)?;
            for &id in victims {
                cluster.kill(id);
            }
            // A violation is much easier to explain in a short history.
            self.check_history()?;
            self.run_phase(cluster, MAX_DOWNTIME)?;
            for &id in victims {
                cluster.start_node(id)?;
            }
        }
        let answered_before = self.answered;
        self.run_phase(cluster, Duration::MAX)?;
        while self.ended < self.started {
            self.wait(cluster)?;
        }
        ensure!(
            self.answered > answered_before,
            "no request was answered after the last restart"
        );
        Ok(())
    }

    fn check_history(&self) -> Result<()> {
        self.sim.check_events(&self.events).map_err(Error::msg)
    }

    /// Keeps all clients busy until enough requests have ended, or until `limit` has passed.
    fn run_phase(&mut self, cluster: &mut Cluster<'_>, limit: Duration) -> Result<()> {
        let began = Instant::now();
        let goal = self.ended + REQUESTS_PER_PHASE;
        while self.ended < goal && began.elapsed() < limit {
            while self.started < self.ended + CLIENTS {
                self.start_request()?;
            }
            self.wait(cluster)?;
        }
        Ok(())
    }

    fn start_request(&mut self) -> Result<()> {
        self.started += 1;
        let id = self.started as RequestId;
        let node = 1 + self.random.next() % self.sim.node_count();
        let request = self.random.pick(&self.sim.sample_requests(id));
        let line = PacketOf::<S>::Request(id, request.clone()).to_line()?;
        self.events.push(ClientEvent::Asked(node, id, request));

        let client = self.client.clone();
        let sender = self.sender.clone();
        thread::spawn(move || sender.send((id, client.call(node, &line))));
        Ok(())
    }

    /// Waits briefly for a request to end.
    fn wait(&mut self, cluster: &mut Cluster<'_>) -> Result<()> {
        if let Some(id) = cluster.take_killed()? {
            bail!("node {id} has died, although the test did not kill it");
        }
        let Ok((id, outcome)) = self.outcomes.recv_timeout(ms(20)) else {
            return Ok(());
        };
        self.ended += 1;
        if let Outcome::Answered(line) = outcome {
            self.answered += 1;
            let response = client::response_in::<S>(&line)?;
            self.events.push(ClientEvent::Answered(id, response));
        } else if self.client.retry_after.is_some() {
            bail!("request #{id} got no response, although it was retried for a minute");
        }
        Ok(())
    }
}

/// Finds free ports below the ephemeral ones, which a connection could take while a node is down.
fn free_addresses(nodes: u64) -> Result<Vec<SocketAddr>> {
    let random = RandomState::new();
    (0..100)
        .map(|attempt| 10_000 + (random.hash_one(attempt) % 20_000) as u16)
        .filter_map(|port| options::loopback(port, nodes).ok())
        .find(|addresses| addresses.iter().all(|it| TcpListener::bind(it).is_ok()))
        .context("cannot find free ports on loopback")
}
