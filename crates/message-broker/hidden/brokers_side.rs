// Implements `Broker`. This file is included twice, with `api` as the reference and as the
// submission.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use super::{
    Answer, Broker, BrokerStats, Consumer, Delivered, Offset, Offsets, POLL_TIMEOUT, PartitionId,
    Place, Report, Target, ordered_map,
};
use api::{BrokerError, Clock, MessageBroker};

struct SideClock(Mutex<Instant>);

impl Clock for SideClock {
    fn now(&self) -> Instant {
        *self.0.lock().unwrap()
    }
}

pub struct SideBroker {
    clock: Arc<SideClock>,
    broker: MessageBroker,
}

impl SideBroker {
    pub fn new(config: &crate::BrokerConfig, now: Instant) -> Self {
        let clock = Arc::new(SideClock(Mutex::new(now)));
        let config = api::BrokerConfig {
            default_partitions: config.default_partitions,
            retention_ms: config.retention_ms,
            max_message_size: config.max_message_size,
            ack_timeout_ms: config.ack_timeout_ms,
            max_unacked_messages: config.max_unacked_messages,
            session_timeout_ms: config.session_timeout_ms,
            max_delivery_attempts: config.max_delivery_attempts,
            dead_letter_suffix: config.dead_letter_suffix.clone(),
        };
        Self {
            broker: MessageBroker::with_clock(config, clock.clone()),
            clock,
        }
    }
}

impl Broker for SideBroker {
    fn pass(&self, time: Duration) {
        *self.clock.0.lock().unwrap() += time;
    }

    fn create(&mut self, topic: crate::TopicConfig) -> Answer {
        let created = self.broker.create_topic(api::TopicConfig {
            name: topic.name,
            partitions: topic.partitions,
            retention_ms: topic.retention_ms,
            max_message_size: topic.max_message_size,
        });
        created.map_err(error_name)
    }

    fn delete(&mut self, topic: &str) -> Answer {
        self.broker
            .delete_topic(&topic.to_owned())
            .map_err(error_name)
    }

    fn topics(&self) -> Vec<String> {
        let mut topics = self.broker.list_topics();
        topics.sort_unstable();
        topics
    }

    fn partitions(&self, topic: &str) -> Option<u32> {
        let config = self.broker.get_topic_config(&topic.to_owned());
        config.map(|config| config.partitions)
    }

    fn publish(&mut self, topic: &str, message: crate::Message) -> Answer<(PartitionId, Offset)> {
        let stored = self
            .broker
            .publish(&topic.to_owned(), to_api_message(message));
        stored
            .map(|at| (at.partition, at.offset))
            .map_err(error_name)
    }

    fn publish_batch(
        &mut self,
        topic: &str,
        messages: Vec<crate::Message>,
    ) -> Answer<Vec<(String, PartitionId, Offset)>> {
        let messages = messages.into_iter().map(to_api_message).collect();
        let stored = self.broker.publish_batch(&topic.to_owned(), messages);
        let stored = stored.map_err(error_name)?.into_iter();
        Ok(stored
            .map(|at| (at.message_id, at.partition, at.offset))
            .collect())
    }

    fn join(
        &mut self,
        by: Consumer,
        topics: &[&str],
        semantics: crate::DeliverySemantics,
    ) -> Answer {
        let semantics = match semantics {
            crate::DeliverySemantics::AtMostOnce => api::DeliverySemantics::AtMostOnce,
            crate::DeliverySemantics::AtLeastOnce => api::DeliverySemantics::AtLeastOnce,
            crate::DeliverySemantics::ExactlyOnce => api::DeliverySemantics::ExactlyOnce,
        };
        let topics = topics.iter().map(|topic| (*topic).to_owned()).collect();
        let (group, consumer) = ids_of(by);
        let joined = self.broker.join_group(group, consumer, topics, semantics);
        joined.map_err(error_name)
    }

    fn leave(&mut self, by: Consumer) -> Answer {
        let (group, consumer) = ids_of(by);
        self.broker
            .leave_group(&group, &consumer)
            .map_err(error_name)
    }

