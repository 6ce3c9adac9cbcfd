//! Draws the settings and the steps of a history.

use std::fmt::{self, Display};
use std::time::Duration;

use test_kit::Run;

use self::ElectionCall::{AutoFailover, StartElection};
use self::WriteCall::{Replicate, ReplicateSync};
use super::super::version::{BEGINS_WITH_NODE_1, MIN_SYNC_TIMEOUT};
use super::rules::Rule;
use crate::ReplicationMode::{self, Asynchronous, SemiSync, Synchronous};

#[derive(Debug)]
pub struct Settings {
    /// Each node's id and priority, beginning with the first primary. Steps name a node by its
    /// index here.
    pub nodes: Vec<(u64, u32)>,
    /// How many nodes, from the end of the list, are not started at first.
    pub late_nodes: usize,
    /// Whether the faults leave a majority running, without which a primary may step down.
    pub keeps_majority: bool,
    pub mode: ReplicationMode,
    pub heartbeat_interval: Duration,
    pub election_timeout: Duration,
    pub max_lag_bytes: u64,
    pub sync_timeout: Duration,
}

impl Settings {
    /// Returns the settings of the syllabus's example.
    pub fn example() -> Self {
        Self {
            nodes: vec![(1, 100), (2, 90), (3, 80)],
            late_nodes: 0,
            keeps_majority: true,
            mode: SemiSync,
            heartbeat_interval: Duration::from_millis(100),
            election_timeout: Duration::from_millis(500),
            max_lag_bytes: 1 << 20,
            sync_timeout: Duration::from_secs(5),
        }
    }

    /// Returns these settings with timeouts that suit a history in real time.
    pub fn for_real_time(self) -> Self {
        let example = Self::example();
        Self {
            heartbeat_interval: example.heartbeat_interval,
            election_timeout: example.election_timeout,
            sync_timeout: Duration::from_secs(1),
            ..self
        }
    }

    fn draw(run: &Run) -> Self {
        let mut settings = Self::example();
        if run.has_defaults() {
            settings.late_nodes = run.number(0..=1);
            return settings;
        }

        // Even a few runs should have every mode and both kinds of ids, so these take turns.
        let turn = (run.seed() - run.seed() / 3 - 1) as usize;
        settings.mode = [Asynchronous, Synchronous, SemiSync][turn % 3];
        let mut nodes = match turn % 2 {
            0 => vec![(1, 100), (2, 90), (3, 80), (4, 70), (5, 60)],
            _ => vec![(1, u32::MAX), (40, 8), (0, 7), (u64::MAX, 7), (9, 1)],
        };
        nodes.truncate([5, 4, 3, 5][turn % 4]);
        settings.late_nodes = run.number(0..=(nodes.len() - 1) / 2);
        if !BEGINS_WITH_NODE_1 {
            let first = run.number(0..=nodes.len() - 1);
            (nodes[0].0, nodes[first].0) = (nodes[first].0, nodes[0].0);
        }
        settings.nodes = nodes;

        let interval = Duration::from_millis(run.setting(100));
        settings.heartbeat_interval = interval;
        settings.election_timeout = interval * run.pick(&[5, 4, 10]);
        settings.sync_timeout = (interval * run.pick(&[10, 15])).max(MIN_SYNC_TIMEOUT);
        settings.max_lag_bytes = run.pick(&[1 << 20, 10, 10 << 20]);
        settings
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum WriteCall {
    Replicate,
    ReplicateSync,
}

impl Display for WriteCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Replicate => "replicate",
            Self::ReplicateSync => "replicate_sync",
        })
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum ElectionCall {
    StartElection,
    AutoFailover,
}

impl Display for ElectionCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::StartElection => "start_election",
            Self::AutoFailover => "auto_failover",
        })
    }
}

#[derive(Debug, Clone, Copy)]
pub enum Death {
    /// The node's connections are closed, and new ones are refused.
    Crash,
    /// The node still accepts connections, but never answers.
    Freeze,
    DemoteAndCrash,
}

#[derive(Debug, Clone, Copy)]
pub enum Step {
    /// Writes this many records on the primary, one after the other.
    Write(WriteCall, usize),
    WriteOfSize(WriteCall, usize),
    OverlappingWrites,
    /// Waits for the record that is this many places before the last.
    WaitForSync(u64),
    WriteOnReplica(usize, WriteCall),
    Promote(usize),
    Freeze(usize),
    /// Starts a node, or lets a frozen one go on.
    Resume(usize),
    Crash(usize),
    /// Waits for this many heartbeat intervals.
    Idle(u32),
    /// Waits in real time, until every manager can take a silent node for dead.
    Outage,
    /// Ends the primary, and makes the call on the given node, or else on the best replica.
    Failover(Death, ElectionCall, Option<usize>),
}

