//! Finds a run in which random faults break a guarantee, and shrinks it to the steps that matter.

use std::time::{Duration, Instant};

use serde::Serialize;

use super::cluster::Cluster;
use super::run::{Action, Failure, Run};
use super::script::{self, Script};
use super::steps::{Log, Replay, Step, origin};
use crate::guard::{TIME_LIMIT, within};
use crate::steered::Protocol;

/// A request returns after this time, so that the page can show its progress. This does not affect
/// which run is found.
const SEARCH_TIME: Duration = Duration::from_millis(250);
/// The length of each run, in turns of the clients. Many short runs find more bugs than a few long
/// ones.
const TURNS_PER_RUN: u64 = 24;
/// Shrinking stops after this time, even if the story could be shorter, because the page waits for
/// only ten seconds.
const SHRINK_TIME: Duration = Duration::from_secs(6);

#[derive(Serialize)]
pub(crate) struct SearchResult {
    pub(super) runs: u32,
    /// The failing run, if there was one, and the millisecond at which it fails.
    pub(super) found: Option<(Run, u64)>,
}

/// Tries runs with random faults on the nodes of `first`, counting up from its seed. If `guarantee`
/// is given, it skips the runs that fail in any other way.
pub(crate) fn search(
    protocol: &Protocol,
    first: &Run,
    max_runs: u32,
    guarantee: Option<&str>,
) -> Result<SearchResult, String> {
    within(TIME_LIMIT, "a run in bad weather.", || {
        let began = Instant::now();
        let mut result = SearchResult {
            runs: 0,
            found: None,
        };
        while result.runs < max_runs && result.found.is_none() {
            let run = Run {
                nodes: first.nodes.clone(),
                seed: first.seed.wrapping_add(result.runs),
                actions: vec![(0, Action::SetRandomFaults(true))],
            };
            let mut cluster = Cluster::new(protocol, &run, Log::disabled())?;
            cluster.play(&run, TURNS_PER_RUN * cluster.settings.client_interval)?;
            result.runs += 1;
            if let Some(failure) = &cluster.failure
                && (guarantee.is_none() || failure.guarantee.as_deref() == guarantee)
            {
                result.found = Some((run, cluster.now));
            }
            if began.elapsed() > SEARCH_TIME {
                break;
            }
        }
        Ok(result)
    })
}

/// Returns a short script that breaks the same guarantee as `run`.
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
        if !shrinker.try_candidate((0..steps.len()).collect()) {
            return Err(NOT_REPEATED.to_owned());
        }
        shrinker.remove_steps();
        shrinker.gather_exchanges();
        script::write(protocol, &cluster.names, steps, &shrinker.kept)
    })
}

const NOT_REPEATED: &str = "The same steps do not fail a second time. The code may depend on the \
    real clock, on random numbers, on the order of a `HashMap`, or on a `select!` that is not \
    `biased`.";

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
    /// Plays `candidate`, and returns whether it fails as the whole run did. If so, its steps
    /// become the best list.
    fn try_candidate(&mut self, candidate: Vec<usize>) -> bool {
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

    fn try_without(&mut self, is_removed: &dyn Fn(usize) -> bool) {
        let mut rest = self.kept.clone();
        rest.retain(|index| !is_removed(*index));
        if rest.len() < self.kept.len() && self.began.elapsed() < SHRINK_TIME {
            self.try_candidate(rest);
        }
    }

    /// Removes steps until all the remaining ones are needed. Removing a step also removes the
    /// deliveries of the messages that it caused.
    fn remove_steps(&mut self) {
        let steps = self.steps;
        self.try_without(&|index| matches!(steps[index], Step::Wait(_)));
        self.try_without(&|index| matches!(steps[index], Step::Cut(_) | Step::Heal(_)));

        loop {
            let length = self.kept.len();
            let latest_first = self.kept.iter().rev().copied().collect();
            testbed::minimise(latest_first, &mut |rest| {
                let is_removed =
                    |index: usize| rest.binary_search_by(|kept| index.cmp(kept)).is_err();
                self.try_without(&is_removed);
                Some(!self.kept.iter().copied().any(is_removed))
            });
            if self.kept.len() == length {
                self.remove_pairs();
            }
            if self.kept.len() == length {
                return;
            }
        }
    }

    /// Some steps can only be removed together, such as two timeouts that keep the terms of two
    /// nodes equal.
    fn remove_pairs(&mut self) {
        let mut origins = self.kept.clone();
        origins.retain(|index| origin(self.steps, *index) == *index);
        for (place, one) in origins.iter().enumerate() {
            for other in &origins[..place] {
                self.try_without(&|index| index == *one || index == *other);
            }
        }
    }

    /// Moves each delivery up to the earlier steps of the same exchange, unless the failure depends
    /// on its being late.
    fn gather_exchanges(&mut self) {
        let mut place = 1;
        while place < self.kept.len() && self.began.elapsed() < SHRINK_TIME {
            let exchange = origin(self.steps, self.kept[place]);
            let mut earlier = self.kept[..place].iter();
            if let Some(previous) =
                earlier.rposition(|index| origin(self.steps, *index) == exchange)
            {
                let mut candidate = self.kept.clone();
                candidate[previous + 1..=place].rotate_right(1);
                if candidate != self.kept {
                    self.try_candidate(candidate);
                }
            }
            place += 1;
        }
    }
}
