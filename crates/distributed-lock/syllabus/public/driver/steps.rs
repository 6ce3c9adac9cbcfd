//! The settings and the steps of a history, and how they are drawn. Durations are in milliseconds,
//! and steps name locks and clients by their positions in the settings.

use std::collections::VecDeque;

use test_kit::Run;

use crate::LockServiceConfig;

/// Plain names, and names that are easily confused.
const LOCKS: [[&str; 4]; 2] = [
    ["db", "queue", "mail", "cache"],
    ["db", "DB", "db/1", "queue"],
];
const CLIENTS: [[&str; 3]; 2] = [["alice", "bob", "carol"], ["alice", "Alice", "alice2"]];
/// The lease that most guards ask for.
pub const SHORT_GUARD_LEASE: u64 = 8;
/// A lease that is long enough for a few steps, and short enough to wait for.
pub const SHORT: u64 = 9;
/// A wait that outlasts such a lease.
pub const PAST_SHORT: u64 = 12;
/// A lease that outlasts every history in real time.
pub const LONG: u64 = 20_000;
/// A wait after which a service may forget its old locks. Only simulated time allows it.
const IDLE: u64 = 4_000_000;

/// How the clients of a history use guards.
#[derive(Clone, Copy, PartialEq)]
pub enum Guards {
    /// They take plain leases instead.
    None,
    Few,
    Many,
    /// They use many, and the service is ticked so often that none may lose its lock.
    Lasting,
}

