//! Handout 1.11: `forward` publishes one output for each input.

use std::panic::AssertUnwindSafe;

use futures_util::FutureExt;
use mock_brokers::{MockBroker, Redis};

use super::brokers::{Broker, IDLE_LIMIT, publish, redis_client, worker};
use super::report::{ExpectOk, check_ok};
use super::waits::{drive_until, soon, take, until};
use super::{check, check_eq};
use crate::{DeliveryPattern, Guarantee, Message, MessageQueue, QueueError, Subscription};

fn output(text: &str) -> Message {
    Message::new("mail", text.into())
}

/// A worker that has taken the only job.
async fn working(broker: &MockBroker<Redis>) -> (MessageQueue, Subscription, Message) {
    let queue = MessageQueue::Redis(redis_client(broker));
    let mut first = worker(&queue, "a", Guarantee::ExactlyOnce).await;
    publish(&queue, &["job"]).await;
    let input = take(&mut first, "the job").await;
    (queue, first, input)
}

#[tokio::test]
async fn each_input_has_one_output_in_each_group() {
    let broker = MockBroker::start();
    let (queue, mut first, input) = working(&broker).await;
    for expected in [true, false] {
        let forwarded = first.forward(&input, &output("first")).await;
        check_ok(
            if expected {
                "the first forward of an input"
            } else {
                "a second forward of the same input"
            },
            forwarded,
            expected,
            "`forward` returns `true` only if its input is still pending, so the first call returns `true` and \
             the second `false`. (1.11)",
        );
        check_eq(
            "the number of pending inputs after forward",
            broker.pending("jobs"),
            0,
            "`forward` must acknowledge its input. (1.11)",
        );
    }
    let listener = queue
        .subscribe(
            "jobs",
            "audit",
            DeliveryPattern::PubSub,
            Guarantee::ExactlyOnce,
        )
        .await;
    let mut listener = listener.expect_ok("subscribe on a running broker");
    let copy = take(&mut listener, "the job in a second group").await;
    check_ok(
        "forward of the same entry in another group",
        listener.forward(&copy, &output("audit")).await,
        true,
        "Each group has its own pending entries, so each group can forward the same entry once. (1.11)",
    );
    publish(&queue, &["open", "acknowledged", "next"]).await;
    take(&mut first, "a job that stays pending").await;
    let (done, next) = (
        take(&mut first, "the second job").await,
        take(&mut first, "the third job").await,
    );
    super::brokers::ack(&mut first, &done).await;
    check_ok(
        "forward after ack",
        first.forward(&done, &output("late")).await,
        false,
        "An input that has been acknowledged is no longer pending, so `forward` must do nothing and return `false`. (1.11)",
    );
    check_ok(
        "forward of a further input",
        first.forward(&next, &output("next")).await,
        true,
        "The input is still pending, so `forward` must publish the output and return `true`. (1.11)",
    );
    let mail = queue
        .subscribe(
            "mail",
            "a",
            DeliveryPattern::PointToPoint,
            Guarantee::AtLeastOnce,
        )
        .await;
    let read = take(
        &mut mail.expect_ok("subscribe on a running broker"),
        "the first output",
    )
    .await;
    check_eq(
        "the payload of the first output at a subscriber",
        &read.payload[..],
        b"first",
        "`forward` must publish its output in the same form as `publish`, so that subscribers can read it. (1.11)",
    );
    check_eq(
        "all outputs",
        broker.values("mail").join(" ").as_str(),
        "first audit next",
        "Each `forward` that returns `true` must publish exactly one output, and one that returns `false` must \
         publish nothing. (1.11)",
    );

    for _ in 0..12_000 {
        broker.add_pending("mail", "payload", "", std::time::Duration::ZERO);
    }
    publish(&queue, &super::brokers::numbers(140)).await;
    let mut last = next;
    for _ in 0..140 {
        last = take(&mut first, "each of 140 further jobs").await;
    }
    for payload in [vec![0xff, 0], Vec::new()] {
        let forwarded = first
            .forward(&last, &Message::new("jobs", payload.clone()))
            .await;
        check_ok(
            "forward to its own topic, behind 140 pending inputs",
            forwarded,
            true,
            "The input is still pending, so `forward` must publish the output and return `true`. (1.11)",
        );
        last = take(&mut first, "the output").await;
        check_eq(
            "the payload of the output",
            &last.payload,
            &payload,
            "A payload must arrive unchanged, even if it is empty or not valid UTF-8. (1.8)",
        );
    }
    check_ok(
        "forward to a long stream",
        first.forward(&last, &output("")).await,
        true,
        "The input is still pending, so `forward` must publish the output and return `true`. (1.11)",
    );
    check_eq(
        "the length of that stream, which was 12,003 before the forward",
        broker.values("mail").len(),
        12_004,
        "`forward` must add its output to the stream without removing older entries. (1.7)",
    );
}

