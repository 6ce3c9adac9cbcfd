//! A simulated cluster in which the test decides which servers tick and which messages arrive.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::ops::DerefMut;
use std::rc::Rc;
use std::time::Duration;

use testbed::{Check, Envelope, Process, World};

use super::disk::has_entry;
use super::labels::Wire;
use super::rules::{Broken, Rule, is_quorum};
use super::server::{Input, Server, Shared};
use crate::{MembershipManager, Message, RaftState};

/// How many ticks a cluster has to elect a leader, and to apply a command: 6 s. Split votes cost
/// some of them.
const PATIENCE: usize = 600;
/// How many commands `recover` proposes before it gives up.
const RECOVERY_ATTEMPTS: usize = 5;
/// More messages in one exchange mean that it never ends.
const MAX_MESSAGES: usize = 5_000;
/// A leader sends to every member at least once in this many ticks.
const HEARTBEAT_TICKS: usize = 5;

/// The servers in a world. A test owns the world, except in random runs, which borrow it from the
/// simulator.
pub(super) struct Cluster<W = Box<World<Server>>> {
    pub(super) world: W,
    pub(super) shared: Rc<RefCell<Shared>>,
    /// Sent and not yet delivered, the oldest first.
    pub(super) messages: VecDeque<Envelope<Wire>>,
    last_command: u32,
}

pub(super) fn servers(
    members: &[u64],
    others: &[u64],
    shared: &Rc<RefCell<Shared>>,
) -> testbed::Cluster<Server> {
    let count = members.len() + others.len();
    let founders = members.to_vec();
    let shared = shared.clone();
    testbed::Cluster::new(count as u64, move |boot| {
        Server::boot(boot, &founders, shared.clone())
    })
}

impl Cluster {
    /// `members` found a cluster; `others` are servers that may join. Together they are numbered
    /// from 1.
    pub(super) fn new(members: &[u64], others: &[u64]) -> Self {
        let shared = Rc::default();
        Self::in_world(Box::new(servers(members, others, &shared).steer(0)), shared)
    }
}

impl<W: DerefMut<Target = World<Server>>> Cluster<W> {
    pub(super) fn in_world(world: W, shared: Rc<RefCell<Shared>>) -> Self {
        Self {
            world,
            shared,
            messages: VecDeque::new(),
            last_command: 0,
        }
    }

    pub(super) fn node(&self, id: u64) -> &Server {
        self.world.node(id)
    }

    /// Turns on the extra checks for the rule under test.
    pub(super) fn focus_on(&self, rule: Rule) {
        self.shared.borrow_mut().focus = Some(rule);
    }

    /// Makes one step of the world, and checks the rules. A server that crashes in the step
    /// restarts at once.
    fn checked<T>(
        &mut self,
        step: impl FnOnce(&mut World<Server>) -> Check<T>,
    ) -> Result<T, Broken> {
        self.shared.borrow_mut().history.step = self.world.steps() + 1;
        let value =
            step(&mut self.world).map_err(|endless| (Rule::Progress, endless.to_string()))?;
        if let Some(broken) = self.shared.borrow_mut().broken.take() {
            return Err(broken);
        }

        if let Some(id) = self.world.last_stepped().filter(|id| self.world.is_up(*id)) {
            if self.node(id).has_crashed {
                self.restart(id);
            } else if let Some(before) = self.world.node_mut(id).before_step.take() {
                self.check_commit(id, before)?;
            }
        }
        Ok(value)
    }

    /// Makes one step of a server, and takes its messages out of the network. Returns whether the
    /// step had any effect.
    fn step(&mut self, step: impl FnOnce(&mut World<Server>) -> Check) -> Result<bool, Broken> {
        self.checked(step)?;
        let had_effects = self.shared.borrow().had_effects;
        if had_effects {
            self.messages.extend(self.world.take_messages());
        }
        Ok(had_effects)
    }

    /// Hands `input` to a server, and leaves its messages to the world's network.
    pub(super) fn input(&mut self, id: u64, input: Input) -> Result<(), Broken> {
        self.checked(|world| world.input(id, input))
    }

    /// Lets the world's own clock and network run for this time.
    pub(super) fn run_for(&mut self, time: Duration) -> Result<(), Broken> {
        let end = self.world.now() + time;
        while self.checked(|world| world.step_until(end))? {}
        Ok(())
    }

    /// Ends the world's faults, and takes the messages that are still in flight, so that the test
    /// can steer from here on.
    pub(super) fn end_faults(&mut self) -> Result<(), Broken> {
        self.shared.borrow_mut().crash_after = None;
        self.checked(World::calm)?;
        self.messages.extend(self.world.take_messages());
        Ok(())
    }

