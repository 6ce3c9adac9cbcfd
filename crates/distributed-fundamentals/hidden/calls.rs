//! Criterion "calls": an unknown outcome is harmless as long as no request is carried out twice.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{MANY, compare, in_setup, lockstep_bounds};

use super::check;

#[derive(Clone)]
enum Action {
    /// Starts over with a new caller and a new service.
    NewCaller(Setup),
    /// Makes a call. Its tries get the results in `tries` in turn, cycling if there are too few.
    Call { tries: Vec<Try> },
    /// A call that is dropped after 5 ms, while its first try waits for a response.
    DroppedCall { request_arrives: bool },
    /// A call that is dropped just after its first try has failed.
    DroppedInPause,
    /// Many calls that all end in the same way.
    Calls { count: u32, tries: Try },
    /// Lets this many hours pass without a call.
    Idle { hours: u64 },
}

#[derive(Debug, Clone, Copy)]
struct Setup {
    first_key: u64,
    retry_count: u32,
    backoff_base_ms: u64,
    try_timeout_ms: u64,
    burst: u64,
    seed: u64,
    /// The time that each call may take.
    time_ms: u64,
}

/// What happens to one try.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Try {
    ends: Ends,
    after_ms: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Ends {
    Response,
    /// The try gets a response whose key is too large by `key_offset`, modulo 2^64.
    ResponseToAnother {
        key_offset: u64,
    },
    PacketLost {
        request_arrives: bool,
    },
    Timeout {
        request_arrives: bool,
    },
    Partitioned,
    ConnectionRefused,
    /// The try never gets a result.
    Never {
        request_arrives: bool,
    },
}

impl Ends {
    /// Whether the service receives the request, and carries it out if the key is new.
    fn request_arrives(self) -> bool {
        match self {
            Self::Response | Self::ResponseToAnother { .. } => true,
            Self::PacketLost { request_arrives }
            | Self::Timeout { request_arrives }
            | Self::Never { request_arrives } => request_arrives,
            Self::Partitioned | Self::ConnectionRefused => false,
        }
    }
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NewCaller(setup) => setup.describe(f),
            Self::Call { tries } if tries.len() > 9 => write!(
                f,
                "call(), whose first try gets {:?}, whose try {} gets {:?}, and whose other tries get {:?}",
                tries[0],
                tries.len(),
                tries[tries.len() - 1],
                tries[1]
            ),
            Self::Call { tries } => write!(
                f,
                "call(), whose tries get these results in turn: {tries:?}"
            ),
            Self::DroppedCall { request_arrives } => {
                let fate = if *request_arrives {
                    "arrives"
                } else {
                    "is lost"
                };
                write!(f, "call(), which is dropped after 5 ms; its request {fate}")
            }
            Self::Calls { count, tries } => {
                write!(f, "{count} x call(), whose tries all get {tries:?}")
            }
            Self::DroppedInPause => write!(
                f,
                "call(), which is dropped after 5 ms; its response is lost after 4 ms"
            ),
            Self::Idle { hours } => write!(f, "{hours} h pass"),
        }
    }
}

impl fmt::Debug for Try {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.ends {
            Ends::Response => write!(f, "their response")?,
            Ends::ResponseToAnother { key_offset } => write!(
                f,
                "a response whose key is off by {:+}",
                key_offset.cast_signed()
            )?,
            Ends::PacketLost { .. } => write!(f, "PacketLost")?,
            Ends::Timeout { .. } => write!(f, "Timeout")?,
            Ends::Partitioned => write!(f, "Partitioned")?,
            Ends::ConnectionRefused => write!(f, "ConnectionRefused")?,
            Ends::Never { .. } => write!(f, "no result at all")?,
        }
        if self.after_ms > 0 && !matches!(self.ends, Ends::Never { .. }) {
            write!(f, " after {} ms", self.after_ms)?;
        }
        match self.ends.request_arrives() {
            true => write!(f, " (the request arrives)"),
            false => Ok(()),
        }
    }
}

const MAX_BACKOFF: Duration = Duration::from_secs(60);
const DAY_MS: u64 = 86_400_000;

