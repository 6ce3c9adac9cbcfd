//! The messages on one channel: publishes with their confirms, and deliveries until they are
//! acknowledged.

use std::collections::BTreeMap;

use amq_protocol::protocol::{AMQPClass, basic};
use amq_protocol::types::ShortString;

use super::frames::ChannelId;
use super::message::Message;
use super::queues::{Consumer, Queues};
use super::refusal::{Outcome, Refusal};
use crate::server::Outbox;

const NO_ROUTE: u16 = 312;

/// A message being published, which is complete once its body has `size` bytes.
pub(super) struct Publish {
    pub(super) message: Message,
    pub(super) mandatory: bool,
    pub(super) size: usize,
}

/// A delivery that is not acknowledged.
pub(super) struct Unacked {
    queue: String,
    /// The consumer's tag, or `None` if the message was fetched with `basic.get`.
    consumer: Option<ShortString>,
    message: Message,
}

/// An ack, a nack or a reject inside a transaction.
struct Settlement {
    tag: u64,
    delivery: Unacked,
    requeue: bool,
}

/// The operations that are deferred until a commit.
#[derive(Default)]
pub(super) struct Transaction {
    publishes: Vec<Publish>,
    settled: Vec<Settlement>,
}

pub(super) struct Channel {
    pub(super) id: ChannelId,
    /// Whether the client has turned on publisher confirms.
    pub(super) confirms: bool,
    pub(super) transaction: Option<Transaction>,
    /// The message whose header or body is still arriving.
    pub(super) incoming: Option<Publish>,
    /// The limit on unacknowledged deliveries for each new consumer, or 0 for no limit.
    pub(super) prefetch: usize,
    /// The limit that all consumers of the channel share, or 0 for no limit.
    pub(super) global_prefetch: usize,
    /// The unacknowledged deliveries, keyed by delivery tag.
    pub(super) unacked: BTreeMap<u64, Unacked>,
    /// The number of publishes since confirms were turned on.
    published: u64,
    /// The sequence number of the last publish that was confirmed or refused.
    confirmed: u64,
    /// The latest delivery tag.
    delivered: u64,
}

impl Channel {
    pub(super) fn new(id: ChannelId) -> Self {
        Self {
            id,
            confirms: false,
            transaction: None,
            incoming: None,
            prefetch: 0,
            global_prefetch: 0,
            unacked: BTreeMap::new(),
            published: 0,
            confirmed: 0,
            delivered: 0,
        }
    }

    /// Routes a message, or defers it in a transaction. If `refuses` is set, no queue accepts it.
    pub(super) fn publish(
        &mut self,
        publish: Publish,
        queues: &mut Queues,
        refuses: bool,
        out: &Outbox,
    ) {
        if let Some(transaction) = &mut self.transaction {
            transaction.publishes.push(publish);
        } else if refuses && self.confirms {
            self.confirm(out);
            self.published += 1;
            self.confirmed = self.published;
            let nack = basic::Nack {
                delivery_tag: self.published,
                ..Default::default()
            };
            self.id
                .send(AMQPClass::Basic(basic::AMQPMethod::Nack(nack)), out);
        } else if !refuses {
            if self.confirms {
                self.published += 1;
            }
            self.route(&publish, queues, out);
        }
    }

    /// Adds a message to its queues. A mandatory message that has none goes back to the publisher.
    fn route(&self, publish: &Publish, queues: &mut Queues, out: &Outbox) {
        let message = &publish.message;
        let is_routed = queues.route(message);
        if !is_routed && publish.mandatory {
            let returned = basic::Return {
                reply_code: NO_ROUTE,
                reply_text: "NO_ROUTE".into(),
                exchange: message.exchange.clone(),
                routing_key: message.routing_key.clone(),
            };
            self.id
                .send_content(basic::AMQPMethod::Return(returned), message, out);
        }
    }

    /// Confirms all outstanding publishes with a single acknowledgement, as RabbitMQ does.
    pub(super) fn confirm(&mut self, out: &Outbox) {
        if self.confirmed < self.published {
            let ack = basic::Ack {
                delivery_tag: self.published,
                multiple: self.published - self.confirmed > 1,
            };
            self.confirmed = self.published;
            self.id
                .send(AMQPClass::Basic(basic::AMQPMethod::Ack(ack)), out);
        }
    }

