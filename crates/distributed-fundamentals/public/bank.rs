//! A receiver that gets the same request more than once.

use std::time::Duration;

use crate::{Receiver, Request, Response};

#[derive(Default)]
pub(super) struct Bank {
    receiver: Receiver,
    pub(super) charges: u32,
}

impl Bank {
    pub(super) fn handle(&mut self, request: &Request) -> Response {
        self.receiver.handle(request, |_| {
            self.charges += 1;
            format!("receipt {}", self.charges).into_bytes()
        })
    }
}

fn charge(key: u64) -> Request {
    Request {
        key,
        body: b"charge 10".to_vec(),
        time_left: Duration::from_secs(1),
    }
}

/// Section 1.5, hint 1.
#[test_kit::test]
fn a_lost_response_does_not_charge_twice() {
    let mut bank = Bank::default();
    let lost = bank.handle(&charge(7));
    let repeated = bank.handle(&charge(7));
    assert_eq!(
        bank.charges, 1,
        "two requests with key 7 are one payment, so `act` should run once"
    );
    let receipt = Response {
        key: 7,
        body: b"receipt 1".to_vec(),
    };
    assert_eq!(
        lost, receipt,
        "the response should have the request's key, and the body that `act` returned"
    );
    assert_eq!(
        repeated, receipt,
        "the repeated request should get the first response again"
    );

    bank.handle(&Request {
        body: b"charge 10.00".to_vec(),
        ..charge(7)
    });
    assert_eq!(
        bank.charges, 1,
        "the key alone identifies a payment, so a retry with a reworded body should not run `act`"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test]
fn an_old_key_is_still_remembered() {
    // Keys come in any order, may be far apart, and a response may be empty.
    let keys = || (0..20_000).rev().chain([1 << 32, 1 << 62]);
    let mut receiver = Receiver::default();
    for (round, expected) in [("first", 1), ("second", 0)] {
        for key in keys() {
            let mut runs = 0;
            receiver.handle(&charge(key), |_| {
                runs += 1;
                Vec::new()
            });
            assert_eq!(
                runs, expected,
                "`act` should run once for each of many keys; this is the {round} request with key \
                 {key}"
            );
        }
    }
}