impl Setup {
    /// Describes the setup for a failure message, leaving out the settings that play no part.
    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "a new Caller with retry_count {}, try_timeout {} ms",
            self.retry_count, self.try_timeout_ms
        )?;
        for (name, value) in [
            ("first_key", self.first_key),
            ("backoff_base_ms", self.backoff_base_ms),
            ("seed", self.seed),
        ] {
            if value > 0 {
                write!(f, ", {name} {value}")?;
            }
        }
        write!(f, " and RetryBudget::new({})", self.burst)?;
        if self.time_ms != DAY_MS {
            write!(f, "; each call has {} ms", self.time_ms)?;
        }
        if self.seed > 0 {
            write!(f, "; each body has {} bytes", self.body().len())?;
        }
        Ok(())
    }

    fn body(&self) -> &'static [u8] {
        match self.seed {
            0 => b"one tea",
            1 => b"",
            _ => &[0xff; 70_000],
        }
    }

    /// The upper limit of the pause after try number `attempt`, counting from 0.
    fn longest_pause(&self, attempt: usize) -> Duration {
        let retries = super::reference::PartialFailureHandler {
            backoff_base_ms: self.backoff_base_ms,
            max_backoff: MAX_BACKOFF,
            ..Default::default()
        };
        retries.backoff(attempt as u32)
    }

    /// Whether the number of tries depends on the length of random pauses.
    fn is_random(&self) -> bool {
        self.time_ms < DAY_MS && self.backoff_base_ms > 0
    }
}

/// Which rules a comparison checks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Judged {
    Everything,
    /// Essential: each call is carried out once.
    Effects,
    /// Essential: no call returns the response to another one.
    Responses,
    /// Essential: what may have been carried out is not reported as "not done".
    Outcomes,
}

testbed::sides!("calls_side.rs");

fn setup() -> BoxedStrategy<Setup> {
    // Whether a call that runs out of time is charged for a retry is not graded, so short deadlines
    // come with a budget that is either empty or ample.
    let short = select(vec![50, 250, 1_050, 2_550, 6_050]);
    let limits = prop_oneof![
        3 => (Just(DAY_MS), select(vec![0, 1, 2, 1_000]), select(vec![0, 100, 40_000])),
        2 => (short.clone(), select(vec![0, 1_000]), Just(0)),
        2 => (short, select(vec![0, 1_000]), select(vec![60, 100, 1_000])),
    ];
    let first_key = select(vec![0, 7, u64::from(u32::MAX), 1 << 40, (1 << 63) - 1]);
    let retry_count = select(vec![0, 1, 2, 3, 4, 10]);
    let try_timeout_ms = select(vec![100, 1_000, 5_000, 4_300_000]);
    (limits, first_key, retry_count, try_timeout_ms, 0..3_u64).prop_map(
        |((time_ms, burst, backoff_base_ms), first_key, retry_count, try_timeout_ms, seed)| Setup {
            first_key,
            retry_count,
            backoff_base_ms,
            try_timeout_ms,
            burst,
            seed,
            time_ms,
        },
    )
}

fn tries() -> BoxedStrategy<Try> {
    // These offsets give the keys of earlier calls, the key of the next call, and keys with the
    // same low 32 bits.
    let key_offset = select(vec![
        u64::MAX,
        1,
        1 << 32,
        u64::MAX - 1,
        u64::MAX - 6,
        1 << 63,
    ]);
    let ends = prop_oneof![
        2 => Just(Ends::Response),
        2 => key_offset.prop_map(|key_offset| Ends::ResponseToAnother { key_offset }),
        2 => any::<bool>().prop_map(|request_arrives| Ends::PacketLost { request_arrives }),
        1 => any::<bool>().prop_map(|request_arrives| Ends::Timeout { request_arrives }),
        2 => any::<bool>().prop_map(|request_arrives| Ends::Never { request_arrives }),
        2 => Just(Ends::Partitioned),
        2 => Just(Ends::ConnectionRefused),
    ];
    // Deadlines and `try_timeout` are multiples of 50 ms, so these delays never tie with them.
    let after_ms = select(vec![0, 0, 1, 201, 901, 3_001]);
    (ends, after_ms).prop_map(|(ends, after_ms)| Try { ends, after_ms })
}

