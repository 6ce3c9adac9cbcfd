//! RabbitMQ's queues and their consumers.

use std::collections::{BTreeMap, VecDeque};

use amq_protocol::protocol::{AMQPClass, basic, queue};
use amq_protocol::types::ShortString;

use super::exchanges::{Exchanges, check_not_reserved};
use super::frames::ChannelId;
use super::message::Message;
use super::refusal::{Outcome, Refusal};
use crate::lacking::lacks;
use crate::server::{ClientId, Outbox};

/// The delivery mode of a message that is written to disk.
const PERSISTENT: u8 = 2;

pub(super) struct Consumer {
    pub(super) channel: ChannelId,
    pub(super) tag: ShortString,
    pub(super) no_ack: bool,
    pub(super) exclusive: bool,
    /// The channel's prefetch limit when this consumer started, or 0 for no limit.
    pub(super) prefetch: usize,
}

#[derive(Default)]
pub(super) struct Queue {
    durable: bool,
    auto_delete: bool,
    /// The connection that owns the queue, if it is exclusive.
    owner: Option<ClientId>,
    /// The messages that are waiting for a consumer, keyed by position.
    pub(super) ready: BTreeMap<u64, Message>,
    /// The consumers in round-robin order.
    pub(super) consumers: VecDeque<Consumer>,
}

#[derive(Default)]
pub(super) struct Queues {
    pub(super) by_name: BTreeMap<String, Queue>,
    pub(super) exchanges: Exchanges,
    /// Counts messages and generated names.
    serial: u64,
}

impl Queues {
    pub(super) fn generate_name(&mut self, prefix: &str) -> ShortString {
        self.serial += 1;
        format!("{prefix}-{}", self.serial).into()
    }

    pub(super) fn get(&mut self, name: &str, client: ClientId) -> Outcome<&mut Queue> {
        match self.by_name.get_mut(name) {
            None => Err(Refusal::not_found("queue", name)),
            Some(queue) if queue.owner.is_some_and(|owner| owner != client) => Err(
                Refusal::locked("the queue is exclusive to another connection"),
            ),
            Some(queue) => Ok(queue),
        }
    }

    pub(super) fn declare(
        &mut self,
        declare: queue::Declare,
        client: ClientId,
    ) -> Outcome<queue::DeclareOk> {
        let mut name = declare.queue;
        let owner = declare.exclusive.then_some(client);

        // A passive declaration never creates the queue.
        if !declare.passive && !self.by_name.contains_key(name.as_str()) {
            check_not_reserved(name.as_str())?;
            if name.as_str().is_empty() {
                name = self.generate_name("amq.gen");
            }
            let arguments = declare.arguments.inner().keys();
            // Record unsupported arguments but carry on, since few tests depend on them.
            for argument in arguments.filter(|name| name.as_str() != "x-queue-type") {
                lacks(&format!("queue_declare with {argument}"));
            }
            let queue = Queue {
                durable: declare.durable,
                auto_delete: declare.auto_delete,
                owner,
                ..Queue::default()
            };
            self.by_name.insert(name.to_string(), queue);
        }

        // Unless it is passive, the declaration must agree with the existing queue.
        let queue = self.get(name.as_str(), client)?;
        if !declare.passive && queue.owner != owner {
            return Err(Refusal::locked("inequivalent arg 'exclusive'"));
        }
        if !declare.passive
            && (queue.durable, queue.auto_delete) != (declare.durable, declare.auto_delete)
        {
            return Err(Refusal::precondition_failed(
                "inequivalent arg 'durable' or 'auto_delete'",
            ));
        }

        Ok(queue::DeclareOk {
            message_count: queue.ready.len() as u32,
            consumer_count: queue.consumers.len() as u32,
            queue: name,
        })
    }

    /// Deletes a queue, cancels its consumers, and returns how many messages were waiting in it.
    pub(super) fn delete(
        &mut self,
        delete: &queue::Delete,
        client: ClientId,
        out: &Outbox,
    ) -> Outcome<u32> {
        let name = delete.queue.as_str();
        if !self.by_name.contains_key(name) {
            return Ok(0);
        }
        let queue = self.get(name, client)?;
        if (delete.if_unused && !queue.consumers.is_empty())
            || (delete.if_empty && !queue.ready.is_empty())
        {
            return Err(Refusal::precondition_failed(
                "the queue is in use or not empty",
            ));
        }

        for Consumer { channel, tag, .. } in queue.consumers.drain(..) {
            let cancel = basic::Cancel {
                consumer_tag: tag,
                nowait: true,
            };
            channel.send(AMQPClass::Basic(basic::AMQPMethod::Cancel(cancel)), out);
        }
        let count = queue.ready.len() as u32;
        self.remove_if(|other, _| other == name);
        Ok(count)
    }

    /// Adds the message to each matching queue, and returns whether there was one.
    pub(super) fn route(&mut self, message: &Message) -> bool {
        self.serial += 1;
        let position = self.serial;
        let names = self
            .exchanges
            .route(message.exchange.as_str(), message.routing_key.as_str());

        let mut routed = false;
        for name in names {
            if let Some(queue) = self.by_name.get_mut(&name) {
                let copy = Message {
                    position,
                    ..message.clone()
                };
                queue.ready.insert(position, copy);
                routed = true;
            }
        }
        routed
    }

    pub(super) fn requeue(&mut self, queue: &str, mut message: Message) {
        if let Some(queue) = self.by_name.get_mut(queue) {
            message.redelivered = true;
            queue.ready.insert(message.position, message);
        }
    }

    /// Removes the selected consumers, and any `auto_delete` queue that thereby loses its last one.
    pub(super) fn cancel(&mut self, is_cancelled: impl Fn(&Consumer) -> bool) {
        self.remove_if(|_, queue| {
            let had_consumers = !queue.consumers.is_empty();
            queue.consumers.retain(|consumer| !is_cancelled(consumer));
            queue.auto_delete && had_consumers && queue.consumers.is_empty()
        });
    }

    pub(super) fn remove_exclusive(&mut self, client: ClientId) {
        self.remove_if(|_, queue| queue.owner == Some(client));
    }

    /// Keeps only the persistent messages in durable queues. All are marked as redelivered, because
    /// after a crash RabbitMQ does not know which it has delivered.
    pub(super) fn discard_transient(&mut self) {
        self.remove_if(|_, queue| !queue.durable);
        for queue in self.by_name.values_mut() {
            queue.ready.retain(|_, stored| {
                stored.redelivered = true;
                *stored.properties.delivery_mode() == Some(PERSISTENT)
            });
        }
    }

    /// Removes the queues that satisfy `predicate`, along with their bindings.
    fn remove_if(&mut self, mut predicate: impl FnMut(&str, &mut Queue) -> bool) {
        self.by_name.retain(|name, queue| {
            let is_selected = predicate(name, queue);
            if is_selected {
                self.exchanges.unbind_all(name);
            }
            !is_selected
        });
    }
}
