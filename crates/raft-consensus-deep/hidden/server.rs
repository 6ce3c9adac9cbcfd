//! The driver of one member, as a process of the simulator. It can crash between any two effects.

use std::cell::RefCell;
use std::collections::HashSet;
use std::rc::Rc;

use testbed::{Boot, Effects, Process, ms};

use super::disk::{log_end, machine, not_on_disk, number, save};
use super::labels::{Wire, describe, label, news};
use super::rules::{Broken, History, Position, Rule};
use crate::{Disk, Effect, MembershipManager, Message, RaftMember, RaftState, Write};

/// One timer of the simulator stands for this many ticks of 10 ms, which keeps idle steps out of
/// the diagrams.
const TICKS_PER_TIMER: usize = 5;
const TIMER_MS: u64 = 10 * TICKS_PER_TIMER as u64;
const MAX_ELECTION_TICKS: usize = 30;

/// What the servers share with the test.
#[derive(Default)]
pub(super) struct Shared {
    pub(super) history: History,
    /// The rule under test. It gets extra checks, which find the cause of a violation long before a
    /// client would see the damage.
    pub(super) focus: Option<Rule>,
    /// The violation in the last step, if there was one.
    pub(super) broken: Option<Broken>,
    /// After this many more effects the server that has the next one crashes, and restarts at once.
    pub(super) crash_after: Option<usize>,
    /// Describes the last crash that `crash_after` has caused.
    pub(super) crash: String,
    /// The number of effects so far.
    pub(super) effects: usize,
    /// Whether the member returned any effect in the last step.
    pub(super) had_effects: bool,
}

#[derive(Debug, Clone)]
pub(super) enum Input {
    Propose(u32),
    Snapshot,
    Change(Vec<u64>),
    /// The member's clock runs ahead to its next election or heartbeat.
    Timeout,
}

pub(super) struct Server {
    pub(super) member: RaftMember,
    pub(super) disk: Disk,
    /// The state machine: all commands in their order.
    pub(super) machine: Vec<u32>,
    /// The effects of a tick that the test has made. Such a tick fires the timer only if it has
    /// effects.
    pub(super) due: Vec<Effect>,
    /// A leader's term, commit index and configuration before its last step, if the test checks
    /// what leaders commit.
    pub(super) before_step: Option<(u64, u64, MembershipManager)>,
    pub(super) has_crashed: bool,
    /// Whether the member has refused entries since it last wrote its log. A refusal may remove a
    /// conflicting entry, for which there is no `Write`.
    may_differ_from_disk: bool,
    /// The last entry of the request that the member is handling.
    offered: Option<Position>,
    shared: Rc<RefCell<Shared>>,
}

impl Server {
    pub(super) fn boot(
        boot: Boot<Option<Disk>>,
        founders: &[u64],
        shared: Rc<RefCell<Shared>>,
    ) -> Self {
        let disk = boot
            .durable
            .unwrap_or_else(|| match founders.contains(&boot.id) {
                true => Disk::new(founders.iter().copied().collect()),
                false => Disk::new(HashSet::new()),
            });
        Self {
            member: RaftMember::start(boot.id, disk.clone()),
            machine: disk
                .snapshot
                .as_ref()
                .map_or(Vec::new(), |it| machine(&it.data)),
            disk,
            due: Vec::new(),
            before_step: None,
            has_crashed: false,
            may_differ_from_disk: false,
            offered: None,
            shared,
        }
    }

    /// Makes a call on the member, and carries out its effects.
    fn drive(&mut self, fx: &mut Effects<Self>, call: impl FnOnce(&mut RaftMember) -> Vec<Effect>) {
        let shared = self.shared.clone();
        let shared = &mut *shared.borrow_mut();
        let member = &mut self.member;
        if shared.focus == Some(Rule::Commands) && member.state() == RaftState::Leader {
            self.before_step = Some((
                member.current_term(),
                member.commit_index(),
                member.members().clone(),
            ));
        }

        let mut effects = call(member);
        sort_broadcasts(&mut effects);
        fx.note(|| self.summary(&effects, shared.crash_after));

        shared.had_effects = !effects.is_empty();
        shared.broken = self.perform_all(effects, shared, fx).err();
        self.offered = None;
    }

