//! Runs each node in its own tokio runtime, as if it were a process.
//!
//! The runtimes take turns, one tick at a time, and their clocks are paused in between. A busy
//! machine therefore makes no timer fire. A node freezes when it gets no more turns, and crashes
//! when its runtime is dropped.

use std::cell::Cell;
use std::fmt::{self, Display};
use std::pin::Pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use test_kit::Run;
use tokio::runtime::{Builder, Runtime};

use super::super::version::{LAST_CHANCE, Network, USES_TCP};
use super::rules::{Outcome, Stop};
use super::steps::Settings;
use crate::{NodeId, NodeRole, ReplicationConfig, ReplicationManager};

/// A message over TCP takes a tick or two, so the ticks must then be short.
const TICKS_PER_HEARTBEAT: u32 = if USES_TCP { 10 } else { 4 };
/// The length of a tick while the driver waits in real time.
const REAL_TICK: Duration = Duration::from_millis(2);
/// How much real time a `sync_timeout` takes in slow motion.
const SLOW_SYNC_TIMEOUT: Duration = Duration::from_millis(500);
/// The effort that a history may take on average, in ticks.
const TICKS_PER_HISTORY: u64 = 2000;
/// A tick in real time takes about as long as this many on the paused clock.
const REAL_TICK_COST: u64 = 10;
/// A test gives up after this effort, which is about 15 seconds.
const MAX_TICKS: u64 = 75_000;
/// The messages of an exchange that has more rounds than this wait for the next tick.
const MAX_ROUNDS: usize = 20;

pub type Node = Arc<ReplicationManager>;
pub type Call<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;

/// Keeps a test within its time limit. A manager that needs real time plays fewer histories.
#[derive(Default)]
pub struct Effort {
    is_clock_paused: bool,
    ticks: Cell<u64>,
    max_ticks: Cell<u64>,
    /// Whether a last chance is only granted to a manager that has needed one before.
    is_hurried: Cell<bool>,
    has_needed_last_chance: Cell<bool>,
    /// Whether any history got as far as an acknowledged record.
    pub has_replicated: Cell<bool>,
}

impl Effort {
    pub fn new(histories: u64, is_clock_paused: bool) -> Self {
        Self {
            is_clock_paused,
            max_ticks: Cell::new(histories * TICKS_PER_HISTORY),
            ..Self::default()
        }
    }

    pub fn is_spent(&self) -> bool {
        self.ticks.get() > self.max_ticks.get()
    }

