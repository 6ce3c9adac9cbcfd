//! The settings and the steps of a history, and how they are drawn.

use std::collections::VecDeque;

use test_kit::Run;

use super::headers::Foreign;
use super::rules::Rule;
use super::version::{BATCHES, HAS_OUTAGES};

/// The name of the spans that are not sampled, unless a history uses `AlwaysOnSampler`.
pub const UNSAMPLED: &str = "health check";

#[derive(Debug)]
pub struct Settings {
    pub samples_all: bool,
    pub max_batch: Option<usize>,
}

#[derive(Debug, Clone)]
pub enum Step {
    /// Starts a span below the context that is this many places from the newest, or else a root.
    Start {
        name: &'static str,
        parent: Option<usize>,
        details: usize,
    },
    /// Ends one of the open spans.
    End(usize, Ending),
    /// Starts and ends this many roots.
    Burst(usize),
    /// A request arrives from another library.
    Receive(Foreign),
    /// A context travels in headers, which may have carried another one before.
    Send {
        context: usize,
        reuses_headers: bool,
        has_bad_state: bool,
    },
    /// A new thread makes a child of a context.
    ChildOnThread(usize),
    Flush {
        on_new_thread: bool,
    },
    /// The next export is slow, and has time to begin before a flush.
    SlowExport {
        spans: usize,
    },
    /// One export fails. Then the backend works again, and more spans end.
    Outage {
        spans: usize,
    },
    Race {
        flushers: usize,
    },
}

#[derive(Debug, Clone, Copy)]
pub enum Ending {
    End,
    Drop,
    Panic,
}

const ENDINGS: [Ending; 3] = [Ending::End, Ending::Drop, Ending::Panic];

pub fn draw_settings(run: &Run, rule: Rule) -> Settings {
    let mut max_batch = None;
    if rule == Rule::Export {
        max_batch = if run.has_defaults() {
            BATCHES[0]
        } else {
            run.pick(&BATCHES)
        };
    }
    Settings {
        samples_all: run.has_defaults() || !run.chance(90),
        max_batch,
    }
}

/// Draws steps, each with the number of the service that takes it.
pub fn draw_steps(run: &Run, rule: Rule) -> Vec<(usize, Step)> {
    let mut pending = VecDeque::new();
    let mut steps = run.history(30, || {
        if pending.is_empty() && run.chance(8) {
            pending.extend(draw_request(run));
        }
        let single = || (run.pick(&[0, 0, 0, 1]), draw_step(run, rule));
        pending.pop_front().unwrap_or_else(single)
    });

    // Each of these steps is expensive, so only some histories have one.
    let spans = run.pick(&[1, 600, 990]);
    let rare = match run.seed() % 10 {
        1 => Some(Step::Race {
            flushers: run.seed() as usize / 10 % 3,
        }),
        2 => Some(Step::Race { flushers: 1 }),
        3 | 4 => Some(Step::SlowExport { spans }),
        5 if HAS_OUTAGES => Some(Step::Outage { spans }),
        6 if HAS_OUTAGES => Some(Step::Outage { spans: 990 }),
        _ => None,
    };
    if let (Some(step), Rule::Export) = (rare, rule) {
        steps.insert(run.number(0..=steps.len()), (0, step));
    }
    steps
}

/// Draws a request that passes through both services, and whose spans end in any order.
fn draw_request(run: &Run) -> Vec<(usize, Step)> {
    let child = Step::Start {
        name: "order",
        parent: Some(0),
        details: 0,
    };
    let send = Step::Send {
        context: 0,
        reuses_headers: run.chance(50),
        has_bad_state: false,
    };
    let mut steps = vec![
        (0, Step::Receive(Foreign::draw(run))),
        (0, child.clone()),
        (0, child.clone()),
        (0, send),
        (1, child),
    ];
    for open in (0..3).rev() {
        steps.push((0, Step::End(run.number(0..=open), run.pick(&ENDINGS))));
    }
    steps
}

fn draw_step(run: &Run, rule: Rule) -> Step {
    let recent = run.pick(&[0, 0, 0, 1, 2, 5, 40]);
    match run.number(0..=19) {
        0..=6 => Step::Start {
            name: run.pick(&["order", "order", "GET /café", "", UNSAMPLED]),
            parent: run.chance(80).then_some(recent),
            details: run.pick(&[0, 0, 0, 0, 1, 2, 3, 4, 5, 150]),
        },
        7..=11 => Step::End(recent, run.pick(&ENDINGS)),
        12 | 13 => Step::Receive(Foreign::draw(run)),
        14 | 15 if rule == Rule::Tree => Step::ChildOnThread(recent),
        14 => Step::Burst(run.pick(&[1, 9, 10, 31, 32, 64, 99, 100, 128, 512, 700])),
        15..=17 => Step::Send {
            context: recent,
            reuses_headers: run.chance(30),
            has_bad_state: run.chance(10),
        },
        _ => Step::Flush {
            on_new_thread: run.chance(20),
        },
    }
}
