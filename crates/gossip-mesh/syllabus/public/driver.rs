//! Plays random histories of a cluster. The `monitor` checks each call, and once the faults have
//! stopped, `recovery` requires the members to finish their job.

use std::cell::Cell;
use std::time::Duration;

use test_kit::{Run, for_histories};

use super::cluster::Cluster;
use super::monitor::Monitor;
use super::{Names, config, recovery};
use crate::MemberState::{self, Alive, Dead, Left, Suspect};
use crate::{GossipConfig, GossipMessage};

/// The members of a history have the numbers 1 to `MAX_MEMBERS`.
const MAX_MEMBERS: u16 = 16;
const MAX_RUNNING: usize = 8;
/// A history lets no more time pass after this many rounds.
const MAX_ROUNDS: u32 = 800;
/// Shrinking stops after this many rounds.
const SHRINKING_ROUNDS: u32 = 5_000;
/// The histories of `Rule::Load` add these members, which never answer.
const CROWD: std::ops::Range<u16> = 100..400;
/// A `probe_interval` so long that real time plays no part in a test.
const ONE_MINUTE: u64 = 60_000;

/// The essential rules, in the order of the statement's section 2.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Rule {
    Crashes,
    NoFalseDeath,
    Incarnations,
    News,
    Load,
}

#[derive(Debug)]
pub(crate) struct Settings {
    pub config: GossipConfig,
    founders: u16,
    pub names: Names,
    latency: Duration,
    timer_delay: Duration,
    /// Whether members keep changing their metadata while crashes are being detected.
    pub has_steady_news: bool,
    /// What all members hear about the last one to crash. Each claim has a state, and the amount
    /// by which it raises the incarnation.
    pub late_claims: Vec<(MemberState, i64)>,
}

/// What happens next. A `usize` chooses among the members that are running by then.
#[derive(Clone)]
enum Step {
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
    /// A member hears that half of the `CROWD` is dead.
    Outage(usize),
}

/// Checks one `rule` on this many random histories.
#[track_caller]
pub(crate) fn check(rule: Rule, runs: u64) {
    let verdict = simulated_verdict();
    let reads_clock = verdict != Dead;
    let rounds_since_failure = Cell::new(None);
    let draw = |run: &Run| {
        let steps = run.history(14, || draw_step(run, rule));
        (draw_settings(run, rule, steps.len(), reads_clock), steps)
    };
    for_histories(runs, draw, |settings, steps, run| {
        let spent = rounds_since_failure.get();
        if spent > Some(SHRINKING_ROUNDS) {
            return Ok(());
        }
        let mut rounds = 0;
        let mut play = |replaces_timers, log: Option<&Run>| {
            let mut history = History::new(rule, settings, replaces_timers, log);
            let result = history.play(steps, verdict);
            rounds += history.cluster.rounds;
            result
        };
        // A history passes if it does so with either kind of timers (1.1).
        let result = play(false, Some(run)).or_else(|first| match play(true, None) {
            Ok(()) => Ok(()),
            Err(second) => match second.lines().next() {
                Some(breach) if !first.starts_with(breach) => {
                    Err(format!("{first}\nIf timers replace each other: {breach}"))
                }
                _ => Err(first),
            },
        });
        if spent.is_some() || result.is_err() {
            rounds_since_failure.set(Some(spent.unwrap_or(0) + rounds));
        }
        result
    });
}

/// Returns the state that a crashed member reaches in simulated time. That is not `Dead` if the
/// solution reads the real clock while it waits for its helpers or for a refutation.
fn simulated_verdict() -> MemberState {
    let mut config = config(ONE_MINUTE);
    config.suspicion_multiplier = 2;
    let mut cluster = Cluster::new(3, config);
    cluster.nodes.remove(&3);
    cluster.run_until(100, |it| matches!(it.views_of(3)[0], Some(Dead) | None));
    cluster.views_of(3)[0].unwrap_or(Dead)
}

fn draw_settings(run: &Run, rule: Rule, steps: usize, reads_clock: bool) -> Settings {
    let mut config = GossipConfig::default();
    config.probe_interval = if reads_clock {
        ONE_MINUTE
    } else {
        run.setting(config.probe_interval)
    };
    config.probe_timeout = config.probe_interval * run.setting(50).min(70) / 100;
    config.dead_retention = config.probe_interval * run.setting(30);
    config.suspicion_multiplier = run.setting(5).min(15) as u32;
    config.indirect_probes = run.setting(3).min(9) as usize;
    config.fanout = run.setting(3).min(9) as usize;
    config.max_piggyback = run.setting(10) as usize;
    // With less than the defaults, gossip may die out, or fall ever further behind.
    if rule == Rule::News {
        config.fanout = config.fanout.max(3);
    }
    if steps > 100 {
        config.max_piggyback = config.max_piggyback.max(10);
    }

    // An `Ack` is always in time, and a probe's timer fires before the next tick.
    let timeout = Duration::from_millis(config.probe_timeout);
    let (accusation, claims) = match rule {
        Rule::Incarnations => (Dead, 6..=9),
        _ => (Suspect, 0..=3),
    };
    let draw_claim = |_| (run.pick(&[Alive, Suspect, accusation]), run.pick(&[0, 1]));
    Settings {
        late_claims: (0..run.number(claims)).map(draw_claim).collect(),
        founders: run.number(2..=if rule == Rule::Load { 2 } else { 6 }) as u16,
        names: run.pick(&Names::ALL),
        latency: timeout * run.pick(&[0, 2, 20, 45]) / 100,
        timer_delay: timeout * run.pick(&[0, 0, 1, 40]) / 100,
        has_steady_news: run.chance(50),
        config,
    }
}

