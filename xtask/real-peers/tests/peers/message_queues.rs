//! `message-queues` with NATS, RabbitMQ and Redis, each killed and restarted under load, and with
//! three brokers of librdkafka's mock cluster, which go down together.

mod doubles;
mod load;
mod ungraded;

use std::cell::RefCell;
use std::process::{self, Command};
use std::time::Duration;
use std::{env, thread};

use futures_util::FutureExt as _;
use libtest_mimic::{Failed, Trial};
use message_queues::DeliveryPattern::{PointToPoint, PubSub};
use message_queues::Guarantee::{AtLeastOnce, AtMostOnce, ExactlyOnce};
use message_queues::{
    CLAIM_AFTER, FutureProducer, KafkaConfig, Message, MessageQueue, RabbitConnection,
    RedisStreams, Subscription, nats_connect,
};
use rdkafka::mocking::MockCluster;
use real_peers::brokers::Broker;
use real_peers::test;
use redis::AsyncCommands;
use redis::streams::{StreamClaimOptions, StreamPendingCountReply};
use tokio::time::{sleep, timeout};

use crate::support::output;
use load::{PAUSE, Received, consume, distinct, duplicates, job, number, publish_through, until};

/// The time limit for a test, which allows for starting RabbitMQ twice on a busy machine.
const TEST_TIMEOUT: Duration = Duration::from_secs(420);
/// How long subscribers may take to receive their next message once publishing has ended.
const CATCH_UP: Duration = Duration::from_secs(45);

const KAFKA_OUTAGE: &str = "Kafka loses nothing confirmed while all brokers are down";
/// The environment variable that marks the process which runs only that test.
const IS_KAFKA_PROCESS: &str = "REAL_PEERS_KAFKA_PROCESS";

pub fn tests() -> Vec<Trial> {
    vec![
        test(KAFKA_OUTAGE, &[], kafka_in_its_own_process),
        test(
            "RabbitMQ loses nothing confirmed in a crash",
            &["rabbitmq-server", "epmd"],
            || block_on(rabbitmq()),
        ),
        test(
            "Redis loses nothing confirmed in a crash",
            &["redis-server"],
            || block_on(redis_at_least_once()),
        ),
        test(
            "Redis has one output for each input after a crash",
            &["redis-server"],
            || block_on(redis_exactly_once()),
        ),
        test(
            "NATS repeats nothing, and goes on after a crash",
            &["nats-server"],
            || block_on(nats()),
        ),
        test(
            "RabbitMQ's consumers go on while an alarm blocks the publishers",
            &["rabbitmq-server", "epmd"],
            || block_on(ungraded::rabbitmq_alarm()),
        ),
        test(
            "a subscription reports the crash of a default Redis, and recovers",
            &["redis-server"],
            || block_on(ungraded::default_redis()),
        ),
        test("Kafka's refusals are errors while they last", &[], || {
            block_on(ungraded::kafka_refusals())
        }),
        test(
            "a subscriber finds a Kafka topic that is created later",
            &[],
            || block_on(ungraded::kafka_new_topic()),
        ),
        test(
            "a late ack commits nothing in a revoked Kafka partition",
            &[],
            || block_on(ungraded::kafka_revocation()),
        ),
        test(
            "the double of RabbitMQ answers as the server does",
            &["rabbitmq-server", "epmd"],
            || block_on(doubles::rabbitmq::compare()),
        ),
        test(
            "the double of Redis answers as the server does",
            &["redis-server"],
            || block_on(doubles::redis::compare()),
        ),
        test(
            "the double of NATS answers as the server does",
            &["nats-server"],
            || block_on(doubles::nats::compare()),
        ),
        test("the doubles name the commands that they lack", &[], || {
            block_on(doubles::lacking_commands_are_named())
        }),
    ]
}

fn block_on(test: impl Future<Output = Result<(), Failed>>) -> Result<(), Failed> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    // Boxed, so that the runtime is compiled once and not for each test.
    runtime.block_on(async { timeout(TEST_TIMEOUT, test).await }.boxed_local())?
}

/// Kills and restarts the broker, while the other futures of the test go on. The broker stays in
/// `slot`.
async fn crash(slot: &mut Option<Broker>) {
    let mut broker = slot.take().expect("a running broker");
    let restart = tokio::task::spawn_blocking(move || broker.kill_and_restart().map(|()| broker));
    *slot = Some(restart.await.unwrap().expect("the broker starts again"));
}

