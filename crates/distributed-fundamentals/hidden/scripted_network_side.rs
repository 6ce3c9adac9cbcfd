// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::HashSet;
use std::future::pending;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{lock, ms};
use tokio::runtime::Runtime;
use tokio::time::{Instant, advance, sleep, timeout};

use super::super::call_script::{AMPLE_BURST, DAY_MS, Fate, MAX_BACKOFF, Setup, Try};
use api::{
    CallError, Caller, NetworkError, PartialFailureHandler, Reply, Request, Response, RetryBudget,
    Transport,
};

/// One try, as the network sees it.
pub struct Sent {
    pub at: Instant,
    pub request: Request,
    pub planned: Try,
}

/// Everything that happened during one call.
pub struct CallRecord {
    pub start: Instant,
    pub end: Instant,
    /// The result, with the body as text, or `None` if the call was dropped.
    pub outcome: Option<Result<String, CallError>>,
    pub tries: Vec<Sent>,
    /// How often the service carried out the call.
    pub effects: u32,
}

/// The tries of the current call, and what the service has actually done.
#[derive(Default)]
struct State {
    script: Vec<Try>,
    tries: Vec<Sent>,
    /// How often the service has carried out this call.
    effects: u32,
    /// All keys that the service has seen.
    keys: HashSet<u64>,
}

/// A network with scripted faults, and the service behind it.
#[derive(Default)]
struct Network(Mutex<State>);

/// The service's response to a key. Every fifth body is empty, which a caller must not mistake for
/// a missing response.
pub fn response_to(key: u64) -> Response {
    Response {
        key,
        body: if key % 5 == 3 {
            Vec::new()
        } else {
            format!("response {key}").into_bytes()
        },
    }
}

impl Transport for Network {
    fn send(&self, request: Request) -> Reply {
        let mut state = lock(&self.0);
        let planned = state.script[state.tries.len() % state.script.len()];
        let key = request.key;
        if planned.fate.request_arrives() {
            let is_new = state.keys.insert(key);
            state.effects += u32::from(is_new);
        }
        let at = Instant::now();
        state.tries.push(Sent {
            at,
            request,
            planned,
        });

        Box::pin(async move {
            if planned.after_ms > 0 {
                sleep(ms(planned.after_ms)).await;
            }
            match planned.fate {
                Fate::Response => Ok(response_to(key)),
                Fate::ResponseToAnother { key_offset } => {
                    Ok(response_to(key.wrapping_add(key_offset)))
                }
                Fate::PacketLost { .. } => Err(NetworkError::PacketLost),
                Fate::Timeout { .. } => Err(NetworkError::Timeout),
                Fate::Partitioned => Err(NetworkError::Partitioned),
                Fate::ConnectionRefused => Err(NetworkError::ConnectionRefused),
                Fate::Never { .. } => pending().await,
            }
        })
    }
}

/// A caller and its network, on a simulated clock.
pub struct Client {
    pub setup: Setup,
    runtime: Runtime,
    network: Arc<Network>,
    /// Created by the script's first action, so that a panic is reported with that action.
    caller: Option<Caller>,
}

impl Client {
    pub fn new() -> Self {
        Self {
            runtime: testbed::paused_runtime!(),
            setup: Setup {
                first_key: 0,
                retry_count: 3,
                backoff_base_ms: 100,
                try_timeout_ms: 1_000,
                burst: AMPLE_BURST,
                seed: 0,
                time_ms: DAY_MS,
            },
            network: Arc::default(),
            caller: None,
        }
    }

    /// Starts over with a new caller and a new service.
    pub fn start(&mut self, setup: Setup) {
        let retries = PartialFailureHandler {
            retry_count: setup.retry_count,
            backoff_base_ms: setup.backoff_base_ms,
            max_backoff: MAX_BACKOFF,
            try_timeout: ms(setup.try_timeout_ms),
            seed: setup.seed,
        };
        let budget = RetryBudget::new(setup.burst);
        self.network = Arc::default();
        let network = Arc::clone(&self.network);
        self.caller = Some(Caller::new(network, retries, budget, setup.first_key));
        self.setup = setup;
    }

    /// Makes a call, and drops it if it takes longer than `limit`.
    pub fn call(&mut self, script: &[Try], limit: Duration) -> CallRecord {
        if self.caller.is_none() {
            self.start(self.setup);
        }
        {
            let mut state = lock(&self.network.0);
            state.script = script.to_vec();
            state.tries.clear();
            state.effects = 0;
        }

        let time = ms(self.setup.time_ms);
        let body = self.setup.body();
        let caller = self.caller.as_mut().expect("it was created above");
        self.runtime.block_on(async {
            let start = Instant::now();
            let result = timeout(limit, caller.call(body, time)).await;
            let text = |body: Vec<u8>| String::from_utf8_lossy(&body).into_owned();
            let mut state = lock(&self.network.0);
            CallRecord {
                start,
                end: Instant::now(),
                outcome: result.ok().map(|result| result.map(text)),
                tries: std::mem::take(&mut state.tries),
                effects: state.effects,
            }
        })
    }

    pub fn wait(&self, time: Duration) {
        self.runtime.block_on(advance(time));
    }

    /// The number of different keys that have reached the service.
    pub fn key_count(&self) -> usize {
        lock(&self.network.0).keys.len()
    }
}
