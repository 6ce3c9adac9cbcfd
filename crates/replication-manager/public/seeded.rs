//! Repeats a scenario with different seeds, and keeps its steps for the failure message.

use std::ops::RangeInclusive;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::{fmt, panic, thread};

/// A run needs milliseconds of real time, unless it spins or blocks its thread.
const MAX_REAL_TIME: Duration = Duration::from_secs(60);
const MAX_PAUSED_TIME: Duration = Duration::from_secs(120);

/// One run of a scenario. It is displayed as its seed and its steps so far.
#[derive(Clone)]
pub(super) struct Run {
    seed: u64,
    generator: Arc<Mutex<u64>>,
    steps: Arc<Mutex<Vec<String>>>,
}

impl Run {
    /// Draws a number with SplitMix64.
    pub(super) fn draw(&self, range: RangeInclusive<u64>) -> u64 {
        let mut state = self.generator.lock().unwrap();
        *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let bits = (*state ^ (*state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        range.start() + (bits ^ (bits >> 31)) % (range.end() - range.start() + 1)
    }

    pub(super) fn chance(&self, percent: u64) -> bool {
        self.draw(1..=100) <= percent
    }

    pub(super) fn pick<T: Clone>(&self, choices: &[T]) -> T {
        choices[self.draw(1..=choices.len() as u64) as usize - 1].clone()
    }

    pub(super) fn note(&self, step: impl Into<String>) {
        self.steps.lock().unwrap().push(step.into());
    }

    pub(super) async fn wait(&self, millis: u64) {
        self.note(format!("{millis} ms pass"));
        tokio::time::sleep(Duration::from_millis(millis)).await;
    }

    #[tokio::main(flavor = "current_thread", start_paused = true)]
    async fn play(&self, scenario: impl AsyncFn(&Run)) {
        let outcome = tokio::time::timeout(MAX_PAUSED_TIME, scenario(self)).await;
        assert!(
            outcome.is_ok(),
            "every call should return, even if other nodes never answer (1.9){self}"
        );
    }
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps = self.steps.lock().unwrap().join("\n  ");
        write!(f, "\nsteps with seed {}:\n  {steps}", self.seed)
    }
}

/// Plays `scenario` on paused time, once for each seed below `count`.
pub(super) fn for_seeds(count: u64, scenario: impl AsyncFn(&Run) + Copy + Send + 'static) {
    for seed in 0..count {
        let run = Run {
            seed,
            generator: Arc::new(Mutex::new(seed)),
            steps: Arc::default(),
        };
        let (sender, finished) = mpsc::channel();
        let shared = run.clone();
        let worker = thread::spawn(move || {
            shared.play(scenario);
            let _ = sender.send(());
        });
        assert!(
            finished.recv_timeout(MAX_REAL_TIME) != Err(RecvTimeoutError::Timeout),
            "the run should end, but a task loops without sleeping, or blocks on a lock{run}"
        );
        if let Err(cause) = worker.join() {
            // A panic inside the manager does not list the steps.
            let message = cause.downcast_ref::<String>();
            if !message.is_some_and(|message| message.contains("steps with seed")) {
                eprintln!("{run}");
            }
            panic::resume_unwind(cause);
        }
    }
}