impl Step {
    fn draw(run: &Run, settings: &Settings, rule: Rule) -> Self {
        let node = run.number(1..=settings.nodes.len() - 1);
        let call = run.pick(&[Replicate, ReplicateSync]);
        let write = if run.chance(60) {
            Self::Write(call, run.pick(&[1, 3, 12]))
        } else {
            Self::WriteOfSize(call, run.pick(&[0, 70_000]))
        };
        let death = run.pick(&[Death::Crash, Death::Freeze, Death::DemoteAndCrash]);
        let candidate = (rule != Rule::SuccessorIsFound && run.chance(50)).then_some(node);
        let failover = Self::Failover(death, run.pick(&[StartElection, AutoFailover]), candidate);
        let idle = Self::Idle(run.pick(&[1, 2, 12]));

        // A third of the steps are those that put the rule to the test.
        if run.chance(33) {
            return match rule {
                Rule::OnlyThePrimaryWrites => Self::WriteOnReplica(node, call),
                Rule::WritesWait => run.pick(&[Self::Freeze(node), Self::WaitForSync(0), write]),
                Rule::WritesSucceed => Self::OverlappingWrites,
                Rule::RecordsArrive => run.pick(&[Self::Freeze(node), write]),
                Rule::PromoteIsSafe => Self::Promote(node),
                _ => run.pick(&[Self::Freeze(node), write, failover]),
            };
        }
        match run.number(1..=16) {
            1..=5 => write,
            6 => Self::OverlappingWrites,
            7 => Self::WaitForSync(run.pick(&[0, 1])),
            8 => Self::WriteOnReplica(node, call),
            9 => Self::Promote(node),
            10 => Self::Freeze(node),
            11..=12 => Self::Resume(node),
            13 => run.pick(&[Self::Crash(node), idle]),
            14 => failover,
            _ => idle,
        }
    }
}

/// Draws random steps, and adds those without which a short history would not test the `rule`.
pub fn draw_history(run: &Run, rule: Rule) -> (Settings, Vec<Step>) {
    let mut settings = Settings::draw(run);
    let mut steps = run.history(5, || Step::draw(run, &settings, rule));
    let last = settings.nodes.len() - 1;
    let write = Step::Write(Replicate, 1);
    match rule {
        // A replica misses more records than a batch or a channel is likely to hold.
        Rule::RecordsArrive if settings.mode == Asynchronous && run.seed() % 9 == 1 => {
            settings.late_nodes = 1;
            settings.max_lag_bytes = 1 << 20;
            steps.insert(0, Step::Write(Replicate, run.number(1100..=1300)));
        }
        // The first history with unusual ids has no faults, which could end it without a verdict.
        Rule::RecordsArrive if run.seed() == 2 => {
            settings = settings.for_real_time();
            steps.clear();
        }
        // A replica starts only after the primary has given it up.
        Rule::RecordsArrive if run.seed() == 3 => {
            settings.late_nodes = 1;
            steps.retain(|step| !matches!(step, Step::Failover(..)));
            steps.splice(..0, [write, Step::Outage]);
        }
        // A replica misses more than `max_lag_bytes`, or lacks records when the primary changes.
        Rule::RecordsArrive if settings.mode != Synchronous && !run.has_defaults() => {
            settings = settings.for_real_time();
            settings.late_nodes = 1;
            // A random failover often ends the history without a verdict.
            steps.retain(|step| !matches!(step, Step::Failover(..)));
            if settings.nodes.len() == 5 {
                let failover = Step::Failover(Death::Crash, AutoFailover, Some(1));
                steps.splice(..0, [Step::Write(Replicate, 3), Step::Idle(2), failover]);
            } else {
                settings.max_lag_bytes = 10;
                steps.insert(0, Step::Write(Replicate, 12));
            }
        }
        // Each replica is promoted beside the first primary's successor.
        Rule::PromoteIsSafe if run.seed() % 2 == 1 => {
            steps.push(failover_for(run, rule, last));
            steps.extend((1..=last).map(Step::Promote));
        }
        // One replica stops answering after it has acknowledged a record.
        Rule::WritesWait => {
            settings.keeps_majority = run.chance(50);
            let is_early = run.seed() < 3;
            let at = run.number(0..=if is_early { 0 } else { steps.len() });
            // An empty record adds nothing to the replica's lag.
            let size = if run.seed() % 3 == 2 { 0 } else { 3 };
            let missed = Step::WriteOfSize(ReplicateSync, size);
            steps.splice(at..at, [missed, Step::WaitForSync(0)]);
            steps.splice(at..at, [Step::Resume(last), write, Step::Freeze(last)]);
        }
        Rule::WritesSucceed if settings.nodes.len() == 3 => {
            steps.splice(..0, [Step::Freeze(1), write]);
            steps.splice(
                ..0,
                [
                    Step::Resume(last),
                    Step::OverlappingWrites,
                    Step::WaitForSync(1),
                ],
            );
        }
        Rule::WinnersHaveVotes | Rule::SuccessorIsFound | Rule::FailoversAreSafe => {
            steps.insert(0, Step::Write(Replicate, run.pick(&[1, 12])));
            if rule == Rule::SuccessorIsFound {
                steps.insert(run.number(1..=steps.len()), failover_for(run, rule, last));
            } else if run.seed() % 2 == 1 {
                // The candidate starts only after the primary has died, so it lacks records.
                settings.late_nodes = 1;
                steps.retain(|step| !matches!(step, Step::Resume(_) | Step::Failover(..)));
            } else {
                settings.keeps_majority = run.chance(50);
            }
            steps.push(failover_for(run, rule, last));
        }
        _ => {}
    }
    (settings, steps)
}

/// Draws a failover that puts a rule about elections to the test.
fn failover_for(run: &Run, rule: Rule, last_node: usize) -> Step {
    let death = [Death::Freeze, Death::Crash][run.seed() as usize % 2];
    match rule {
        Rule::WinnersHaveVotes => Step::Failover(death, StartElection, Some(last_node)),
        Rule::FailoversAreSafe => Step::Failover(death, AutoFailover, Some(last_node)),
        _ => Step::Failover(death, run.pick(&[StartElection, AutoFailover]), None),
    }
}