    /// Whether the prefetch limits of both `consumer` and the channel allow another delivery.
    pub(super) fn has_room_for(&self, consumer: &Consumer) -> bool {
        if consumer.no_ack {
            return true;
        }

        let holders = self
            .unacked
            .values()
            .filter_map(|delivery| delivery.consumer.as_ref());
        let own = holders.clone().filter(|tag| **tag == consumer.tag);
        if consumer.prefetch > 0 && own.count() >= consumer.prefetch {
            return false;
        }
        self.global_prefetch == 0 || holders.count() < self.global_prefetch
    }

    pub(super) fn deliver(
        &mut self,
        queue: &str,
        consumer: &Consumer,
        message: Message,
        out: &Outbox,
    ) {
        self.delivered += 1;
        let deliver = basic::Deliver {
            consumer_tag: consumer.tag.clone(),
            delivery_tag: self.delivered,
            redelivered: message.redelivered,
            exchange: message.exchange.clone(),
            routing_key: message.routing_key.clone(),
        };
        self.id
            .send_content(basic::AMQPMethod::Deliver(deliver), &message, out);
        if !consumer.no_ack {
            self.hold(queue, Some(consumer.tag.clone()), message);
        }
    }

    pub(super) fn get(&mut self, get: &basic::Get, queues: &mut Queues, out: &Outbox) -> Outcome {
        let ready = &mut queues.get(get.queue.as_str(), self.id.client)?.ready;
        let Some((_, message)) = ready.pop_first() else {
            let empty = basic::AMQPMethod::GetEmpty(basic::GetEmpty {});
            self.id.send(AMQPClass::Basic(empty), out);
            return Ok(());
        };

        self.delivered += 1;
        let answer = basic::GetOk {
            delivery_tag: self.delivered,
            redelivered: message.redelivered,
            exchange: message.exchange.clone(),
            routing_key: message.routing_key.clone(),
            message_count: ready.len() as u32,
        };
        self.id
            .send_content(basic::AMQPMethod::GetOk(answer), &message, out);
        if !get.no_ack {
            self.hold(get.queue.as_str(), None, message);
        }
        Ok(())
    }

    /// Keeps the latest delivery until the client settles it.
    fn hold(&mut self, queue: &str, consumer: Option<ShortString>, message: Message) {
        let delivery = Unacked {
            queue: queue.to_owned(),
            consumer,
            message,
        };
        self.unacked.insert(self.delivered, delivery);
    }

    /// Handles an ack, a nack or a reject. With `multiple`, tag 0 means all deliveries.
    pub(super) fn settle(
        &mut self,
        tag: u64,
        multiple: bool,
        requeue: bool,
        queues: &mut Queues,
    ) -> Outcome {
        let tags = match (tag, multiple) {
            (0, true) => 0..=u64::MAX,
            _ if !self.unacked.contains_key(&tag) => {
                return Err(Refusal::precondition_failed(&format!(
                    "unknown delivery tag {tag}"
                )));
            }
            (_, true) => 0..=tag,
            (_, false) => tag..=tag,
        };
        let tags: Vec<u64> = self.unacked.range(tags).map(|(&tag, _)| tag).collect();

        for (tag, delivery) in tags.iter().filter_map(|tag| self.unacked.remove_entry(tag)) {
            match &mut self.transaction {
                Some(transaction) => transaction.settled.push(Settlement {
                    tag,
                    delivery,
                    requeue,
                }),
                None if requeue => queues.requeue(&delivery.queue, delivery.message),
                None => {}
            }
        }
        Ok(())
    }

    pub(super) fn requeue_all(&mut self, queues: &mut Queues) {
        for delivery in std::mem::take(&mut self.unacked).into_values() {
            queues.requeue(&delivery.queue, delivery.message);
        }
    }

    pub(super) fn commit(&mut self, queues: &mut Queues, refuses: bool, out: &Outbox) -> Outcome {
        let Transaction { publishes, settled } = self.end_transaction()?;
        for settlement in settled {
            if settlement.requeue {
                queues.requeue(&settlement.delivery.queue, settlement.delivery.message);
            }
        }

        if refuses && !publishes.is_empty() {
            return Err(Refusal::precondition_failed("partial tx completion"));
        }
        for publish in &publishes {
            self.route(publish, queues, out);
        }
        Ok(())
    }

    pub(super) fn roll_back(&mut self) -> Outcome {
        for settlement in self.end_transaction()?.settled {
            self.unacked.insert(settlement.tag, settlement.delivery);
        }
        Ok(())
    }

    /// Returns the current transaction, and begins the next one.
    fn end_transaction(&mut self) -> Outcome<Transaction> {
        let transaction = self.transaction.as_mut().map(std::mem::take);
        transaction.ok_or_else(|| Refusal::precondition_failed("channel is not transactional"))
    }
}
