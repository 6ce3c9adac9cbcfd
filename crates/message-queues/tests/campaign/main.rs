//! The fault campaign, which runs a publisher and two groups of subscribers against each broker.

#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../../hidden/brokers.rs"]
mod brokers;
mod deadline;
#[path = "../../src/kafka/first_record.rs"]
mod first_record;
mod group;
mod latest;
mod member;
mod outage;
#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../../hidden/report.rs"]
mod report;
#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../../hidden/waits.rs"]
mod waits;
mod workload;

// The modules from `hidden/` and `src/` import these through `crate::`.
use message_queues::{
    DeliveryPattern, FutureProducer, Guarantee, KafkaConfig, Message, MessageQueue, NatsClient,
    QueueError, RabbitConnection, RedisStreams, Subscription, nats_connect,
};
use testbed::campaign::{Campaign, Injector};

use brokers::{Broker, cluster};
use outage::FaultyBroker;
use workload::Start;

#[test]
fn each_broker_keeps_its_guarantees() {
    let on = |start_broker: fn() -> Broker, start| {
        move |faults: &Injector| {
            let mut builder = tokio::runtime::Builder::new_current_thread();
            let runtime = builder.enable_all().build().expect("a runtime");
            let server = FaultyBroker::new(start_broker(), faults);
            runtime.block_on(workload::run(&server, start))
        }
    };
    let kafka: fn() -> Broker = || Broker::Kafka(cluster(2));
    let assigned = Start::LatestWhenAssigned;
    let subscribed = Start::LatestWhenSubscribed;

    Campaign::new(include_str!("../../README.md"))
        .scenario("Redis", 8, on(Broker::redis, Start::Default))
        .scenario("RabbitMQ", 10, on(Broker::rabbit, Start::Default))
        .scenario("NATS", 2, on(Broker::nats, Start::Default))
        .scenario("Kafka", 2, on(kafka, Start::Default))
        .scenario("Kafka, latest", 1, on(Broker::kafka, assigned))
        .scenario("Kafka, latest, idle", 1, on(Broker::kafka, subscribed))
        .run();
}