#[tokio::test]
async fn of_two_workers_with_the_same_input_one_publishes() {
    let broker = MockBroker::start();
    let (queue, mut slow, input) = working(&broker).await;
    broker.hold("XADD");
    let late = Message::new("other", Vec::new());
    let mut call = std::pin::pin!(slow.forward(&input, &late));
    drive_until("`forward`", &mut call, "XADD at the server", || {
        broker.is_holding()
    })
    .await;
    broker.advance(IDLE_LIMIT);
    let mut fast = worker(&queue, "b", Guarantee::ExactlyOnce).await;
    let claimed = take(
        &mut fast,
        "the input, which stays pending until its output is stored",
    )
    .await;
    let won = soon("forward to return", fast.forward(&claimed, &output("fast"))).await;
    broker.release();
    let lost = soon("forward to return", call).await;
    check_eq(
        "the outputs after two simultaneous forwards",
        [broker.values("mail"), broker.values("other")].concat(),
        vec!["fast".into()],
        "When two workers forward the same input at the same time, only one output may be published. (1.11)",
    );
    let rule = "When two workers forward the same input at the same time, `forward` must return `true` for the \
                worker that finishes first. (1.11)";
    check_ok(
        "forward of a claimed input, while the first worker's XADD is delayed",
        won,
        true,
        rule,
    );
    let rule = "If another worker has forwarded the same input in the meantime, `forward` must publish nothing \
                and return `false`. (1.11)";
    check_ok(
        "forward of the first worker, after the second has published",
        lost,
        false,
        rule,
    );
}

#[tokio::test]
async fn a_crash_during_forward_leaves_both_effects_or_neither() {
    for command in ["XADD", "XACK"] {
        let broker = MockBroker::start();
        let (_queue, mut worker, input) = working(&broker).await;
        broker.hold(command);
        let result = output("result");
        let mut call = Box::pin(worker.forward(&input, &result));
        drive_until(
            "`forward`",
            &mut call,
            &format!("{command} at the server"),
            || broker.is_holding(),
        )
        .await;
        broker.crash();
        let forwarded = soon("forward to return", call).await;
        check(
            forwarded.is_err(),
            &format!("forward with a crash before {command}"),
            &forwarded,
            "an error",
        );
        let state = (broker.pending("jobs"), broker.values("mail").len());
        check_eq(
            &format!("the numbers of pending inputs and of outputs after a crash before {command}"),
            state,
            (1, 0),
            "`forward` must acknowledge and publish in one transaction, so that a crash before `EXEC` leaves the \
             input pending and no output. (1.11)",
        );
        broker.release();
        broker.restart();
        let repeat = async {
            loop {
                match worker.forward(&input, &result).await {
                    Ok(forwarded) => break forwarded,
                    Err(_) => tokio::time::sleep(super::waits::MOMENT).await,
                }
            }
        };
        let got = (
            soon("forward to work after the restart", repeat).await,
            broker.values("mail").len(),
        );
        check_eq(
            "the result of the same forward after the restart, and the number of outputs",
            got,
            (true, 1),
            "The crash left the input pending, so repeating `forward` must publish one output and return `true`. (1.11)",
        );
    }
}

