// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::HashSet;
use std::time::Duration;

use testbed::{Side, View};

use super::Requests;
use api::{Receiver, Request, Response};

const ONCE_PER_KEY: &str = "The receiver must carry out the first request with each key, and no \
    later request with that key. (1.5)";

const KEY_WITH_EMPTY_RESPONSE: u64 = 2;
const KEY_WITH_HUGE_RESPONSE: u64 = 3;

/// A receiver, and the keys that it has seen.
#[derive(Default)]
pub struct Service {
    compares_responses: bool,
    receiver: Receiver,
    keys: HashSet<u64>,
    requests: u64,
}

/// What the receiver did with a request.
struct Handled {
    response: Response,
    carried_out: bool,
    had_new_key: bool,
}

impl Service {
    /// Checks only the essential rule, that each key is carried out once.
    pub fn checking_effects() -> Self {
        Self::default()
    }

    pub fn comparing_responses() -> Self {
        Self {
            compares_responses: true,
            ..Self::default()
        }
    }

    /// Passes a request to the receiver. The action returns the request's number, so that a
    /// repeated response can be told from a new one.
    fn handle(&mut self, key: u64, body_len: u64) -> Handled {
        self.requests += 1;
        let number = self.requests;
        let request = Request {
            key,
            body: vec![0xff; body_len as usize],
            time_left: Duration::from_millis(1 + number % 1_000),
        };

        let mut carried_out = false;
        let response = self.receiver.handle(&request, |body| {
            carried_out = body == request.body;
            match key {
                KEY_WITH_EMPTY_RESPONSE => Vec::new(),
                KEY_WITH_HUGE_RESPONSE => number.to_le_bytes().repeat(140_000),
                _ => number.to_le_bytes().to_vec(),
            }
        });
        let had_new_key = self.keys.insert(key);
        Handled {
            response,
            carried_out,
            had_new_key,
        }
    }
}

impl Side<Requests> for Service {
    fn apply(&mut self, requests: &Requests, view: &mut View) {
        match *requests {
            Requests::One { key, body_len } => {
                let handled = self.handle(key, body_len);
                if self.compares_responses {
                    show_response(&handled, view);
                } else {
                    show_effect(&handled, view);
                }
            }
            Requests::Many { first_key, count } => {
                let mut carried_out = 0;
                let mut new_keys = 0;
                for key in first_key..first_key + count {
                    let handled = self.handle(key, key % 3);
                    carried_out += u64::from(handled.carried_out);
                    new_keys += u64::from(handled.had_new_key);
                }
                view.holds(
                    "requests are carried out if, and only if, their keys are new",
                    carried_out == new_keys,
                    ONCE_PER_KEY,
                );
            }
        }
    }
}

fn show_effect(handled: &Handled, view: &mut View) {
    let statement = if handled.had_new_key {
        "this request is carried out, since its key is new"
    } else {
        "this request is not carried out, since its key has been seen before"
    };
    view.holds(
        statement,
        handled.carried_out == handled.had_new_key,
        ONCE_PER_KEY,
    );
}

fn show_response(handled: &Handled, view: &mut View) {
    view.equal(
        "whether the request is carried out",
        handled.carried_out,
        ONCE_PER_KEY,
    );

    let response = &handled.response;
    let rule = "Every response carries the key of its request. Its body is what `act` returned for \
                the first request with that key. (1.5)";
    view.equal("the length of the response", response.body.len(), rule);
    view.equal("the key of the response", response.key, rule);
    let number = response.body.first_chunk().copied().map(u64::from_le_bytes);
    let shown = number.map_or("empty".to_owned(), |number| {
        format!("what `act` returned for request {number}")
    });
    view.text("the body of the response", shown, rule);
}

/// Whether a new receiver carries out its first request.
pub fn first_request_is_carried_out() -> bool {
    Service::checking_effects().handle(1, 1).carried_out
}
