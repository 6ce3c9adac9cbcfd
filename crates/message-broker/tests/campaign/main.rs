//! The fault campaign: a producer and a group of consumers that crash and pause, and whose calls
//! are lost, late or repeated.

mod consumer;
mod world;

use std::time::Duration;

use message_broker::{BrokerConfig, DeliverySemantics, TopicConfig};
use testbed::Random;
use testbed::campaign::{Campaign, Injector};

use consumer::{Consumer, FATAL, POISON, Restart};
use world::{Call, World};

const NAMES: [&str; 3] = ["ann", "bob", "cat"];
const FAULTY_STEPS: u32 = 40;
/// The steps without faults after which all work must be done.
const MAX_RECOVERY_STEPS: u32 = 3_000;

#[test]
fn the_broker_keeps_its_guarantees() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("one group", 300, run)
        .run();
}

fn random_config(random: &mut Random) -> BrokerConfig {
    let mut config = BrokerConfig::default();
    if random.below(4) > 0 {
        config.session_timeout_ms = random.pick(&[9_500, 16_000, 45_000]);
        config.ack_timeout_ms = random.pick(&[7_001, 30_000, 100_000]);
        config.max_unacked_messages = random.pick(&[1, 3, 1_000]);
        config.max_delivery_attempts = random.pick(&[0, 1, 2, 3]);
        config.dead_letter_suffix = random.pick(&[".dlq", "-failed"]).into();
    }
    config
}

fn run(faults: &Injector) -> Result<(), String> {
    use DeliverySemantics::{AtLeastOnce, AtMostOnce, ExactlyOnce};
    let random = &mut Random::from_seed(faults.seed());
    let config = random_config(random);
    let topic = TopicConfig {
        name: random.pick(&["orders", "orders", "orders.dlq"]).into(),
        partitions: random.pick(&[0, 1, 1, 2, 7]),
        retention_ms: random.pick(&[None, None, Some(20_000)]),
        max_message_size: None,
    };
    let has_poison = config.max_delivery_attempts > 0;
    let semantics = random.pick(&[AtMostOnce, AtLeastOnce, AtLeastOnce, ExactlyOnce]);
    let restart = Restart {
        steps: random.pick(&[1, 3, 20, 30]),
        has_new_name: random.below(2) == 0,
    };
    faults.note(format_args!(
        "{config:?}, {topic:?}, {semantics:?}, {restart:?}"
    ));

    let mut world = World::new(faults, config, topic, semantics);
    let names = &NAMES[..1 + random.below(3)];
    let mut consumers: Vec<_> = names
        .iter()
        .map(|name| Consumer::new(name, restart))
        .collect();

    for step in 0..FAULTY_STEPS + MAX_RECOVERY_STEPS {
        if step < FAULTY_STEPS && random.below(2) == 0 {
            // Without dead letters, a message that always fails would block its partition for good.
            let kind = match random.below(10) {
                0 if has_poison => POISON,
                1 if has_poison => FATAL,
                _ => "order",
            };
            let id = format!("{kind} {step}");
            let key = random.pick(&[None, Some(b'a'), Some(b'b')]);
            let _ = world.call(&Call::Publish { id, key })?;
        } else if step == FAULTY_STEPS {
            world.end_faults();
        }
        for consumer in &mut consumers {
            consumer.step(&mut world, random)?;
        }
        world.tick(Duration::from_secs(2))?;
        if step >= FAULTY_STEPS && world.unfinished().is_none() {
            return world.check_dead_letters();
        }
    }
    Err(format!(
        "{:?} is neither processed nor a dead letter, expected that after {MAX_RECOVERY_STEPS} \
         steps without faults (1.11, 1.14)",
        world.unfinished()
    ))
}
