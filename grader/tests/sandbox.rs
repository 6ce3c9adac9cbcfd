//! Tests the sandbox with honest and hostile programs.
//!
//! This program cannot use libtest, because the sandbox restarts it as its worker, and the worker
//! restarts it again as the confined test.

#[cfg(not(target_os = "linux"))]
fn main() {}

#[cfg(target_os = "linux")]
#[macro_use]
mod support;

#[cfg(target_os = "linux")]
mod sandbox {
    pub mod child;
    pub mod commands;
    pub mod figures;
    pub mod leftovers;
    pub mod refused;
    pub mod stage;
    pub mod tests_of_runs;
    pub mod unprivileged;
}

#[cfg(target_os = "linux")]
fn main() {
    use sandbox::{
        child, commands, figures, leftovers, refused, stage, tests_of_runs, unprivileged,
    };

    ::sandbox::become_worker_if_asked();
    if std::env::var_os(child::MARKER).is_some() {
        child::main();
    }
    if std::env::var_os(leftovers::MARKER).is_some() {
        leftovers::be_a_grader();
    }
    if std::env::var_os(refused::MARKER).is_some() {
        refused::describe();
    }
    let mut arguments = libtest_mimic::Arguments::from_args();
    // Many of these tests wait for a deadline.
    let processors = std::thread::available_parallelism().map_or(1, usize::from);
    arguments.test_threads.get_or_insert(processors.max(4));
    let trials = [
        // Start the slowest tests first.
        stage::trials(),
        commands::trials(),
        tests_of_runs::trials(),
        leftovers::trials(),
        refused::trials(),
        unprivileged::trials(),
    ];
    let mut trials: Vec<_> = trials.into_iter().flatten().collect();
    trials.push(figures::trial());
    libtest_mimic::run(&arguments, trials).exit();
}
