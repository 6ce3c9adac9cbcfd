//! A shop pays for its orders over a faulty network. Each call must keep its limits, and its result
//! must agree with what the bank has charged.

use std::sync::Arc;
use std::time::Duration;

use distributed_fundamentals::{CallError, Caller, PartialFailureHandler, RetryBudget};
use testbed::campaign::{Fault, Injector};
use testbed::{Random, ms};
use tokio::time::{Instant, timeout};

use crate::network::Network;

/// So few calls pay for less than one retry, which leaves only the budget's initial burst.
const ORDERS: u8 = 6;
/// The timers of tokio are precise to a millisecond.
const TIMER_SLACK: Duration = Duration::from_millis(2);

/// The result of a call, or `None` if it was cancelled.
type Outcome = Option<Result<Vec<u8>, CallError>>;

fn random_settings(random: &mut Random) -> PartialFailureHandler {
    let mut retries = PartialFailureHandler {
        seed: random.next(),
        ..PartialFailureHandler::default()
    };
    if random.below(2) == 0 {
        retries.retry_count = random.below(11) as u32;
        let bases_ms = [0, random.below(20), random.below(2_000)];
        retries.backoff_base_ms = random.pick(&bases_ms) as u64;
        retries.max_backoff = ms(random.below(3_000) as u64);
        let timeouts_ms = [5 + random.below(20), 5 + random.below(5_000)];
        retries.try_timeout = ms(random.pick(&timeouts_ms) as u64);
    }
    retries
}

pub(super) async fn shop_and_bank(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let retries = random_settings(&mut random);
    faults.note(format_args!("{retries:?}"));
    let max_tries = retries.retry_count.max(1) as usize;
    let bursts = [0, random.below(6), 100];
    let mut retries_left = random.pick(&bursts);
    let budget = RetryBudget::new(retries_left as u64);
    let network = Network::new(faults);
    let first_key = random.pick(&[0, u64::MAX - 2]);
    let mut caller = Caller::new(Arc::new(network.clone()), retries, budget, first_key);

    let mut results = Vec::new();
    for order in 0..ORDERS {
        let max_ms = random.pick(&[200, 3_000, 60_000]);
        let time = ms(2 + random.below(max_ms) as u64);
        let start = Instant::now();
        let drop_after = match faults.at("a call", &[Fault::Cancellation]) {
            Some(mut cancellation) => cancellation.duration(ms(1), time),
            None => time * 2,
        };
        let result = timeout(drop_after, caller.call(&[order], time)).await.ok();
        faults.note(format_args!("order {order}, with {time:?}: {result:?}"));

        let tries = network.state().tries.len();
        if tries == 0 || tries > max_tries.min(1 + retries_left) {
            return Err(format!(
                "order {order} is tried {tries} times, expected a first try, at most {max_tries} \
                 in all, and at most {retries_left} retries from the budget (1.4, 1.5)"
            ));
        }
        retries_left -= tries - 1;
        check_deadline(&network, order, start, time)?;
        network.state().tries.clear();
        results.push((order, result));
    }

    network.heal().await;
    let last = caller.call(&[ORDERS], ms(100)).await;
    if last.is_err() {
        return Err(format!(
            "a call without faults returns {last:?}, expected its response (1.5)"
        ));
    }
    results.push((ORDERS, Some(last)));

    for (order, result) in results {
        check_charges(&network, order, result)?;
    }
    Ok(())
}

/// Checks the timing of the call that has just ended. Only a pause may make it end late.
fn check_deadline(
    network: &Network,
    order: u8,
    start: Instant,
    time: Duration,
) -> Result<(), String> {
    let state = network.state();
    let deadline = start + time;
    if let Some(&late) = state.tries.iter().find(|&&at| at > deadline + TIMER_SLACK) {
        return Err(format!(
            "a try of order {order} begins {:?} after the call's time, expected none (1.5)",
            late - deadline
        ));
    }

    let end = deadline.max(state.paused_until.unwrap_or(deadline));
    if Instant::now() > end + TIMER_SLACK {
        return Err(format!(
            "order {order} takes {:?}, expected at most {time:?} (1.5)",
            start.elapsed()
        ));
    }
    Ok(())
}

fn check_charges(network: &Network, order: u8, result: Outcome) -> Result<(), String> {
    let charges = *network.state().charges.get(&order).unwrap_or(&0);
    let is_true = match &result {
        Some(Ok(body)) => charges == 1 && *body == [order],
        Some(Err(CallError::NotDone)) => charges == 0,
        Some(Err(CallError::Unknown)) | None => charges <= 1,
    };
    if !is_true {
        return Err(format!(
            "order {order} returns {result:?} and is charged {charges} times, expected a true \
             result and at most one charge (1.5)"
        ));
    }
    Ok(())
}
