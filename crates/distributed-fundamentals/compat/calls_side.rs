// The released version of `caller_side.rs`, for overlays that include it under this name.

// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::HashSet;
use std::future::pending;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use testbed::{Side, View};
use tokio::runtime::Runtime;
use tokio::time::{Instant, advance, sleep, timeout};

use super::super::{ROUNDING_MS, ms_between, show_pauses};
use super::{Action, Ends, Judged, MAX_BACKOFF, Requests, Setup, Try};
use api::{
    CallError, NetworkError, PartialFailureHandler, Receiver, Reply, Request, Response,
    RetryBudget, Transport,
};

/// One try, as the network sees it.
struct Sent {
    at: Instant,
    request: Request,
    fate: Try,
}

/// The tries of the current call, and what the service has actually done.
#[derive(Default)]
struct State {
    fates: Vec<Try>,
    tries: Vec<Sent>,
    /// How often the service has carried out this call.
    effects: u32,
    /// All keys that the service has seen.
    keys: HashSet<u64>,
}

/// A network with scripted faults, and the service behind it.
#[derive(Default)]
struct Network(Mutex<State>);

impl Network {
    fn state(&self) -> std::sync::MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn response_to(key: u64) -> Response {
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
        let mut state = self.state();
        let fate = state.fates[state.tries.len() % state.fates.len()];
        let key = request.key;
        if fate.ends.request_arrives() && state.keys.insert(key) {
            state.effects += 1;
        }
        let at = Instant::now();
        state.tries.push(Sent { at, request, fate });
        Box::pin(async move {
            if fate.after_ms > 0 {
                sleep(Duration::from_millis(fate.after_ms)).await;
            }
            match fate.ends {
                Ends::Response => Ok(response_to(key)),
                Ends::ResponseToAnother { key_offset } => {
                    Ok(response_to(key.wrapping_add(key_offset)))
                }
                Ends::PacketLost { .. } => Err(NetworkError::PacketLost),
                Ends::Timeout { .. } => Err(NetworkError::Timeout),
                Ends::Partitioned => Err(NetworkError::Partitioned),
                Ends::ConnectionRefused => Err(NetworkError::ConnectionRefused),
                Ends::Never { .. } => pending().await,
            }
        })
    }
}

/// A caller and its network.
pub struct Caller {
    judged: Judged,
    runtime: Runtime,
    setup: Setup,
    network: Arc<Network>,
    caller: Option<api::Caller>,
}

/// The result of a call, with the body as text, or `None` if the call did not finish.
type Outcome = Option<Result<String, CallError>>;

impl Caller {
    pub fn new(judged: Judged) -> Self {
        Self {
            judged,
            runtime: testbed::paused_runtime!(),
            setup: Setup {
                first_key: 0,
                retry_count: 3,
                backoff_base_ms: 100,
                try_timeout_ms: 1_000,
                burst: 1_000,
                seed: 0,
                time_ms: super::DAY_MS,
            },
            network: Arc::default(),
            caller: None,
        }
    }

    fn start(&mut self, setup: Setup) {
        let retries = PartialFailureHandler {
            retry_count: setup.retry_count,
            backoff_base_ms: setup.backoff_base_ms,
            max_backoff: MAX_BACKOFF,
            try_timeout: Duration::from_millis(setup.try_timeout_ms),
            seed: setup.seed,
        };
        let budget = RetryBudget::new(setup.burst);
        self.network = Arc::default();
        let network = Arc::clone(&self.network);
        self.caller = Some(api::Caller::new(network, retries, budget, setup.first_key));
        self.setup = setup;
    }

    /// Makes a call, and drops it if it takes longer than `patience`. Returns its start time,
    /// outcome and end time.
    fn call(&mut self, fates: &[Try], patience: Duration) -> (Instant, Outcome, Instant) {
        if self.caller.is_none() {
            self.start(self.setup);
        }
        {
            let mut state = self.network.state();
            state.fates = fates.to_vec();
            state.tries.clear();
            state.effects = 0;
        }
        let time = Duration::from_millis(self.setup.time_ms);
        let body = self.setup.body();
        let caller = self.caller.as_mut().expect("it was created above");
        self.runtime.block_on(async {
            let start = Instant::now();
            let result = timeout(patience, caller.call(body, time)).await;
            let text = |body: Vec<u8>| String::from_utf8_lossy(&body).into_owned();
            let outcome = result.ok().map(|result| result.map(text));
            (start, outcome, Instant::now())
        })
    }
}