    /// Checks that what a leader has committed in its last step is on the disks of a quorum. That
    /// step may have changed the configuration, so either one counts.
    fn check_commit(
        &self,
        id: u64,
        (term, committed, members): (u64, u64, MembershipManager),
    ) -> Result<(), Broken> {
        let leader = &self.node(id).member;
        let index = leader.commit_index();
        let has_it = |id| match self.world.durable(id) {
            Some(Some(disk)) => has_entry(disk, (term, index)),
            _ => has_entry(&self.node(id).disk, (term, index)),
        };
        if leader.current_term() != term
            || index <= committed
            || is_quorum(&members, &has_it)
            || is_quorum(leader.members(), &has_it)
        {
            return Ok(());
        }

        let message = format!(
            "server {id} leads term {term}, and commits index {index}. The servers that have an \
             entry of that term at that index on disk: got {:?}, expected a quorum of {members:?} \
             (1.5)",
            self.world
                .ids()
                .filter(|id| has_it(*id))
                .collect::<Vec<_>>()
        );
        Err((Rule::Commands, message))
    }

    /// Crashes a server, and starts it again from its disk.
    pub(super) fn restart(&mut self, id: u64) {
        self.world.crash(id);
        // The world keeps an error, and returns it at the next step.
        let _ = self.world.restart(id);
    }

    pub(super) fn take_snapshot(&mut self, id: u64) -> Result<bool, Broken> {
        self.step(|world| world.input(id, Input::Snapshot))
    }

    pub(super) fn change_members(&mut self, id: u64, members: &[u64]) -> Result<bool, Broken> {
        self.step(|world| world.input(id, Input::Change(members.to_vec())))
    }

    pub(super) fn next_command(&mut self) -> u32 {
        self.last_command += 1;
        self.last_command
    }

    /// Proposes the next command, and returns it if the member takes it.
    pub(super) fn propose(&mut self, id: u64) -> Result<Option<u32>, Broken> {
        let command = self.next_command();
        let taken = self.step(|world| world.input(id, Input::Propose(command)))?;
        Ok(taken.then_some(command))
    }

    pub(super) fn deliver(&mut self, message: Envelope<Wire>) -> Result<(), Broken> {
        self.step(|world| world.deliver(&message)).map(drop)
    }

    /// Delivers a message that the test has written.
    pub(super) fn inject(&mut self, from: u64, to: u64, message: Message) -> Result<(), Broken> {
        self.step(|world| world.call(to, |server, fx| server.on_message(from, Wire(message), fx)))
            .map(drop)
    }

    /// Ticks one server, and queues its messages.
    pub(super) fn tick_at(&mut self, id: u64) -> Result<(), Broken> {
        let server = self.world.node_mut(id);
        server.due = server.member.tick();
        if !server.due.is_empty() {
            self.step(|world| world.fire_timer(id, &()))?;
        }
        Ok(())
    }

    /// Ticks each of the `connected` servers, and then lets them [`exchange`](Self::exchange)
    /// messages.
    pub(super) fn tick(&mut self, connected: &[u64]) -> Result<(), Broken> {
        for &id in connected {
            self.tick_at(id)?;
        }
        self.exchange(connected)
    }

    pub(super) fn ticks_at(&mut self, count: usize, id: u64) -> Result<(), Broken> {
        (0..count).try_for_each(|_| self.tick_at(id))
    }

    pub(super) fn ticks(&mut self, count: usize, connected: &[u64]) -> Result<(), Broken> {
        (0..count).try_for_each(|_| self.tick(connected))
    }

    /// Runs the `connected` servers for 300 ms, which is enough to commit and apply everything even
    /// if their leader sends entries only with its heartbeats.
    pub(super) fn settle(&mut self, connected: &[u64]) -> Result<(), Broken> {
        self.ticks(30, connected)
    }

    /// Delivers what a server sends within one heartbeat interval, and drops the answers.
    pub(super) fn speak(&mut self, id: u64) -> Result<(), Broken> {
        self.ticks_at(HEARTBEAT_TICKS, id)?;
        for message in std::mem::take(&mut self.messages) {
            self.deliver(message)?;
        }
        self.messages.clear();
        Ok(())
    }

