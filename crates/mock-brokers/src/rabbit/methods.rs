//! The methods of an open channel, by class.

use amq_protocol::protocol::{AMQPClass, basic, channel, confirm, exchange, queue, tx};

use super::channel::{Channel, Publish};
use super::message::Message;
use super::queues::{Consumer, Queues};
use super::refusal::{Outcome, Refusal};
use crate::server::Outbox;

/// The state that is needed to handle one method.
pub(super) struct Call<'a> {
    pub(super) channel: &'a mut Channel,
    pub(super) queues: &'a mut Queues,
    /// Whether the queues reject all messages.
    pub(super) refuses: bool,
    pub(super) out: &'a Outbox,
}

/// Builds the error for an unimplemented method, using the name that lapin gives it.
pub(super) fn lacking(method: &AMQPClass) -> Refusal {
    let text = format!("{method:?}").to_lowercase();
    Refusal::lacking(&text.split('(').take(2).collect::<Vec<_>>().join("_"))
}

impl Call<'_> {
    pub(super) fn run(&mut self, method: AMQPClass) -> Outcome {
        match method {
            AMQPClass::Basic(method) => self.basic(method),
            AMQPClass::Queue(method) => self.queue(method),
            AMQPClass::Exchange(method) => self.exchange(method),
            AMQPClass::Tx(method) => self.transaction(method),
            AMQPClass::Confirm(confirm::AMQPMethod::Select(select)) => {
                if self.channel.transaction.is_some() {
                    return Err(Refusal::precondition_failed(
                        "cannot switch from tx to confirm mode",
                    ));
                }
                self.channel.confirms = true;
                let answer = confirm::AMQPMethod::SelectOk(confirm::SelectOk {});
                self.answer(select.nowait, AMQPClass::Confirm(answer))
            }
            AMQPClass::Channel(channel::AMQPMethod::Flow(channel::Flow { active: true })) => {
                let answer = channel::AMQPMethod::FlowOk(channel::FlowOk { active: true });
                self.answer(false, AMQPClass::Channel(answer))
            }
            other => Err(lacking(&other)),
        }
    }

    fn answer(&self, nowait: bool, method: AMQPClass) -> Outcome {
        if !nowait {
            self.channel.id.send(method, self.out);
        }
        Ok(())
    }

    fn exchange(&mut self, method: exchange::AMQPMethod) -> Outcome {
        use exchange::AMQPMethod::{Declare, DeclareOk, Delete, DeleteOk};
        let exchanges = &mut self.queues.exchanges;
        let (nowait, answer) = match method {
            Declare(declare) => {
                exchanges.declare(&declare)?;
                (declare.nowait, DeclareOk(exchange::DeclareOk {}))
            }
            Delete(delete) => {
                exchanges.delete(delete.exchange.as_str(), delete.if_unused)?;
                (delete.nowait, DeleteOk(exchange::DeleteOk {}))
            }
            other => return Err(lacking(&AMQPClass::Exchange(other))),
        };
        self.answer(nowait, AMQPClass::Exchange(answer))
    }

    fn queue(&mut self, method: queue::AMQPMethod) -> Outcome {
        use queue::AMQPMethod as Method;
        let queues = &mut *self.queues;
        let client = self.channel.id.client;
        let (nowait, answer) = match method {
            Method::Declare(declare) => (
                declare.nowait,
                Method::DeclareOk(queues.declare(declare, client)?),
            ),
            Method::Bind(bind) => {
                // If both are missing, the error names the exchange.
                queues.exchanges.get(bind.exchange.as_str())?;
                queues.get(bind.queue.as_str(), client)?;
                let bindings = &mut queues.exchanges.get(bind.exchange.as_str())?.bindings;
                bindings.insert((bind.queue.into(), bind.routing_key.into()));
                (bind.nowait, Method::BindOk(queue::BindOk {}))
            }
            Method::Unbind(unbind) => {
                let binding = (unbind.queue.into(), unbind.routing_key.into());
                match queues.exchanges.get(unbind.exchange.as_str()) {
                    Ok(exchange) => {
                        exchange.bindings.remove(&binding);
                    }
                    Err(refusal) if unbind.exchange.as_str().is_empty() => return Err(refusal),
                    Err(_) => {}
                }
                (false, Method::UnbindOk(queue::UnbindOk {}))
            }
            Method::Purge(purge) => {
                let ready = &mut queues.get(purge.queue.as_str(), client)?.ready;
                let message_count = std::mem::take(ready).len() as u32;
                (
                    purge.nowait,
                    Method::PurgeOk(queue::PurgeOk { message_count }),
                )
            }
            Method::Delete(delete) => {
                let message_count = queues.delete(&delete, client, self.out)?;
                (
                    delete.nowait,
                    Method::DeleteOk(queue::DeleteOk { message_count }),
                )
            }
            other => return Err(lacking(&AMQPClass::Queue(other))),
        };
        self.answer(nowait, AMQPClass::Queue(answer))
    }

    fn basic(&mut self, method: basic::AMQPMethod) -> Outcome {
        use basic::AMQPMethod as Method;
        let channel = &mut *self.channel;
        let queues = &mut *self.queues;
        let (nowait, answer) = match method {
            Method::Publish(publish) => return self.start_publish(publish),
            Method::Consume(consume) => (consume.nowait, Method::ConsumeOk(self.consume(consume)?)),
            Method::Get(get) => return channel.get(&get, queues, self.out),
            Method::Ack(ack) => {
                return channel.settle(ack.delivery_tag, ack.multiple, false, queues);
            }
            Method::Nack(nack) => {
                return channel.settle(nack.delivery_tag, nack.multiple, nack.requeue, queues);
            }
            Method::Reject(reject) => {
                return channel.settle(reject.delivery_tag, false, reject.requeue, queues);
            }
            Method::Recover(basic::Recover { requeue: true }) => {
                channel.requeue_all(queues);
                (false, Method::RecoverOk(basic::RecoverOk {}))
            }
            Method::Qos(qos) => {
                if qos.global {
                    channel.global_prefetch = qos.prefetch_count.into();
                } else {
                    channel.prefetch = qos.prefetch_count.into();
                }
                (false, Method::QosOk(basic::QosOk {}))
            }
            Method::Cancel(basic::Cancel {
                consumer_tag,
                nowait,
            }) => {
                queues.cancel(|consumer| {
                    consumer.channel == channel.id && consumer.tag == consumer_tag
                });
                (nowait, Method::CancelOk(basic::CancelOk { consumer_tag }))
            }
            Method::CancelOk(_) => return Ok(()),
            other => return Err(lacking(&AMQPClass::Basic(other))),
        };
        self.answer(nowait, AMQPClass::Basic(answer))
    }

    fn start_publish(&mut self, publish: basic::Publish) -> Outcome {
        if publish.immediate {
            return Err(Refusal::lacking("basic_publish with immediate"));
        }
        if !publish.exchange.as_str().is_empty() {
            self.queues.exchanges.get(publish.exchange.as_str())?;
        }
        self.channel.incoming = Some(Publish {
            message: Message {
                exchange: publish.exchange,
                routing_key: publish.routing_key,
                ..Message::default()
            },
            mandatory: publish.mandatory,
            size: 0,
        });
        Ok(())
    }

    fn consume(&mut self, consume: basic::Consume) -> Outcome<basic::ConsumeOk> {
        let id = self.channel.id;
        let tag = match consume.consumer_tag.as_str() {
            "" => self.queues.generate_name("amq.ctag"),
            _ => consume.consumer_tag,
        };
        let is_tag_in_use = self
            .queues
            .by_name
            .values()
            .flat_map(|queue| &queue.consumers)
            .any(|consumer| consumer.channel == id && consumer.tag == tag);
        if is_tag_in_use {
            return Err(Refusal::not_allowed("attempt to reuse a consumer tag"));
        }

        let queue = self.queues.get(consume.queue.as_str(), id.client)?;
        let conflicts = |other: &Consumer| other.exclusive || consume.exclusive;
        if queue.consumers.iter().any(conflicts) {
            return Err(Refusal::access_refused("the queue is in exclusive use"));
        }

        queue.consumers.push_back(Consumer {
            channel: id,
            tag: tag.clone(),
            no_ack: consume.no_ack,
            exclusive: consume.exclusive,
            prefetch: self.channel.prefetch,
        });
        Ok(basic::ConsumeOk { consumer_tag: tag })
    }

    fn transaction(&mut self, method: tx::AMQPMethod) -> Outcome {
        use tx::AMQPMethod as Method;
        let answer = match method {
            Method::Select(_) if self.channel.confirms => {
                return Err(Refusal::precondition_failed(
                    "cannot switch from confirm to tx mode",
                ));
            }
            Method::Select(_) => {
                self.channel.transaction.get_or_insert_default();
                Method::SelectOk(tx::SelectOk {})
            }
            Method::Commit(_) => {
                self.channel.commit(self.queues, self.refuses, self.out)?;
                Method::CommitOk(tx::CommitOk {})
            }
            Method::Rollback(_) => {
                self.channel.roll_back()?;
                Method::RollbackOk(tx::RollbackOk {})
            }
            other => return Err(lacking(&AMQPClass::Tx(other))),
        };
        self.answer(false, AMQPClass::Tx(answer))
    }
}
