//! One run of the campaign: random calls under faults, and then a check that nothing was lost.

use futures_util::future::try_join_all;
use message_queues::{DeliveryPattern, FutureProducer, Guarantee, Message, MessageQueue};
use testbed::campaign::Fault;
use testbed::{Random, ms};

use crate::brokers::{Broker, config, job};
use crate::deadline::Deadline;
use crate::group::Group;
use crate::member::Member;
use crate::outage::FaultyBroker;
use crate::waits::skip;

const STEPS: usize = 16;

/// Where a new group starts.
#[derive(Clone, Copy, PartialEq)]
pub enum Start {
    /// Before all messages of the run.
    Default,
    /// At Kafka's `latest`, which must be fixed by the time the group gets its first message.
    LatestWhenAssigned,
    /// At Kafka's `latest`, which must be fixed by the time `subscribe` returns.
    LatestWhenSubscribed,
}

pub async fn run(server: &FaultyBroker<'_>, start: Start) -> Result<(), String> {
    let mut random = Random::from_seed(server.faults.seed());
    let (guarantee, max_workers) = choose_setup(&server.broker, start, &mut random);
    let queue = connect(&server.broker, start).await;
    let workers = Group::new(server, DeliveryPattern::PointToPoint, guarantee);
    let listeners = Group::new(server, DeliveryPattern::PubSub, guarantee);
    let mut members = vec![Member::new(&queue, &listeners, "audit")];
    let worker_count = 1 + random.below(max_workers);
    for name in &["ann", "bob", "cat"][..worker_count] {
        members.push(Member::new(&queue, &workers, name));
    }
    let mut run = Run {
        server,
        queue: &queue,
        groups: [&workers, &listeners],
        members,
    };

    run.restart_members().await?;
    if start == Start::LatestWhenAssigned {
        run.probe("first", "a message at each group (1.8)").await?;
    }
    for step in 0..STEPS {
        run.random_step(step, &mut random).await?;
        run.disturb_members().await?;
    }
    server.faults.stop();
    server.note("the faults end");

    let expected = "that the same clients and subscriptions work again (1.12)";
    run.probe("probe", expected).await?;
    // Only a successor is sure to get the messages that a member has left unacknowledged.
    if guarantee != Guarantee::AtMostOnce {
        run.restart_members().await?;
    }
    if start == Start::Default {
        run.check_everything_arrives().await
    } else {
        run.check_nothing_was_skipped().await
    }
}

/// Returns a guarantee that `broker` offers, and the maximum number of workers.
fn choose_setup(broker: &Broker, start: Start, random: &mut Random) -> (Guarantee, usize) {
    match (broker, random.below(4)) {
        (Broker::Nats(_), _) => (Guarantee::AtMostOnce, 2),
        // With a second member, each rebalance takes seconds.
        (Broker::Kafka(_), 0) => (Guarantee::AtMostOnce, 1),
        (Broker::Kafka(_), 1) if start == Start::Default => (Guarantee::AtLeastOnce, 2),
        (Broker::Kafka(_), _) => (Guarantee::AtLeastOnce, 1),
        (_, 0) => (Guarantee::AtMostOnce, 2),
        (Broker::Redis(_), 1 | 2) => (Guarantee::ExactlyOnce, 3),
        _ => (Guarantee::AtLeastOnce, 2),
    }
}

async fn connect(broker: &Broker, start: Start) -> MessageQueue {
    match broker {
        Broker::Kafka(cluster) if start != Start::Default => {
            let mut config = config(cluster);
            config.auto_offset_reset = "latest".into();
            MessageQueue::Kafka(FutureProducer::new(config))
        }
        broker => broker.queue().await,
    }
}

struct Run<'a> {
    server: &'a FaultyBroker<'a>,
    queue: &'a MessageQueue,
    groups: [&'a Group<'a>; 2],
    members: Vec<Member<'a>>,
}

