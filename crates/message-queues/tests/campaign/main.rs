//! The fault campaign: a publisher and two groups of subscribers, on each broker, over real sockets.

#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../../hidden/brokers.rs"]
mod brokers;
#[path = "../../src/kafka/first_record.rs"]
mod first_record;
mod group;
mod latest;
mod outage;
#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../../hidden/report.rs"]
mod report;

use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use message_queues::*;
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, ms};

use brokers::{Broker, cluster, config, job};
use group::{Group, Member};
use outage::{Site, skip};

/// For what takes seconds at most. A member of Kafka that could not say goodbye keeps its partitions for 30 s.
const PATIENCE: Duration = Duration::from_secs(60);
const STEPS: usize = 16;

/// Where a new group starts.
#[derive(Clone, Copy, PartialEq)]
enum Start {
    /// Before all messages of the run.
    Default,
    /// Kafka's `latest`, some time after `subscribe`, but no later than the first message that the group gets.
    LatestWhenAssigned,
    /// Kafka's `latest`, before `subscribe` returns.
    LatestWhenSubscribed,
}

#[test]
fn each_broker_keeps_its_guarantees() {
    let on = |broker: fn() -> Broker, start| {
        move |faults: &Injector| {
            let mut runtime = tokio::runtime::Builder::new_current_thread();
            let runtime = runtime.enable_all().build().expect("a runtime");
            let site = Site::new(broker(), faults);
            runtime.block_on(run(&site, start))
        }
    };
    let kafka: fn() -> Broker = || Broker::Kafka(cluster(2));
    let (assigned, subscribed) = (Start::LatestWhenAssigned, Start::LatestWhenSubscribed);
    Campaign::new(include_str!("../../README.md"))
        .scenario("Redis", 8, on(Broker::redis, Start::Default))
        .scenario("RabbitMQ", 10, on(Broker::rabbit, Start::Default))
        .scenario("NATS", 2, on(Broker::nats, Start::Default))
        .scenario("Kafka", 2, on(kafka, Start::Default))
        .scenario("Kafka, latest", 1, on(Broker::kafka, assigned))
        .scenario("Kafka, latest, idle", 1, on(Broker::kafka, subscribed))
        .run();
}

