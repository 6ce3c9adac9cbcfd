//! The faults of a broker. Each strikes while a call is under way, and ends with that call.

use std::cell::Cell;
use std::fmt::Display;
use std::time::Duration;

use message_queues::{QueueError, TIMEOUT};
use mock_brokers::{MockBroker, Protocol};
use rdkafka::types::{RDKafkaApiKey, RDKafkaRespErr};
use testbed::campaign::{Fault, Injection, Injector};
use testbed::ms;
use tokio::time::{sleep, timeout};

use crate::brokers::{BROKER_ID, Broker, Cluster};
use crate::deadline::PATIENCE;
use crate::waits::skip;

/// Long enough for a request to reach the broker, on a machine that is not busy. Otherwise the
/// fault strikes earlier.
const MOMENT: Duration = Duration::from_millis(8);

/// A broker into whose calls the campaign injects faults.
pub struct FaultyBroker<'a> {
    pub broker: Broker,
    pub faults: &'a Injector,
    /// Whether no fault has struck and no call has failed so far.
    pub is_fault_free: Cell<bool>,
    /// Whether a fault is in progress. Simultaneous calls get no second one.
    is_disturbed: Cell<bool>,
}

impl<'a> FaultyBroker<'a> {
    pub fn new(broker: Broker, faults: &'a Injector) -> Self {
        Self {
            broker,
            faults,
            is_fault_free: Cell::new(true),
            is_disturbed: Cell::new(false),
        }
    }

    pub fn note(&self, line: impl Display) {
        self.faults.note(line);
    }

    /// Asks the campaign whether one of the `possible` faults strikes at `step`.
    pub fn fault(&self, step: impl Display, possible: &[Fault]) -> Option<Injection> {
        let fault = self.faults.at(step, possible)?;
        self.is_fault_free.set(false);
        Some(fault)
    }

    /// Runs `call`, perhaps under a fault. The inner result is the call's own, and the outer error
    /// reports that it has not returned.
    pub async fn call<T>(
        &self,
        name: impl Display,
        call: impl Future<Output = Result<T, QueueError>>,
    ) -> Result<Result<T, QueueError>, String> {
        use Fault::{Crash, Disconnection, Pause, Refusal};
        let possible: &[Fault] = match self.broker {
            _ if self.is_disturbed.get() => &[],
            Broker::Kafka(_) => &[Crash, Refusal],
            Broker::Rabbit(_) => &[Crash, Disconnection, Pause, Refusal],
            _ => &[Crash, Disconnection, Pause],
        };
        let fault = self.fault(format_args!("the broker, during {name}"), possible);

        let disturb = async {
            if let Some(fault) = fault {
                self.is_disturbed.set(true);
                self.disturb(fault).await;
                self.is_disturbed.set(false);
            }
        };
        let ((), result) = tokio::join!(biased; disturb, timeout(PATIENCE, call));
        let result =
            result.map_err(|_| format!("{name} has not returned, expected a result (1.12)"))?;
        if result.is_err() {
            self.is_fault_free.set(false);
            sleep(MOMENT).await;
        }
        Ok(result)
    }

    async fn disturb(&self, fault: Injection) {
        match &self.broker {
            Broker::Kafka(cluster) => disturb_kafka(cluster, fault).await,
            Broker::Rabbit(broker) if fault.fault == Fault::Refusal => {
                broker.refuse_publishes(true);
                sleep(MOMENT).await;
                broker.refuse_publishes(false);
            }
            Broker::Rabbit(broker) => disturb_mock(broker, fault).await,
            Broker::Nats(broker) => disturb_mock(broker, fault).await,
            Broker::Redis(broker) => disturb_mock(broker, fault).await,
        }
    }
}

async fn disturb_mock<P: Protocol>(broker: &MockBroker<P>, mut fault: Injection) {
    // In half of the faults, the call takes effect without its caller learning so.
    let hides_outcome = fault.below(2) == 0;
    if fault.fault != Fault::Pause && hides_outcome {
        broker.lose_answers();
    } else {
        broker.freeze();
    }
    sleep(MOMENT).await;

    match fault.fault {
        Fault::Crash => {
            broker.crash();
            sleep(fault.duration(ms(1), ms(50))).await;
            if fault.below(4) == 0 {
                // The outage outlasts the timeouts of the call and of the attempts to reconnect.
                skip(10 * TIMEOUT).await;
                sleep(MOMENT).await;
            }
        }
        Fault::Disconnection => broker.disconnect(),
        // The call times out, and takes effect afterwards.
        _ if hides_outcome => skip(TIMEOUT + MOMENT).await,
        _ => {}
    }
    broker.restart();
}

async fn disturb_kafka(cluster: &Cluster, mut fault: Injection) {
    let time = fault.duration(MOMENT, ms(100));
    if fault.fault == Fault::Crash {
        cluster.broker_down(BROKER_ID).unwrap();
        sleep(time).await;
        cluster.broker_up(BROKER_ID).unwrap();
        return;
    }

    use RDKafkaRespErr::{
        RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE as TOO_LARGE,
        RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS as REBALANCING,
    };
    cluster.request_errors(RDKafkaApiKey::Produce, &[TOO_LARGE]);
    cluster.request_errors(RDKafkaApiKey::OffsetCommit, &[REBALANCING]);
    sleep(time).await;
    cluster.clear_request_errors(RDKafkaApiKey::Produce);
    cluster.clear_request_errors(RDKafkaApiKey::OffsetCommit);
}
