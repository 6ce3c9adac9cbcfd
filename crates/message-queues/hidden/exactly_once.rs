//! Handout 1.11: `forward` publishes one output for each input.

use std::panic::AssertUnwindSafe;
use std::pin::pin;

use futures_util::FutureExt;
use futures_util::future::join;
use mock_brokers::{MockBroker, Redis};
use tokio::time::sleep;

use super::brokers::{
    Broker, IDLE_LIMIT, LONG_IDLE, LONG_STREAM, ack, numbers, pad_stream, publish, redis_queue,
    subscribe, worker,
};
use super::report::{check_err, check_ok};
use super::waits::{MOMENT, hold_at, soon, take, until};
use super::{check, check_eq};
use crate::DeliveryPattern::{PointToPoint, PubSub};
use crate::Guarantee::{AtLeastOnce, AtMostOnce, ExactlyOnce};
use crate::{Message, MessageQueue, QueueError, Subscription};

/// What Redis has stored of the effects of `forward`.
#[derive(Debug, PartialEq)]
struct Stored {
    pending_inputs: usize,
    outputs: usize,
}

const NOT_FORWARDED: Stored = Stored {
    pending_inputs: 1,
    outputs: 0,
};
const FORWARDED: Stored = Stored {
    pending_inputs: 0,
    outputs: 1,
};

fn stored(broker: &MockBroker<Redis>) -> Stored {
    Stored {
        pending_inputs: broker.pending("jobs"),
        outputs: broker.values("mail").len(),
    }
}

/// Checks the result of a `forward` whose input was pending.
#[track_caller]
fn check_forwarded(action: &str, result: Result<bool, QueueError>) {
    let rule = "The input is still pending, so `forward` must publish the output and return \
                `true`. (1.11)";
    check_ok(action, result, true, rule);
}

fn output(text: &str) -> Message {
    Message::new("mail", text.into())
}

/// Publishes one job, and returns the client, a worker that has taken the job, and the job.
async fn start_job(broker: &MockBroker<Redis>) -> (MessageQueue, Subscription, Message) {
    let queue = redis_queue(broker);
    let mut first = worker(&queue, "a", ExactlyOnce).await;
    publish(&queue, &["job"]).await;
    let input = take(&mut first, "the job").await;
    (queue, first, input)
}

#[tokio::test]
async fn each_input_has_one_output_in_each_group() {
    let broker = MockBroker::start();
    let (queue, mut worker, input) = start_job(&broker).await;
    only_the_first_forward_succeeds(&broker, &mut worker, &input).await;
    another_group_forwards_the_same_entry(&queue).await;
    an_acknowledged_input_is_not_forwarded(&queue, &mut worker).await;

    // Each of these three scenarios has published one output.
    let mut reader = subscribe(&queue, "mail", "a", PointToPoint, AtLeastOnce).await;
    let first_output = take(&mut reader, "the first output").await;
    drop(reader);
    check_eq(
        "the payload of the first output at a subscriber",
        &first_output.payload[..],
        b"first",
        "`forward` must publish its output in the same form as `publish`, so that subscribers can \
         read it. (1.11)",
    );
    check_eq(
        "all outputs",
        broker.values("mail"),
        vec!["first".into(), "audit".into(), "next".into()],
        "Each `forward` that returns `true` must publish exactly one output, and one that returns \
         `false` must publish nothing. (1.11)",
    );

    let input = forward_any_bytes_behind_a_backlog(&queue, &mut worker).await;
    forward_does_not_trim_a_long_stream(&broker, &mut worker, &input).await;
}

async fn only_the_first_forward_succeeds(
    broker: &MockBroker<Redis>,
    worker: &mut Subscription,
    input: &Message,
) {
    for (action, expected) in [
        ("the first forward of an input", true),
        ("a second forward of the same input", false),
    ] {
        let forwarded = worker.forward(input, &output("first")).await;
        let rule = "`forward` returns `true` only if its input is still pending, so the first call \
                    returns `true` and the second `false`. (1.11)";
        check_ok(action, forwarded, expected, rule);
        check_eq(
            "the number of pending inputs after forward",
            broker.pending("jobs"),
            0,
            "`forward` must acknowledge its input. (1.11)",
        );
    }
}

async fn another_group_forwards_the_same_entry(queue: &MessageQueue) {
    let mut listener = subscribe(queue, "jobs", "audit", PubSub, ExactlyOnce).await;
    let input = take(&mut listener, "the job in a second group").await;
    let forwarded = listener.forward(&input, &output("audit")).await;
    check_ok(
        "forward of the same entry in another group",
        forwarded,
        true,
        "Each group has its own pending entries, so each group can forward the same entry \
         once. (1.11)",
    );
}

