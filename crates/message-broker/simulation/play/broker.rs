//! The `MessageBroker` behind a network interface.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use message_broker::{
    BrokerConfig, BrokerError, Clock, DeliverySemantics, ManualClock, Message, MessageBroker,
    PartitionId, TopicConfig, TopicId,
};
use stories::list;
use testbed::NodeId;

use super::guarantees::{Ledger, Parcels};
use super::message::{ORDERS, Order, RETURNS, Request, Response};

const GROUP: &str = "packing";
const MAX_ORDERS_PER_POLL: usize = 10;

pub(crate) struct Broker {
    broker: MessageBroker,
    clock: Arc<ManualClock>,
    /// The simulated time to which `clock` has been advanced.
    now: Duration,
    names: Vec<String>,
    /// The response to each numbered poll of each worker, for when the poll arrives again.
    polls: HashMap<(NodeId, u64), Response>,
    pub(super) owners: Vec<String>,
    pub(super) ledger: Ledger,
}

impl Broker {
    pub(super) fn new(names: &[String], parcels: Parcels) -> Self {
        let clock = Arc::new(ManualClock::new());
        let config = BrokerConfig {
            max_delivery_attempts: 0,
            ..BrokerConfig::default()
        };
        let mut broker = MessageBroker::with_clock(config, clock.clone());
        for name in [ORDERS, RETURNS] {
            let topic = TopicConfig {
                name: name.to_owned(),
                partitions: 1,
                retention_ms: None,
                max_message_size: None,
            };
            broker
                .create_topic(topic)
                .expect("a new broker should create a topic");
        }
        Self {
            broker,
            clock,
            now: Duration::ZERO,
            names: names.to_vec(),
            polls: HashMap::new(),
            owners: Vec::new(),
            ledger: Ledger {
                parcels,
                ..Ledger::default()
            },
        }
    }

    pub(super) fn handle(&mut self, now: Duration, from: NodeId, request: &Request) -> Response {
        if let Request::Poll(number) = *request
            && let Some(response) = self.polls.get(&(from, number))
        {
            return response.clone();
        }

        self.clock.advance(now - self.now);
        self.now = now;
        let caller = self.names[from as usize - 1].clone();
        let response = self
            .call(caller.clone(), request)
            .unwrap_or(Response::Refused);
        self.observe_group();

        match (request, &response) {
            (Request::Publish(_), Response::Stored(order)) => {
                self.ledger.log.insert(order.clone());
            }
            (Request::Poll(number), _) => {
                self.polls.insert((from, *number), response.clone());
            }
            (Request::Acknowledge(order) | Request::Nack(order), Response::Accepted)
                if !self.owners.contains(&caller) =>
            {
                self.ledger.intruder = Some((caller, order.clone()));
            }
            _ => {}
        }
        response
    }

    fn call(&mut self, caller: String, request: &Request) -> Result<Response, BrokerError> {
        let broker = &mut self.broker;
        let group = GROUP.to_owned();
        let offsets = |order: &Order| HashMap::from([(partition(), order.offset)]);
        match request {
            Request::Publish(id) => {
                let message = Message {
                    id: id.clone(),
                    key: None,
                    payload: b"green tea".to_vec(),
                    headers: HashMap::new(),
                    timestamp: self.clock.now(),
                };
                let stored = broker.publish(&ORDERS.to_owned(), message)?;
                Ok(Response::Stored(Order {
                    offset: stored.offset,
                    id: stored.message_id,
                }))
            }
            Request::Join(topic) => {
                let topics = vec![topic.to_string()];
                broker.join_group(group, caller, topics, DeliverySemantics::AtLeastOnce)?;
                Ok(Response::Accepted)
            }
            Request::Leave => {
                broker.leave_group(&group, &caller)?;
                Ok(Response::Accepted)
            }
            Request::Poll(_) => {
                let messages = broker.poll(&group, &caller, MAX_ORDERS_PER_POLL, Duration::ZERO)?;
                let orders = messages.into_iter().map(|consumed| Order {
                    offset: consumed.offset,
                    id: consumed.message.id,
                });
                Ok(Response::Delivered(orders.collect()))
            }
            Request::Acknowledge(order) => {
                broker.acknowledge(&group, &caller, offsets(order))?;
                Ok(Response::Accepted)
            }
            Request::Nack(order) => {
                broker.nack(&group, &caller, offsets(order))?;
                Ok(Response::Accepted)
            }
        }
    }

    /// Reads the partition's committed offset and its owners. A correct broker has at most one.
    fn observe_group(&mut self) {
        let group = GROUP.to_owned();
        let committed = self.broker.get_committed_offsets(&group);
        self.ledger.committed = committed.get(&partition()).copied().unwrap_or(0);

        let owners = self.names.iter().filter(|name| {
            let assignment = self.broker.assignment(&group, name);
            assignment.is_ok_and(|owned| owned.contains(&partition()))
        });
        self.owners = owners.cloned().collect();
    }

    pub(super) fn facts(&self) -> Vec<(&'static str, String)> {
        vec![
            ("log", list(&self.ledger.log)),
            ("committed", self.ledger.committed.to_string()),
            ("owner", list(&self.owners)),
        ]
    }
}

fn partition() -> (TopicId, PartitionId) {
    (ORDERS.to_owned(), 0)
}
