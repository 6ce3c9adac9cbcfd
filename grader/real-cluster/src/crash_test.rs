//! The command `crash-test`, which makes several short runs of real processes, and checks each.

mod evidence;
mod load;
mod plan;
mod requests;
mod run;

use std::hash::{BuildHasher, RandomState};
use std::net::{SocketAddr, TcpListener};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use stories::and_list;
use testbed::sim::{EventsVerdict, RequestCounts, Settings, Sim, ms};

use self::load::Load;
use self::plan::Fault;
use crate::CANNOT_RUN;
use crate::client::Client;
use crate::options::{self, Options};
use crate::text::Portable;

/// The slowest of the simulator's disks. A faster one leaves a kill little time to strike.
const SYNC_DELAY: Duration = ms(20);
/// A client that retries waits at least this long, so that a busy machine does not fail the test.
const MIN_PATIENCE: Duration = Duration::from_secs(60);

/// The sums over all runs.
#[derive(Default)]
struct Totals {
    requests: u64,
    answered: usize,
    answered_after_faults: usize,
    undecided: usize,
    kinds: RequestCounts,
}

impl Totals {
    /// A request that is never answered is linearizable too, but that proves nothing.
    fn ensure_answers(&self) -> Result<()> {
        ensure!(
            self.answered_after_faults > 0,
            "in no run was a request answered after the faults had ended"
        );
        if let Some(requests) = self.kinds.never_answered() {
            bail!(
                "none of the {requests} got a response, so their linearizability was not tested; \
                 check that your nodes reach `io.respond` for them"
            );
        }
        Ok(())
    }
}

pub(crate) fn run<S: Portable>(sim: &Sim<S>, mut options: Options) -> Result<ExitCode> {
    let settings = sim.settings();
    options.addresses = free_addresses(sim.node_count())?;
    options.sync_delay.get_or_insert(SYNC_DELAY);
    let client = Client {
        addresses: options.addresses.clone(),
        retry_after: sim.retry_timeout(),
        patience: match sim.retry_timeout() {
            Some(_) => MIN_PATIENCE.max(30 * settings.duration),
            // Without retries, many requests may rightly go unanswered.
            None => settings.duration.max(ms(1_000)),
        },
    };

    let runs = plan::plan(&settings, sim.node_count());
    let mut totals = Totals::default();
    for (number, faults) in (1..).zip(&runs) {
        eprintln!("run {number} of {}: {}", runs.len(), describe(faults));
        let folder = tempfile::Builder::new().prefix("crash-test-").tempdir()?;
        options.data = folder.path().to_owned();
        let mut load = Load::new(sim, client.clone());
        let mut result = run::run(&mut load, faults, &settings, &options);

        totals.requests += load.last_id;
        totals.answered += load.answered.len();
        totals.answered_after_faults += result.as_ref().unwrap_or(&0);
        load.count_requests(&mut totals.kinds);
        if number == runs.len() && settings.has_model {
            result = result.and_then(|count| totals.ensure_answers().map(|()| count));
        }

        // A node that has forgotten something often stalls or panics too, so the history comes first.
        match (sim.check_events(&load.events), result) {
            (EventsVerdict::Violation(timeline), _) => print!("broken: linearizable\n{timeline}"),
            (_, Err(failure)) => {
                println!("{failure:#}");
                evidence::print_outputs(&options);
            }
            (EventsVerdict::Undecided, Ok(_)) => {
                println!("undecided: the history is too hard for the checker");
                evidence::keep(&load, folder)?;
                totals.undecided += 1;
                continue;
            }
            (EventsVerdict::Linearizable, Ok(_)) => continue,
        }
        if !settings.allows_slowness {
            println!(
                "note: your `Sim` rules out delays or pauses, but a busy machine causes both. If \
                 your protocol relies on timeouts, repeat the test on an idle machine."
            );
        }
        evidence::keep(&load, folder)?;
        return Ok(ExitCode::FAILURE);
    }
    Ok(conclude(&settings, &runs, &totals))
}

fn describe(faults: &[Fault]) -> String {
    if faults.is_empty() {
        return "no faults".to_owned();
    }
    let texts: Vec<String> = faults.iter().map(Fault::to_string).collect();
    texts.join("; ")
}

/// Says what the runs have checked and what they have not, given that none of them has failed.
fn conclude(settings: &Settings, runs: &[Vec<Fault>], totals: &Totals) -> ExitCode {
    let count = runs.len();
    if totals.undecided > 0 {
        println!(
            "No failure was found, but {} of {count} histories are undecided. To make them easier, \
             lower `max_requests`, or add `keyed_by` or `retry_after`.",
            totals.undecided
        );
    } else if settings.has_model {
        println!("The history is linearizable in all {count} runs.");
    } else {
        println!("No node has failed in {count} runs.");
    }

    let mut kills = 0;
    let mut cuts = 0;
    for fault in runs.iter().flatten() {
        match fault {
            Fault::Crash(ids) => kills += ids.len(),
            Fault::Stop(_) => kills += 1,
            Fault::Cut(_) | Fault::CutBusiest(_) => cuts += 1,
        }
    }
    println!(
        "{} of {} requests were answered, nodes were killed {kills} times, and the network was cut \
         {cuts} times.",
        totals.answered, totals.requests
    );

    if (totals.answered as u64) < totals.requests {
        println!(
            "A missing response is no failure, because your `Sim` does not call `retry_after`."
        );
    }
    if !settings.has_model {
        println!(
            "The responses were not checked, because your `Sim` does not call `linearizable`."
        );
    }
    if !settings.view_guarantees.is_empty() {
        let names = settings.view_guarantees.iter();
        let names = and_list(names.map(|name| format!("\"{name}\"")));
        println!("Only the simulator can check {names}.");
    }
    match totals.undecided {
        0 => ExitCode::SUCCESS,
        _ => ExitCode::from(CANNOT_RUN),
    }
}

/// Finds free ports below the ephemeral ones, which a connection could take while a node is down.
fn free_addresses(nodes: u64) -> Result<Vec<SocketAddr>> {
    let random = RandomState::new();
    (0..100)
        .map(|attempt| 10_000 + (random.hash_one(attempt) % 20_000) as u16)
        .filter_map(|port| options::loopback(port, nodes).ok())
        .find(|addresses| addresses.iter().all(|it| TcpListener::bind(it).is_ok()))
        .context("cannot find free ports on loopback")
}
