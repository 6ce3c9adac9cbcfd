//! Criterion "servers": a minority of wrong servers does not change the result.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use testbed::{Difference, in_setup};

use super::world::{Forgery, Reply, WRAPAROUND, World};
use super::{check, outside};
use crate::{NTPClient, NTPError};

/// The tolerance for a client's bounds, in seconds. Correct solutions differ slightly, because a
/// sample's age may count from either its request or its reply.
const GROWTH: f64 = 1e-3;

#[derive(Clone)]
enum Call {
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

testbed::sides!("servers_side.rs");

fn new_machine(servers: Vec<usize>) -> BoxedStrategy<Call> {
    let ahead = select(vec![0.0, 7.0, -7.0, WRAPAROUND - 100.3, -1.7e9]);
    (select(servers), ahead).prop_map(|(servers, ahead)| Call::NewMachine { servers, ahead })
}

fn pass() -> BoxedStrategy<Call> {
    select(vec![1.0, 3600.0, 100_000.0, 1_000_000.0, 5_000_000.0]).prop_map(Call::Pass)
}

fn sync(reply: impl Strategy<Value = Reply>) -> BoxedStrategy<Call> {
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
    // Some lists are shrunk to fractions of a millisecond around 0.5.
    (intervals, select(vec![1.0, 1.0, 1.0 / 4096.0])).prop_map(|(intervals, scale)| {
        let scaled = |offset: f64| 0.5 + (offset - 0.5) * scale;
        Call::Intersect(
            intervals
                .into_iter()
                .map(|(least, greatest)| (scaled(least), scaled(greatest)))
                .collect(),
        )
    })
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

#[test]
fn the_client_agrees_with_the_reference() {
    let reply = || {
        prop_oneof![
            4 => Just(Reply::Right),
            2 => Just(Reply::Missing),
            2 => slow(),
            // These errors are so large that widening never makes the servers' intervals overlap.
            2 => select(vec![1e4, -1e4]).prop_map(Reply::Wrong),
            2 => invalid(),
        ]
    };
    let machine = || new_machine(vec![1, 3, 2, 4, 5, 7, 0]);
    let call =
        move || prop_oneof![6 => sync(reply()), 3 => pass(), 1 => machine(), 1 => intersect()];
    let calls = move || calls(machine(), call());
    testbed::compare_sides!("servers", 250, calls, Machine::new(1, 0.0));
}

/// Compares only whether the true time is within the bounds.
fn compare_bounds(calls: &[Call]) -> Result<(), Difference> {
    let mut reference = reference_side::Machine::new(1, 0.0);
    testbed::lockstep_bounds(
        calls,
        &mut reference,
        &mut submission_side::Machine::new(1, 0.0),
    )
}

/// Returns a new client's bounds after one `sync`, in seconds relative to the true time.
fn first_bounds(replies: &[Reply]) -> Option<(f64, f64)> {
    let world = World::new(7.0);
    let names = (0..replies.len())
        .map(|server| server.to_string())
        .collect();
    let mut client = NTPClient::new(names, world.clone(), world.clone());
    world.now().replies = replies.to_vec();
    // Only the bounds count here.
    let _ = world.sync(client.sync());
    let (earliest, latest) = client.bounds()?;
    Some((world.error_of(earliest), world.error_of(latest)))
}

#[track_caller]
fn check_first_bounds(replies: &[Reply], situation: &str) {
    let errors = first_bounds(replies);
    let action = in_setup(format!("bounds() {situation}"));
    check(
        errors.is_some(),
        &action,
        &errors,
        "`Some`, because a majority of the servers agrees (1.4)",
    );
    check(
        errors.is_some_and(|errors| outside(errors, 0.0) == 0.0),
        &format!("bounds() minus the true time, in seconds, {situation}"),
        &errors,
        "a range that includes 0, because the true time must lie within the bounds (1.3, 1.4)",
    );
}

/// Checks that `has_passed` is false for a future time. Otherwise, commit wait would confirm a
/// write while other nodes can still hand out earlier timestamps.
fn check_that_the_future_has_not_passed() {
    let world = World::new(7.0);
    let mut client = NTPClient::new(vec!["0".to_owned()], world.clone(), world.clone());
    let check_after = |client: &NTPClient, situation: &str| {
        let has_passed = client.has_passed(world.in_seconds(GROWTH));
        check(
            !has_passed,
            &format!("has_passed() of the true time plus 1 ms, {situation}"),
            &has_passed,
            "false, because `has_passed(time)` is true only once the earliest possible time, `bounds().0`, is \
             later than `time` (1.3, 1.4)",
        );
    };
    check_after(&client, "before the first sync, with a clock 7 s ahead");
    world.now().replies = vec![Reply::Slow {
        there: 1.0,
        back: 0.0,
    }];
    let _ = world.sync(client.sync());
    check_after(&client, "after a request that was delayed by 1 s");
    world.now().drift_ppm = 14.0;
    world.pass(1e6);
    check_after(
        &client,
        "when the clock has then gained 14 ppm for 1,000,000 s",
    );
}

#[test]
fn the_bounds_hold_the_truth_and_grow_with_time() {
    check_first_bounds(
        &[Reply::Right],
        "after a reply from a server that has the true time",
    );
    // Very wide bounds contain the true time trivially. The clock is off by 7 s, so a client that
    // ignores the reply needs bounds at least that wide.
    let width = first_bounds(&[Reply::Right]).map_or(0.0, |(earliest, latest)| latest - earliest);
    check(
        width < 7.0,
        "the width of bounds() in seconds, after a quick reply from a server that has the true time",
        &width,
        "a fraction of a second. The bounds must come from the measurement, so they are about as wide as its delay. \
         (1.3, 1.4)",
    );
    check_that_the_future_has_not_passed();
    let reply = || prop_oneof![2 => Just(Reply::Right), 2 => slow(), 1 => Just(Reply::Missing), 1 => invalid()];
    let call = move || {
        let drift = select(vec![14.0, -14.0]).prop_map(Call::Drift);
        let silence = Just(Call::Sync {
            times: 1,
            replies: Vec::new(),
        });
        prop_oneof![3 => sync(reply()), 1 => silence, 3 => pass(), 2 => drift]
    };
    let calls = move || calls(new_machine(vec![1, 2, 3]), call());
    testbed::compare("bounds", 200, calls, compare_bounds);

    // However a `sync` fails, it must not reset the age of the last successful one.
    let failures = || {
        (
            prop_oneof![Just(Reply::Wrong(1e4)), Just(Reply::Missing), invalid()],
            select(vec![14.0, -14.0]),
        )
            .prop_map(|(reply, drift)| {
                let sync = |replies| Call::Sync { times: 1, replies };
                vec![
                    Call::NewMachine {
                        servers: 2,
                        ahead: 7.0,
                    },
                    sync(vec![Reply::Right]),
                    Call::Drift(drift),
                    Call::Pass(1e5),
                    sync(vec![Reply::Missing, reply]),
                    Call::Pass(1e5),
                ]
            })
    };
    testbed::compare("failed syncs", 40, failures, compare_bounds);
}

#[test]
fn a_client_finds_the_true_time_among_liars() {
    for (wrong, first) in [(1, 0), (150, 0), (150, 151)] {
        let mut replies = vec![Reply::Right; 2 * wrong + 1];
        replies[first..][..wrong].fill(Reply::Wrong(-30.0));
        let situation = format!("when {wrong} of {} servers are wrong", replies.len());
        check_first_bounds(&replies, &situation);
    }
    // Leave out drift and asymmetric delays, which another essential rule covers.
    let reply = || {
        prop_oneof![
            3 => Just(Reply::Right),
            1 => select(vec![0.25, 20.0]).prop_map(|delay| Reply::Slow { there: delay, back: delay }),
            2 => Just(Reply::Missing),
            2 => select(vec![10.0, -10.0, 0.125, -0.125]).prop_map(Reply::Wrong),
        ]
    };
    let call = move || prop_oneof![6 => sync(reply()), 1 => pass(), 3 => intersect()];
    let calls = move || calls(new_machine(vec![3, 4, 5, 7]), call());
    testbed::compare("majority", 220, calls, compare_bounds);
    let long_silence = || {
        let sync = |times, replies| Call::Sync { times, replies };
        Just(vec![
            Call::NewMachine {
                servers: 3,
                ahead: 0.0,
            },
            sync(1, vec![Reply::Right; 3]),
            sync(300, vec![Reply::Wrong(10.0)]),
        ])
        .boxed()
    };
    testbed::compare("silence", 1, long_silence, compare_bounds);
}

#[test]
fn a_slow_reply_counts_but_one_to_another_request_does_not() {
    let errors = first_bounds(&[Reply::Slow {
        there: 100.0,
        back: 0.0,
    }]);
    check(
        errors.is_some(),
        "bounds() after a reply that took 100 s",
        &errors,
        "`Some`, because a valid reply counts however slow it is (1.4)",
    );

    let world = World::new(7.0);
    let names = ["0", "1", "2"].map(str::to_owned).to_vec();
    let mut client = NTPClient::new(names, world.clone(), world.clone());
    world.now().replies = vec![Reply::Forged(Forgery::OneLess), Reply::Late, Reply::Right];
    let (synced, _) = world.sync(client.sync());
    check(
        matches!(synced, Ok(offset) if (offset + 7.0).abs() < 0.1),
        "sync of a clock that is 7 s ahead, with two replies whose `origin` is not the time in \
         the request, and a valid one",
        &synced,
        "about -7, the offset from the valid reply, because a reply with another `origin` does not count (1.4)",
    );
    world.now().replies.pop();
    let (synced, _) = world.sync(client.sync());
    check(
        synced == Err(NTPError::NoReply),
        "sync with a forged reply and a reply to the previous request",
        &synced,
        "`NoReply`, because no server has replied to this request (1.4)",
    );
}
