//! Simple processes and helpers that the tests share.

use std::time::Duration;

use crate::faults::instance::{FaultKind, PlannedFault};
use crate::{
    Boot, Cause, Check, Cluster, Effects, Failure, Network, NodeId, Process, What, World, ms,
};

/// Logs every event with its local time, and performs the actions that it gets as inputs.
#[derive(Debug, Default)]
pub(super) struct Diary {
    pub(super) lines: Vec<(Duration, String)>,
    /// Lines before the last crash.
    pub(super) restored: Vec<String>,
    pub(super) seed: u64,
    pub(super) restarts: u64,
}

/// What a [`Diary`] is told to do.
#[derive(Debug, Clone)]
pub(super) enum Do {
    Send(NodeId, &'static str),
    Broadcast(&'static str),
    Set(&'static str, Duration),
    Cancel(&'static str),
    Draw,
    Note(&'static str),
}

impl Diary {
    fn write(&mut self, line: String, fx: &Effects<Self>) {
        self.lines
            .push((fx.now().saturating_sub(Duration::from_secs(1_000)), line));
    }

    /// The lines without their times.
    pub(super) fn words(&self) -> Vec<&str> {
        self.lines.iter().map(|(_, line)| line.as_str()).collect()
    }

    pub(super) fn times(&self) -> Vec<Duration> {
        self.lines.iter().map(|(time, _)| *time).collect()
    }

    pub(super) fn has(&self, line: &str) -> bool {
        self.lines.iter().any(|(_, written)| written == line)
    }
}

impl Process for Diary {
    type Message = &'static str;
    type Timer = &'static str;
    type Input = Do;
    type Durable = Vec<String>;

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        self.write("start".to_string(), fx);
    }

    fn on_message(&mut self, from: NodeId, message: &'static str, fx: &mut Effects<Self>) {
        self.write(format!("{from}: {message}"), fx);
    }

    fn on_timer(&mut self, timer: &'static str, fx: &mut Effects<Self>) {
        self.write(timer.to_string(), fx);
    }

    fn on_input(&mut self, input: Do, fx: &mut Effects<Self>) {
        match input {
            Do::Send(to, message) => fx.send(to, message),
            Do::Broadcast(message) => fx.broadcast(message),
            Do::Set(timer, after) => fx.set_timer(timer, after),
            Do::Cancel(timer) => fx.cancel_timer(&timer),
            Do::Draw => {
                let drawn = fx.random();
                self.write(format!("{drawn}"), fx);
            }
            Do::Note(text) => fx.note(|| text.to_string()),
        }
    }

    fn persist(self) -> Vec<String> {
        self.lines.into_iter().map(|(_, line)| line).collect()
    }
}

/// A cluster of [`Diary`]s.
pub(super) fn diaries(nodes: u64) -> Cluster<Diary> {
    Cluster::new(nodes, |boot: Boot<Vec<String>>| Diary {
        lines: Vec::new(),
        restored: boot.durable,
        seed: boot.seed,
        restarts: boot.restarts,
    })
}

/// Every message takes exactly 2 ms.
pub(super) fn fixed_delay() -> Network {
    Network::new().delay(ms(2), ms(2))
}

/// Plans these faults. Each begins at a random time `within` that span, and is `lasting` that long.
pub(super) fn plan<P: Process>(
    world: &mut World<P>,
    kinds: impl IntoIterator<Item = FaultKind>,
    within: Duration,
    lasting: Duration,
) {
    let mut faults = Vec::new();
    for kind in kinds {
        let offset = world.random_below(within.as_micros() as u64);
        let begins = world.now() + Duration::from_micros(offset);
        faults.push(PlannedFault::new(begins, begins + lasting, kind));
    }
    world.plan_faults(faults);
}

/// Returns one fault of each basic kind, for a cluster of at least three nodes.
pub(super) fn one_of_each_kind() -> [FaultKind; 6] {
    [
        FaultKind::Partition(vec![1]),
        FaultKind::Cut(2, 3),
        FaultKind::Pause(2),
        FaultKind::Skew(1, 700),
        FaultKind::Drift(2, -80_000),
        FaultKind::Crash(3),
    ]
}

/// Runs a scenario on diaries whose messages take 2 ms.
fn run(nodes: u64, scenario: impl Fn(&mut World<Diary>) -> Check) -> Result<(), Box<Failure>> {
    diaries(nodes).replay(1, |world| {
        world.network(fixed_delay());
        scenario(world)
    })
}

/// Runs a scenario that has to succeed.
pub(super) fn script(nodes: u64, scenario: impl Fn(&mut World<Diary>) -> Check) {
    run(nodes, scenario).unwrap();
}

/// Runs a scenario that has to fail.
pub(super) fn failing(scenario: impl Fn(&mut World<Diary>) -> Check) -> Box<Failure> {
    run(3, scenario).expect_err("the scenario should have failed")
}

pub(super) fn count_events(failure: &Failure, matches: impl Fn(&What) -> bool) -> usize {
    let events = failure.schedule.iter();
    events.filter(|event| matches(&event.what)).count()
}

/// Counts what happened after the nodes had started.
pub(super) fn steps(failure: &Failure) -> usize {
    count_events(failure, |what| match what {
        What::Received { .. } | What::TimerFired { .. } | What::Crashed => true,
        What::Started { restarts } => *restarts > 0,
        What::Lost { cause, .. } => *cause == Cause::Network,
        _ => false,
    })
}

/// Turns a condition into the result of a rule.
pub(super) fn ensure(holds: bool, complaint: impl Into<String>) -> Result<(), String> {
    if holds { Ok(()) } else { Err(complaint.into()) }
}

#[track_caller]
pub(super) fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "expected `{part}` in:\n{text}");
}