#[derive(Debug, Clone)]
pub struct Settings {
    pub config: LockServiceConfig,
    pub locks: [&'static str; 4],
    pub clients: [&'static str; 3],
}

#[derive(Clone, Copy)]
pub enum Step {
    Acquire {
        lock: usize,
        client: usize,
        lease: Option<u64>,
    },
    /// A client acquires a lock that has never been used.
    AcquireNew {
        client: usize,
        lease: u64,
    },
    Guard {
        lock: usize,
        client: usize,
        is_short: bool,
    },
    /// Drops a recent guard. The newest has the age 0.
    DropGuard {
        age: usize,
        in_panic: bool,
    },
    /// The ticks stop until the short leases have run out, and then each lock goes to `client`.
    Stall {
        client: usize,
    },
    /// The holder of this lock releases it.
    Vacate(usize),
    Release(Request),
    Renew(Request, Option<u64>),
    Wait {
        millis: u64,
        has_ticks: bool,
    },
    Tick,
    CleanUp,
}

/// A request that starts from a recent grant, and may get a part of it wrong.
#[derive(Clone, Copy, Default)]
pub struct Request {
    /// How many grants have been made since that one.
    pub age: usize,
    pub other_client: Option<usize>,
    pub other_lock: Option<usize>,
    pub token_offset: i64,
}

pub fn draw_settings(run: &Run) -> Settings {
    let mut config = LockServiceConfig::default();
    if !run.has_defaults() {
        config = LockServiceConfig {
            default_lease_duration: run.pick(&[LONG, 3000, 6]),
            max_lease_duration: run.setting(config.max_lease_duration),
            cleanup_interval: run.pick(&[500, 1, 5, 50_000]),
            renewal_margin: run.pick(&[0.5, 0.3, 0.7]),
        };
    }
    let names = run.pick(&[0, 1, 1]);
    Settings {
        config,
        locks: LOCKS[names],
        clients: CLIENTS[names],
    }
}

pub fn draw_steps(run: &Run, guards: Guards) -> Vec<Step> {
    let mut pending = VecDeque::new();
    run.history(25, || {
        if pending.is_empty() {
            pending.extend(match run.number(0..=19) {
                0..=2 => draw_succession(run, guards),
                3 => draw_renewal(run),
                4 => draw_late_request(run),
                _ => vec![draw_step(run, guards)],
            });
        }
        pending.pop_front().expect("no episode is empty")
    })
}

/// Most steps concern the same lock, so that they affect each other.
fn draw_lock(run: &Run) -> usize {
    run.pick(&[0, 0, 0, 0, 0, 1, 2, 3])
}

fn draw_chore(run: &Run) -> Step {
    run.pick(&[Step::Tick, Step::CleanUp])
}

/// Draws an episode in which a lock is granted a second time, often to the same client, and then
/// something that is left of the first grant takes effect.
fn draw_succession(run: &Run, guards: Guards) -> Vec<Step> {
    let lock = draw_lock(run);
    let grant = |client, is_short| {
        if matches!(guards, Guards::Many | Guards::Lasting) && run.chance(65) {
            return Step::Guard {
                lock,
                client,
                is_short,
            };
        }
        let lease = Some(if is_short { SHORT } else { LONG });
        Step::Acquire {
            lock,
            client,
            lease,
        }
    };
    let wait = |has_ticks| Step::Wait {
        millis: PAST_SHORT,
        has_ticks,
    };
    let drop_guard = |age| Step::DropGuard {
        age,
        in_panic: false,
    };

    let first = run.number(0..=2);
    let mut steps = vec![Step::Vacate(lock), grant(first, true)];
    steps.push(match steps[1] {
        Step::Guard { .. } => run.pick(&[Step::Vacate(lock), wait(false), drop_guard(0)]),
        _ => run.pick(&[Step::Vacate(lock), wait(false)]),
    });
    if run.chance(30) {
        steps.push(draw_chore(run));
    }
    let second = grant(run.pick(&[first, (first + 1) % 3]), run.chance(50));
    steps.push(second);

    let stale = Request {
        age: 1,
        ..Request::default()
    };
    let old_guard = usize::from(matches!(second, Step::Guard { .. }));
    for _ in 0..run.number(1..=2) {
        steps.push(run.pick(&[
            Step::Release(stale),
            Step::Renew(stale, Some(LONG)),
            Step::Release(Request::default()),
            drop_guard(old_guard),
            draw_chore(run),
            wait(true),
        ]));
    }
    steps
}

/// Draws an episode in which a renewed lease passes its first end, and another client asks for it.
fn draw_renewal(run: &Run) -> Vec<Step> {
    let lock = draw_lock(run);
    let acquire = |client| Step::Acquire {
        lock,
        client,
        lease: Some(SHORT),
    };
    let renew = |by| Step::Renew(Request::default(), Some(by));
    let mut steps = vec![Step::Vacate(lock), acquire(0), renew(LONG)];
    if run.chance(30) {
        steps.push(renew(3));
    }
    let wait = Step::Wait {
        millis: PAST_SHORT,
        has_ticks: run.chance(40),
    };
    steps.extend([wait, draw_chore(run), acquire(1)]);
    steps
}

/// Draws an episode in which a holder calls after its lease has run out, and before any clean-up.
fn draw_late_request(run: &Run) -> Vec<Step> {
    let lock = draw_lock(run);
    let acquire = |client, lease| Step::Acquire {
        lock,
        client,
        lease: Some(lease),
    };
    let wait = Step::Wait {
        millis: 6,
        has_ticks: false,
    };
    let late = run.pick(&[
        Step::Renew(Request::default(), Some(LONG)),
        Step::Release(Request::default()),
        acquire(0, SHORT),
    ]);
    vec![
        Step::Vacate(lock),
        acquire(0, 3),
        wait,
        late,
        acquire(1, SHORT),
    ]
}

fn draw_step(run: &Run, guards: Guards) -> Step {
    let lock = draw_lock(run);
    let client = run.number(0..=2);
    let lease = run.pick(&[
        None,
        Some(3),
        Some(SHORT),
        Some(SHORT),
        Some(LONG),
        Some(LONG),
        Some(9_000_000),
    ]);
    let request = Request {
        age: run.pick(&[0, 0, 0, 0, 1, 1, 2, 3, 7]),
        other_client: run.chance(15).then_some(client),
        other_lock: run.chance(10).then_some(lock),
        token_offset: if run.chance(10) {
            run.pick(&[-1, 1, 1000])
        } else {
            0
        },
    };
    let has_many_guards = matches!(guards, Guards::Many | Guards::Lasting);
    match run.number(0..=if has_many_guards { 28 } else { 21 }) {
        0 => Step::Wait {
            millis: IDLE,
            has_ticks: false,
        },
        1..=5 => Step::Acquire {
            lock,
            client,
            lease,
        },
        6 => Step::AcquireNew {
            client,
            lease: run.pick(&[3, LONG]),
        },
        7..=10 => Step::Release(request),
        11..=13 => Step::Renew(request, lease),
        14 | 15 => Step::Wait {
            millis: run.pick(&[1, 6, PAST_SHORT]),
            has_ticks: run.chance(40),
        },
        16..=19 => draw_chore(run),
        20 | 22 | 23 => Step::DropGuard {
            age: run.number(0..=59),
            in_panic: run.chance(20),
        },
        28 if guards == Guards::Many => Step::Stall { client },
        _ => Step::Guard {
            lock,
            client,
            is_short: run.chance(75),
        },
    }
}