    /// Leaves enough effort to shrink a failure, or to play one short history.
    pub fn hurry(&self) {
        if !self.is_hurried.replace(true) {
            self.max_ticks.set(self.ticks.get() + 2 * TICKS_PER_HISTORY);
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum State {
    Unstarted,
    Running,
    Frozen,
    /// The node never runs again.
    Dead,
}

/// A node, and what the driver knows about it.
pub struct Member {
    pub id: NodeId,
    pub priority: u32,
    pub state: State,
    pub has_led: bool,
    /// The LSN that it has acknowledged.
    pub acknowledged: u64,
    /// The last record that was written before its latest turn. It cannot acknowledge any more.
    pub within_reach: u64,
    /// Its count of elections when the primary took office.
    pub elections: u64,
    process: Option<(Node, Runtime)>,
}

pub struct Cluster<'a> {
    pub settings: &'a Settings,
    pub members: Vec<Member>,
    /// The index of the primary, or of the last one during a failover.
    pub primary: usize,
    /// The size of each record that was written, in the order of their LSNs.
    pub sizes: Vec<usize>,
    /// Whether the last write failed, and no replica has yet shown that its record was kept.
    pub is_in_doubt: bool,
    pub failed_writes: u32,
    /// Whether a change of roles ends the history. Without epochs, two primaries may follow.
    pub watches_roles: bool,
    /// Whether the ticks of a paused clock take some real time. Without `TCP_NODELAY`, the kernel
    /// can hold back a message for 40 ms, which is otherwise longer than a `sync_timeout`.
    pub is_in_slow_motion: bool,
    pub now: Duration,
    pub run: &'a Run,
    pub network: Network,
    effort: &'a Effort,
    is_in_real_time: bool,
    config: ReplicationConfig,
}

impl<'a> Cluster<'a> {
    pub fn start(settings: &'a Settings, run: &'a Run, effort: &'a Effort) -> Self {
        let (nodes, network) = Network::new(&settings.nodes);
        let first_primary = nodes[0].id;
        let members = nodes.iter().map(|node| Member {
            id: node.id,
            priority: node.priority,
            state: State::Unstarted,
            has_led: node.id == first_primary,
            acknowledged: 0,
            within_reach: 0,
            elections: 0,
            process: None,
        });
        let mut cluster = Self {
            settings,
            members: members.collect(),
            primary: 0,
            sizes: Vec::new(),
            is_in_doubt: false,
            failed_writes: 0,
            watches_roles: false,
            is_in_slow_motion: false,
            now: Duration::ZERO,
            run,
            effort,
            is_in_real_time: !effort.is_clock_paused,
            config: ReplicationConfig {
                node_id: first_primary,
                nodes,
                mode: settings.mode,
                heartbeat_interval: settings.heartbeat_interval,
                election_timeout: settings.election_timeout,
                max_lag_bytes: settings.max_lag_bytes,
                sync_timeout: settings.sync_timeout,
            },
            network,
        };
        for node in (0..settings.nodes.len() - settings.late_nodes).rev() {
            cluster.launch(node);
        }
        cluster
    }

    /// Creates a new manager for `node`, and calls `start`.
    pub fn launch(&mut self, node: usize) {
        self.members[node].end_process();
        let is_paused = self.effort.is_clock_paused;
        let mut builder = Builder::new_current_thread();
        if USES_TCP {
            builder.enable_io();
        }
        let runtime = builder.enable_time().start_paused(is_paused).build();
        let runtime = runtime.expect("a runtime");
        let mut config = self.config.clone();
        config.node_id = self.members[node].id;

        let manager = runtime.block_on(async {
            // The paused clock soon runs ahead of the real one, so it does from the beginning.
            if is_paused {
                tokio::time::advance(Duration::from_secs(3600)).await;
            }
            let manager = self.network.create(config).await;
            let started = manager.clone();
            tokio::spawn(async move { started.start().await });
            tokio::task::yield_now().await;
            manager
        });
        self.members[node].process = Some((manager, runtime));
        self.members[node].state = State::Running;
    }

    /// Records a step of `node`.
    pub fn note(&self, node: usize, text: impl Display) {
        self.run.step(format!("{}: {text}", self.name(node)));
    }

    pub fn name(&self, node: usize) -> String {
        format!("node {}", self.members[node].id.0)
    }

    pub fn manager(&self, node: usize) -> Node {
        let process = self.members[node].process.as_ref();
        process.expect("the node has started").0.clone()
    }

    pub fn is_running(&self, node: usize) -> bool {
        self.members[node].state == State::Running
    }

    pub fn running(&self) -> Vec<usize> {
        (0..self.members.len())
            .filter(|&node| self.is_running(node))
            .collect()
    }

    pub fn replicas(&self) -> impl Iterator<Item = &Member> {
        let primary = self.members[self.primary].id;
        self.members.iter().filter(move |it| it.id != primary)
    }

    pub fn is_majority(&self, count: usize) -> bool {
        count > self.members.len() / 2
    }

    /// Returns the role of a running node, unless the node holds that lock itself.
    pub fn role(&self, node: usize) -> Option<NodeRole> {
        self.manager(node).role.try_read().ok().map(|role| *role)
    }

    pub fn leads(&self, node: usize) -> bool {
        self.role(node) == Some(NodeRole::Primary)
    }

    pub fn last_lsn(&self) -> u64 {
        self.sizes.len() as u64
    }

    /// Freezes or crashes a replica. A majority always survives.
    pub fn disturb(&mut self, node: usize, state: State) -> Outcome {
        let survivors = self
            .members
            .iter()
            .filter(|it| it.state != State::Dead)
            .count();
        let is_needed = self.settings.keeps_majority && !self.is_majority(self.running().len() - 1);
        if node == self.primary || !self.is_running(node) || is_needed {
            return Ok(());
        }
        if state == State::Frozen {
            self.note(node, "freezes");
            self.members[node].state = state;
        } else if self.is_majority(survivors - 1) {
            self.crash(node);
        }
        self.tick()
    }

    pub fn crash(&mut self, node: usize) {
        self.note(node, "crashes");
        self.members[node].state = State::Dead;
        self.members[node].end_process();
    }

    pub fn resume(&mut self, node: usize) -> Outcome {
        match self.members[node].state {
            State::Unstarted => {
                self.note(node, "starts");
                self.launch(node);
            }
            State::Frozen => {
                self.note(node, "runs again");
                self.members[node].state = State::Running;
            }
            State::Running | State::Dead => return Ok(()),
        }
        self.tick()
    }

    pub fn resume_all(&mut self) -> Outcome {
        (0..self.members.len()).try_for_each(|node| self.resume(node))
    }

    /// Gives each running node a turn, and reads the roles and the acknowledgements.
    pub fn tick(&mut self) -> Outcome {
        let (length, cost) = if self.is_in_real_time {
            std::thread::sleep(REAL_TICK);
            (REAL_TICK, REAL_TICK_COST)
        } else {
            let length = self.settings.heartbeat_interval / TICKS_PER_HEARTBEAT;
            if USES_TCP && self.is_in_slow_motion && !self.effort.is_hurried.get() {
                let share = length.div_duration_f64(self.settings.sync_timeout);
                std::thread::sleep(SLOW_SYNC_TIMEOUT.mul_f64(share));
            }
            (length, 1)
        };
        self.now += length;
        self.effort.ticks.set(self.effort.ticks.get() + cost);

        let last_lsn = self.last_lsn();
        let mut is_disturbed = false;
        for node in self.running() {
            let member = &mut self.members[node];
            member.within_reach = last_lsn;
            member.take_turn(self.effort.is_clock_paused.then_some(length));
            let leads = self.role(node).map(|role| role == NodeRole::Primary);
            is_disturbed |= leads == Some(node != self.primary);
        }
        // Where the network shows its messages, they take no time.
        for _ in 0..MAX_ROUNDS {
            if !self.network.take_activity() {
                break;
            }
            for node in self.running() {
                self.members[node].take_turn(None);
            }
        }
        if is_disturbed && self.watches_roles || self.effort.ticks.get() > MAX_TICKS {
            return Err(Stop::Open);
        }
        if self.is_running(self.primary) {
            self.read_acknowledgements();
        }
        Ok(())
    }

    fn read_acknowledgements(&mut self) {
        let manager = self.manager(self.primary);
        let primary = self.members[self.primary].id;
        for member in self.members.iter_mut().filter(|it| it.id != primary) {
            if let Some(lsn) = self.network.acknowledged(&manager, member.id) {
                member.acknowledged = lsn.min(member.within_reach);
                if member.acknowledged > 0 {
                    self.effort.has_replicated.set(true);
                }
            }
        }
        if self.replicas().any(|it| it.acknowledged == self.last_lsn()) {
            self.is_in_doubt = false;
        }
    }

    pub fn idle(&mut self, heartbeats: u32) -> Outcome {
        let time = self.settings.heartbeat_interval * heartbeats;
        self.wait(time, &mut |_| Ok(false)).map(drop)
    }

    /// Waits on the real clock too, because a manager may read that to detect a failure.
    pub fn outlast_the_election_timeout(&mut self) -> Outcome {
        let time = self.settings.election_timeout + self.settings.heartbeat_interval * 2;
        self.run.step(format!("{time:?} pass"));
        let was_in_real_time = std::mem::replace(&mut self.is_in_real_time, USES_TCP);
        self.wait(time, &mut |_| Ok(false))?;
        self.is_in_real_time = was_in_real_time;
        Ok(())
    }

    /// Lets the nodes run until `is_done`, for up to `time`. Returns whether it is done.
    pub fn wait(
        &mut self,
        time: Duration,
        is_done: &mut dyn FnMut(&mut Self) -> Outcome<bool>,
    ) -> Outcome<bool> {
        let deadline = self.now + time;
        while !is_done(self)? {
            if self.now >= deadline {
                return Ok(false);
            }
            self.tick()?;
        }
        Ok(true)
    }

    /// Like [`wait`](Self::wait), but returns false only after a last chance. A manager that may
    /// read the real clock gets that in real time. If it would take too long, the history ends
    /// without a verdict.
    pub fn wait_patiently(
        &mut self,
        time: Duration,
        is_done: &mut dyn FnMut(&mut Self) -> Outcome<bool>,
    ) -> Outcome<bool> {
        // A manager that backs off may pause for as long as the faults have lasted.
        if !self.is_in_real_time && self.wait(time + self.now, is_done)? {
            return Ok(true);
        }
        if USES_TCP && time > LAST_CHANCE && self.effort.is_clock_paused {
            return Err(Stop::Open);
        }
        if self.effort.is_hurried.get()
            && self.effort.is_clock_paused
            && !self.effort.has_needed_last_chance.get()
        {
            return Ok(false);
        }
        let was_in_real_time = std::mem::replace(&mut self.is_in_real_time, USES_TCP);
        let is_done = self.wait(time.max(LAST_CHANCE), is_done)?;
        self.is_in_real_time = was_in_real_time;
        if is_done {
            self.effort.has_needed_last_chance.set(true);
        }
        Ok(is_done)
    }

    /// Lets a `call` on `node` go on, and returns its result if it has finished.
    pub fn poll<T>(&self, node: usize, call: &mut Call<'_, T>) -> Option<T> {
        let (_, runtime) = self.members[node].process.as_ref()?;
        runtime.block_on(std::future::poll_fn(|context| {
            Poll::Ready(match call.as_mut().poll(context) {
                Poll::Ready(result) => Some(result),
                Poll::Pending => None,
            })
        }))
    }

    /// Makes a call on `node`, and returns `None` if it has not returned in ten election timeouts.
    pub fn try_call<T: 'static>(
        &mut self,
        node: usize,
        call: impl AsyncFnOnce(Node) -> T + 'static,
    ) -> Outcome<Option<T>> {
        let manager = self.manager(node);
        let mut call: Call<'_, T> = Box::pin(async move { call(manager).await });
        let mut result = None;
        self.wait_patiently(self.settings.election_timeout * 10, &mut |cluster| {
            result = cluster.poll(node, &mut call);
            Ok(result.is_some())
        })?;
        Ok(result)
    }

    /// Makes a call for which no essential rule sets a deadline.
    pub fn call<T: 'static>(
        &mut self,
        node: usize,
        call: impl AsyncFnOnce(Node) -> T + 'static,
    ) -> Outcome<T> {
        self.try_call(node, call)?.ok_or(Stop::Open)
    }
}

