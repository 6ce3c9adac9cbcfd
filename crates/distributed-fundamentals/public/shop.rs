//! A caller on a network that follows a script.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::time::{Instant, timeout};

use super::bank::Bank;
use crate::{
    CallError, Caller, NetworkError, PartialFailureHandler, Reply, Request, Response, RetryBudget,
    Transport,
};
use Try::{Answered, OtherKey, Refused, ResponseLost, Silence, TimedOut};

const MINUTE: Duration = Duration::from_secs(60);

/// What happens to one try.
#[derive(Debug, Clone, Copy)]
enum Try {
    Answered,
    ResponseLost,
    TimedOut,
    OtherKey(u64),
    Refused,
    Silence,
}

#[derive(Default)]
struct Seen {
    tries: Vec<Request>,
    bank: Bank,
}

struct Network {
    script: Vec<Try>,
    seen: Mutex<Seen>,
}

impl Network {
    fn new(script: &[Try]) -> Arc<Self> {
        Arc::new(Self {
            script: script.to_vec(),
            seen: Mutex::default(),
        })
    }

    /// A caller with the default settings, and `burst` retries in its budget.
    fn caller(self: &Arc<Self>, first_key: u64, burst: u64) -> Caller {
        Caller::new(
            self.clone(),
            PartialFailureHandler::default(),
            RetryBudget::new(burst),
            first_key,
        )
    }

    fn seen(&self) -> MutexGuard<'_, Seen> {
        self.seen.lock().expect("an earlier try has panicked")
    }

    fn keys(&self) -> Vec<u64> {
        self.seen()
            .tries
            .iter()
            .map(|request| request.key)
            .collect()
    }
}

impl Transport for Network {
    fn send(&self, request: Request) -> Reply {
        let mut seen = self.seen();
        let Some(next) = self.script.get(seen.tries.len()) else {
            panic!(
                "the caller should stop after the tries {:?}, but it made another",
                self.script
            );
        };
        seen.tries.push(request.clone());

        let result = match *next {
            Answered => Ok(seen.bank.handle(&request)),
            ResponseLost => {
                seen.bank.handle(&request);
                Err(NetworkError::PacketLost)
            }
            OtherKey(key) => Ok(Response {
                key,
                body: format!("the response for key {key}").into_bytes(),
            }),
            TimedOut => Err(NetworkError::Timeout),
            Refused => Err(NetworkError::ConnectionRefused),
            Silence => return Box::pin(std::future::pending()),
        };
        Box::pin(std::future::ready(result))
    }
}

async fn pay(caller: &mut Caller, time: Duration) -> Result<String, CallError> {
    let result = timeout(time + MINUTE, caller.call(b"charge 10", time)).await;
    let body = result.expect("the call should return by its deadline")?;
    Ok(String::from_utf8_lossy(&body).into_owned())
}

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn two_orders_are_charged_once_each() {
    let network = Network::new(&[ResponseLost, Answered, ResponseLost, Answered]);
    let mut caller = network.caller(0, 10);
    let results = [
        pay(&mut caller, MINUTE).await,
        pay(&mut caller, MINUTE).await,
    ];
    assert_eq!(
        network.keys(),
        [0, 0, 1, 1],
        "a retry should keep its call's key, and the next call should get a new one"
    );
    assert_eq!(
        network.seen().bank.charges,
        2,
        "two orders should be two charges, although each lost a response"
    );
    assert_eq!(
        results,
        [Ok("receipt 1".into()), Ok("receipt 2".into())],
        "each call should return the body of its response"
    );
}

/// Section 1.5, hint 2.
#[test_kit::test(start_paused = true)]
async fn a_late_response_is_not_mine() {
    for other in [7, 9, 0, 8 + (1 << 32)] {
        let network = Network::new(&[OtherKey(other), OtherKey(other), Answered]);
        assert_eq!(
            pay(&mut network.caller(8, 10), MINUTE).await,
            Ok("receipt 1".into()),
            "call 8 should try again after two responses with the key {other}, and return its own"
        );
    }
}

