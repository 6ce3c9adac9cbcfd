//! Random histories of a cluster: any message may be lost, late or duplicated, and any server may crash.

use std::mem::swap;

use testbed::Random;

use super::rules::{Broken, Rule};
use super::steering::{Cluster, servers};

/// What may happen in a storm, besides elections and commands.
#[derive(Debug, Clone, Copy)]
pub(super) struct Weather {
    pub(super) has_crashes: bool,
    pub(super) has_snapshots: bool,
    pub(super) has_changes: bool,
}

/// Servers 1 to 3 found the cluster; 4 and 5 may join.
const FOUNDERS: [u64; 3] = [1, 2, 3];
const OTHERS: [u64; 2] = [4, 5];
/// How many messages can still arrive.
const RECENT: usize = 40;

struct Storm {
    random: Random,
    cluster: Cluster,
    weather: Weather,
}

impl Weather {
    fn others(self) -> &'static [u64] {
        if self.has_changes { &OTHERS } else { &[] }
    }
}

impl Storm {
    fn new(mut random: Random, mut weather: Weather) -> Self {
        // Some mistakes need a long time without a restart, or a long log.
        weather.has_crashes &= random.below(4) > 0;
        weather.has_snapshots &= random.below(5) > 0;
        Self {
            random,
            cluster: Cluster::new(&FOUNDERS, weather.others()),
            weather,
        }
    }

    fn any_server(&mut self) -> u64 {
        1 + self.random.below(self.cluster.world.ids().count()) as u64
    }

    /// A leader, if there is one: other members refuse commands and changes.
    fn any_leader(&mut self) -> u64 {
        let ids = self.cluster.ids();
        match self.random.below(8) {
            0 => self.any_server(),
            _ => self.cluster.leader(&ids).unwrap_or(1),
        }
    }

    fn step(&mut self) -> Result<(), Broken> {
        if self.weather.has_crashes && self.random.below(12) == 0 {
            let after = self.random.below(6);
            self.cluster.shared.borrow_mut().crash_after = Some(after);
        }
        match self.random.below(43) {
            0..24 => self.message(),
            24..30 => {
                let (id, ticks) = (self.any_server(), [1, 5, 30][self.random.below(3)]);
                for _ in 0..ticks {
                    self.cluster.tick_at(id)?;
                }
                Ok(())
            }
            30..34 => {
                let id = self.any_leader();
                self.cluster.propose(id).map(|_| ())
            }
            34..36 => {
                // Everything that was sent arrives.
                let ids = self.cluster.ids();
                self.cluster.exchange(&ids)
            }
            36..38 if self.weather.has_snapshots => {
                let id = self.any_server();
                self.cluster.take_snapshot(id).map(|_| ())
            }
            38..40 if self.weather.has_changes => {
                let id = self.any_leader();
                let members: Vec<u64> = (1..=5).filter(|_| self.random.below(2) == 0).collect();
                self.cluster.change_members(id, &members).map(drop)
            }
            40..43 => {
                // One server falls behind.
                let (absent, mut ids) = (self.any_server(), self.cluster.ids());
                ids.retain(|id| *id != absent);
                let id = self.any_leader();
                (0..5).try_for_each(|_| self.cluster.tick_at(id))?;
                self.cluster.exchange(&ids)
            }
            _ => Ok(()),
        }
    }

    /// One of the last messages arrives; some may arrive again.
    fn message(&mut self) -> Result<(), Broken> {
        while self.cluster.messages.len() > RECENT {
            self.cluster.messages.pop_front();
        }
        if self.cluster.messages.is_empty() {
            return Ok(());
        }
        let at = self.random.below(self.cluster.messages.len());
        let message = match self.random.below(6) {
            0 => self.cluster.messages[at].clone(),
            _ => self.cluster.messages.remove(at).expect("it is there"),
        };
        self.cluster.deliver(message)
    }

    fn run(&mut self, rule: Rule, length: usize) -> Result<usize, Broken> {
        self.cluster.shared.borrow_mut().focus = Some(rule);
        for _ in 0..length {
            self.step()?;
        }
        let applied = self.cluster.shared.borrow().history.applied.len();
        let ids = self.cluster.ids();
        self.cluster.recover(&ids)?;
        Ok(applied)
    }
}

/// Runs storms, the short ones first, and fails if one breaks `rule`.
#[track_caller]
pub(super) fn all_keep(test: &str, rule: Rule, weather: Weather, runs: usize) {
    let mut random = Random::of(test);
    let mut applied = 0;
    for run in 0..runs {
        let length = 10 + run * 220 / runs;
        let mut storm = Storm::new(random.clone(), weather);
        match storm.run(rule, length) {
            Ok(commands) => applied += commands,
            Err((broken, message)) if broken == rule => {
                panic!(
                    "{}",
                    picture(&random, weather, rule, length).unwrap_or(message)
                );
            }
            Err(_) => {}
        }
        random = storm.random;
    }
    testbed::check(
        applied > 0,
        &testbed::never_reached(format!(
            "the number of commands that are applied in {runs} random histories"
        )),
        &applied,
        "more than 0, because most histories have a leader for some time",
    );
}

/// Repeats a failed storm in a world that records it.
fn picture(random: &Random, weather: Weather, rule: Rule, length: usize) -> Option<String> {
    let shared = Default::default();
    let replayed = servers(&FOUNDERS, weather.others(), &shared).replay(0, |world| {
        let mut storm = Storm::new(random.clone(), weather);
        storm.cluster.shared = shared.clone();
        swap(world, &mut storm.cluster.world);
        let result = storm.run(rule, length);
        swap(world, &mut storm.cluster.world);
        let earlier = shared.take().history.mark;
        // No single step breaks the rule of progress.
        if rule != Rule::Progress {
            earlier
                .into_iter()
                .chain([world.steps()])
                .for_each(|step| world.mark(step));
        }
        result.map(drop).map_err(|(_, message)| message.into())
    });
    // The storm makes the faults, so the simulator's list of them and its seed say nothing.
    let failure = replayed.err()?.to_string();
    let (text, _) = failure
        .split_once('\n')?
        .1
        .split_once("no fault is needed")?;
    Some(text.trim_start().to_owned())
}
