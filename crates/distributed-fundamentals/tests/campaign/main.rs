//! The fault campaign: a shop calls a bank over a faulty network, many shops retry at once, and a
//! detector gets heartbeats.

mod network;
mod orders;

use std::future::ready;
use std::sync::Arc;

use distributed_fundamentals::{
    Caller, FailureDetector, NetworkError, PartialFailureHandler, Reply, Request, Response,
    RetryBudget, Transport,
};
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, ms, paused_runtime};
use tokio::time::Instant;

use network::MESSAGE_FAULTS;
use orders::shop_and_bank;

/// A bank that refuses every connection, or none.
struct Bank {
    is_down: bool,
}

impl Transport for Bank {
    fn send(&self, Request { key, body, .. }: Request) -> Reply {
        if self.is_down {
            return Box::pin(ready(Err(NetworkError::ConnectionRefused)));
        }
        Box::pin(ready(Ok(Response { key, body })))
    }
}

/// Shops with different seeds fail at the same moment, and must not retry together.
async fn many_shops(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    // Each shop derives its seed and its first key from its id.
    let seed_shift = random.pick(&[0, 32]);
    let key_shift = random.pick(&[0, 16, 32]);
    let is_down = faults.at("the bank", &[Fault::Refusal]).is_some();

    let mut pauses = Vec::new();
    for shop in 0..30_u64 {
        let retries = PartialFailureHandler {
            retry_count: 2,
            seed: shop << seed_shift,
            ..PartialFailureHandler::default()
        };
        let bank = Arc::new(Bank { is_down });
        let mut caller = Caller::new(bank, retries, RetryBudget::new(1), shop << key_shift);
        let start = Instant::now();
        if caller.call(b"tea", ms(1_000)).await.is_err() {
            pauses.push(start.elapsed());
        }
    }

    let count = |time| pauses.iter().filter(|other| *other == time).count();
    match pauses.iter().map(count).max() {
        Some(most) if most > 20 => Err(format!(
            "{most} of 30 shops retry in the same millisecond, with the seeds n << {seed_shift} \
             and the first keys n << {key_shift}; expected different pauses (1.4)"
        )),
        _ => Ok(()),
    }
}

/// A heartbeat in flight. Its times are rounds of one heartbeat interval.
struct Heartbeat {
    sent: u64,
    arrives: u64,
}

/// The node is suspected exactly while its latest heartbeat is at least `suspicion_threshold`
/// intervals old.
fn heartbeats(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let interval = 1 + random.below(200) as u64;
    let threshold = 1 + random.below(5) as u32;
    let mut detector = FailureDetector::new(3 * interval);
    detector.suspicion_threshold = threshold;

    let mut in_flight = Vec::new();
    let mut latest = 0;
    for round in 1..=24 {
        if round == 20 {
            faults.stop();
        }

        let delays = match faults.at("a heartbeat", &MESSAGE_FAULTS) {
            None => vec![0],
            Some(mut injection) => match injection.fault {
                Fault::Loss => Vec::new(),
                Fault::Duplication => vec![0, 1 + injection.below(8)],
                _ => vec![1 + injection.below(8)],
            },
        };
        for delay in delays {
            in_flight.push(Heartbeat {
                sent: round,
                arrives: round + delay as u64,
            });
        }
        for beat in in_flight.extract_if(.., |beat| beat.arrives == round) {
            detector.heartbeat(ms(beat.sent * interval));
            latest = latest.max(beat.sent);
        }

        let is_alive = detector.is_node_alive(ms(round * interval));
        if is_alive != (round - latest < u64::from(threshold)) {
            return Err(format!(
                "is_node_alive is {is_alive} in interval {round}, after the heartbeat of interval \
                 {latest} (1.6)"
            ));
        }
    }
    Ok(())
}

#[test]
fn calls_survive_the_faults_of_their_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("shop and bank", 1_200, |faults| {
            paused_runtime!().block_on(shop_and_bank(faults))
        })
        .scenario("many shops", 150, |faults| {
            paused_runtime!().block_on(many_shops(faults))
        })
        .scenario("heartbeats", 300, heartbeats)
        .run();
}