/// Checks that a pair of workers and a listener both receive every confirmed message despite
/// `crash`. That includes a message which a third worker took and abandoned.
async fn nothing_confirmed_is_lost(
    name: &str,
    queue: &MessageQueue,
    crash: impl Future<Output = ()>,
) -> Result<(), Failed> {
    let subscribe = |name, pattern| queue.subscribe("jobs", name, pattern, AtLeastOnce);
    let mut failing = subscribe("failing", PointToPoint).await?;
    let listener = subscribe("audit", PubSub).await?;
    let abandoned = u64::MAX;
    queue.publish(&job(abandoned)).await?;
    assert_eq!(
        failing.next(CATCH_UP).await?.as_ref().map(number),
        Some(abandoned),
        "the first message"
    );
    drop(failing);

    let worker_a = subscribe("a", PointToPoint).await?;
    let worker_b = subscribe("b", PointToPoint).await?;
    let [a, b, audit]: [Received; 3] = Default::default();
    let subscribers = async {
        tokio::join!(
            consume(worker_a, &a),
            consume(worker_b, &b),
            consume(listener, &audit)
        )
    };

    let scenario = async {
        let crash = async {
            until(|| !a.borrow().is_empty() && !b.borrow().is_empty()).await;
            crash.await;
        };
        let mut confirmed = publish_through(queue, crash).await;
        confirmed.insert(abandoned);

        let missing = |group: &[_]| confirmed.difference(&distinct(group)).count();
        let all_missing = || missing(&[&a, &b]) + missing(&[&audit]);
        let deliveries = || a.borrow().len() + b.borrow().len() + audit.borrow().len();
        // On Kafka each `ack` waits for a commit, and a rebalance repeats all uncommitted messages,
        // so catching up can take minutes on a busy machine. Fail only if deliveries stop.
        while all_missing() > 0 {
            let before = deliveries();
            let progress = timeout(CATCH_UP, until(|| deliveries() > before)).await;
            assert!(
                progress.is_ok(),
                "expected no loss; of {} messages the workers lack {}, the listener {}, \
                 and nothing was delivered for {CATCH_UP:?}",
                confirmed.len(),
                missing(&[&a, &b]),
                missing(&[&audit])
            );
        }
        let count = confirmed.len();
        let repeated = duplicates(&[&a, &b]);
        println!("{name}: {count} confirmed, none lost; the workers got {repeated} twice");
    };

    tokio::select! {
        _ = subscribers => unreachable!("subscribers do not end"),
        () = scenario => Ok(()),
    }
}

/// Child processes inherit the sockets of librdkafka's mock cluster. A server that another test
/// starts would keep them open during the outage, and the clients would wait for answers instead
/// of reconnecting.
fn kafka_in_its_own_process() -> Result<(), Failed> {
    if env::var_os(IS_KAFKA_PROCESS).is_some() {
        // Dropping a client blocks the runtime, so the timeout of `block_on` cannot interrupt it.
        thread::spawn(|| {
            thread::sleep(TEST_TIMEOUT);
            eprintln!("expected the test and its clients to end within {TEST_TIMEOUT:?}");
            process::exit(1);
        });
        return block_on(kafka());
    }

    let mut command = Command::new(env::current_exe()?);
    let (succeeded, text) = output(command.arg(KAFKA_OUTAGE).env(IS_KAFKA_PROCESS, "1"))?;
    assert!(
        succeeded && text.contains(" 1 passed"),
        "expected the test to pass in its own process:\n{text}"
    );
    Ok(())
}

async fn kafka() -> Result<(), Failed> {
    let cluster = MockCluster::new(3)?;
    cluster.create_topic("jobs", 4, 3)?;
    // This uses the classic group protocol, in which the mock's rebalance takes almost a whole
    // session timeout, so keep that short.
    let config = KafkaConfig::new(&cluster.bootstrap_servers())
        .option("session.timeout.ms", "3000")
        .option("heartbeat.interval.ms", "300")
        .option("fetch.wait.max.ms", "20")
        .option("reconnect.backoff.max.ms", "200");
    let outage = async {
        for broker in 1..=3 {
            cluster.broker_down(broker).unwrap();
        }
        sleep(Duration::from_millis(500)).await;
        for broker in 1..=3 {
            cluster.broker_up(broker).unwrap();
        }
    };
    let queue = MessageQueue::Kafka(FutureProducer::new(config));
    nothing_confirmed_is_lost("Kafka", &queue, outage).await
}

async fn rabbitmq() -> Result<(), Failed> {
    let broker = Broker::rabbitmq()?;
    let queue = MessageQueue::Rabbit(RabbitConnection::connect(&broker.url()).await?);
    let unroutable = queue.publish(&Message::new("jobs", Vec::new())).await;
    assert!(
        unroutable.is_err(),
        "expected an error for a topic without a queue"
    );
    nothing_confirmed_is_lost("RabbitMQ", &queue, crash(&mut Some(broker))).await
}

/// Runs `scenario` while repeatedly setting the idle time of pending entries to `CLAIM_AFTER`. This
/// saves waiting, and lets workers claim entries that others are still processing.
async fn with_early_claims(
    url: &str,
    scenario: impl Future<Output = Result<(), Failed>>,
) -> Result<(), Failed> {
    let client = redis::Client::open(url)?;
    let age = async |group: &str| -> redis::RedisResult<()> {
        let mut connection = client.get_multiplexed_async_connection().await?;
        let pending: StreamPendingCountReply = connection
            .xpending_count("jobs", group, "-", "+", 100)
            .await?;
        let ids: Vec<_> = pending.ids.into_iter().map(|entry| entry.id).collect();
        let idle = StreamClaimOptions::default().idle(CLAIM_AFTER.as_millis() as usize);
        connection
            .xclaim_options("jobs", group, "test", 0, &ids, idle)
            .await
    };
    let keep_aging = async {
        loop {
            for group in ["jobs:", "jobs:audit"] {
                // Errors are expected during the outage, and when nothing is pending.
                let _ = age(group).await;
            }
            sleep(PAUSE).await;
        }
    };
    tokio::select! {
        () = keep_aging => unreachable!("aging does not end"),
        result = scenario => result,
    }
}

