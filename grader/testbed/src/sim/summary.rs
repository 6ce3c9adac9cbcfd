//! What the passing runs of a search have tried.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use super::Sim;
use super::linearizability::Verdict;
use super::request_counts::{Count, RequestCounts, RequestKind, name_of};
use super::run::Run;
use super::seed::RunSeed;
use super::service::Service;
use super::warning::{Warning, is_unused};
use crate::faults::category::Fault;
use crate::search::cluster::Explored;
use crate::search::shrink::RunOutcome;
use crate::time::Millis;

/// A line of the summary lists at most this many kinds.
const MAX_KINDS: usize = 10;

/// What a search tried without finding a failure. `Display` prints the figures and the warnings.
///
/// The lines `latency` and `messages` come from up to ten extra runs without faults, in which
/// requests still overlap. Latency is the time from a client's first attempt to the response, and
/// clients reach the nodes instantly. All messages between different nodes count, even heartbeats.
///
/// The line `clocks` says how far apart [`Sim::clock_skew`] set the clocks, or that the nodes read
/// clocks that always agreed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Summary {
    /// The numbers of runs, steps, messages and undecided histories.
    pub explored: Explored,
    requests: RequestCounts,
    cost: Cost,
    nodes: u64,
    has_read_clock: bool,
    /// The largest difference between two clocks at the start of a run.
    clock_skew: Duration,
    faults: BTreeMap<Fault, u64>,
    /// The name of each timer that was set, and whether it ever fired.
    timers: BTreeMap<String, bool>,
    /// Each situation that `sometimes` names, and the number of runs that reached it.
    pub(super) situations: Vec<(Arc<str>, u32)>,
    pub(super) checks_linearizability: bool,
    /// The warnings. One that is about a single run has the seed of an example.
    warnings: Vec<(Warning, Option<RunSeed>)>,
}

/// The totals of the runs without faults.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Cost {
    requests: RequestCounts,
    messages: usize,
    /// The latencies of the answered requests.
    latencies: BTreeMap<RequestKind, Vec<Duration>>,
}

