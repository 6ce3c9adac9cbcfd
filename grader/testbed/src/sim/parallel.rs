//! A search on all cores.
//!
//! Nodes and guarantees need not be `Send`, so a [`Sim`] cannot be shared between threads. Instead,
//! each thread builds its own, and makes its share of the runs.

use std::panic::resume_unwind;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::thread;

use super::Sim;
use super::search::{Search, print_summary};
use super::service::Service;
use super::summary::Summary;
use super::watchdog::{Activity, Watchdog};
use crate::report::failure::Failure;
use crate::search::cluster::Explored;

/// The stack of a program's main thread on Linux, so that a node has as much room as it has there.
const STACK_BYTES: usize = 8 << 20;

/// Does the same as `sim().check()`, but on all cores. See [`Sim::check`].
///
/// # Panics
///
/// With the report, if the search fails.
#[track_caller]
pub fn check_in_parallel<S: Service>(sim: impl Fn() -> Sim<S> + Sync) {
    if let Err(failure) = search_in_parallel(sim, Search::default()) {
        panic!("{failure}");
    }
}

/// Does the same as `sim().search(search)`, but on all cores. Every call of `sim` must return the
/// same description.
///
/// # Errors
///
/// The failure that [`Sim::search`] would return, however many cores there are.
pub fn search_in_parallel<S: Service>(
    sim: impl Fn() -> Sim<S> + Sync,
    search: Search,
) -> Result<Explored, Box<Failure>> {
    let threads = thread::available_parallelism().map_or(1, usize::from);
    let activities: Vec<Activity> = (0..threads).map(|_| Activity::default()).collect();
    let _watchdog = Watchdog::start(activities.clone());

    // After a failure, the threads still finish the earlier runs, since one of those may fail too.
    let first_failure = AtomicU32::new(u32::MAX);
    let make_share = |thread: usize| {
        let sim = sim();
        let activity = &activities[thread];
        let mut plans = (1..)
            .zip(sim.plans(search, activity))
            .skip(thread)
            .step_by(threads)
            .take_while(|(number, _)| *number < first_failure.load(Relaxed));
        let result = sim.make_runs(&mut plans, activity);
        activity.stop();
        if let Err(failed) = &result {
            first_failure.fetch_min(failed.number, Relaxed);
        }
        result
    };

    let own = sim();
    let mut summary = Summary::new(&own);
    let mut failures = Vec::new();
    thread::scope(|scope| {
        let spawn = |thread| {
            thread::Builder::new()
                .stack_size(STACK_BYTES)
                .spawn_scoped(scope, move || make_share(thread))
                .expect("cannot start a thread; use `Sim::search` instead")
        };
        let handles: Vec<_> = (0..threads).map(spawn).collect();
        for handle in handles {
            match handle.join().unwrap_or_else(|panic| resume_unwind(panic)) {
                Ok(share) => summary.merge(share),
                Err(failed) => failures.push(failed),
            }
        }
    });

    match failures.into_iter().min_by_key(|failed| failed.number) {
        Some(failed) => {
            let activity = &activities[0];
            let mut later = (1..)
                .zip(own.plans(search, activity))
                .skip(failed.number as usize);
            Err(own.report(*failed, &mut later, activity))
        }
        None => {
            let summary = own.measure_cost(search, summary, &activities[0])?;
            Ok(print_summary(search, &own.check_coverage(search, summary)?))
        }
    }
}
