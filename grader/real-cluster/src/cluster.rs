//! Starts each node as a child process of this program.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::{Child, Command, ExitCode, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use testbed::sim::{NodeId, Service, Sim};

use crate::options::Options;

/// How long a killed node stays down, so that an audience can see the others go on without it.
const DOWNTIME: Duration = Duration::from_secs(3);

pub struct Cluster<'a> {
    options: &'a Options,
    program: PathBuf,
    /// Creates the standard output of a node.
    output: fn() -> Stdio,
    running: BTreeMap<NodeId, Child>,
}

impl<'a> Cluster<'a> {
    pub fn start(options: &'a Options, output: fn() -> Stdio) -> Result<Self> {
        let mut cluster = Self {
            options,
            program: std::env::current_exe()?,
            output,
            running: BTreeMap::new(),
        };
        for id in 1..=options.addresses.len() as u64 {
            cluster.start_node(id)?;
        }
        Ok(cluster)
    }

    pub fn start_node(&mut self, id: NodeId) -> Result<()> {
        let options = self.options;
        let addresses: Vec<_> = options.addresses.iter().map(ToString::to_string).collect();
        let delay = humantime::format_duration(options.sync_delay.unwrap_or_default());
        // The node ends when its input does, so it cannot outlive this process.
        let child = Command::new(&self.program)
            .args(["node", &id.to_string(), "--supervised"])
            .args(["--addresses", &addresses.join(",")])
            .args(["--sync-delay", &delay.to_string()])
            .arg("--data")
            .arg(&options.data)
            .stdin(Stdio::piped())
            .stdout((self.output)())
            .spawn()
            .with_context(|| format!("cannot start {}", self.program.display()))?;
        self.running.insert(id, child);
        Ok(())
    }

    pub fn kill(&mut self, id: NodeId) {
        if let Some(mut child) = self.running.remove(&id) {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Returns a node that has been killed from outside, if there is one. Fails if a node has
    /// stopped by itself, because it would only do so again.
    pub fn take_killed(&mut self) -> Result<Option<NodeId>> {
        for (&id, child) in &mut self.running {
            match child.try_wait()?.map(|status| status.code()) {
                None => {}
                // On Unix, a killed process has no exit code. On Windows, it has 1 or -1.
                Some(None | Some(1 | -1)) => {
                    self.running.remove(&id);
                    return Ok(Some(id));
                }
                Some(Some(_)) => bail!("node {id} has failed, so all nodes were stopped"),
            }
        }
        Ok(None)
    }
}

impl Drop for Cluster<'_> {
    fn drop(&mut self) {
        while let Some(&id) = self.running.keys().next() {
            self.kill(id);
        }
    }
}

/// The command `cluster`.
pub fn run<S: Service>(sim: &Sim<S>, options: &Options) -> Result<ExitCode> {
    let mut cluster = Cluster::start(options, Stdio::inherit)?;
    let mut restarts = BTreeMap::new();
    loop {
        if let Some(id) = cluster.take_killed()? {
            if sim.may_restart(id) {
                println!("node {id}: was killed, and restarts in {DOWNTIME:?}");
                restarts.insert(Instant::now() + DOWNTIME, id);
            } else {
                println!(
                    "node {id}: was killed, and stays down, because your `Sim` never restarts it"
                );
            }
        }
        if let Some(next) = restarts.first_entry()
            && *next.key() <= Instant::now()
        {
            cluster.start_node(next.remove())?;
        }
        ensure!(
            cluster.running.len() + restarts.len() > 0,
            "all nodes are down"
        );
        thread::sleep(Duration::from_millis(50));
    }
}
