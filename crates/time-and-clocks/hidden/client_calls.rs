//! Random calls on an `NTPClient`, with the replies that its servers give.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};

use super::world::{Forgery, Reply, WRAPAROUND};

/// A drift just below the 15 ppm that a client must allow for.
pub(super) const DRIFT_PPM: f64 = 14.0;
/// An error so large that widening never makes a wrong server's interval overlap a correct one's.
const HUGE_ERROR: f64 = 1e4;
/// The true offset in calls of `intersect`. No interval ends here, so it does not matter how the
/// submission treats intervals that only touch.
pub(super) const TRUE_OFFSET: f64 = 0.5;

#[derive(Clone)]
pub(super) enum Call {
    /// Starts over with a new client, on a machine whose clock is `ahead` seconds fast.
    NewMachine {
        servers: usize,
        ahead: f64,
    },
    /// Lets this many seconds pass.
    Pass(f64),
    /// Makes the machine's clocks run fast by this many ppm from now on.
    Drift(f64),
    /// Calls `sync` repeatedly. Servers without an entry in `replies` do not reply.
    Sync {
        times: usize,
        replies: Vec<Reply>,
    },
    Intersect(Vec<(f64, f64)>),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NewMachine { servers, ahead } => write!(
                f,
                "a new client of {servers} servers, whose clock is {ahead} s ahead"
            ),
            Self::Pass(seconds) => write!(f, "{seconds} s pass"),
            Self::Drift(ppm) => write!(f, "the client's clock now drifts by {ppm} ppm"),
            Self::Sync { times, replies } if replies.is_empty() => {
                write!(f, "{times} x sync(), without any reply")
            }
            Self::Sync { times, replies } => {
                let replies: Vec<String> =
                    replies.iter().map(|reply| format!("{reply:?}")).collect();
                write!(
                    f,
                    "{times} x sync(), with these replies from servers 0, 1 and so on: {}",
                    replies.join(" | ")
                )
            }
            Self::Intersect(intervals) => write!(f, "intersect({intervals:?})"),
        }
    }
}

/// Calls with every kind of reply, on machines whose clocks do not drift.
pub(super) fn with_all_replies() -> BoxedStrategy<Vec<Call>> {
    let machine = || new_machine(vec![1, 3, 2, 4, 5, 7, 0]);
    let reply = prop_oneof![
        4 => Just(Reply::Right),
        2 => Just(Reply::Missing),
        2 => slow(),
        2 => select(vec![HUGE_ERROR, -HUGE_ERROR]).prop_map(Reply::Wrong),
        2 => invalid(),
    ];
    let call = prop_oneof![6 => sync(reply), 3 => pass(), 1 => machine()];
    calls(machine(), call)
}

/// Calls of `intersect`, which need no client.
pub(super) fn intersections() -> BoxedStrategy<Vec<Call>> {
    vec(intersect(), 1..4)
}

/// Calls on a machine whose clock drifts. No server is wrong.
pub(super) fn with_drift() -> BoxedStrategy<Vec<Call>> {
    let reply = prop_oneof![
        2 => Just(Reply::Right),
        2 => slow(),
        1 => Just(Reply::Missing),
        1 => invalid(),
    ];
    let silence = Just(sync_once(Vec::new()));
    let call = prop_oneof![3 => sync(reply), 1 => silence, 3 => pass(), 2 => drift()];
    calls(new_machine(vec![1, 2, 3]), call)
}

/// A successful `sync`, and much later a failing one, which must not reset the age of the bounds.
pub(super) fn with_a_failed_sync() -> BoxedStrategy<Vec<Call>> {
    let reply = prop_oneof![
        Just(Reply::Wrong(HUGE_ERROR)),
        Just(Reply::Missing),
        invalid()
    ];
    (reply, drift()).prop_map(|(reply, drift)| {
        vec![
            Call::NewMachine {
                servers: 2,
                ahead: 7.0,
            },
            sync_once(vec![Reply::Right]),
            drift,
            Call::Pass(1e5),
            sync_once(vec![Reply::Missing, reply]),
            Call::Pass(1e5),
        ]
    })
}