/// The entries before and after the input are pending, so `forward` has to look up its exact id.
async fn an_acknowledged_input_is_not_forwarded(queue: &MessageQueue, worker: &mut Subscription) {
    publish(queue, &["pending", "acknowledged", "next"]).await;
    take(worker, "a job that stays pending").await;
    let acked = take(worker, "the second job").await;
    let next = take(worker, "the third job").await;
    ack(worker, &acked).await;

    let forwarded = worker.forward(&acked, &output("late")).await;
    let rule = "An input that has been acknowledged is no longer pending, so `forward` must do \
                nothing and return `false`. (1.11)";
    check_ok("forward after ack", forwarded, false, rule);

    let forwarded = worker.forward(&next, &output("next")).await;
    check_forwarded("forward of a further input", forwarded);
}

/// Forwards to the worker's own topic, so that each output becomes the next input. Returns the last
/// of them, which is still pending.
async fn forward_any_bytes_behind_a_backlog(
    queue: &MessageQueue,
    worker: &mut Subscription,
) -> Message {
    // More entries than a client would list with one `XPENDING`.
    const BACKLOG: usize = 140;
    publish(queue, &numbers(BACKLOG)).await;
    let expected = format!("each of {BACKLOG} further jobs");
    for _ in 1..BACKLOG {
        take(worker, &expected).await;
    }
    let mut input = take(worker, &expected).await;

    let action = format!("forward to its own topic, behind {BACKLOG} pending inputs");
    for payload in [vec![0xff, 0], Vec::new()] {
        let output = Message::new("jobs", payload);
        check_forwarded(&action, worker.forward(&input, &output).await);
        input = take(worker, "the output").await;
        check_eq(
            "the payload of the output",
            &input.payload,
            &output.payload,
            "A payload must arrive unchanged, even if it is empty or not valid UTF-8. (1.8)",
        );
    }
    input
}

async fn forward_does_not_trim_a_long_stream(
    broker: &MockBroker<Redis>,
    worker: &mut Subscription,
    input: &Message,
) {
    let length = broker.values("mail").len() + LONG_STREAM;
    pad_stream(broker, "mail", LONG_STREAM);

    let forwarded = worker.forward(input, &output("")).await;
    check_forwarded("forward to a long stream", forwarded);
    check_eq(
        &format!("the length of a stream of {length} entries after a forward to it"),
        broker.values("mail").len(),
        length + 1,
        "`forward` must add its output to the stream without removing older entries. (1.7)",
    );
}

#[tokio::test]
async fn of_two_workers_with_the_same_input_one_publishes() {
    let broker = MockBroker::start();
    let (queue, mut slow, input) = start_job(&broker).await;

    let late = Message::new("other", Vec::new());
    let mut call = pin!(slow.forward(&input, &late));
    hold_at(&broker, "XADD", "`forward`", &mut call).await;

    broker.advance(IDLE_LIMIT);
    let mut fast = worker(&queue, "b", ExactlyOnce).await;
    let claimed = take(
        &mut fast,
        "the input, which stays pending until its output is stored",
    )
    .await;
    let fast_result = soon("forward to return", fast.forward(&claimed, &output("fast"))).await;
    broker.release();
    let slow_result = soon("forward to return", call).await;

    check_eq(
        "the outputs after two simultaneous forwards",
        [broker.values("mail"), broker.values("other")].concat(),
        vec!["fast".into()],
        "When two workers forward the same input at the same time, only one output may be \
         published. (1.11)",
    );
    check_ok(
        "forward of a claimed input, while the first worker's XADD is delayed",
        fast_result,
        true,
        "When two workers forward the same input at the same time, `forward` must return `true` \
         for the worker that finishes first. (1.11)",
    );
    check_ok(
        "forward of the first worker, after the second has published",
        slow_result,
        false,
        "If another worker has forwarded the same input in the meantime, `forward` must publish \
         nothing and return `false`. (1.11)",
    );
}