/// Generates a caller and up to eight calls, which is too few to earn a retry.
fn calls() -> BoxedStrategy<Vec<Action>> {
    let call = prop_oneof![
        6 => vec(tries(), 1..5).prop_map(|tries| Action::Call { tries }),
        1 => any::<bool>().prop_map(|request_arrives| Action::DroppedCall { request_arrives }),
        1 => select(vec![1, 1_000]).prop_map(|hours| Action::Idle { hours }),
    ];
    with_caller(setup(), vec(call, 1..9))
}

/// Enough tries for the backoff to reach its limit, but too few for the doubling to overflow.
const MANY_TRIES: usize = 20;

/// Generates calls with `count` tries, of which only the first and last can reach the service.
fn long_calls(count: usize) -> BoxedStrategy<Vec<Action>> {
    setup().prop_map(move |setup| {
        let setup = Setup {
            retry_count: count as u32,
            burst: 1_000,
            backoff_base_ms: 100,
            time_ms: DAY_MS,
            ..setup
        };
        let call = |last| {
            let mut tries = vec![
                Try {
                    ends: Ends::ConnectionRefused,
                    after_ms: 0
                };
                count
            ];
            (tries[0].ends, tries[count - 1].ends) = (
                Ends::PacketLost {
                    request_arrives: true,
                },
                last,
            );
            Action::Call { tries }
        };
        vec![
            Action::NewCaller(setup),
            call(Ends::Partitioned),
            call(Ends::Response),
        ]
    })
}

fn with_caller(
    setup: impl Strategy<Value = Setup>,
    calls: impl Strategy<Value = Vec<Action>>,
) -> BoxedStrategy<Vec<Action>> {
    (setup, calls).prop_map(|(setup, mut calls)| {
        calls.insert(0, Action::NewCaller(setup));
        calls
    })
}

/// Checks one essential rule. A caller that never returns would satisfy it trivially, so this first
/// checks that a simple call succeeds.
fn keeps_the_essential_rule(name: &str, judged: Judged) {
    let returned = submission_side::answered_call_returns();
    let right = returned == reference_side::answered_call_returns();
    let done = "whether a call whose response arrives at once returns it";
    check(
        right,
        &in_setup(done),
        &returned,
        "true, because a call must return the response that has its key (1.5)",
    );
    // The handout does not say what a call that is dropped during a pause costs the budget, so only
    // the tests of the essential rules include such a call.
    let calls = || {
        (calls(), 1..16_usize).prop_map(|(mut calls, index)| {
            if index < calls.len() {
                calls.insert(index, Action::DroppedInPause);
            }
            calls
        })
    };
    testbed::compare_bounds!(name, 150, calls, Caller::new(judged));
    // The backoff may overflow in a call with 300 tries, but another test grades that. Making the
    // shorter calls first keeps such a panic from failing this test too.
    let with_overflow = || {
        let short_then_long = (long_calls(MANY_TRIES), long_calls(300));
        short_then_long.prop_map(|(short, long)| [short, long].concat())
    };
    testbed::compare_bounds!(name, 1, with_overflow, Caller::new(judged));
}

#[test]
fn each_call_is_carried_out_once() {
    keeps_the_essential_rule("effects", Judged::Effects);
    let keys = submission_side::distinct_keys(MANY);
    check(
        keys == reference_side::distinct_keys(MANY),
        &format!("the number of different keys that {MANY} answered calls used"),
        &keys,
        "a new key for each call (1.5)",
    );
}

#[test]
fn no_call_returns_the_response_to_another_one() {
    keeps_the_essential_rule("responses", Judged::Responses);
}

#[test]
fn an_error_says_whether_it_may_have_happened() {
    keeps_the_essential_rule("outcomes", Judged::Outcomes);
}

#[test]
fn callers_agree_with_the_reference() {
    testbed::compare_sides!("callers", 250, calls, Caller::new(Judged::Everything));
    agree_on_long_calls(MANY_TRIES);
}

