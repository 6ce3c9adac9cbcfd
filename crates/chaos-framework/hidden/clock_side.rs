// Included once for each side of the comparison, which is `api` there.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{Side, View, lock};
use tokio::task::JoinHandle;

use super::super::{PausedTime, give_turns};
use super::{Call, NODES};
use api::ClockSimulator;

/// A clock and its sleeping tasks, in a runtime whose time is paused.
pub struct Clock {
    runtime: PausedTime,
    clock: Arc<ClockSimulator>,
    tasks: Vec<JoinHandle<()>>,
    /// The time on the clock in ms when a task woke up, and its number.
    woken: Arc<Mutex<Vec<(f64, usize)>>>,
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
            woken: Arc::default(),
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
        self.show(view);
    }
}

impl Clock {
    /// A task that notes when it wakes up.
    fn sleep(&mut self, times: Vec<u64>) {
        let (clock, woken) = (Arc::clone(&self.clock), Arc::clone(&self.woken));
        let task = self.tasks.len();
        self.tasks.push(self.runtime.spawn(async move {
            for ms in times {
                clock.sleep(Duration::from_millis(ms)).await;
                let time = since_start(clock.now().await);
                let mut woken = lock(&woken);
                woken.push((time, task));
            }
        }));
    }

    fn show(&self, view: &mut View) {
        // Timers may be late where the clock runs with real time.
        let within = if self.scale > 0.0 { 20.0 } else { 0.0 };
        let mut woken = lock(&self.woken);
        if self.scale > 0.0 {
            woken.iter_mut().for_each(|(time, _)| *time = 0.0);
        }
        // The order of those that wake up at the same time is open.
        woken.sort_by(|one, other| one.partial_cmp(other).expect("times are numbers"));
        let scale = self.scale;
        let ended = woken.drain(..).map(|(time, task)| match scale {
            0.0 => format!("task {task} at {time} ms"),
            _ => format!("task {task}"),
        });
        view.equal(
            format!("at scale {scale}, the list of sleeps that end (tasks count from 0)"),
            ended.collect::<Vec<_>>(),
            "`sleep(d)` returns as soon as the clock has moved by `d`, and the task that wakes up must read the \
             time of its deadline. (1.5)",
        );
        drop(woken);
        let now = since_start(self.runtime.run(self.clock.now()));
        let rule = "Until the clock is frozen, it moves by `time_scale` seconds in each second of real time. \
                    `advance` moves the clock by the given duration. (1.5)";
        let name = format!("at scale {scale}, now() in ms since START");
        view.near(name, now, within, rule);
        for node in NODES {
            let id = node.to_owned();
            let time = since_start(self.runtime.run(self.clock.now_for_node(&id)));
            let rule = "`now_for_node` is `now` plus the skew that was most recently set for that node. (1.5)";
            let name = format!("now_for_node({node:?}) in ms since START");
            view.near(name, time, within, rule);
        }
    }
}

fn since_start(time: Duration) -> f64 {
    time.as_millis() as f64 - ClockSimulator::START.as_millis() as f64
}