    fn poll(&mut self, by: Consumer, max: usize) -> Answer<Vec<Delivered>> {
        let (group, consumer) = ids_of(by);
        let polled = self.broker.poll(&group, &consumer, max, POLL_TIMEOUT);
        let polled = polled.map_err(error_name)?.into_iter();
        let delivered = polled.map(|it| Delivered {
            topic: it.topic,
            partition: it.partition,
            offset: it.offset,
            message: crate::Message {
                id: it.message.id,
                key: it.message.key,
                payload: it.message.payload,
                headers: it.message.headers,
                timestamp: it.message.timestamp,
            },
        });
        Ok(delivered.collect())
    }

    fn report(&mut self, by: Consumer, report: Report, offsets: &Offsets) -> Answer {
        let (group, consumer) = ids_of(by);
        let entries = offsets.iter().map(|(place, at)| (place.to_key(), *at));
        let offsets = ordered_map(entries.collect());
        let result = match report {
            Report::Acknowledge => self.broker.acknowledge(&group, &consumer, offsets),
            Report::Commit => self.broker.commit_offsets(&group, &consumer, offsets),
            Report::Nack => self.broker.nack(&group, &consumer, offsets),
        };
        result.map_err(error_name)
    }

    fn seek(&mut self, by: Consumer, place: Place, to: Target) -> Answer {
        let (group, consumer) = ids_of(by);
        let (topic, partition) = place.to_key();
        let broker = &mut self.broker;
        let result = match to {
            Target::Offset(offset) => broker.seek(&group, &consumer, &topic, partition, offset),
            Target::Beginning => broker.seek_to_beginning(&group, &consumer, &topic, partition),
            Target::End => broker.seek_to_end(&group, &consumer, &topic, partition),
        };
        result.map_err(error_name)
    }

    fn rebalance(&mut self, group: &str) -> Answer {
        self.broker
            .rebalance_group(&group.to_owned())
            .map_err(error_name)
    }

    fn committed(&self, group: &str, places: &[Place]) -> Vec<Offset> {
        let committed = self.broker.get_committed_offsets(&group.to_owned());
        places
            .iter()
            .map(|place| committed.get(&place.to_key()).copied().unwrap_or(0))
            .collect()
    }

    fn assignment(&self, by: Consumer) -> Answer<Vec<(String, PartitionId)>> {
        let (group, consumer) = ids_of(by);
        self.broker
            .assignment(&group, &consumer)
            .map_err(error_name)
    }

    fn generation(&self, group: &str) -> Answer<u64> {
        self.broker
            .generation(&group.to_owned())
            .map_err(error_name)
    }

    fn clean_up(&mut self) -> usize {
        self.broker.cleanup_expired()
    }

    fn stats(&self) -> BrokerStats {
        let stats = self.broker.stats();
        let by_topic = stats.messages_per_topic.into_iter();
        BrokerStats {
            total_messages: stats.total_messages,
            total_topics: stats.total_topics,
            total_partitions: stats.total_partitions,
            total_consumer_groups: stats.total_consumer_groups,
            messages_per_topic: by_topic.filter(|(_, messages)| *messages > 0).collect(),
        }
    }
}

fn ids_of(consumer: Consumer) -> (String, String) {
    (consumer.group.to_owned(), consumer.name.to_owned())
}

fn to_api_message(message: crate::Message) -> api::Message {
    api::Message {
        id: message.id,
        key: message.key,
        payload: message.payload,
        headers: message.headers,
        timestamp: message.timestamp,
    }
}

fn error_name(error: BrokerError) -> &'static str {
    match error {
        BrokerError::TopicNotFound(_) => "TopicNotFound",
        BrokerError::TopicAlreadyExists(_) => "TopicAlreadyExists",
        BrokerError::PartitionNotFound(..) => "PartitionNotFound",
        BrokerError::GroupNotFound(_) => "GroupNotFound",
        BrokerError::ConsumerNotRegistered(_) => "ConsumerNotRegistered",
        BrokerError::MessageTooLarge { .. } => "MessageTooLarge",
        BrokerError::InvalidOffset { .. } => "InvalidOffset",
        BrokerError::TooManyUnacked => "TooManyUnacked",
    }
}
