// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::time::Duration;

use testbed::{Side, View, ms};
use tokio::time::Instant;

use super::super::call_script::{AMPLE_BURST, Action, Fate, Setup, Try};
use super::super::{ROUNDING_MS, ms_between, show_pauses};
use super::Focus;
use api::CallError;
use scripted_network::{CallRecord, Client, Sent, response_to};

const DROP_AFTER_MS: u64 = 5;
const MINUTE: Duration = Duration::from_secs(60);
/// Far longer than the day that a call is given.
const MONTH: Duration = Duration::from_secs(30 * 24 * 60 * 60);

/// Whether a call returns a response that arrives immediately.
pub fn answered_call_returns() -> bool {
    let call = Client::new().call(&[Try::immediate(Fate::Response)], MINUTE);
    match (call.outcome, call.tries.first()) {
        (Some(Ok(body)), Some(sent)) => body.as_bytes() == response_to(sent.request.key).body,
        _ => false,
    }
}

/// Whether any of many calls returns its response after the first try has lost it. One is enough,
/// so that a mistake in the budget does not count as never retrying. A call that spends its time
/// waiting for the first try is accepted too, because its mistake is one of timing.
pub fn lost_response_is_asked_for_again(first: Try) -> bool {
    let mut client = Client::new();
    let tries = [first, Try::immediate(Fate::Response)];
    let half_of_its_time = ms(client.setup.time_ms) / 2;
    (0..100).any(|_| {
        let call = client.call(&tries, MONTH);
        let has_waited =
            matches!(first.fate, Fate::Never { .. }) && call.end - call.start >= half_of_its_time;
        matches!(call.outcome, Some(Ok(_))) || has_waited
    })
}

/// Whether a call returns, however late, if none of its tries ever gets a result.
pub fn unanswered_call_returns() -> bool {
    let silence = Try::immediate(Fate::Never {
        request_arrives: false,
    });
    Client::new().call(&[silence], MONTH).outcome.is_some()
}

/// The number of different keys that this many answered calls use.
pub fn distinct_keys(calls: usize) -> usize {
    let mut client = Client::new();
    for _ in 0..calls {
        client.call(&[Try::immediate(Fate::Response)], MINUTE);
    }
    client.key_count()
}

/// Runs a script, and reports what each call did.
pub struct Caller {
    focus: Focus,
    client: Client,
}

impl Side<Action> for Caller {
    fn apply(&mut self, action: &Action, view: &mut View) {
        let setup = self.client.setup;
        // Cut off a call that ignores its deadline.
        let limit = ms(setup.time_ms) * 2;
        match *action {
            Action::NewCaller(setup) => self.client.start(setup),
            Action::Idle { hours } => self.client.wait(Duration::from_secs(hours * 3_600)),
            Action::DroppedCall { request_arrives } => {
                let unanswered = Try::immediate(Fate::Never { request_arrives });
                let call = self.client.call(&[unanswered], ms(DROP_AFTER_MS));
                self.show_call(&call, view);
            }
            Action::DroppedInPause => {
                let lost = Try {
                    fate: Fate::RESPONSE_LOST,
                    after_ms: DROP_AFTER_MS - 1,
                };
                let call = self.client.call(&[lost], ms(DROP_AFTER_MS));
                self.show_call(&call, view);
            }
            Action::Calls { count, each_try } => {
                let mut sent = 0;
                for _ in 0..count {
                    let call = self.client.call(&[each_try], limit);
                    sent += call.tries.len();
                }
                let retries = sent as f64 - f64::from(count);
                // Allow a difference of 1, since a call may pay into the budget before or after its
                // retries.
                let rule = "Each call adds a tenth of a retry to the budget, and each retry takes \
                            a whole one. The caller may retry only if the budget holds a whole \
                            retry. (1.5)";
                view.near("the number of retries", retries, 1.0, rule);
            }
            Action::Call { ref tries } => {
                let call = self.client.call(tries, limit);
                self.show_call(&call, view);
                if self.focus == Focus::Everything {
                    show_result(&call, &setup, view);
                    show_start_times(&call, &setup, view);
                    show_time_left(&call, &setup, view);
                    show_backoff(&call, &setup, view);
                    show_end(&call, &setup, view);
                }
            }
        }
    }
}

