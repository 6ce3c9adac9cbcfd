//! Generates the scripts for a `Caller`.

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

use super::call_script::{AMPLE_BURST, Action, DAY_MS, Fate, Setup, Try};

fn setup() -> BoxedStrategy<Setup> {
    // Whether a call that runs out of time is charged for a retry is not graded, so short deadlines
    // come with a budget that is either empty or ample.
    let short_time_ms = select(vec![50, 250, 1_050, 2_550, 6_050]);
    // Each row draws `time_ms`, `burst` and `backoff_base_ms`.
    let limits = prop_oneof![
        3 => (Just(DAY_MS), select(vec![0, 1, 2, AMPLE_BURST]), select(vec![0, 100, 40_000])),
        2 => (short_time_ms.clone(), select(vec![0, AMPLE_BURST]), Just(0)),
        2 => (short_time_ms, select(vec![0, AMPLE_BURST]), select(vec![60, 100, 1_000])),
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
    let fate = prop_oneof![
        2 => Just(Fate::Response),
        2 => key_offset.prop_map(|key_offset| Fate::ResponseToAnother { key_offset }),
        2 => any::<bool>().prop_map(|request_arrives| Fate::PacketLost { request_arrives }),
        1 => any::<bool>().prop_map(|request_arrives| Fate::Timeout { request_arrives }),
        2 => any::<bool>().prop_map(|request_arrives| Fate::Never { request_arrives }),
        2 => Just(Fate::Partitioned),
        2 => Just(Fate::ConnectionRefused),
    ];
    // Deadlines and `try_timeout` are multiples of 50 ms, so these delays never tie with them.
    let after_ms = select(vec![0, 0, 1, 201, 901, 3_001]);
    (fate, after_ms).prop_map(|(fate, after_ms)| Try { fate, after_ms })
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

/// Generates a caller and up to eight calls, which is too few to earn a retry.
pub(super) fn calls() -> BoxedStrategy<Vec<Action>> {
    let call = prop_oneof![
        6 => vec(tries(), 1..5).prop_map(|tries| Action::Call { tries }),
        1 => any::<bool>().prop_map(|request_arrives| Action::DroppedCall { request_arrives }),
        1 => select(vec![1, 1_000]).prop_map(|hours| Action::Idle { hours }),
    ];
    with_caller(setup(), vec(call, 1..9))
}

/// Like `calls`, but some scripts also drop a call during a pause.
pub(super) fn calls_with_a_dropped_pause() -> BoxedStrategy<Vec<Action>> {
    (calls(), 1..16_usize).prop_map(|(mut calls, index)| {
        if index < calls.len() {
            calls.insert(index, Action::DroppedInPause);
        }
        calls
    })
}

/// Generates calls with `count` tries, of which only the first and last can reach the service.
pub(super) fn long_calls(count: usize) -> BoxedStrategy<Vec<Action>> {
    setup().prop_map(move |setup| {
        let setup = Setup {
            retry_count: count as u32,
            burst: AMPLE_BURST,
            backoff_base_ms: 100,
            time_ms: DAY_MS,
            ..setup
        };
        let call = |last| {
            let mut tries = vec![Try::immediate(Fate::ConnectionRefused); count];
            tries[0].fate = Fate::RESPONSE_LOST;
            tries[count - 1].fate = last;
            Action::Call { tries }
        };
        vec![
            Action::NewCaller(setup),
            call(Fate::Partitioned),
            call(Fate::Response),
        ]
    })
}

/// Generates batches of calls. The first drains the budget, and the others earn too few retries to
/// fill it again.
pub(super) fn batches() -> BoxedStrategy<Vec<Action>> {
    let setup = (setup(), select(vec![30, 40]), select(vec![2, 3, 10]));
    let setup = setup.prop_map(|(setup, burst, retry_count)| Setup {
        burst,
        retry_count,
        time_ms: DAY_MS,
        ..setup
    });

    let batch = |(count, fate)| Action::Calls {
        count,
        each_try: Try::immediate(fate),
    };
    let count = select(vec![1, 20, 60]);
    let fate = select(vec![
        Fate::Response,
        Fate::ConnectionRefused,
        Fate::RESPONSE_LOST,
    ]);
    let batches = vec((count, fate).prop_map(batch), 1..6).prop_map(move |mut batches| {
        batches.insert(0, batch((100, Fate::ConnectionRefused)));
        batches
    });
    with_caller(setup, batches)
}