    /// Delivers the messages between the `connected` servers until none is left, and drops all
    /// others.
    pub(super) fn exchange(&mut self, connected: &[u64]) -> Result<(), Broken> {
        for _ in 0..MAX_MESSAGES {
            let Some(message) = self.messages.pop_front() else {
                return Ok(());
            };
            let (from, to) = message.link();
            if connected.contains(&from) && connected.contains(&to) {
                self.deliver(message)?;
            }
        }
        let message = format!("the members still answer each other after {MAX_MESSAGES} messages");
        Err((Rule::Progress, testbed::no_progress(message)))
    }

    pub(super) fn ids(&self) -> Vec<u64> {
        self.world.ids().collect()
    }

    /// Makes this server the leader, by votes of servers in `among`. They restart for each
    /// election, so none of them knows of a leader. What the new one sends is lost.
    pub(super) fn elect(&mut self, id: u64, among: &[u64]) -> Result<(), Broken> {
        self.restart(id);
        self.elect_running(id, among)
    }

    /// As `elect`, but this server itself does not restart.
    pub(super) fn elect_running(&mut self, id: u64, among: &[u64]) -> Result<(), Broken> {
        self.messages.clear();
        for _ in 0..PATIENCE {
            self.tick_at(id)?;
            if !self.messages.is_empty() {
                for &voter in among.iter().filter(|&&voter| voter != id) {
                    self.restart(voter);
                }
            }
            while let Some(message) = self.messages.pop_front() {
                if self.node(id).member.state() == RaftState::Leader {
                    self.messages.clear();
                    return Ok(());
                }
                if among.contains(&receiver(&message)) {
                    self.deliver(message)?;
                }
            }
        }

        let message = format!(
            "server {id} asks the servers {among:?}, which have just restarted, for their votes: \
             got {:?}, expected a leader",
            self.node(id).member.state()
        );
        Err((Rule::Progress, message))
    }

    /// The leader with the greatest term among these servers.
    pub(super) fn leader(&self, among: &[u64]) -> Option<u64> {
        let leaders = among
            .iter()
            .copied()
            .filter(|id| self.node(*id).member.state() == RaftState::Leader);
        leaders.max_by_key(|id| self.node(*id).member.current_term())
    }

    /// Ticks until `goal` holds.
    pub(super) fn run_until(
        &mut self,
        connected: &[u64],
        what: &str,
        goal: impl Fn(&Self) -> bool,
    ) -> Result<(), Broken> {
        for _ in 0..PATIENCE {
            if goal(self) {
                return Ok(());
            }
            self.tick(connected)?;
        }
        if goal(self) {
            return Ok(());
        }
        Err(self.stalled(connected, what))
    }

    /// Reports that `what` has not happened in time, with the state of each server.
    fn stalled(&self, connected: &[u64], what: &str) -> Broken {
        let roles: Vec<String> = self
            .world
            .nodes()
            .map(|(id, node)| {
                let state = node.member.state();
                let term = node.member.current_term();
                format!(
                    "server {id} is a {state:?} of term {term} with commit_index {} and {} applied \
                     commands",
                    node.member.commit_index(),
                    node.machine.len()
                )
            })
            .collect();
        let message = format!(
            "after 6 s in which messages between the servers {connected:?} arrive, {}; expected \
             {what}",
            roles.join("; ")
        );
        (Rule::Progress, testbed::no_progress(message))
    }

    /// Runs without faults until all `connected` members of a final configuration have applied a
    /// new command, and returns their leader.
    pub(super) fn recover(&mut self, connected: &[u64]) -> Result<u64, Broken> {
        self.shared.borrow_mut().crash_after = None;
        // A leader may have to finish a change, and to leave after it: then another one takes the
        // command.
        for _ in 0..RECOVERY_ATTEMPTS {
            self.run_until(connected, "a leader", |cluster| {
                cluster.leader(connected).is_some()
            })?;
            let leader = self.leader(connected).expect("there is one");
            let Some(command) = self.propose(leader)? else {
                continue;
            };
            for _ in 0..PATIENCE / RECOVERY_ATTEMPTS {
                self.tick(connected)?;
                if self.leader(connected) != Some(leader) {
                    break;
                }
                let members = self.node(leader).member.members();
                let has_it = |id: &u64| self.node(*id).machine.contains(&command);
                let all = members.current_config.iter();
                let mut reachable = all.filter(|id| connected.contains(id));
                if !members.joint_consensus && reachable.all(has_it) {
                    return Ok(leader);
                }
            }
        }

        // A stuck cluster may go on to break a safety rule, which is the more useful report.
        self.ticks(PATIENCE, connected)?;
        Err(self.stalled(connected, "a leader whose new commands all members apply"))
    }
}

pub(super) fn receiver(message: &Envelope<Wire>) -> u64 {
    let (_, to) = message.link();
    to
}
