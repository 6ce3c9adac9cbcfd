//! Finds a run in which bad weather breaks a guarantee, and then the few steps that did it.

use std::time::{Duration, Instant};

use serde::Serialize;

use super::cluster::Cluster;
use super::run::{Action, Failure, Run};
use super::script::{self, Script};
use super::steps::{Log, Replay, Step, origin};
use crate::guard::{TIME_LIMIT, within};
use crate::steered::Protocol;

/// Of one request, so that the page can count along. Which run is found does not depend on it.
const SEARCH_TIME: Duration = Duration::from_millis(250);
/// Of a run that is tried, in turns of the clients. Many short runs find more than a few long ones.
const SEARCHED_TURNS: u64 = 24;
/// After this time, slow code gets a longer story than it could have. The page waits for ten seconds.
const SHRINK_TIME: Duration = Duration::from_secs(6);

#[derive(Serialize)]
pub(crate) struct Searched {
    pub(super) runs: u32,
    /// The last of these runs, with the millisecond at which it fails.
    pub(super) found: Option<(Run, u64)>,
}

/// Tries runs with random faults on the nodes of `first`, counting up from its seed. If `guarantee`
/// is given, it skips the runs that fail in any other way.
pub(crate) fn search(
    protocol: &Protocol,
    first: &Run,
    max_runs: u32,
    guarantee: Option<&str>,
) -> Result<Searched, String> {
    within(TIME_LIMIT, "a run in bad weather.", || {
        let began = Instant::now();
        let mut searched = Searched {
            runs: 0,
            found: None,
        };
        while searched.runs < max_runs && searched.found.is_none() {
            let run = Run {
                nodes: first.nodes.clone(),
                seed: first.seed.wrapping_add(searched.runs),
                actions: vec![(0, Action::BadWeather(true))],
            };
            let mut cluster = Cluster::new(protocol, &run, Log::none())?;
            cluster.play(&run, SEARCHED_TURNS * cluster.settings.client_interval)?;
            searched.runs += 1;
            if let Some(failure) = &cluster.failure
                && (guarantee.is_none() || failure.guarantee.as_deref() == guarantee)
            {
                searched.found = Some((run, cluster.now));
            }
            if began.elapsed() > SEARCH_TIME {
                break;
            }
        }
        Ok(searched)
    })
}

/// The moves that make `run` fail in the same way, without those that it does not need.
pub(crate) fn shrink(protocol: &Protocol, run: &Run) -> Result<Script, String> {
    within(2 * TIME_LIMIT, "a part of the run that has failed.", || {
        let began = Instant::now();
        let mut cluster = Cluster::new(protocol, run, Log::new())?;
        cluster.play(run, u64::MAX)?;
        let steps = cluster.log.steps();
        let mut shrinker = Shrinker {
            protocol,
            names: &cluster.names,
            steps,
            failure: cluster.failure.as_ref().ok_or(NOT_REPEATED)?,
            kept: Vec::new(),
            began,
        };
        if !shrinker.keeps((0..steps.len()).collect()) {
            return Err(NOT_REPEATED.to_owned());
        }
        shrinker.leave_out_steps();
        shrinker.gather_exchanges();
        script::write(protocol, &cluster.names, steps, &shrinker.kept)
    })
}

const NOT_REPEATED: &str = "The same steps do not fail a second time. The code may depend on the real clock, on random \
    numbers, on the order of a `HashMap`, or on a `select!` that is not `biased`.";

struct Shrinker<'a> {
    protocol: &'a Protocol,
    names: &'a [String],
    steps: &'a [Step],
    failure: &'a Failure,
    /// The indices of the steps in the best failing list so far.
    kept: Vec<usize>,
    began: Instant,
}

impl Shrinker<'_> {
    /// Plays these steps. If they fail as the run did, those that were played become the best list.
    fn keeps(&mut self, candidate: Vec<usize>) -> bool {
        let Ok(mut replay) = Replay::new(self.protocol, self.names) else {
            return false;
        };
        for index in candidate {
            replay.play(index, &self.steps[index], self.names);
        }
        let failure = replay.failure;
        let is_same = failure.is_some_and(|failure| failure.guarantee == self.failure.guarantee);
        if is_same {
            self.kept = replay.played;
        }
        is_same
    }

    fn try_without(&mut self, is_left_out: &dyn Fn(usize) -> bool) {
        let mut rest = self.kept.clone();
        rest.retain(|index| !is_left_out(*index));
        if rest.len() < self.kept.len() && self.began.elapsed() < SHRINK_TIME {
            self.keeps(rest);
        }
    }

    /// A step that is left out takes with it the messages that descend from it.
    fn leave_out_steps(&mut self) {
        let steps = self.steps;
        self.try_without(&|index| matches!(steps[index], Step::Wait(_)));
        self.try_without(&|index| matches!(steps[index], Step::SetLink(..)));
        loop {
            let length = self.kept.len();
            let latest_first = self.kept.iter().rev().copied().collect();
            testbed::minimise(latest_first, &mut |rest| {
                let is_left_out = |index: usize| rest.binary_search_by(|it| index.cmp(it)).is_err();
                self.try_without(&is_left_out);
                Some(!self.kept.iter().copied().any(is_left_out))
            });
            if self.kept.len() == length {
                self.leave_out_pairs();
            }
            if self.kept.len() == length {
                return;
            }
        }
    }

    /// Some steps can only go together, such as the timeouts that keep the counters of two nodes level.
    fn leave_out_pairs(&mut self) {
        let mut origins = self.kept.clone();
        origins.retain(|index| origin(self.steps, *index) == *index);
        for (place, one) in origins.iter().enumerate() {
            for other in &origins[..place] {
                self.try_without(&|index| index == *one || index == *other);
            }
        }
    }

    /// Moves each delivery right behind the earlier steps of its origin, unless the failure needs it to be late.
    fn gather_exchanges(&mut self) {
        let mut place = 1;
        while place < self.kept.len() && self.began.elapsed() < SHRINK_TIME {
            let own = origin(self.steps, self.kept[place]);
            let mut earlier = self.kept[..place].iter();
            if let Some(relative) = earlier.rposition(|index| origin(self.steps, *index) == own) {
                let mut candidate = self.kept.clone();
                candidate[relative + 1..=place].rotate_right(1);
                if candidate != self.kept {
                    self.keeps(candidate);
                }
            }
            place += 1;
        }
    }
}