/// Shows the state of each node, and the latest messages.
impl Display for Cluster<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "\n  At {:?}, the last record has LSN {}.",
            self.now,
            self.last_lsn()
        )?;
        for (node, member) in self.members.iter().enumerate() {
            let state = match member.state {
                State::Unstarted => "has not started".to_owned(),
                State::Frozen => "is frozen".to_owned(),
                State::Dead => "is dead".to_owned(),
                State::Running => match self.role(node) {
                    Some(role) => format!("runs as a {role:?}"),
                    None => "holds the lock on its role".to_owned(),
                },
            };
            write!(f, "\n  Node {} {state}", member.id.0)?;
            if node != self.primary {
                write!(f, ", and has acknowledged LSN {}", member.acknowledged)?;
            }
            f.write_str(".")?;
        }
        f.write_str(&self.network.describe())
    }
}

impl Member {
    /// Advances a paused clock by `time`, and lets the tasks react to their timers and sockets.
    fn take_turn(&self, time: Option<Duration>) {
        let (_, runtime) = self.process.as_ref().expect("the node is running");
        runtime.block_on(async {
            if let Some(time) = time {
                tokio::time::advance(time).await;
            }
            // Each yield polls the sockets once, and accepting a request takes several polls.
            for _ in 0..3 {
                tokio::task::yield_now().await;
            }
        });
    }

    fn end_process(&mut self) {
        if let Some((manager, runtime)) = self.process.take() {
            runtime.block_on(async { drop(manager) });
            runtime.shutdown_background();
        }
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        self.end_process();
    }
}