    /// Summarises a step for the diagram: the effects before any crash, latest first, and the role.
    fn summary(&self, effects: &[Effect], crash_after: Option<usize>) -> String {
        let performed = effects.iter().take(crash_after.unwrap_or(usize::MAX));
        let mut notes: Vec<_> = performed.rev().filter_map(news).collect();
        let role = format!("{:?}", self.member.state()).to_lowercase();
        notes.push(format!("{role} term {}", self.member.current_term()));
        notes.join(", ")
    }

    fn perform_all(
        &mut self,
        effects: Vec<Effect>,
        shared: &mut Shared,
        fx: &mut Effects<Self>,
    ) -> Result<(), Broken> {
        let id = fx.id();
        // A sole member wins in one step. If it crashes before it writes that term, it has never
        // led.
        let crashes = shared.crash_after.is_some_and(|left| left < effects.len());
        if !crashes || self.disk.current_term == self.member.current_term() {
            shared.history.check_leader(id, &self.member)?;
        }

        for effect in effects {
            if shared.crash_after == Some(0) {
                shared.crash_after = None;
                shared.crash = format!("server {id} crashes before it {}", describe(&effect));
                self.has_crashed = true;
                return Ok(());
            }
            shared.crash_after = shared.crash_after.map(|left| left - 1);
            shared.effects += 1;
            self.perform(effect, shared, fx)?;
            if shared.focus == Some(Rule::Disks) {
                shared.history.check_promises(id, &self.disk)?;
            }
        }

        if shared.focus == Some(Rule::Leaders) && !self.may_differ_from_disk {
            shared
                .history
                .check_members(id, self.member.members(), &self.disk)?;
        }
        Ok(())
    }

    fn perform(
        &mut self,
        effect: Effect,
        shared: &mut Shared,
        fx: &mut Effects<Self>,
    ) -> Result<(), Broken> {
        let id = fx.id();
        match effect {
            Effect::Write(write) => {
                if !matches!(write, Write::Vote { .. }) {
                    self.may_differ_from_disk = false;
                }
                save(&mut self.disk, write);
            }
            Effect::Send { to, message } => {
                self.check_send(id, to, &message, shared)?;
                fx.send(to, Wire(message));
            }
            Effect::Apply { command, index } => {
                self.machine.push(number(&command));
                shared.history.check_index(
                    id,
                    number(&command),
                    index,
                    self.member.commit_index(),
                )?;
                shared.history.check_machine(id, &self.machine)?;
            }
            Effect::Load(data) => {
                let before = self.machine.len();
                self.machine = machine(&data);
                if self.machine.len() < before {
                    let message = format!(
                        "server {id} has applied {before} commands, and then loads a snapshot with \
                         only {}. A snapshot must never undo commands that were already applied. \
                         (1.7)",
                        self.machine.len()
                    );
                    return Err((Rule::Commands, message));
                }
                shared.history.check_machine(id, &self.machine)?;
            }
        }
        Ok(())
    }

    fn check_send(
        &mut self,
        id: u64,
        to: u64,
        message: &Message,
        shared: &mut Shared,
    ) -> Result<(), Broken> {
        if let Some(missing) = not_on_disk(&self.disk, to, message) {
            let message = format!(
                "server {id} sends {} to server {to}, but {missing}. The `Write` must come before \
                 the message that depends on it. (1.6)",
                label(message)
            );
            return Err((Rule::Disks, message));
        }

        if matches!(message, Message::AppendEntriesResponse(it) if !it.success) {
            self.may_differ_from_disk = true;
        }
        match shared.focus {
            Some(Rule::Disks) => shared.history.note_promise((id, to), message, self.offered),
            Some(Rule::Commands) if !self.may_differ_from_disk => self.check_vote(id, message)?,
            _ => {}
        }
        Ok(())
    }