pub(super) fn agree_on_long_calls(tries: usize) {
    let calls = move || long_calls(tries);
    testbed::compare_sides!("long calls", 1, calls, Caller::new(Judged::Everything));
}

#[test]
fn a_broken_service_is_not_drowned() {
    let calls = || {
        let setup = (setup(), select(vec![30, 40]), select(vec![2, 3, 10]));
        let setup = setup.prop_map(|(setup, burst, retry_count)| Setup {
            burst,
            retry_count,
            time_ms: DAY_MS,
            ..setup
        });
        let tries = select(vec![
            Ends::Response,
            Ends::ConnectionRefused,
            Ends::PacketLost {
                request_arrives: true,
            },
        ]);
        // Drain the budget first. The later calls earn too few retries to fill it again.
        let first = Action::Calls {
            count: 100,
            tries: Try {
                ends: Ends::ConnectionRefused,
                after_ms: 0,
            },
        };
        let calls = (select(vec![1, 20, 60]), tries).prop_map(|(count, ends)| Action::Calls {
            count,
            tries: Try { ends, after_ms: 0 },
        });
        let calls = vec(calls, 1..6).prop_map(move |calls| [vec![first.clone()], calls].concat());
        with_caller(setup, calls)
    };
    testbed::compare_sides!(
        "budgets of callers",
        40,
        calls,
        Caller::new(Judged::Everything)
    );
}

/// Requests to a [`Receiver`](crate::Receiver).
#[derive(Clone)]
enum Requests {
    One {
        key: u64,
        order: u64,
    },
    /// One request for each of `count` consecutive keys.
    Many {
        first_key: u64,
        count: u64,
    },
}

impl fmt::Debug for Requests {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::One { key, order } => write!(f, "handle() of key {key} with body {order}"),
            Self::Many { first_key, count } => write!(
                f,
                "handle() of each key from {first_key} to {}",
                first_key + count - 1
            ),
        }
    }
}

/// Generates requests for many keys. Some keys are repeated, possibly with a different body.
fn requests() -> BoxedStrategy<Vec<Requests>> {
    let far = vec![0, 1, 2, 3, 1 << 32, (1 << 32) + 1, 1 << 62, (1 << 62) + 1];
    let one = (select(far), 0..3_u64).prop_map(|(key, order)| Requests::One { key, order });
    let count = prop_oneof![4 => 1..100_u64, 1 => Just(1_100)];
    let many = (select(vec![0, 10, 1 << 32]), count)
        .prop_map(|(first_key, count)| Requests::Many { first_key, count });
    vec(prop_oneof![6 => one, 1 => many], 1..24)
}

#[test]
fn a_question_is_known_after_others_too() {
    let right = reference_side::first_request_is_carried_out();
    let carried_out = submission_side::first_request_is_carried_out();
    let done = "whether a new receiver carries out its first request";
    check(
        carried_out == right,
        &in_setup(done),
        &carried_out,
        "true, because the receiver must carry out a request whose key is new (1.5)",
    );
    let agree = |requests: &[Requests]| {
        lockstep_bounds(
            requests,
            &mut reference_side::Service::new(Judged::Effects),
            &mut submission_side::Service::new(Judged::Effects),
        )
    };
    compare("receivers' effects", 40, requests, agree);
    // Repeat each request after enough others to evict it from a small cache.
    let long = || {
        let first = Requests::One { key: 1, order: 1 };
        let others = Requests::Many {
            first_key: 10,
            count: 17_000,
        };
        let reworded = Requests::One { key: 1, order: 2 };
        Just(vec![first.clone(), others.clone(), first, reworded, others]).boxed()
    };
    compare("receivers' memory", 1, long, agree);
}

#[test]
fn receivers_agree_with_the_reference() {
    testbed::compare_sides!("receivers", 60, requests, Service::new(Judged::Everything));
}

pub(super) fn agree_on_the_last_keys() {
    let keys = [u64::MAX, u64::MAX - 1, 0, u64::MAX];
    let requests = move || Just(keys.map(|key| Requests::One { key, order: 1 }).to_vec()).boxed();
    testbed::compare_sides!("last keys", 1, requests, Service::new(Judged::Everything));
}