/// Runs the calls of a script, and reports only the pauses between their tries.
pub struct Pauses(Caller);

impl Pauses {
    pub fn new() -> Self {
        Self(Caller::new(Focus::Everything))
    }
}

impl Side<Action> for Pauses {
    fn apply(&mut self, action: &Action, view: &mut View) {
        let Action::Call { tries } = action else {
            return self.0.apply(action, view);
        };
        let setup = self.0.client.setup;
        let call = self.0.client.call(tries, ms(setup.time_ms) * 2);
        show_backoff(&call, &setup, view);
    }
}

impl Caller {
    pub fn new(focus: Focus) -> Self {
        Self {
            focus,
            client: Client::new(),
        }
    }

    /// Reports on the rules that apply even to a call that is dropped.
    fn show_call(&self, call: &CallRecord, view: &mut View) {
        let arrived = call
            .tries
            .iter()
            .any(|sent| sent.planned.fate.request_arrives());
        match self.focus {
            Focus::Everything => show_requests(call, &self.client.setup, view),
            Focus::Effects => view.holds(
                "a call whose request arrives is carried out exactly once",
                !arrived || call.effects == 1,
                "All tries of a call must have the same key, and each call must have a new key, \
                 even if the previous call was dropped. (1.5)",
            ),
            Focus::Responses => view.holds(
                "the call does not return the response to another request",
                !returned_foreign_response(call),
                "A call may only return a response that has the call's own key. After any other \
                 response, the caller must try again. (1.5)",
            ),
            Focus::Outcomes => view.holds(
                "a call that was carried out is not reported as NotDone",
                !(arrived && matches!(call.outcome, Some(Err(CallError::NotDone)))),
                "If any try may have been carried out, a call that fails must return `Unknown`, \
                 whatever happened to its other tries. (1.5)",
            ),
        }
    }
}

/// Whether the call returned another call's response, or succeeded without getting its own.
fn returned_foreign_response(call: &CallRecord) -> bool {
    let Some(Ok(body)) = &call.outcome else {
        return false;
    };
    let supplied_foreign_body = |sent: &Sent| {
        let Fate::ResponseToAnother { key_offset } = sent.planned.fate else {
            return false;
        };
        let own = response_to(sent.request.key);
        let other = response_to(sent.request.key.wrapping_add(key_offset));
        body.as_bytes() == other.body && other.body != own.body
    };
    let was_answered = call
        .tries
        .iter()
        .any(|sent| sent.planned.fate == Fate::Response);
    !was_answered || call.tries.iter().any(supplied_foreign_body)
}

fn show_requests(call: &CallRecord, setup: &Setup, view: &mut View) {
    let mut keys: Vec<u64> = call.tries.iter().map(|sent| sent.request.key).collect();
    keys.dedup();
    let rule = "All tries of a call have the same key. The first call uses `first_key`, the next \
                one uses `first_key` + 1, and so on. (1.5)";
    view.equal("the keys of the call's requests", keys, rule);

    view.holds(
        "each request has the body of the call",
        call.tries
            .iter()
            .all(|sent| sent.request.body == setup.body()),
        "Every try must carry the body that was passed to `call`. (1.5)",
    );
}

fn show_result(call: &CallRecord, setup: &Setup, view: &mut View) {
    // On a paused clock, a try can begin exactly at the deadline. The handout forbids only
    // later tries, so the caller may either make this one or skip it.
    let is_at_deadline =
        |sent: &Sent| ms_between(call.start, sent.at) + ROUNDING_MS >= setup.time_ms as f64;
    if setup.depends_on_jitter() || call.tries.iter().any(is_at_deadline) {
        view.open("the number of tries");
        view.open("the result");
        return;
    }

    let rule = "The caller stops trying when it gets its response, when it has made `retry_count` \
                tries, or when its budget or time runs out. It waits at most `try_timeout` for \
                each try. (1.4, 1.5)";
    view.equal("the number of tries", call.tries.len(), rule);

    let rule = match call.outcome {
        Some(Err(CallError::NotDone)) => {
            "A call must fail with `NotDone` if every one of its tries ended with `Partitioned` or \
             `ConnectionRefused`. (1.5)"
        }
        Some(Err(CallError::Unknown)) => {
            "A call that gets no response with its own key in time must fail with `Unknown` if any \
             of its tries may have been carried out. (1.5)"
        }
        _ => {
            "A call must return the first response that has the call's own key, even if earlier \
             tries have failed. (1.5)"
        }
    };
    let shown = match &call.outcome {
        Some(result) => format!("{result:?}"),
        None => "no result, even after twice the time that the call was given".to_string(),
    };
    view.text("the result", shown, rule);
}