impl Run<'_> {
    async fn random_step(&mut self, step: usize, random: &mut Random) -> Result<(), String> {
        match random.below(6) {
            0 | 1 => self.publish_job(&format!("job {step}")).await,
            2 | 3 => self.take_one_each().await,
            4 => self.finish_one_each(random.below(3)).await,
            _ => self.publish_without_a_queue().await,
        }
    }

    /// Lets each member crash, or stall for long enough that its messages can be claimed.
    async fn disturb_members(&mut self) -> Result<(), String> {
        for member in &mut self.members {
            let step = format!("subscriber {}", member.name);
            match self.server.fault(step, &[Fault::Crash, Fault::Pause]) {
                Some(injection) if injection.fault == Fault::Crash => member.restart().await?,
                Some(_) => expire_deliveries(&self.server.broker).await,
                None => {}
            }
        }
        Ok(())
    }

    /// Publishes `payload`, and returns whether the broker has confirmed it.
    async fn publish(&self, payload: &str) -> Result<bool, String> {
        for group in self.groups {
            group.may_get(payload);
        }
        let message = job(payload);
        let call = self.queue.publish(&message);
        let result = self.server.call("publish", call).await?;
        self.server.note(format!("publish {payload:?}: {result:?}"));
        Ok(result.is_ok())
    }

    /// Publishes a message that every group must get if it is confirmed.
    async fn publish_job(&self, payload: &str) -> Result<(), String> {
        let is_confirmed = self.publish(payload).await?;
        if is_confirmed {
            for group in self.groups {
                group.must_get(payload);
            }
        }
        Ok(())
    }

    async fn publish_without_a_queue(&self) -> Result<(), String> {
        if !matches!(self.server.broker, Broker::Rabbit(_)) {
            return Ok(());
        }
        let message = Message::new("unbound", Vec::new());
        let call = self.queue.publish(&message);
        match self.server.call("publish", call).await? {
            Ok(()) => Err("a publish that reaches no queue is Ok, expected an error (1.7)".into()),
            Err(_) => Ok(()),
        }
    }

    /// Publishes messages that start with `prefix`, until each group has received one.
    async fn probe(&mut self, prefix: &str, expected: &'static str) -> Result<(), String> {
        let mut deadline = Deadline::new(expected);
        while !self.groups.iter().all(|group| group.has_received(prefix)) {
            let round = deadline.next_round()?;
            self.publish(&format!("{prefix} {round}")).await?;
            self.take_one_each().await?;
        }
        Ok(())
    }

    async fn restart_members(&mut self) -> Result<(), String> {
        for member in &mut self.members {
            member.restart().await?;
        }
        Ok(())
    }

    async fn take_one_each(&mut self) -> Result<(), String> {
        for member in &mut self.members {
            member.take().await?;
        }
        Ok(())
    }

    /// The members finish at the same time, so that two of them can race to forward one input.
    async fn finish_one_each(&mut self, choice: usize) -> Result<(), String> {
        try_join_all(self.members.iter_mut().map(|member| member.finish(choice))).await?;
        Ok(())
    }

    fn missing(&self) -> Option<String> {
        self.groups.into_iter().find_map(Group::missing)
    }

    async fn check_everything_arrives(&mut self) -> Result<(), String> {
        let mut deadline = Deadline::new("each confirmed message at each group (1.7 to 1.11)");
        while let Some(missing) = self.missing() {
            deadline
                .next_round()
                .map_err(|error| format!("{error}: {missing}"))?;
            expire_deliveries(&self.server.broker).await;
            self.take_one_each().await?;
            self.finish_one_each(0).await?;
        }
        self.groups.into_iter().try_for_each(Group::check_outputs)
    }

    /// With one partition and one member per group, all earlier messages arrive before a probe.
    async fn check_nothing_was_skipped(&mut self) -> Result<(), String> {
        self.probe("last", "a message at each successor (1.8)")
            .await?;
        for member in &mut self.members {
            member.finish_all().await?;
        }
        match self.missing() {
            Some(missing) => Err(format!(
                "{missing}, although a later message does (1.8, 1.9)"
            )),
            None => Ok(()),
        }
    }
}

/// On Redis, makes all pending entries old enough to be claimed, and the members' next scans due.
async fn expire_deliveries(broker: &Broker) {
    if let Broker::Redis(_) = broker {
        broker.expire_deliveries();
        skip(ms(1_000)).await;
    }
}
