//! The four ways in which a consumer can fail to finish a message.

use std::time::{Duration, Instant};

use super::{Bench, id, last_offsets, number, sleep_ms, topic};

#[derive(Debug, Clone, Copy)]
enum Failure {
    Stalls,
    Nacks,
    LeavesAfterBobJoins,
    LeavesBeforeBobJoins,
}

/// Section 1.5.
#[test_kit::test]
fn unfinished_messages_come_again() {
    for (failure, next) in [
        (Failure::Stalls, "ann"),
        (Failure::Nacks, "ann"),
        (Failure::LeavesAfterBobJoins, "bob"),
        (Failure::LeavesBeforeBobJoins, "bob"),
    ] {
        let mut bench = Bench::new(topic("orders", 1), |it| it.ack_timeout_ms = 50);
        bench.join("ann");
        bench.publish(6);
        let polled = bench.poll("ann", 4);
        assert!(!polled.is_empty(), "a poll of 6 messages gave none (1.4)");
        bench.acknowledge("ann", &polled[..1]);
        match failure {
            Failure::Stalls => {}
            Failure::Nacks => {
                let last = last_offsets(&polled);
                let _ = bench.broker.nack(&bench.group, &id("ann"), last);
            }
            Failure::LeavesAfterBobJoins => {
                bench.join("bob");
                bench.leave("ann");
            }
            Failure::LeavesBeforeBobJoins => {
                bench.leave("ann");
                bench.join("bob");
            }
        }

        let mut lost: Vec<_> = polled[1..].iter().map(number).collect();
        let deadline = Instant::now() + Duration::from_secs(3);
        while !lost.is_empty() && Instant::now() < deadline {
            // New messages keep arriving, and must not put off the timeout of the older ones.
            sleep_ms(10);
            bench.publish(1);
            let polled = bench.poll(next, 10);
            lost.retain(|&held| polled.iter().all(|it| number(it) != held));
            if next == "bob" {
                bench.acknowledge(next, &polled);
            }
        }
        assert!(
            lost.is_empty(),
            "ann polls up to 4 messages, acknowledges only the first, and then {failure:?}. \
             {next} never got {lost:?}, although AtLeastOnce must deliver them again (1.5)"
        );
    }
}