fn deadline(call: &CallRecord, setup: &Setup) -> Instant {
    call.start + ms(setup.time_ms)
}

/// When the caller should stop waiting for a try.
fn end_of_try(sent: &Sent, call: &CallRecord, setup: &Setup) -> Instant {
    let wait_ms = match sent.planned.fate {
        Fate::Never { .. } => setup.try_timeout_ms,
        _ => setup.try_timeout_ms.min(sent.planned.after_ms),
    };
    deadline(call, setup).min(sent.at + ms(wait_ms))
}

fn show_start_times(call: &CallRecord, setup: &Setup, view: &mut View) {
    let first = call.tries.first().map_or(call.end, |first| first.at);
    let rule = "The first try is sent at once. The caller pauses only before a retry. (1.8)";
    view.near(
        "the time until the first try, in ms,",
        ms_between(call.start, first),
        ROUNDING_MS,
        rule,
    );

    let late = call
        .tries
        .last()
        .map_or(0.0, |last| ms_between(deadline(call, setup), last.at));
    let name = "how long after the call's deadline its last try began, in ms,";
    let rule = "The caller must not begin another try after the call's `time` has run out. (1.5)";
    view.near(name, late.max(0.0), ROUNDING_MS, rule);
}

/// `time_left` is the time until the deadline, which the caller may cap at `try_timeout`.
fn show_time_left(call: &CallRecord, setup: &Setup, view: &mut View) {
    let wrong = call.tries.iter().find_map(|sent| {
        let actual = sent.request.time_left;
        let left = deadline(call, setup).saturating_duration_since(sent.at);
        let is_near = |time: Duration| actual.abs_diff(time).as_secs_f64() * 1e3 <= ROUNDING_MS;
        if is_near(left) || is_near(left.min(ms(setup.try_timeout_ms))) {
            return None;
        }
        Some(format!("{actual:?} when the call has {left:?} left"))
    });
    let shown = wrong.unwrap_or_else(|| "the time that is left".to_string());
    let rule = "A request's `time_left` must say how much longer the caller will wait, at the \
                moment when the request is sent. (1.5)";
    view.text("the `time_left` of a request", shown, rule);
}

fn show_backoff(call: &CallRecord, setup: &Setup, view: &mut View) {
    let pauses = call.tries.windows(2).enumerate().map(|(attempt, pair)| {
        let pause_ms = ms_between(end_of_try(&pair[0], call, setup), pair[1].at);
        (pause_ms, setup.longest_pause(attempt))
    });
    let rule = "Before a retry, the caller pauses for a random time between `backoff` / 2 and \
                `backoff`. The pause begins when the previous try either gets its result or \
                reaches `try_timeout`. (1.4, 1.5)";
    show_pauses(pauses, rule, view);
}

fn show_end(call: &CallRecord, setup: &Setup, view: &mut View) {
    let last = call
        .tries
        .last()
        .map_or(call.start, |sent| end_of_try(sent, call, setup));
    let name = "the time from the end of the last try to the end of the call, in ms,";
    let rule = "A call must return as soon as its last try ends. A try ends when the first of \
                three things happens: its result arrives, `try_timeout` passes, or the call's time \
                runs out. (1.4, 1.5)";
    view.near(name, ms_between(last, call.end), ROUNDING_MS, rule);

    // Demand a retry only if even the longest pause would end clearly before the deadline.
    let pause = setup.longest_pause(call.tries.len().saturating_sub(1));
    let may_retry = call.tries.len() < setup.retry_count as usize
        && setup.burst >= AMPLE_BURST
        && last + pause + ms(5) < deadline(call, setup);
    let gave_up = matches!(call.outcome, Some(Err(_)));
    let rule = "A call that has no response must try again as long as it has tries, budget and \
                time left. (1.5)";
    view.holds(
        "the call does not give up early",
        !(gave_up && may_retry),
        rule,
    );
}