#[tokio::test]
async fn an_output_that_cannot_be_stored_leaves_the_input_pending() {
    let broker = MockBroker::start();
    let (_queue, mut worker, input) = working(&broker).await;
    broker.set("mail", "no stream");
    for topic in ["mail", "in:valid"] {
        let forwarded = worker
            .forward(&input, &Message::new(topic, Vec::new()))
            .await;
        check(
            forwarded.is_err(),
            &format!("forward to {topic:?}, which cannot be a topic"),
            &forwarded,
            "an error",
        );
        check_eq(
            &format!("the number of pending inputs after a forward to {topic:?} has failed"),
            broker.pending("jobs"),
            1,
            "If the output cannot be stored, `forward` must leave the input pending. (1.11)",
        );
    }
}

#[tokio::test]
async fn a_guarantee_that_is_not_offered_is_refused() {
    for (broker, name, guarantee) in [
        (Broker::nats(), "NATS", Guarantee::AtLeastOnce),
        (Broker::nats(), "NATS", Guarantee::ExactlyOnce),
        (Broker::rabbit(), "RabbitMQ", Guarantee::ExactlyOnce),
        (Broker::kafka(), "Kafka", Guarantee::ExactlyOnce),
    ] {
        let queue = broker.queue().await;
        let subscribed = queue
            .subscribe("jobs", "a", DeliveryPattern::PubSub, guarantee)
            .await
            .map(drop);
        check(
            matches!(subscribed, Err(QueueError::Unsupported)),
            &format!("subscribe on {name} with {guarantee:?}"),
            &subscribed,
            "Unsupported",
        );
    }
    let broker = Broker::redis();
    let queue = broker.queue().await;
    for guarantee in [Guarantee::AtLeastOnce, Guarantee::AtMostOnce] {
        let mut worker = worker(&queue, "a", guarantee).await;
        publish(&queue, &["job"]).await;
        let input = take(&mut worker, "the job").await;
        let forwarded = worker.forward(&input, &output("result")).await;
        check(
            matches!(forwarded, Err(QueueError::Unsupported)),
            &format!("forward with {guarantee:?}"),
            &forwarded,
            "Unsupported",
        );
    }
}

#[tokio::test]
async fn two_groups_forward_the_same_entry_at_once() {
    let broker = MockBroker::start();
    let (queue, mut slow, input) = working(&broker).await;
    let audit = queue
        .subscribe(
            "jobs",
            "audit",
            DeliveryPattern::PubSub,
            Guarantee::ExactlyOnce,
        )
        .await;
    let mut audit = audit.expect_ok("subscribe on a running broker");
    let copy = take(&mut audit, "the job in a second group").await;
    let mut colleague = worker(&queue, "b", Guarantee::ExactlyOnce).await;
    publish(&queue, &["other"]).await;
    let other = take(&mut colleague, "another job").await;
    broker.hold("XADD");
    let late = output("slow");
    let mut call = std::pin::pin!(slow.forward(&input, &late));
    drive_until("`forward`", &mut call, "XADD at the server", || {
        broker.is_holding()
    })
    .await;
    let first = soon("forward to return", audit.forward(&copy, &output("audit"))).await;
    let third = soon("forward to return", colleague.forward(&other, &late)).await;
    check_ok(
        "forward while a worker of its group forwards another entry",
        third,
        true,
        "The input is still pending, so `forward` must publish the output and return `true`. (1.11)",
    );
    publish(&queue, &["new"]).await;
    broker.release();
    let second = soon("forward to return", call).await;
    let rule = "Each group has its own pending entries, so `forward` must return `true` even while another group \
                forwards the same entry. (1.11)";
    check_ok(
        "forward while another group forwards the same entry",
        first,
        true,
        rule,
    );
    let rule = "`forward` must return `true` if its input is still pending in its own group. Simultaneous calls \
                for other groups or other entries must not make it fail. (1.11)";
    check_ok(
        "forward during which another group has forwarded the same entry, and its own group another",
        second,
        true,
        rule,
    );
}