    /// Checks that a voter does not understate its log, and a candidate does not overstate it.
    fn check_vote(&self, id: u64, message: &Message) -> Result<(), Broken> {
        let own = log_end(&self.disk);
        let (verb, end) = match (message, self.offered) {
            (Message::RequestVoteResponse(vote), Some(end)) if vote.vote_granted && end < own => {
                ("votes", end)
            }
            (Message::RequestVote(it), _) if (it.last_log_term, it.last_log_index) > own => {
                ("asks for votes", (it.last_log_term, it.last_log_index))
            }
            _ => return Ok(()),
        };
        let message = format!(
            "server {id}, whose last term and index are {own:?}, {verb} for a log that ends with \
             {end:?}. A voter must refuse a log that is behind its own, and a candidate must \
             report where its log really ends. (1.4)"
        );
        Err((Rule::Commands, message))
    }
}

/// Sorts consecutive `Send`s by their receivers. A broadcast may follow the order of a `HashSet`,
/// and a run must be repeatable to be shrunk.
fn sort_broadcasts(effects: &mut [Effect]) {
    let receiver = |effect: &Effect| match effect {
        Effect::Send { to, .. } => Some(*to),
        _ => None,
    };
    for sends in effects.split_mut(|effect| receiver(effect).is_none()) {
        sends.sort_by_key(receiver);
    }
}

/// Ticks up to `max` times, and stops at the first tick that has effects.
fn tick(member: &mut RaftMember, max: usize) -> Vec<Effect> {
    for _ in 0..max {
        let effects = member.tick();
        if !effects.is_empty() {
            return effects;
        }
    }
    Vec::new()
}

impl Process for Server {
    type Message = Wire;
    type Timer = ();
    type Input = Input;
    type Durable = Option<Disk>;

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        fx.set_timer((), ms(TIMER_MS));
    }

    fn on_timer(&mut self, (): (), fx: &mut Effects<Self>) {
        fx.set_timer((), ms(TIMER_MS));
        let due = std::mem::take(&mut self.due);
        self.drive(fx, |member| {
            if due.is_empty() {
                tick(member, TICKS_PER_TIMER)
            } else {
                due
            }
        });
    }

    fn on_message(&mut self, from: u64, Wire(message): Wire, fx: &mut Effects<Self>) {
        self.offered = match &message {
            // A repeated vote says nothing new.
            Message::RequestVote(it)
                if (it.term, Some(from)) != (self.disk.current_term, self.disk.voted_for) =>
            {
                Some((it.last_log_term, it.last_log_index))
            }
            Message::AppendEntries(it) => match it.entries.last() {
                Some(last) => Some((last.term, last.index)),
                None => Some((it.prev_log_term, it.prev_log_index)),
            },
            Message::InstallSnapshot(it) => Some((
                it.snapshot.last_included_term,
                it.snapshot.last_included_index,
            )),
            _ => None,
        };
        self.drive(fx, |member| member.receive(from, message));
    }

    fn on_input(&mut self, input: Input, fx: &mut Effects<Self>) {
        let data = self
            .machine
            .iter()
            .flat_map(|it| it.to_le_bytes())
            .collect();
        self.drive(fx, |member| match input {
            Input::Propose(command) => member.propose(command.to_le_bytes().to_vec()),
            Input::Change(members) => member.change_members(members.into_iter().collect()),
            Input::Snapshot => member.take_snapshot(data),
            Input::Timeout => tick(member, MAX_ELECTION_TICKS),
        });
    }

    fn persist(self) -> Option<Disk> {
        Some(self.disk)
    }
}