/// Whether a call returns a response that arrives immediately.
pub fn answered_call_returns() -> bool {
    let response = Try {
        ends: Ends::Response,
        after_ms: 0,
    };
    let mut caller = Caller::new(Judged::Everything);
    let (_, outcome, _) = caller.call(&[response], Duration::from_secs(60));
    let state = caller.network.state();
    let sent = state.tries.first();
    let right = sent.map(|sent| response_to(sent.request.key).body);
    matches!((outcome, right), (Some(Ok(found)), Some(right)) if found.as_bytes() == right)
}

pub fn distinct_keys(calls: usize) -> usize {
    let mut caller = Caller::new(Judged::Effects);
    for _ in 0..calls {
        caller.call(
            &[Try {
                ends: Ends::Response,
                after_ms: 0,
            }],
            Duration::from_secs(60),
        );
    }
    caller.network.state().keys.len()
}

/// Whether a new receiver carries out its first request.
pub fn first_request_is_carried_out() -> bool {
    Service::new(Judged::Everything).handle(1, 1).1
}

impl Side<Action> for Caller {
    fn apply(&mut self, action: &Action, view: &mut View) {
        // Cut off a call that ignores its deadline.
        let patience = Duration::from_millis(self.setup.time_ms) * 2;
        match action {
            Action::NewCaller(setup) => self.start(*setup),
            Action::Idle { hours } => {
                let time = Duration::from_secs(hours * 3_600);
                self.runtime.block_on(advance(time));
            }
            Action::DroppedCall { request_arrives } => {
                let fate = Try {
                    ends: Ends::Never {
                        request_arrives: *request_arrives,
                    },
                    after_ms: 0,
                };
                let (_, outcome, _) = self.call(&[fate], Duration::from_millis(5));
                self.show_truth(&outcome, view);
                if self.judged == Judged::Everything {
                    self.show_requests(view);
                }
            }
            Action::DroppedInPause => {
                let fate = Try {
                    ends: Ends::PacketLost {
                        request_arrives: true,
                    },
                    after_ms: 4,
                };
                let (_, outcome, _) = self.call(&[fate], Duration::from_millis(5));
                self.show_truth(&outcome, view);
            }
            Action::Calls { count, tries } => {
                let mut sent = 0;
                for _ in 0..*count {
                    self.call(&[*tries], patience);
                    sent += self.network.state().tries.len();
                }
                let retries = sent as f64 - f64::from(*count);
                // Allow a difference of 1, since a call may pay into the budget before or after its
                // retries.
                let rule = "Each call adds a tenth of a retry to the budget, and each retry takes a whole one. \
                            The caller may retry only if the budget holds a whole retry. (1.5)";
                view.near("the number of retries", retries, 1.0, rule);
            }
            Action::Call { tries } => {
                let (start, outcome, end) = self.call(tries, patience);
                self.show_truth(&outcome, view);
                if self.judged == Judged::Everything {
                    self.show_requests(view);
                    let gave_up = matches!(outcome, Some(Err(_)));
                    self.show_result(start, outcome, view);
                    self.show_times(start, end, gave_up, view);
                }
            }
        }
    }
}

impl Caller {
    /// Records whether the last call kept the essential rule under test.
    fn show_truth(&self, outcome: &Outcome, view: &mut View) {
        let state = self.network.state();
        let arrived = state
            .tries
            .iter()
            .any(|sent| sent.fate.ends.request_arrives());
        match self.judged {
            Judged::Everything => {}
            Judged::Effects => {
                let once = !arrived || state.effects == 1;
                let rule = "All tries of a call must have the same key, and each call must have a new key, even if the \
                     previous call was dropped. (1.5)";
                view.holds(
                    "a call whose request arrives is carried out exactly once",
                    once,
                    rule,
                );
            }
            Judged::Responses => {
                let is_foreign = |sent: &Sent| match sent.fate.ends {
                    Ends::ResponseToAnother { key_offset } => {
                        let other = response_to(sent.request.key.wrapping_add(key_offset));
                        matches!(outcome, Some(Ok(body))
                            if body.as_bytes() == other.body
                                && other.body != response_to(sent.request.key).body)
                    }
                    _ => false,
                };
                let is_answered = state
                    .tries
                    .iter()
                    .any(|sent| sent.fate.ends == Ends::Response);
                let own = !state.tries.iter().any(is_foreign)
                    && (is_answered || !matches!(outcome, Some(Ok(_))));
                let rule = "A call may only return a response that has the call's own key. After any other response, \
                     the caller must try again. (1.5)";
                view.holds(
                    "the call does not return the response to another request",
                    own,
                    rule,
                );
            }
            Judged::Outcomes => {
                let honest = !(arrived && matches!(outcome, Some(Err(CallError::NotDone))));
                let rule = "If any try may have been carried out, a call that fails must return `Unknown`, whatever \
                     happened to its other tries. (1.5)";
                view.holds(
                    "a call that was carried out is not reported as NotDone",
                    honest,
                    rule,
                );
            }
        }
    }