#[tokio::test]
async fn a_failed_forward_does_not_affect_the_next_input() {
    let broker = MockBroker::start();
    let (queue, mut first, input) = working(&broker).await;
    broker.set("text", "no stream");
    let failed = first
        .forward(&input, &Message::new("text", Vec::new()))
        .await;
    check(
        failed.is_err(),
        "forward to a key that holds a string",
        &failed,
        "an error",
    );
    broker.advance(IDLE_LIMIT);
    let mut second = worker(&queue, "b", Guarantee::ExactlyOnce).await;
    let claimed = take(&mut second, "the input of the failed forward").await;
    let forwarded = second.forward(&claimed, &output("claimed")).await;
    check_ok(
        "forward of a claimed input",
        forwarded,
        true,
        "The input is still pending, so `forward` must publish the output and return `true`. (1.11)",
    );
    publish(&queue, &["next"]).await;
    let next = take(&mut first, "the next job").await;
    broker.advance(IDLE_LIMIT);
    let mut third = worker(&queue, "c", Guarantee::ExactlyOnce).await;
    take(&mut third, "the next job, after CLAIM_AFTER").await;
    let forwarded = first.forward(&next, &output("next")).await;
    check_ok(
        "forward of a new input, after another worker has forwarded the one that failed",
        forwarded,
        true,
        "The new input is pending (not yet acknowledged), so `forward` must return `true`. A Redis `WATCH` left \
         over from the failed call must not abort this call. (1.11)",
    );
}

/// A call of `forward` whose result does not matter. Other tests are about errors and panics.
async fn try_forward(worker: &mut Subscription, input: &Message) {
    let result = output("result");
    let forward = AssertUnwindSafe(worker.forward(input, &result));
    let _ = forward.catch_unwind().await;
}

#[tokio::test]
async fn no_forward_loses_its_input_or_repeats_its_output() {
    let check_one = |broker: &MockBroker<Redis>, after: &str| {
        let state = (broker.pending("jobs"), broker.values("mail").len());
        check(
            state == (1, 0) || state == (0, 1),
            &format!("the numbers of pending inputs and of outputs for one job, after {after}"),
            &state,
            "(1, 0) or (0, 1). `forward` must either acknowledge the input and publish one output, or do neither. (1.11)",
        );
    };
    for (command, crashes) in [("XADD", true), ("XACK", true), ("XADD", false)] {
        let broker = MockBroker::start();
        let (queue, mut slow, input) = working(&broker).await;
        broker.hold(command);
        let mut call = Box::pin(try_forward(&mut slow, &input));
        tokio::select! {
            () = &mut call => continue,
            () = until("a command of `forward` at the server", || broker.is_holding()) => {}
        }
        if crashes {
            broker.crash();
            check_one(&broker, &format!("a crash before {command}"));
            continue;
        }
        broker.advance(IDLE_LIMIT);
        let mut fast = worker(&queue, "b", Guarantee::ExactlyOnce).await;
        let claimed = take(&mut fast, "the input, which has no output yet").await;
        soon("forward to return", try_forward(&mut fast, &claimed)).await;
        broker.release();
        soon("forward to return", call).await;
        check_one(&broker, "two simultaneous forwards");
        soon("forward to return", try_forward(&mut fast, &claimed)).await;
        check_one(&broker, "a repeated forward");
    }

    let broker = MockBroker::start();
    let (_queue, mut worker, input) = working(&broker).await;
    broker.set("mail", "no stream");
    soon("forward to return", try_forward(&mut worker, &input)).await;
    check_one(&broker, "a forward to a key that is not a stream");
}