/// Calls in which some servers are wrong. They leave out drift and asymmetric delays, which another
/// essential rule covers.
pub(super) fn with_wrong_servers() -> BoxedStrategy<Vec<Call>> {
    let reply = prop_oneof![
        3 => Just(Reply::Right),
        1 => select(vec![0.25, 20.0]).prop_map(|delay| Reply::Slow { there: delay, back: delay }),
        2 => Just(Reply::Missing),
        2 => select(vec![10.0, -10.0, 0.125, -0.125]).prop_map(Reply::Wrong),
    ];
    let call = prop_oneof![6 => sync(reply), 1 => pass(), 3 => intersect()];
    calls(new_machine(vec![3, 4, 5, 7]), call)
}

/// Three servers reply once. Then two fall silent, and the third keeps sending a wrong time.
pub(super) fn with_a_silent_majority() -> BoxedStrategy<Vec<Call>> {
    Just(vec![
        Call::NewMachine {
            servers: 3,
            ahead: 0.0,
        },
        sync_once(vec![Reply::Right; 3]),
        Call::Sync {
            times: 300,
            replies: vec![Reply::Wrong(10.0)],
        },
    ])
    .boxed()
}

/// Generates a sequence that creates a machine and then makes calls on it.
fn calls(
    machine: impl Strategy<Value = Call>,
    call: impl Strategy<Value = Call>,
) -> BoxedStrategy<Vec<Call>> {
    (machine, vec(call, 1..12)).prop_map(|(machine, mut calls)| {
        calls.insert(0, machine);
        calls
    })
}

fn new_machine(servers: Vec<usize>) -> BoxedStrategy<Call> {
    let ahead = select(vec![0.0, 7.0, -7.0, WRAPAROUND - 100.3, -1.7e9]);
    (select(servers), ahead).prop_map(|(servers, ahead)| Call::NewMachine { servers, ahead })
}

fn pass() -> BoxedStrategy<Call> {
    select(vec![1.0, 3600.0, 100_000.0, 1_000_000.0, 5_000_000.0]).prop_map(Call::Pass)
}

fn drift() -> BoxedStrategy<Call> {
    select(vec![DRIFT_PPM, -DRIFT_PPM]).prop_map(Call::Drift)
}

fn sync_once(replies: Vec<Reply>) -> Call {
    Call::Sync { times: 1, replies }
}

fn sync(reply: impl Strategy<Value = Reply>) -> BoxedStrategy<Call> {
    // Eight rounds replace all of a server's samples.
    let times = select(vec![1, 1, 1, 1, 1, 2, 8, 9]);
    (times, vec(reply, 0..7)).prop_map(|(times, replies)| Call::Sync { times, replies })
}

fn slow() -> BoxedStrategy<Reply> {
    let delay = || select(vec![0.0, 0.25, 1.0]);
    (delay(), delay()).prop_map(|(there, back)| Reply::Slow { there, back })
}

fn invalid() -> BoxedStrategy<Reply> {
    let forgery = select(vec![
        Forgery::OneLess,
        Forgery::OneMore,
        Forgery::ASecondLater,
        Forgery::Zero,
    ]);
    prop_oneof![2 => forgery.prop_map(Reply::Forged), 1 => Just(Reply::Late)]
}

fn intersect() -> BoxedStrategy<Call> {
    let interval = || {
        let interval = (-6..4_i8, 0..6_i8);
        interval.prop_map(|(least, width)| (f64::from(least), f64::from(least + width)))
    };
    let intervals = prop_oneof![9 => vec(interval(), 0..8), 1 => vec(interval(), 60..130)];

    // Some lists are scaled down to fractions of a millisecond around the true offset.
    (intervals, select(vec![1.0, 1.0, 1.0 / 4096.0])).prop_map(|(intervals, scale)| {
        let scaled = |offset: f64| TRUE_OFFSET + (offset - TRUE_OFFSET) * scale;
        Call::Intersect(
            intervals
                .into_iter()
                .map(|(least, greatest)| (scaled(least), scaled(greatest)))
                .collect(),
        )
    })
}