#[tokio::test]
async fn a_crash_during_forward_leaves_both_effects_or_neither() {
    for command in ["XADD", "XACK"] {
        let broker = MockBroker::start();
        let (_queue, mut worker, input) = start_job(&broker).await;
        let output = output("result");
        let mut call = Box::pin(worker.forward(&input, &output));
        hold_at(&broker, command, "`forward`", &mut call).await;

        broker.crash();
        let result = soon("forward to return", call).await;
        check_err(&format!("forward with a crash before {command}"), &result);
        check_eq(
            &format!("the state of Redis after a crash before {command}"),
            stored(&broker),
            NOT_FORWARDED,
            "`forward` must acknowledge and publish in one transaction, so that a crash before \
             `EXEC` leaves the input pending and no output. (1.11)",
        );

        broker.release();
        broker.restart();
        let retry = async {
            loop {
                match worker.forward(&input, &output).await {
                    Ok(forwarded) => break forwarded,
                    Err(_) => sleep(MOMENT).await,
                }
            }
        };
        let forwarded = soon("forward to work after the restart", retry).await;
        check_eq(
            "the result of the same forward after the restart, and the number of outputs",
            (forwarded, stored(&broker).outputs),
            (true, 1),
            "The crash left the input pending, so repeating `forward` must publish one output and \
             return `true`. (1.11)",
        );
    }
}