fn draw_step(run: &Run, rule: Rule) -> Step {
    let member = run.number(0..=839);
    let other = run.number(0..=839);
    match run.number(0..=19) {
        0..=4 => Step::Rounds(run.pick(&[1, 1, 1, 2, 4, 8, 35])),
        5 | 6 => Step::Join { seed: member },
        7 | 8 => Step::Crash(member),
        9 => Step::Leave {
            member,
            witness: other,
        },
        10 | 11 => Step::SetRole(member),
        12 => Step::BreakLink(member, other),
        13 => Step::RepairLink,
        14 | 15 if rule == Rule::Load => Step::Outage(member),
        _ => Step::Hear {
            member,
            about: run.number(0..=839) as u16,
            state: run.pick(&[Alive, Alive, Suspect, Suspect, Dead]),
            offset: run.pick(&[-2, -1, 0, 0, 0, 1, 1, 3, 1 << 32]),
            in_sync: run.chance(25),
        },
    }
}

pub(crate) struct History<'a> {
    pub cluster: Cluster,
    pub settings: &'a Settings,
    /// The number of the member that was started last.
    pub newest: u16,
    pub roles_set: u32,
    rule: Rule,
    log: Option<&'a Run>,
}

impl<'a> History<'a> {
    fn new(
        rule: Rule,
        settings: &'a Settings,
        replaces_timers: bool,
        log: Option<&'a Run>,
    ) -> Self {
        let mut cluster = Cluster::empty(settings.config.clone());
        cluster.replaces_timers = replaces_timers;
        cluster.names = settings.names;
        cluster.latency = settings.latency;
        cluster.timer_delay = settings.timer_delay;
        cluster.monitor = Some(Monitor::new(rule, settings.config.clone(), settings.names));
        cluster.found(settings.founders);
        if rule == Rule::Load {
            cluster.deliver(2, 1, settings.names.sync(CROWD, 0));
        }
        Self {
            cluster,
            settings,
            newest: settings.founders,
            rule,
            roles_set: 0,
            log,
        }
    }

    fn play(&mut self, steps: &[Step], verdict: MemberState) -> Result<(), String> {
        if self.rule == Rule::Load {
            let text = format!("{} learns of {} more members", self.name(1), CROWD.len());
            self.note(text);
        }
        for step in steps {
            self.take(step);
            self.breach()?;
        }
        self.note("the faults stop".to_owned());
        self.cluster.broken_link = None;
        let result = match self.rule {
            Rule::Crashes => recovery::crashes_are_noticed(self, verdict),
            Rule::NoFalseDeath => recovery::suspicions_are_refuted(self),
            Rule::News => recovery::news_spreads(self),
            Rule::Incarnations | Rule::Load => {
                if self.rule == Rule::Incarnations {
                    self.crash_youngest();
                }
                self.cluster.run_until(5, |_| false);
                Ok(())
            }
        };
        self.breach().and(result)
    }