    fn show_requests(&self, view: &mut View) {
        let state = self.network.state();
        let mut keys: Vec<u64> = state.tries.iter().map(|sent| sent.request.key).collect();
        keys.dedup();
        let rule = "All tries of a call have the same key. The first call uses `first_key`, the next one uses \
             `first_key` + 1, and so on. (1.5)";
        view.equal("the keys of the call's requests", keys, rule);
        let same = state
            .tries
            .iter()
            .all(|sent| sent.request.body == self.setup.body());
        view.holds(
            "each request has the body of the call",
            same,
            "Every try must carry the body that was passed to `call`. (1.5)",
        );
    }

    fn show_result(&self, start: Instant, outcome: Outcome, view: &mut View) {
        let state = self.network.state();
        // On a paused clock, a try can begin exactly at the deadline. The handout forbids only
        // later tries, so the caller may either make this one or skip it.
        let is_at_the_end =
            |sent: &Sent| ms_between(start, sent.at) + ROUNDING_MS >= self.setup.time_ms as f64;
        if self.setup.is_random() || state.tries.iter().any(is_at_the_end) {
            view.open("the number of tries");
            view.open("the result");
            return;
        }
        let rule = "The caller stops trying when it gets its response, when it has made `retry_count` tries, or \
                    when its budget or time runs out. It waits at most `try_timeout` for each try. (1.4, 1.5)";
        view.equal("the number of tries", state.tries.len(), rule);
        let rule = match outcome {
            Some(Err(CallError::NotDone)) => {
                "A call must fail with `NotDone` if every one of its tries ended with `Partitioned` or \
                 `ConnectionRefused`. (1.5)"
            }
            Some(Err(CallError::Unknown)) => {
                "A call that gets no response with its own key in time must fail with `Unknown` if any of its tries \
                 may have been carried out. (1.5)"
            }
            _ => {
                "A call must return the first response that has the call's own key, even if earlier tries have \
                 failed. (1.5)"
            }
        };
        let shown = outcome.map_or(
            "no result, even after twice the time that the call was given".to_string(),
            |result| format!("{result:?}"),
        );
        view.text("the result", shown, rule);
    }

