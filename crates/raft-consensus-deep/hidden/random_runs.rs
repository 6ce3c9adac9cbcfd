//! Random runs of a cluster. The simulator injects the network's faults, and shrinks a run that
//! fails. This module adds the clients' requests, early timeouts, and crashes in the middle of a
//! step.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use testbed::campaign::Fault::{Delay, Duplication, Loss, Partition, Pause};
use testbed::{FaultMix, Network, World, ms};

use super::rules::{Broken, Rule};
use super::server::{Input, Server, Shared};
use super::steering::{Cluster, servers};
use crate::RaftState;

/// The chance of each kind of request in one round, in percent.
#[derive(Clone, Copy)]
pub(super) struct Workload {
    pub(super) commands: u64,
    pub(super) snapshots: u64,
    pub(super) changes: u64,
}

pub(super) const ALL: Workload = Workload {
    commands: 25,
    snapshots: 25,
    changes: 20,
};
pub(super) const SNAPSHOTS: Workload = Workload { changes: 0, ..ALL };
pub(super) const COMMANDS: Workload = Workload {
    snapshots: 0,
    ..SNAPSHOTS
};

/// The chances of a crash and of an early timeout in one round.
const CRASH_PERCENT: u64 = 10;
const TIMEOUT_PERCENT: u64 = 20;

const ROUND_MS: u64 = 20;
/// The simulator draws new faults for each window of this many rounds.
const WINDOW_ROUNDS: u64 = 20;

impl Cluster<&mut World<Server>> {
    /// Decides whether something with this chance happens now. The shrinker removes it unless the
    /// failure needs it.
    fn happens(&mut self, percent: u64, what: std::fmt::Arguments<'_>) -> bool {
        let now = self.world.now().as_millis();
        self.world.random_below(100) < percent
            && self.world.keeps(|| format!("at {now} ms, {what}"))
    }

    fn any_server(&mut self) -> u64 {
        let count = *self.world.ids().end();
        1 + self.world.random_below(count)
    }

    /// Draws the requests of one round. Commands and changes go to every server that claims to
    /// lead.
    pub(super) fn make_requests(&mut self, workload: Workload) -> Result<(), Broken> {
        let id = self.any_server();
        let mut members = self.ids();
        members.retain(|_| self.world.random_below(2) == 0);
        let proposes = self.happens(
            workload.commands,
            format_args!("each leader gets a command"),
        );
        let changes = self.happens(
            workload.changes,
            format_args!("each leader is asked to change to {members:?}"),
        );

        let leads = |server: &Server| server.member.state() == RaftState::Leader;
        for leader in self.ids() {
            if self.world.get(leader).is_some_and(leads) {
                if proposes {
                    let command = self.next_command();
                    self.input(leader, Input::Propose(command))?;
                }
                if changes {
                    self.input(leader, Input::Change(members.clone()))?;
                }
            }
        }

        if self.happens(
            workload.snapshots,
            format_args!("server {id} takes a snapshot"),
        ) {
            self.input(id, Input::Snapshot)?;
        }
        Ok(())
    }

    /// May schedule a crash before one of the next few effects.
    fn maybe_crash(&mut self, percent: u64) {
        let effects = self.world.random_below(6) as usize;
        if self.happens(
            percent,
            format_args!(
                "a countdown begins: after {effects} more effects, the server with the next effect \
                 crashes"
            ),
        ) {
            self.shared.borrow_mut().crash_after = Some(effects);
        }
    }

    fn maybe_time_out(&mut self, id: u64, percent: u64) -> Result<(), Broken> {
        if self.happens(
            percent,
            format_args!("the timer of server {id} runs out early"),
        ) {
            self.input(id, Input::Timeout)?;
        }
        Ok(())
    }

    /// Makes one run. Returns how many commands were applied before the faults ended.
    fn run(&mut self, mut workload: Workload) -> Result<usize, Broken> {
        // Some mistakes need a long time without a restart, or a long log.
        let has_crashes = self.world.random_below(4) != 0;
        let crash_percent = if has_crashes { CRASH_PERCENT } else { 0 };
        if self.world.random_below(5) == 0 {
            workload.snapshots = 0;
        }
        // With a fixed delay, a failure depends on only a few faults, and its report is short.
        self.world.network(Network::new().delay(ms(7), ms(7)));
        let faults = FaultMix::new(ms(WINDOW_ROUNDS * ROUND_MS)).kinds([
            Loss,
            Delay,
            Duplication,
            Partition,
            Pause,
        ]);

        for round in 0..2 * WINDOW_ROUNDS {
            if round % WINDOW_ROUNDS == 0 {
                self.world.random_faults(&faults);
            }
            self.maybe_crash(crash_percent);
            if round == 0 {
                // This saves the wait for the first leader.
                self.maybe_time_out(1, 100)?;
            } else {
                let id = self.any_server();
                self.maybe_time_out(id, TIMEOUT_PERCENT)?;
            }
            self.make_requests(workload)?;
            self.run_for(ms(ROUND_MS))?;
        }

        let applied = self.shared.borrow().history.applied.len();
        self.end_faults()?;
        self.recover(&self.ids())?;
        Ok(applied)
    }
}

/// Fails if one of `runs` random runs breaks `rule`. The cluster has two to five members, or, if
/// the workload changes them, three founders and two servers that may join.
#[track_caller]
pub(super) fn all_keep(test: &str, rule: Rule, workload: Workload, runs: u32) {
    let mut sizes = vec![(3, runs)];
    if workload.changes == 0 {
        let tenth = runs / 10;
        sizes = vec![(3, runs - 3 * tenth), (2, tenth), (4, tenth), (5, tenth)];
    }

    let mut applied = 0;
    let mut is_complete = true;
    for (size, runs) in sizes {
        let name = match size {
            3 => test.to_owned(),
            _ => format!("{test}_of_{size}"),
        };
        match search(&name, size, rule, workload, runs) {
            Some(commands) => applied += commands,
            None => is_complete = false,
        }
    }

    testbed::check(
        applied > 0 || !is_complete,
        &testbed::never_reached(format!(
            "the number of commands that are applied in {runs} random runs"
        )),
        &applied,
        "more than 0, because most runs have a leader for some time",
    );
}

/// Makes the runs of a cluster with `size` founders, and returns how many commands they applied.
/// Returns `None` if it made no runs, because another search of the test is being replayed.
#[track_caller]
fn search(name: &str, size: u64, rule: Rule, workload: Workload, runs: u32) -> Option<usize> {
    let shared = Rc::<RefCell<Shared>>::default();
    let applied = Cell::new(0);
    let founders: Vec<_> = (1..=size).collect();
    let others: &[u64] = if workload.changes > 0 { &[4, 5] } else { &[] };
    let explored = servers(&founders, others, &shared).explore(name, runs, |world| {
        shared.replace(Shared {
            focus: Some(rule),
            ..Shared::default()
        });
        match Cluster::in_world(&mut *world, shared.clone()).run(workload) {
            Ok(commands) => applied.set(applied.get() + commands),
            Err((broken, message)) if broken == rule => {
                // No single step breaks the rule of progress.
                if rule != Rule::Progress {
                    if let Some(earlier) = shared.take().history.mark {
                        world.mark(earlier);
                    }
                    world.mark(world.steps());
                }
                return Err(testbed::Broken::new(rule.sentence(), message));
            }
            Err(_) => world.continue_unchecked(),
        }
        Ok(())
    });
    (explored.runs > 0).then(|| applied.get())
}
