//! Runs a scenario with many seeds, and reports the steps that led to a failure or a hang.

use std::fmt::Display;
use std::ops::RangeInclusive;
use std::panic::resume_unwind;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

/// How long a test waits for something that should happen at once.
pub const LONG: Duration = Duration::from_secs(5);

/// One run of a scenario. Its seed decides the random choices, but not the timing of threads.
pub struct Run {
    random: StdRng,
    history: Arc<Mutex<String>>,
}

impl Run {
    /// Records what the scenario is about to do.
    pub fn step(&self, description: impl Display) {
        *self.history.lock().unwrap() += &format!("\n  {description}");
    }

    /// Begins an independent case, whose report leaves out everything before it.
    pub fn case(&self, description: impl Display) {
        *self.history.lock().unwrap() = format!("In this case, {description}.");
    }

    pub fn number(&mut self, range: RangeInclusive<usize>) -> usize {
        self.random.random_range(range)
    }

    /// Returns true with this probability.
    pub fn chance(&mut self, probability: f64) -> bool {
        self.random.random_bool(probability)
    }

    pub fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.number(0..=choices.len() - 1)].clone()
    }
}

#[track_caller]
pub fn for_each_seed(seeds: u64, scenario: fn(&mut Run)) {
    for seed in 0..seeds {
        watch(seed, scenario);
    }
}

/// Runs a scenario that makes no random choices.
#[track_caller]
pub fn run_once(scenario: fn(&mut Run)) {
    watch(0, scenario);
}

/// Runs the scenario on its own thread, so that a hang can be reported.
#[track_caller]
fn watch(seed: u64, scenario: fn(&mut Run)) {
    let history = Arc::new(Mutex::new(format!("The steps with seed {seed}:")));
    let mut run = Run {
        random: StdRng::seed_from_u64(seed),
        history: history.clone(),
    };

    // Nothing is ever sent: the channel closes when the scenario returns or panics.
    let (running, finished) = channel::<()>();
    let runner = thread::spawn(move || {
        let _running = running;
        scenario(&mut run);
    });

    // A run may be slow, as long as it gets from one step to the next.
    let read_history = || history.lock().unwrap().clone();
    let mut steps = read_history();
    let mut last_progress = Instant::now();
    while finished.recv_timeout(LONG / 20) == Err(RecvTimeoutError::Timeout) {
        if steps != read_history() {
            steps = read_history();
            last_progress = Instant::now();
        }
        assert!(
            last_progress.elapsed() < LONG,
            "the last step should finish, but still hangs after {LONG:?}\n{steps}"
        );
    }

    if let Err(panic) = runner.join() {
        let formatted = panic.downcast_ref::<String>().map(String::as_str);
        let message = formatted.or(panic.downcast_ref::<&str>().copied());
        panic!("{}\n{}", message.unwrap_or("a call panics"), read_history());
    }
}

/// Waits for a thread, and passes its panic on with the original message.
pub fn join<T>(thread: JoinHandle<T>) -> T {
    thread.join().unwrap_or_else(|panic| resume_unwind(panic))
}