/// Section 1.5, hint 1.
#[test_kit::test(start_paused = true)]
async fn a_dropped_or_failed_call_uses_up_its_key() {
    // A call is dropped while it waits for a response, and another one while it pauses.
    let script = [
        Silence,
        ResponseLost,
        TimedOut,
        OtherKey(0),
        Refused,
        Answered,
    ];
    let network = Network::new(&script);
    let mut caller = network.caller(7, 10);

    for _ in 0..2 {
        let dropped = timeout(Duration::from_millis(10), pay(&mut caller, MINUTE)).await;
        assert!(
            dropped.is_err(),
            "the call should still be waiting after 10 ms; got {dropped:?}"
        );
    }

    let earlier_tries = network.keys().len();
    let _ = pay(&mut caller, MINUTE).await;
    assert_eq!(
        network.keys().len() - earlier_tries,
        3,
        "a call whose tries get `Timeout`, another call's response and `ConnectionRefused` should \
         make exactly these three: the default `retry_count` of 3 includes the first try"
    );

    let _ = pay(&mut caller, MINUTE).await;
    assert_eq!(
        network.keys(),
        [7, 8, 9, 9, 9, 10],
        "two calls were dropped and the third failed three times; each call should still get a new \
         key"
    );
}

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn a_call_tries_again_however_its_response_was_lost() {
    for loss in [ResponseLost, TimedOut, Silence] {
        let network = Network::new(&[loss, Answered]);
        assert_eq!(
            pay(&mut network.caller(7, 10), MINUTE).await,
            Ok("receipt 1".into()),
            "the call should try again after {loss:?}, and return the response of its second try"
        );
    }
}

/// Section 1.5, hint 4.
#[test_kit::test(start_paused = true)]
async fn a_refusal_does_not_remove_the_doubt() {
    for (doubtful, expected) in [
        (Silence, CallError::Unknown),
        (ResponseLost, CallError::Unknown),
        (TimedOut, CallError::Unknown),
        (OtherKey(6), CallError::Unknown),
        (Refused, CallError::NotDone),
    ] {
        // The call runs out of tries, of budget, or of time.
        let moment = Duration::from_millis(20);
        for (position, burst, time) in [
            (0, 10, MINUTE),
            (1, 10, MINUTE),
            (2, 10, MINUTE),
            (0, 1, MINUTE),
            (0, 10, moment),
        ] {
            let mut script = [Refused; 3];
            script[position] = doubtful;
            assert_eq!(
                pay(&mut Network::new(&script).caller(7, burst), time).await,
                Err(expected),
                "a call should return `NotDone` only if no try can have reached the bank, and \
                 `Unknown` otherwise; this call had {time:?}, a budget of {burst}, and the script \
                 {script:?}"
            );
        }
    }
}

/// Section 1.5, hint 6.
#[test_kit::test(start_paused = true)]
async fn a_call_ends_by_its_deadline() {
    let network = Network::new(&[Silence, Silence]);
    let start = Instant::now();
    let result = pay(&mut network.caller(7, 10), Duration::from_millis(1500)).await;
    assert_eq!(
        (result, start.elapsed().as_millis()),
        (Err(CallError::Unknown), 1500),
        "without a response, the call should return `Unknown` at its deadline of 1,500 ms"
    );
    assert_eq!(
        network.keys(),
        [7, 7],
        "the first try should time out after 1,000 ms, which leaves time for a second"
    );
    let time_left = network.seen().tries[1].time_left;
    assert!(
        (400..=450).contains(&time_left.as_millis()),
        "after 1,000 ms and a pause of 50 to 100 ms, `time_left` should be 400 to 450 ms; got \
         {time_left:?}"
    );
}

/// Section 1.5, hints 6 and 7.
#[test_kit::test(start_paused = true)]
async fn an_empty_budget_ends_the_call() {
    let network = Network::new(&[ResponseLost, Answered]);
    let result = pay(&mut network.caller(7, 0), MINUTE).await;
    assert_eq!(
        network.keys(),
        [7],
        "an empty budget should allow the first try, and no retry"
    );
    assert_eq!(
        result,
        Err(CallError::Unknown),
        "the only try may have been carried out, so the outcome should be unknown"
    );
}