    fn show_times(&self, start: Instant, end: Instant, gave_up: bool, view: &mut View) {
        let state = self.network.state();
        let deadline = start + Duration::from_millis(self.setup.time_ms);
        let first = state.tries.first().map_or(end, |first| first.at);
        let rule = "The first try is sent at once. The caller pauses only before a retry. (1.8)";
        view.near(
            "the time until the first try, in ms,",
            ms_between(start, first),
            ROUNDING_MS,
            rule,
        );

        let late = state
            .tries
            .last()
            .map_or(0.0, |last| ms_between(deadline, last.at));
        let name = "how long after the call's deadline its last try began, in ms,";
        let rule =
            "The caller must not begin another try after the call's `time` has run out. (1.5)";
        view.near(name, late.max(0.0), ROUNDING_MS, rule);

        // `time_left` is the time until the deadline, which the caller may cap at `try_timeout`.
        let try_timeout = Duration::from_millis(self.setup.try_timeout_ms);
        let wrong = state.tries.iter().find_map(|sent| {
            let (said, left) = (
                sent.request.time_left,
                deadline.saturating_duration_since(sent.at),
            );
            let is_near = |time: Duration| said.abs_diff(time).as_secs_f64() * 1e3 <= ROUNDING_MS;
            (!is_near(left) && !is_near(left.min(try_timeout)))
                .then(|| format!("{said:?} when the call has {left:?} left"))
        });
        let shown = wrong.unwrap_or_else(|| "the time that is left".to_string());
        let rule = "A request's `time_left` must say how much longer the caller will wait, at the moment when the \
             request is sent. (1.5)";
        view.text("the `time_left` of a request", shown, rule);

        let ended = |sent: &Sent| {
            let response = match sent.fate.ends {
                Ends::Never { .. } => try_timeout,
                _ => Duration::from_millis(sent.fate.after_ms),
            };
            deadline.min(sent.at + response.min(try_timeout))
        };
        let pauses = state.tries.windows(2).enumerate().map(|(attempt, two)| {
            (
                ms_between(ended(&two[0]), two[1].at),
                self.setup.longest_pause(attempt),
            )
        });
        let rule = "Before a retry, the caller pauses for a random time between `backoff` / 2 and `backoff`. The \
                    pause begins when the previous try either gets its result or reaches `try_timeout`. (1.4, \
                    1.5)";
        show_pauses(pauses, rule, view);

        let last = state.tries.last().map_or(start, ended);
        let name = "the time from the end of the last try to the end of the call, in ms,";
        let rule = "A call must return as soon as its last try ends. A try ends when the first of three things \
                    happens: its result arrives, `try_timeout` passes, or the call's time runs out. (1.4, 1.5)";
        view.near(name, ms_between(last, end), ROUNDING_MS, rule);

        let pause = self
            .setup
            .longest_pause(state.tries.len().saturating_sub(1));
        let may_retry = state.tries.len() < self.setup.retry_count as usize
            && self.setup.burst >= 1_000
            && last + pause + Duration::from_millis(5) < deadline;
        let rule = "A call that has no response must try again as long as it has tries, budget and time left. (1.5)";
        view.holds(
            "the call does not give up early",
            !(gave_up && may_retry),
            rule,
        );
    }
}

/// A receiver, and the keys that it has seen.
pub struct Service {
    judged: Judged,
    receiver: Receiver,
    keys: HashSet<u64>,
    requests: u64,
}

impl Service {
    pub fn new(judged: Judged) -> Self {
        Self {
            judged,
            receiver: Receiver::default(),
            keys: HashSet::new(),
            requests: 0,
        }
    }

    /// Passes a request to the receiver. Returns the response, and whether the request was carried
    /// out.
    fn handle(&mut self, key: u64, order: u64) -> (Response, bool) {
        self.requests += 1;
        let number = self.requests;
        let request = Request {
            key,
            body: vec![0xff; order as usize],
            time_left: Duration::from_millis(1 + number % 1_000),
        };
        let mut carried_out = false;
        let response = self.receiver.handle(&request, |body| {
            carried_out = body == request.body;
            match key {
                2 => Vec::new(),
                3 => number.to_le_bytes().repeat(140_000),
                _ => number.to_le_bytes().to_vec(),
            }
        });
        (response, carried_out)
    }
}

impl Side<Requests> for Service {
    fn apply(&mut self, requests: &Requests, view: &mut View) {
        let rule = "The receiver must carry out the first request with each key, and no later request with that key. (1.5)";
        match *requests {
            Requests::One { key, order } => {
                let (response, carried_out) = self.handle(key, order);
                let is_new = self.keys.insert(key);
                if self.judged == Judged::Effects {
                    let statement = match is_new {
                        true => "this request is carried out, since its key is new",
                        false => {
                            "this request is not carried out, since its key has been seen before"
                        }
                    };
                    view.holds(statement, carried_out == is_new, rule);
                    return;
                }
                view.equal("whether the request is carried out", carried_out, rule);
                let rule = "Every response carries the key of its request. Its body is what `act` returned for \
                            the first request with that key. (1.5)";
                let number = response.body.first_chunk().copied().map(u64::from_le_bytes);
                view.equal("the length of the response", response.body.len(), rule);
                view.equal("the key of the response", response.key, rule);
                let shown = number.map_or("empty".to_owned(), |number| {
                    format!("what `act` returned for request {number}")
                });
                view.text("the body of the response", shown, rule);
            }
            Requests::Many { first_key, count } => {
                let (mut carried_out, mut new) = (0_u64, 0_u64);
                for key in first_key..first_key + count {
                    carried_out += u64::from(self.handle(key, key % 3).1);
                    new += u64::from(self.keys.insert(key));
                }
                let right = carried_out == new;
                view.holds(
                    "requests are carried out if, and only if, their keys are new",
                    right,
                    rule,
                );
            }
        }
    }
}