impl Summary {
    /// Describes everything that looked suspicious, such as a timer that never fired.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        let mut texts: Vec<String> = self
            .warnings
            .iter()
            .map(|(warning, seed)| match seed {
                Some(seed) => format!("{warning} (seed {seed})"),
                None => warning.to_string(),
            })
            .collect();
        texts.sort();
        texts
    }

    /// Makes the summary of no runs.
    pub(super) fn new<S: Service>(sim: &Sim<S>) -> Self {
        Self {
            nodes: sim.nodes,
            situations: sim
                .situations
                .iter()
                .map(|(name, _)| (name.clone(), 0))
                .collect(),
            checks_linearizability: sim.models().next().is_some(),
            warnings: sim
                .check_settings()
                .into_iter()
                .map(|warning| (warning, None))
                .collect(),
            ..Self::default()
        }
    }

    pub(super) fn add_run<S: Service>(&mut self, run: &Run<'_, S>, outcome: &RunOutcome) {
        self.explored.runs += 1;
        self.explored.steps += outcome.steps;
        self.explored.delivered += outcome.delivered;
        self.explored.undecided += u32::from(run.verdict == Verdict::Undecided);
        self.has_read_clock |= run.environment.has_read_clock.load(Relaxed);
        self.clock_skew = self.clock_skew.max(run.clock_skew);

        run.count_requests(&mut self.requests);
        for fault in &run.faults {
            *self.faults.entry(*fault).or_default() += 1;
        }
        for (timer, has_fired) in run.environment.timers.take() {
            *self.timers.entry(name_of(&timer)).or_default() |= has_fired;
        }
        for ((_, runs), is_reached) in self.situations.iter_mut().zip(&run.reached) {
            *runs += u32::from(*is_reached);
        }
        for warning in run.environment.warnings.take() {
            self.warn(warning, Some(run.plan.seed));
        }
    }

    /// Adds the cost of a run without faults, in which the nodes sent this many `messages`.
    pub(super) fn add_cost<S: Service>(&mut self, run: &Run<'_, S>, messages: usize) {
        run.count_requests(&mut self.cost.requests);
        self.cost.messages += messages;
        let history = run.history.borrow();
        for client in &run.clients {
            if let Some(operation) = history.get(client.id())
                && let Some(finished_at) = operation.finished_at
            {
                let kind = (name_of(&client.request.1), client.generator);
                let latencies = self.cost.latencies.entry(kind).or_default();
                latencies.push(finished_at - client.first.at);
            }
        }
    }

    /// Adds the runs that another thread has made.
    pub(super) fn merge(&mut self, other: Self) {
        self.explored.runs += other.explored.runs;
        self.explored.steps += other.explored.steps;
        self.explored.delivered += other.explored.delivered;
        self.explored.undecided += other.explored.undecided;
        self.has_read_clock |= other.has_read_clock;
        self.clock_skew = self.clock_skew.max(other.clock_skew);

        self.requests.merge(&other.requests);
        for (fault, count) in other.faults {
            *self.faults.entry(fault).or_default() += count;
        }
        for (timer, has_fired) in other.timers {
            *self.timers.entry(timer).or_default() |= has_fired;
        }
        for ((_, runs), (_, theirs)) in self.situations.iter_mut().zip(other.situations) {
            *runs += theirs;
        }
        for (warning, seed) in other.warnings {
            self.warn(warning, seed);
        }
    }

    /// Adds a warning. Of similar ones, that with the lowest seed stays, so that the result does
    /// not depend on the number of threads.
    pub(super) fn warn(&mut self, warning: Warning, seed: Option<RunSeed>) {
        match self
            .warnings
            .iter_mut()
            .find(|(known, _)| known.is_like(&warning))
        {
            Some(known) if seed < known.1 => *known = (warning, seed),
            Some(_) => {}
            None => self.warnings.push((warning, seed)),
        }
    }

    /// Warns about the faults, requests and timers that no run has exercised.
    pub(super) fn warn_about_gaps<S: Service>(&mut self, sim: &Sim<S>) {
        let mut gaps = Vec::new();
        if self.faults.is_empty() && !sim.faults.kinds.is_empty() {
            gaps.push(Warning::NoFault);
        }
        let expects_responses = !is_unused::<S::Response>() || self.has_response();
        for (kind, count) in self.requests.kinds() {
            if expects_responses && count.is_rarely_answered() {
                gaps.push(match count.answered {
                    0 => Warning::NeverAnswered(kind),
                    _ => Warning::RarelyAnswered(kind),
                });
            }
        }
        for (timer, has_fired) in &self.timers {
            if !has_fired {
                gaps.push(Warning::NeverFired(format!("`{timer}`")));
            }
        }
        self.warnings
            .extend(gaps.into_iter().take(MAX_KINDS).map(|gap| (gap, None)));
    }

    pub(super) fn has_response(&self) -> bool {
        self.requests.total().answered > 0
    }

    /// Describes a kind of request that no run has answered, not even one without faults.
    pub(super) fn never_answered(&self) -> Option<String> {
        let mut requests = self.requests.clone();
        requests.merge(&self.cost.requests);
        requests.never_answered()
    }

    fn write_clocks(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let has_clock_faults = self.faults.contains_key(&Fault::ClockJump)
            || self.faults.contains_key(&Fault::ClockDrift);
        if !self.clock_skew.is_zero() {
            writeln!(
                f,
                "  clocks:    started up to {} apart",
                Millis(self.clock_skew)
            )?;
        } else if self.has_read_clock && self.nodes > 1 && !has_clock_faults {
            writeln!(
                f,
                "  clocks:    the nodes read clocks that always agreed; see `Sim::clock_skew`"
            )?;
        }
        Ok(())
    }

    fn write_cost(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Cost {
            requests,
            messages,
            latencies,
        } = &self.cost;
        let Count { sent, answered } = requests.total();
        if sent == 0 {
            return Ok(());
        }
        if !latencies.is_empty() {
            let medians = list_kinds(latencies.iter().map(|(kind, times)| {
                let mut times = times.clone();
                times.sort_unstable();
                let median = Millis(times[times.len() / 2]);
                format!("{} {median}", self.requests.label(kind))
            }));
            writeln!(f, "  latency:   {medians} (median, without faults)")?;
        }

        let mean = *messages as f64 / sent as f64;
        write!(
            f,
            "  messages:  {mean:.1} per request (mean, without faults)"
        )?;
        // Ignored requests make a protocol look cheaper than it is.
        if (1..sent).contains(&answered) {
            write!(f, ", but only {answered} of {sent} were answered")?;
        }
        writeln!(f)
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Explored {
            runs,
            steps,
            delivered,
            undecided,
        } = self.explored;
        writeln!(
            f,
            "  runs:      {runs}, with {steps} steps and {delivered} delivered messages"
        )?;

        let requests = self
            .requests
            .kinds()
            .map(|(kind, count)| format!("{} of {} {kind}", count.answered, count.sent));
        writeln!(f, "  answered:  {}", list_kinds(requests))?;
        let faults = self
            .faults
            .iter()
            .map(|(fault, count)| format!("{fault} {count}"));
        writeln!(f, "  faults:    {}", list_kinds(faults))?;
        self.write_clocks(f)?;

        if self.checks_linearizability {
            writeln!(
                f,
                "  histories: {} linearizable, {undecided} undecided",
                runs - undecided
            )?;
        }
        for (name, count) in &self.situations {
            writeln!(f, "  reached:   \"{name}\" in {count} of the runs")?;
        }
        self.write_cost(f)?;
        for warning in self.warnings() {
            writeln!(f, "warning: {warning}")?;
        }
        Ok(())
    }
}

fn list_kinds(mut items: impl Iterator<Item = String>) -> String {
    let shown: Vec<String> = items.by_ref().take(MAX_KINDS).collect();
    match items.count() {
        _ if shown.is_empty() => "none".to_owned(),
        0 => shown.join(", "),
        more => format!("{} and {more} more", shown.join(", ")),
    }
}
