//! The settings and the steps of a history, and how they are drawn.

use std::time::Duration;

use test_kit::Run;

use super::super::version::ALWAYS_SETS_METADATA;
use super::members::Names;
use crate::GossipConfig;
use crate::MemberState::{self, Alive, Dead, Suspect};

/// A `probe_interval` so long that real time plays no part in a test.
pub(super) const ONE_MINUTE: u64 = 60_000;
/// A step chooses a member with a number up to this one. Any count of up to 8 members divides 840.
const MAX_CHOICE: usize = 839;

/// The essential rule that a history checks.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Rule {
    Crashes,
    NoFalseDeath,
    Incarnations,
    News,
    Load,
}

#[derive(Debug)]
pub(super) struct Settings {
    pub names: Names,
    pub founders: u16,
    pub config: GossipConfig,
    pub latency: Duration,
    pub timer_delay: Duration,
    /// Whether members keep changing their metadata while crashes are being detected.
    pub has_steady_news: bool,
    /// What all members hear about the last one to crash. Each claim has a state, and the amount
    /// by which its incarnation differs from the listed one.
    pub late_claims: Vec<(MemberState, i64)>,
}

/// What happens next. A `usize` chooses among the members that are running by then, and a `u16`
/// among all that have been started.
#[derive(Clone)]
pub(super) enum Step {
    Rounds(u32),
    Join {
        seed: usize,
    },
    Crash(usize),
    Leave {
        member: usize,
        witness: usize,
    },
    SetRole(usize),
    BreakLink(usize, usize),
    RepairLink,
    /// A member hears a claim, whose incarnation differs by `offset` from the one that it lists.
    Hear {
        member: usize,
        about: u16,
        state: MemberState,
        offset: i64,
        in_sync: bool,
    },
    /// A member hears that another is `Suspect`, or `Dead` if that one has stopped. Just before the
    /// timer for this claim fires, it hears that the other is in the `next` state.
    Overtake {
        member: usize,
        about: u16,
        next: MemberState,
    },
}

/// Draws a history for the `rule`. A solution that `reads_clock` gets very long rounds.
pub(super) fn draw(run: &Run, rule: Rule, reads_clock: bool) -> (Settings, Vec<Step>) {
    let mut settings = draw_settings(run, rule, reads_clock);
    let steps = run.history(14, || draw_step(run, rule));
    // With less room than by default, gossip may fall ever further behind.
    if steps.len() > 100 {
        settings.config.max_piggyback = settings.config.max_piggyback.max(10);
    }
    (settings, steps)
}

fn draw_settings(run: &Run, rule: Rule, reads_clock: bool) -> Settings {
    let names = run.pick(&Names::ALL);
    let founders = run.number(2..=if rule == Rule::Load { 2 } else { 6 }) as u16;
    let has_steady_news = ALWAYS_SETS_METADATA && run.chance(50);
    let config = draw_config(run, rule, reads_clock);

    // An `Ack` is always in time, and a probe's timer fires before the next tick.
    let timeout = Duration::from_millis(config.probe_timeout);
    let latency = timeout * run.pick(&[0, 2, 20, 45]) / 100;
    let timer_delay = timeout * run.pick(&[0, 0, 1, 40]) / 100;

    // An outdated claim needs an incarnation above 0, which the earlier late claims provide.
    let (accusation, offsets, count): (_, &[i64], _) = match rule {
        Rule::Incarnations => (Dead, &[0, 0, 1, 1, -1, -1], run.number(8..=12)),
        Rule::Crashes => (Suspect, &[0, 1], run.number(0..=3)),
        _ => (Suspect, &[], 0),
    };
    let draw_claim = |_| (run.pick(&[Alive, Suspect, accusation]), run.pick(offsets));
    Settings {
        names,
        founders,
        config,
        latency,
        timer_delay,
        has_steady_news,
        late_claims: (0..count).map(draw_claim).collect(),
    }
}

fn draw_config(run: &Run, rule: Rule, reads_clock: bool) -> GossipConfig {
    let probe_interval = if reads_clock {
        ONE_MINUTE
    } else {
        run.setting(1000)
    };
    // With a smaller fanout than by default, gossip may die out.
    let min_fanout = if rule == Rule::News { 3 } else { 1 };
    GossipConfig {
        probe_interval,
        probe_timeout: probe_interval * run.setting(50).min(70) / 100,
        indirect_probes: run.setting(3).min(9) as usize,
        suspicion_multiplier: run.setting(5).min(15) as u32,
        fanout: run.setting(3).clamp(min_fanout, 9) as usize,
        max_piggyback: run.setting(10) as usize,
        dead_retention: probe_interval * run.setting(30),
    }
}

fn draw_step(run: &Run, rule: Rule) -> Step {
    let member = run.number(0..=MAX_CHOICE);
    let other = run.number(0..=MAX_CHOICE);
    match run.number(0..=19) {
        0..=4 => Step::Rounds(run.pick(&[1, 1, 1, 2, 4, 8, 35])),
        5 | 6 => Step::Join { seed: member },
        7 | 8 => Step::Crash(member),
        9 => Step::Leave {
            member,
            witness: other,
        },
        10 | 11 if ALWAYS_SETS_METADATA || rule == Rule::News => Step::SetRole(member),
        12 => Step::BreakLink(member, other),
        13 => Step::RepairLink,
        14 | 15 if matches!(rule, Rule::Crashes | Rule::NoFalseDeath) => Step::Overtake {
            member,
            about: other as u16,
            next: run.pick(&[Suspect, Alive]),
        },
        _ => Step::Hear {
            member,
            about: other as u16,
            state: run.pick(&[Alive, Alive, Suspect, Suspect, Dead]),
            offset: run.pick(&[-2, -1, 0, 0, 0, 1, 1, 3, 1 << 32]),
            in_sync: run.chance(25),
        },
    }
}