#[tokio::test]
async fn an_output_that_cannot_be_stored_leaves_the_input_pending() {
    let broker = MockBroker::start();
    let (_queue, mut worker, input) = start_job(&broker).await;
    broker.set("mail", "no stream");

    for topic in ["mail", "in:valid"] {
        let forwarded = worker
            .forward(&input, &Message::new(topic, Vec::new()))
            .await;
        check_err(
            &format!("forward to {topic:?}, which cannot be a topic"),
            &forwarded,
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
    subscribe_refuses_what_the_broker_does_not_offer().await;
    forward_needs_exactly_once().await;
}

async fn subscribe_refuses_what_the_broker_does_not_offer() {
    for (broker, guarantee) in [
        (Broker::nats(), AtLeastOnce),
        (Broker::nats(), ExactlyOnce),
        (Broker::rabbit(), ExactlyOnce),
        (Broker::kafka(), ExactlyOnce),
    ] {
        let queue = broker.queue().await;
        let subscribed = queue
            .subscribe("jobs", "a", PubSub, guarantee)
            .await
            .map(drop);
        check(
            matches!(subscribed, Err(QueueError::Unsupported)),
            &format!("subscribe with {guarantee:?}"),
            &subscribed,
            "Unsupported",
        );
    }
}

async fn forward_needs_exactly_once() {
    let broker = Broker::redis();
    let queue = broker.queue().await;
    for guarantee in [AtLeastOnce, AtMostOnce] {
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
    let (queue, mut slow, input) = start_job(&broker).await;
    let mut audit = subscribe(&queue, "jobs", "audit", PubSub, ExactlyOnce).await;
    let copy = take(&mut audit, "the job in a second group").await;
    let mut colleague = worker(&queue, "b", ExactlyOnce).await;
    publish(&queue, &["other"]).await;
    let other = take(&mut colleague, "another job").await;

    let late = output("slow");
    let mut call = pin!(slow.forward(&input, &late));
    hold_at(&broker, "XADD", "`forward`", &mut call).await;

    // Meanwhile, another group forwards the same entry, and the same group forwards another one.
    let audit_result = soon("forward to return", audit.forward(&copy, &output("audit"))).await;
    let colleague_result = soon("forward to return", colleague.forward(&other, &late)).await;
    check_forwarded(
        "forward while a worker of its group forwards another entry",
        colleague_result,
    );

    // A new entry aborts the delayed transaction if the client watches the whole stream.
    publish(&queue, &["new"]).await;
    broker.release();
    let slow_result = soon("forward to return", call).await;
    check_ok(
        "forward while another group forwards the same entry",
        audit_result,
        true,
        "Each group has its own pending entries, so `forward` must return `true` even while \
         another group forwards the same entry. (1.11)",
    );
    check_ok(
        "forward during which another group has forwarded the same entry, and its own group \
         another",
        slow_result,
        true,
        "`forward` must return `true` if its input is still pending in its own group. Simultaneous \
         calls for other groups or other entries must not make it fail. (1.11)",
    );
}

#[tokio::test]
async fn a_failed_forward_does_not_affect_the_next_input() {
    let broker = MockBroker::start();
    let (queue, mut first, input) = start_job(&broker).await;
    broker.set("text", "no stream");
    let failed = first
        .forward(&input, &Message::new("text", Vec::new()))
        .await;
    check_err("forward to a key that holds a string", &failed);

    broker.advance(IDLE_LIMIT);
    let mut second = worker(&queue, "b", ExactlyOnce).await;
    let claimed = take(&mut second, "the input of the failed forward").await;
    let forwarded = second.forward(&claimed, &output("claimed")).await;
    check_forwarded("forward of a claimed input", forwarded);

    // The next input is claimed too. It stays pending, so the first worker may still forward it.
    publish(&queue, &["next"]).await;
    let next = take(&mut first, "the next job").await;
    broker.advance(IDLE_LIMIT);
    let mut third = worker(&queue, "c", ExactlyOnce).await;
    take(&mut third, "the next job, after CLAIM_AFTER").await;
    let forwarded = first.forward(&next, &output("next")).await;
    check_ok(
        "forward of a new input, after another worker has forwarded the one that failed",
        forwarded,
        true,
        "The new input is pending (not yet acknowledged), so `forward` must return `true`. A Redis \
         `WATCH` left over from the failed call must not abort this call. (1.11)",
    );
}

/// Calls `forward`, and ignores errors and panics, since they do not break the essential rule.
async fn try_forward(worker: &mut Subscription, input: &Message) {
    let result = output("result");
    let forward = AssertUnwindSafe(worker.forward(input, &result));
    let _ = forward.catch_unwind().await;
}

#[tokio::test]
async fn no_forward_loses_its_input_or_repeats_its_output() {
    // A client that does not offer the guarantee cannot break it.
    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    let subscribed = queue.subscribe("jobs", "a", PubSub, ExactlyOnce).await;
    if matches!(subscribed, Err(QueueError::Unsupported)) {
        return;
    }

    forward_is_atomic_in_a_crash_before("XADD").await;
    forward_is_atomic_in_a_crash_before("XACK").await;
    forward_is_atomic_in_a_race().await;
    forward_is_atomic_in_a_race_within_one_client().await;
    forward_is_atomic_if_its_output_is_refused().await;
}

async fn forward_is_atomic_in_a_crash_before(command: &'static str) {
    let broker = MockBroker::start();
    let (_queue, mut worker, input) = start_job(&broker).await;
    let mut call = pin!(try_forward(&mut worker, &input));
    let is_held = try_hold_at(&broker, command, &mut call).await;
    if is_held {
        broker.crash();
        check_atomic(&broker, &format!("a crash before {command}"));
    }
}

async fn forward_is_atomic_in_a_race() {
    let broker = MockBroker::start();
    let (_queue, mut slow, input) = start_job(&broker).await;
    let mut call = pin!(try_forward(&mut slow, &input));
    let is_held = try_hold_at(&broker, "XADD", &mut call).await;
    if !is_held {
        return;
    }

    broker.advance(LONG_IDLE);
    let other_client = redis_queue(&broker);
    let mut fast = worker(&other_client, "b", ExactlyOnce).await;
    let claimed = take(&mut fast, "the input, which has no output yet").await;
    soon("forward to return", try_forward(&mut fast, &claimed)).await;
    broker.release();
    soon("forward to return", call).await;
    check_atomic(&broker, "two simultaneous forwards");

    soon("forward to return", try_forward(&mut fast, &claimed)).await;
    check_atomic(&broker, "a repeated forward");
}

/// If the workers share a connection, the `EXEC` of one ends the `WATCH` of the other.
async fn forward_is_atomic_in_a_race_within_one_client() {
    let broker = MockBroker::start();
    let (queue, mut first, input) = start_job(&broker).await;
    broker.advance(LONG_IDLE);
    let mut second = worker(&queue, "b", ExactlyOnce).await;
    let claimed = take(&mut second, "the input, which has no output yet").await;

    let both = join(
        try_forward(&mut first, &input),
        try_forward(&mut second, &claimed),
    );
    soon("both forwards to return", both).await;
    check_atomic(
        &broker,
        "simultaneous forwards by two workers of one client",
    );
}

async fn forward_is_atomic_if_its_output_is_refused() {
    let broker = MockBroker::start();
    let (_queue, mut worker, input) = start_job(&broker).await;
    broker.set("mail", "no stream");
    soon("forward to return", try_forward(&mut worker, &input)).await;
    check_atomic(&broker, "a forward to a key that is not a stream");
}

/// Like [`hold_at`], but returns `false` instead of failing the test if `call` finishes first.
async fn try_hold_at(
    broker: &MockBroker<Redis>,
    command: &'static str,
    call: impl Future<Output = ()>,
) -> bool {
    broker.hold(command);
    tokio::select! {
        () = call => false,
        () = until("a command of `forward` at the server", || broker.is_holding()) => true,
    }
}

#[track_caller]
fn check_atomic(broker: &MockBroker<Redis>, after: &str) {
    let actual = stored(broker);
    check(
        actual == FORWARDED || actual == NOT_FORWARDED,
        &format!("the state of Redis for one job, after {after}"),
        &actual,
        "either one pending input or one output. `forward` must either acknowledge the input and \
         publish one output, or do neither. (1.11)",
    );
}
