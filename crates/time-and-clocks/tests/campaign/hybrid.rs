//! Three hybrid clocks exchange messages over a faulty network, while their wall clocks jump.

use std::sync::Arc;
use std::time::SystemTime;

use testbed::campaign::{Fault, Injector};
use testbed::{Random, ms};
use time_and_clocks::{HybridClock, HybridTimestamp, TimeSource};

use crate::machine::Machine;
use crate::network::MESSAGE_FAULTS;

const ROUNDS: usize = 20;

struct Message {
    to: usize,
    time: HybridTimestamp,
    arrival_round: usize,
}

struct Node {
    machine: Arc<Machine>,
    clock: HybridClock,
    max_ahead_ms: u64,
    last: Option<HybridTimestamp>,
}

impl Node {
    fn new(faults: &Injector, max_ahead_ms: u64) -> Self {
        let machine = Machine::new(faults);
        Self {
            clock: HybridClock::new(machine.clone(), ms(max_ahead_ms)),
            machine,
            max_ahead_ms,
            last: None,
        }
    }

    fn wall_ms(&self) -> u64 {
        let since = self.machine.wall().duration_since(SystemTime::UNIX_EPOCH);
        since.expect("it is after 1970").as_millis() as u64
    }

    fn now(&mut self) -> HybridTimestamp {
        let time = self.clock.now();
        self.check_order(time, self.last);
        self.last = Some(time);
        time
    }

    fn receive(&mut self, message: HybridTimestamp) {
        let wall_ms = self.wall_ms();
        let result = self.clock.receive(message);
        assert_eq!(
            result.is_err(),
            message.wall_ms > wall_ms + self.max_ahead_ms,
            "whether {message:?} is refused, with the wall clock at {wall_ms} (1.6)"
        );
        if let Ok(time) = result {
            self.check_order(time, self.last.max(Some(message)));
            self.last = Some(time);
        }
    }

    /// Checks a new timestamp against the wall clock and the greatest `known` timestamp.
    fn check_order(&self, time: HybridTimestamp, known: Option<HybridTimestamp>) {
        let wall_ms = self.wall_ms();
        let latest_ms = known.map_or(wall_ms, |known| known.wall_ms.max(wall_ms));
        assert!(
            Some(time) > known && time.wall_ms == latest_ms,
            "an event has the time {time:?}, expected more than {known:?}, in millisecond \
             {latest_ms} (1.6)"
        );
    }
}

pub fn scenario(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let limits_ms = [500, 0, random.below(60_000) as u64];
    let max_ahead_ms = random.pick(&limits_ms);
    let mut nodes: Vec<_> = (0..3).map(|_| Node::new(faults, max_ahead_ms)).collect();

    let mut in_flight = Vec::new();
    for round in 0..ROUNDS {
        let wait = ms(random.pick(&[0, 0, 1, 400]));
        for node in &nodes {
            node.machine.pass(wait);
        }

        let from = random.below(nodes.len());
        let to = random.below(nodes.len());
        nodes[from].machine.allow_jump();
        let time = nodes[from].now();
        let delays = match faults.at(format!("message from {from} to {to}"), &MESSAGE_FAULTS) {
            None => vec![0],
            Some(mut injection) => match injection.fault {
                Fault::Loss => Vec::new(),
                Fault::Duplication => vec![0, 1 + injection.below(ROUNDS)],
                _ => vec![1 + injection.below(ROUNDS)],
            },
        };
        for delay in delays {
            in_flight.push(Message {
                to,
                time,
                arrival_round: round + delay,
            });
        }

        for message in in_flight.extract_if(.., |message| message.arrival_round == round) {
            nodes[message.to].receive(message.time);
        }
    }

    faults.stop();
    for message in in_flight {
        nodes[message.to].receive(message.time);
    }
    // Once its wall clock has caught up, each clock follows it again.
    for node in &mut nodes {
        node.machine.pass(ms(200_000_000));
        node.now();
    }
    Ok(())
}