    fn take(&mut self, step: &Step) {
        let running = self.cluster.running();
        let choose = |index: usize| running[index % running.len()];
        let (max_running, max_rounds) = match self.rule {
            Rule::Load => (3, 70),
            _ => (MAX_RUNNING, MAX_ROUNDS),
        };
        let has_room = running.len() < max_running && self.newest < MAX_MEMBERS;
        // Once no more members can join, a few must stay for the rest of the history.
        let can_stop = running.len() > if self.newest < MAX_MEMBERS { 1 } else { 4 };
        match *step {
            Step::Rounds(count) if self.cluster.rounds < max_rounds => {
                self.note(format!("{count} × tick on each member"));
                self.cluster.run_until(count, |_| false);
            }
            Step::Join { seed } if has_room => self.join(choose(seed)),
            Step::Crash(member) if can_stop => {
                self.note(format!("{} crashes", self.name(choose(member))));
                self.cluster.nodes.remove(&choose(member));
            }
            Step::Leave { member, witness } if can_stop && choose(member) != choose(witness) => {
                self.note(format!("{} leaves and stops", self.name(choose(member))));
                self.cluster.nodes.remove(&choose(member));
                self.hear(choose(witness), choose(member), Left, 0, false);
            }
            Step::SetRole(member) => self.set_role(choose(member)),
            Step::BreakLink(one, other) if choose(one) != choose(other) => {
                let ends = [choose(one), choose(other)];
                let [one, other] = ends.map(|n| self.name(n));
                self.note(format!("only the link between {one} and {other} is broken"));
                self.cluster.broken_link = Some((ends[0].min(ends[1]), ends[0].max(ends[1])));
            }
            Step::RepairLink if self.cluster.broken_link.is_some() => {
                self.note("the link works again".to_owned());
                self.cluster.broken_link = None;
            }
            Step::Hear {
                member,
                about,
                state,
                offset,
                in_sync,
            } => {
                let about = about % self.newest + 1;
                if !running.contains(&about) {
                    self.hear(choose(member), about, state, offset, in_sync);
                } else {
                    // No true claim about a running member is `Dead`, or ahead of its incarnation.
                    let state = if state == Dead { Suspect } else { state };
                    self.hear(choose(member), about, state, offset.min(0), in_sync);
                }
            }
            Step::Outage(member) => {
                let member = choose(member);
                let text = format!("{} hears that half of the crowd is Dead", self.name(member));
                self.note(text);
                for n in CROWD.step_by(2) {
                    let death = self.settings.names.gossip(n, (Dead, 0));
                    self.cluster.deliver(CROWD.start + 1, member, death);
                }
            }
            _ => {}
        }
    }

    /// Lets one more member crash, and tells the others the late claims about it.
    pub fn crash_youngest(&mut self) {
        let mut running = self.cluster.running();
        let (Some(youngest), false) = (running.pop(), running.is_empty()) else {
            return;
        };
        self.note(format!("{} crashes", self.name(youngest)));
        self.cluster.nodes.remove(&youngest);
        for (number, &(state, offset)) in self.settings.late_claims.iter().enumerate() {
            // The first claims reach few members, so that each resolves other conflicts.
            let count = if self.rule == Rule::Incarnations {
                number + 1
            } else {
                running.len()
            };
            for &member in running.iter().take(count) {
                self.hear(member, youngest, state, offset, false);
            }
        }
    }

    pub fn join(&mut self, seed: u16) {
        self.newest += 1;
        let [newcomer, seed_name] = [self.newest, seed].map(|n| self.name(n));
        self.note(format!(
            "{newcomer} starts, and calls bootstrap with {seed_name}"
        ));
        self.cluster.start(self.newest, &[seed]);
    }

    /// Sets the `member`'s role to a number that is greater than all earlier ones.
    pub fn set_role(&mut self, member: u16) {
        let call = format!("update_metadata(\"role\", \"{}\")", self.roles_set + 1);
        self.note(format!("{} calls {call}", self.name(member)));
        self.set_role_silently(member);
    }

    pub fn set_role_silently(&mut self, member: u16) {
        self.roles_set += 1;
        let role = self.roles_set.to_string();
        *self.monitor().incarnations.entry(member).or_default() += 1;
        self.cluster
            .call(member, |node| node.update_metadata("role".into(), role));
    }

    /// Tells the `member` a claim about itself, or `about` another one that it lists.
    pub fn hear(
        &mut self,
        member: u16,
        about: u16,
        state: MemberState,
        offset: i64,
        in_sync: bool,
    ) {
        let running = self.cluster.running();
        let others = running.into_iter().filter(|n| *n != member);
        // A member's own incarnation is not visible, so a suspicion of it starts from another list.
        let Some(sender) = others.min_by_key(|n| *n == about) else {
            return;
        };
        let observer = if about == member { sender } else { member };
        let Some((_, listed)) = self.cluster.entry(observer, about) else {
            return;
        };
        if about == member && state == Alive {
            return;
        }

        let incarnation = listed.saturating_add_signed(offset);
        let mut message = self.settings.names.gossip(about, (state, incarnation));
        if in_sync {
            message = self.settings.names.sync([about], incarnation);
        }
        if let GossipMessage::Sync { members } = &mut message {
            members[0].state = state;
        }
        let kind = if in_sync { "Sync" } else { "Gossip" };
        let [receiver, subject] = [member, about].map(|n| self.name(n));
        self.note(format!(
            "{receiver} gets a {kind} that says {subject} is {state:?}@{incarnation}"
        ));
        self.cluster.deliver(sender, member, message);
    }

    pub fn monitor(&mut self) -> &mut Monitor {
        self.cluster.monitor.as_mut().expect("a history has one")
    }

    fn breach(&mut self) -> Result<(), String> {
        self.monitor().breach.clone().map_or(Ok(()), Err)
    }

    pub fn name(&self, n: u16) -> String {
        self.settings.names.id(n).0
    }

    pub fn note(&self, step: String) {
        if let Some(run) = self.log {
            run.step(step);
        }
    }
}