async fn redis_at_least_once() -> Result<(), Failed> {
    let broker = Broker::redis()?;
    let url = broker.url();
    let queue = MessageQueue::Redis(RedisStreams::new(&url)?);
    with_early_claims(
        &url,
        nothing_confirmed_is_lost("Redis", &queue, crash(&mut Some(broker))),
    )
    .await
}

/// Forwards each job to `done`. Every hundredth takes so long that another worker claims it.
async fn relay(mut worker: Subscription, refused: &RefCell<Vec<u64>>) {
    loop {
        let Ok(Some(input)) = worker.next(Duration::from_millis(200)).await else {
            sleep(PAUSE).await;
            continue;
        };
        if number(&input) % 100 == 7 && !input.redelivered {
            sleep(Duration::from_millis(700)).await;
        }
        let output = Message::new("done", input.payload.clone());
        if let Ok(false) = worker.forward(&input, &output).await {
            refused.borrow_mut().push(number(&input));
        }
    }
}

async fn redis_exactly_once() -> Result<(), Failed> {
    let broker = Broker::redis()?;
    let url = broker.url();
    let mut broker = Some(broker);
    let queue = MessageQueue::Redis(RedisStreams::new(&url)?);
    let refused = RefCell::default();
    let mut workers = Vec::new();
    for name in ["a", "b", "c", "d"] {
        let worker = queue
            .subscribe("jobs", name, PointToPoint, ExactlyOnce)
            .await?;
        workers.push(relay(worker, &refused));
    }

    let scenario = async {
        let confirmed = publish_through(&queue, crash(&mut broker)).await;
        let mut reader = queue
            .subscribe("done", "reader", PubSub, AtMostOnce)
            .await?;
        let outputs = Received::default();

        // After the last expected output, wait long enough for a slow worker to publish a
        // duplicate.
        loop {
            let is_complete = confirmed.is_subset(&distinct(&[&outputs]));
            let wait = if is_complete {
                Duration::from_secs(1)
            } else {
                CATCH_UP
            };
            match reader.next(wait).await? {
                Some(output) => outputs.borrow_mut().push(number(&output)),
                None => break,
            }
        }

        let lost = confirmed.difference(&distinct(&[&outputs])).count();
        let repeated = duplicates(&[&outputs]);
        assert_eq!((lost, repeated), (0, 0), "lost and repeated outputs");
        let refused = refused.borrow().len();
        assert!(
            refused > 0,
            "expected some inputs to be forwarded by two workers"
        );
        println!(
            "Redis: {} confirmed, one output each; {refused} second forwards refused",
            confirmed.len()
        );
        Ok(())
    };

    tokio::select! {
        _ = futures_util::future::join_all(workers) => unreachable!("workers do not end"),
        result = with_early_claims(&url, scenario) => result,
    }
}

async fn nats() -> Result<(), Failed> {
    let broker = Broker::nats()?;
    let queue = MessageQueue::Nats(nats_connect(&broker.url()).await?);
    let subscribe = |name, pattern| queue.subscribe("jobs", name, pattern, AtMostOnce);
    let first = subscribe("a", PointToPoint).await?;
    let second = subscribe("b", PointToPoint).await?;
    let listener = subscribe("audit", PubSub).await?;
    let [a, b, audit]: [Received; 3] = Default::default();
    let subscribers = async {
        tokio::join!(
            consume(first, &a),
            consume(second, &b),
            consume(listener, &audit)
        )
    };

    let mut broker = Some(broker);
    let scenario = async {
        let sent = publish_through(&queue, crash(&mut broker)).await;
        let last = sent.last().expect("some were sent");
        let has_last = |group: &[_]| distinct(group).contains(last);
        let arrived = timeout(
            CATCH_UP,
            until(|| has_last(&[&a, &b]) && has_last(&[&audit])),
        )
        .await;

        assert!(
            arrived.is_ok(),
            "expected both groups to get the last message after the restart"
        );
        assert!(
            !a.borrow().is_empty() && !b.borrow().is_empty(),
            "expected both workers to get a share"
        );
        assert_eq!(
            (duplicates(&[&a, &b]), duplicates(&[&audit])),
            (0, 0),
            "repeated messages in each group"
        );
        let lost = sent.difference(&distinct(&[&audit])).count();
        println!("NATS: {} sent, {lost} lost, none repeated", sent.len());
    };

    tokio::select! {
        _ = subscribers => unreachable!("subscribers do not end"),
        () = scenario => Ok(()),
    }
}
