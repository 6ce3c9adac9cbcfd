//! Draws the random requests that the `ledger` sends.

use test_kit::Run;

use self::Kind::{
    Acquire, CleanUp, DropGuard, EndSession, Guard, NextAlarm, NextExpiry, Pass, Pause, Release,
    Renew, Tick,
};
use super::{Desk, has_guards, is_written};
use crate::LockServiceConfig;

const STEPS: usize = 30;
/// The runs from this seed on have names that are easy to confuse. The earlier ones are easier to
/// read.
const FIRST_ODD_RUN: u64 = 100;

#[derive(Debug)]
pub(super) struct Settings {
    pub(super) renewal_margin: f64,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    DropGuard,
    Release,
    Renew,
    EndSession,
    Acquire,
    Guard,
    CleanUp,
    Tick,
    Pause,
    Pass,
    NextAlarm,
    NextExpiry,
}

impl Kind {
    fn is_written(self) -> bool {
        match self {
            Release => is_written(|desk| desk.release("door", "alice", 1)),
            Renew => is_written(|desk| desk.renew("door", "alice", 1, None)),
            EndSession => is_written(|desk| desk.end_session("alice")),
            CleanUp => is_written(Desk::clean_up),
            Tick => is_written(Desk::tick),
            Guard | DropGuard | NextAlarm => has_guards(),
            Acquire | Pause | Pass | NextExpiry => true,
        }
    }
}

/// A call, or the passing of time. Each kind ignores some of the fields.
#[derive(Clone, Copy)]
pub(super) struct Step {
    pub(super) kind: Kind,
    pub(super) lock: &'static str,
    pub(super) client: &'static str,
    /// The length of a lease or a pause, in milliseconds.
    pub(super) length: u64,
    /// Selects a recent grant. The newest has the age 0.
    pub(super) age: usize,
    /// Whether an acquisition takes its lock and client from that grant.
    pub(super) repeats_grant: bool,
    /// The part of a request that does not come from that grant.
    pub(super) wrong: Option<Wrong>,
}

#[derive(Clone, Copy)]
pub(super) enum Wrong {
    Lock,
    Client,
    TokenOfZero,
    TokenPlus(u64),
}

/// Returns the kinds of steps whose calls the submission has written.
pub(super) fn written_kinds() -> Vec<Kind> {
    let mut kinds = vec![
        DropGuard, Release, Renew, EndSession, Acquire, Guard, CleanUp, Tick, Pause, Pass,
        NextAlarm, NextExpiry,
    ];
    kinds.retain(|kind| kind.is_written());
    kinds
}

pub(super) fn draw_history(run: &Run, written: &[Kind]) -> (Settings, Vec<Step>) {
    let (locks, clients) = match run.seed() {
        ..FIRST_ODD_RUN => (["door", "gate"], ["alice", "bob", "carol"]),
        _ => (["door", ""], ["alice", "Alice", ""]),
    };
    // Each run leaves out some kinds of calls, but never `try_acquire`.
    let mut kinds = written.to_vec();
    kinds.retain(|_| run.chance(65));
    kinds.push(Acquire);

    let draw_step = |_| Step {
        kind: run.pick(&kinds),
        lock: run.pick(&locks),
        client: run.pick(&clients),
        length: run.pick(&[10, 10, 20, 60, 300_001]),
        age: run.pick(&[0, 0, 1, 2]),
        repeats_grant: run.chance(35),
        wrong: match run.number(1..=24) {
            1..=3 => Some(Wrong::Lock),
            4..=6 => Some(Wrong::Client),
            7 => Some(Wrong::TokenOfZero),
            8 => Some(Wrong::TokenPlus(1)),
            9 => Some(Wrong::TokenPlus(1 << 32)),
            _ => None,
        },
    };
    let renewal_margin = match run.has_defaults() {
        true => LockServiceConfig::default().renewal_margin,
        false => run.pick(&[0.2, 0.5, 0.8]),
    };
    (
        Settings { renewal_margin },
        (0..STEPS).map(draw_step).collect(),
    )
}