async fn run(site: &Site<'_>, start: Start) -> Result<(), String> {
    let mut random = Random::from_seed(site.faults.seed());
    let (guarantee, most_workers) = match (&site.broker, random.below(4)) {
        (Broker::Nats(_), _) => (Guarantee::AtMostOnce, 2),
        // With a second member, each rebalance takes seconds.
        (Broker::Kafka(_), 0) => (Guarantee::AtMostOnce, 1),
        (Broker::Kafka(_), 1) if start == Start::Default => (Guarantee::AtLeastOnce, 2),
        (Broker::Kafka(_), _) => (Guarantee::AtLeastOnce, 1),
        (_, 0) => (Guarantee::AtMostOnce, 2),
        (Broker::Redis(_), 1 | 2) => (Guarantee::ExactlyOnce, 3),
        _ => (Guarantee::AtLeastOnce, 2),
    };
    let queue = match &site.broker {
        Broker::Kafka(cluster) if start != Start::Default => {
            let mut config = config(cluster);
            config.auto_offset_reset = "latest".into();
            MessageQueue::Kafka(FutureProducer::new(config))
        }
        broker => broker.queue().await,
    };
    let groups = [DeliveryPattern::PointToPoint, DeliveryPattern::PubSub]
        .map(|pattern| Group::new(site, &queue, pattern, guarantee));
    let mut members = vec![Member::new(&groups[1], "audit")];
    let names = &["ann", "bob", "cat"][..1 + random.below(most_workers)];
    members.extend(names.iter().map(|name| Member::new(&groups[0], name)));
    for member in &mut members {
        member.restart().await?;
    }
    let publish = async |payload: String, is_owed: bool| {
        groups.iter().for_each(|group| group.may_get(&payload));
        let message = job(&payload);
        let published = site.call("publish", queue.publish(&message)).await?;
        site.note(format_args!("publish {payload:?}: {published:?}"));
        if published.is_ok() && is_owed {
            groups.iter().for_each(|group| group.must_get(&payload));
        }
        Ok::<_, String>(())
    };

    // Publishes until each group has got one of these messages.
    let probe = async |members: &mut [Member<'_>], prefix: &str, expected| {
        let mut deadline = Deadline::new(expected);
        while !groups.iter().all(|group| group.has_got(prefix)) {
            publish(format!("{prefix} {}", deadline.next_round()?), false).await?;
            take_all(members).await?;
        }
        Ok::<_, String>(())
    };

    if start == Start::LatestWhenAssigned {
        probe(&mut members, "first", "a message at each group (1.8)").await?;
    }
    for step in 0..STEPS {
        match random.below(6) {
            0 | 1 => publish(format!("job {step}"), true).await?,
            2 | 3 => take_all(&mut members).await?,
            4 => {
                let choice = random.below(3);
                try_join_all(members.iter_mut().map(|it| it.finish(choice))).await?;
            }
            _ => publish_without_a_queue(site, &queue).await?,
        }
        for member in &mut members {
            let step = format!("subscriber {}", member.name);
            match site.fault(step, &[Fault::Crash, Fault::Pause]) {
                Some(fault) if fault.fault == Fault::Crash => member.restart().await?,
                Some(_) => expire_deliveries(site).await,
                None => {}
            }
        }
    }
    site.faults.stop();
    site.note("the faults end");

    let expected = "that the same clients and subscriptions work again (1.12)";
    probe(&mut members, "probe", expected).await?;
    // Only a successor is sure to get what a member has left open.
    if guarantee != Guarantee::AtMostOnce {
        for member in &mut members {
            member.restart().await?;
        }
    }
    if start != Start::Default {
        // With one partition and one member, all earlier messages come before this one.
        probe(&mut members, "last", "a message at each successor (1.8)").await?;
        for member in &mut members {
            member.finish_all().await?;
        }
        let missing = groups.iter().find_map(Group::missing);
        return missing.map_or(Ok(()), |missing| {
            Err(format!(
                "{missing}, although a later message does (1.8, 1.9)"
            ))
        });
    }
    let mut deadline = Deadline::new("each confirmed message at each group (1.7 to 1.11)");
    while let Some(missing) = groups.iter().find_map(Group::missing) {
        deadline
            .next_round()
            .map_err(|it| format!("{it}: {missing}"))?;
        expire_deliveries(site).await;
        take_all(&mut members).await?;
        try_join_all(members.iter_mut().map(|it| it.finish(0))).await?;
    }
    groups.iter().try_for_each(Group::check_outputs)
}

async fn take_all(members: &mut [Member<'_>]) -> Result<(), String> {
    for member in members {
        member.take().await?;
    }
    Ok(())
}

async fn publish_without_a_queue(site: &Site<'_>, queue: &MessageQueue) -> Result<(), String> {
    let message = Message::new("unbound", Vec::new());
    if let Broker::Rabbit(_) = site.broker
        && site.call("publish", queue.publish(&message)).await?.is_ok()
    {
        return Err("a publish that reaches no queue is Ok, expected an error (1.7)".into());
    }
    Ok(())
}

/// On Redis, all open messages become old enough to be claimed, and the members look for them.
async fn expire_deliveries(site: &Site<'_>) {
    if let Broker::Redis(_) = site.broker {
        site.broker.expire_deliveries();
        skip(ms(1_000)).await;
    }
}

/// Ends a loop that waits for an effect. It reads the system's clock, since the faults move tokio's.
struct Deadline {
    expected: &'static str,
    began: Instant,
    rounds: u32,
}

impl Deadline {
    fn new(expected: &'static str) -> Self {
        Self {
            expected,
            began: Instant::now(),
            rounds: 0,
        }
    }

    fn next_round(&mut self) -> Result<u32, String> {
        if self.began.elapsed() > PATIENCE {
            return Err(format!(
                "expected {}, in vain for {PATIENCE:?}",
                self.expected
            ));
        }
        self.rounds += 1;
        Ok(self.rounds)
    }
}
