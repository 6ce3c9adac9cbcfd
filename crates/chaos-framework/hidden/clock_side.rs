// Makes the calls of `clock.rs`. This file is included twice, with `api` as the reference and as
// the submission.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{Side, View, lock};
use tokio::task::JoinHandle;

use super::super::{PausedTime, give_turns};
use super::{Call, NODES};
use api::ClockSimulator;

struct Wakeup {
    time_ms: i64,
    task: usize,
}

/// A clock and its sleeping tasks, in a runtime whose time is paused.
pub struct Clock {
    runtime: PausedTime,
    clock: Arc<ClockSimulator>,
    tasks: Vec<JoinHandle<()>>,
    /// The sleeps that have ended since the last call.
    wakeups: Arc<Mutex<Vec<Wakeup>>>,
    scale: f64,
}

impl Clock {
    pub fn new(scale: f64) -> Self {
        let runtime = PausedTime::new();
        let clock = runtime.run(async { Arc::new(ClockSimulator::new(scale)) });
        Self {
            runtime,
            clock,
            tasks: Vec::new(),
            wakeups: Arc::default(),
            scale,
        }
    }
}

impl Side<Call> for Clock {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Sleep { ms } => self.sleep(ms.clone()),
            Call::Cancel { task } => {
                if let Some(task) = self.tasks.get(*task) {
                    task.abort();
                }
            }
            Call::Advance { ms } => {
                let time = Duration::from_millis(*ms);
                self.runtime.run(self.clock.advance(time));
            }
            Call::SetClockSkew { node, skew_ms } => {
                let node = (*node).to_owned();
                self.runtime.run(self.clock.set_clock_skew(&node, *skew_ms));
            }
            Call::Freeze => self.runtime.run(async { self.clock.freeze() }),
            Call::Pass { ms } => {
                let time = Duration::from_millis(*ms);
                self.runtime.run(async { tokio::time::sleep(time).await });
            }
        }
        self.runtime.run(give_turns());
        self.show_wakeups(view);
        self.show_times(view);
    }
}

impl Clock {
    /// Spawns a task that notes when it wakes up.
    fn sleep(&mut self, times: Vec<u64>) {
        let clock = Arc::clone(&self.clock);
        let wakeups = Arc::clone(&self.wakeups);
        let task = self.tasks.len();
        self.tasks.push(self.runtime.spawn(async move {
            for ms in times {
                clock.sleep(Duration::from_millis(ms)).await;
                let time_ms = since_start(clock.now().await) as i64;
                lock(&wakeups).push(Wakeup { time_ms, task });
            }
        }));
    }

    fn show_wakeups(&self, view: &mut View) {
        let scale = self.scale;
        let mut wakeups = std::mem::take(&mut *lock(&self.wakeups));
        let ended: Vec<String> = if scale > 0.0 {
            // Real timers may be late, so the times are not compared.
            wakeups.sort_by_key(|wakeup| wakeup.task);
            wakeups
                .iter()
                .map(|wakeup| format!("task {}", wakeup.task))
                .collect()
        } else {
            // Tasks with the same deadline may wake up in any order.
            wakeups.sort_by_key(|wakeup| (wakeup.time_ms, wakeup.task));
            wakeups
                .iter()
                .map(|Wakeup { time_ms, task }| format!("task {task} at {time_ms} ms"))
                .collect()
        };
        view.equal(
            format!("at scale {scale}, the list of sleeps that end (tasks count from 0)"),
            ended,
            "`sleep(d)` returns as soon as the clock has moved by `d`, and the task that wakes up \
             must read the time of its deadline. (1.5)",
        );
    }

    fn show_times(&self, view: &mut View) {
        let scale = self.scale;
        let tolerance_ms = if scale > 0.0 { 20.0 } else { 0.0 };
        let now = since_start(self.runtime.run(self.clock.now()));
        let rule = "Until the clock is frozen, it moves by `time_scale` seconds in each second of \
                    real time. `advance` moves the clock by the given duration. (1.5)";
        let name = format!("at scale {scale}, now() in ms since START");
        view.near(name, now, tolerance_ms, rule);

        for node in NODES {
            let id = node.to_owned();
            let time = since_start(self.runtime.run(self.clock.now_for_node(&id)));
            let rule = "`now_for_node` is `now` plus the skew that was most recently set for that \
                        node. (1.5)";
            let name = format!("now_for_node({node:?}) in ms since START");
            view.near(name, time, tolerance_ms, rule);
        }
    }
}

fn since_start(time: Duration) -> f64 {
    time.as_millis() as f64 - ClockSimulator::START.as_millis() as f64
}
