//! A subscriber that reports everything it does to its [`Group`].

use message_queues::{Guarantee, Message, MessageQueue, Subscription};
use testbed::ms;

use crate::brokers::{Broker, text};
use crate::deadline::Deadline;
use crate::group::Group;

/// Stays below `PREFETCH`, at which a RabbitMQ consumer would get no further messages.
const MAX_UNFINISHED: usize = 8;

pub struct Member<'a> {
    pub name: &'static str,
    queue: &'a MessageQueue,
    group: &'a Group<'a>,
    subscription: Option<Subscription>,
    /// The messages that the member has taken, but not yet tried to acknowledge or forward.
    unfinished: Vec<Message>,
}

impl<'a> Member<'a> {
    /// Creates a member, which subscribes at its first [`restart`](Self::restart).
    pub fn new(queue: &'a MessageQueue, group: &'a Group<'a>, name: &'static str) -> Self {
        Self {
            name,
            queue,
            group,
            subscription: None,
            unfinished: Vec::new(),
        }
    }

    /// Forgets the unfinished messages, and subscribes again.
    pub async fn restart(&mut self) -> Result<(), String> {
        let Self { name, group, .. } = *self;
        let server = group.server;
        self.subscription = None;
        self.unfinished.clear();

        let mut deadline = Deadline::new("that `subscribe` succeeds (1.12)");
        while self.subscription.is_none() {
            deadline.next_round()?;
            let call = self
                .queue
                .subscribe("jobs", name, group.pattern, group.guarantee);
            let result = server.call(format!("subscribe of {name}"), call).await?;
            let error = result.as_ref().err();
            server.note(format_args!("{name} subscribes, with the error {error:?}"));
            self.subscription = result.ok();
        }
        Ok(())
    }

    /// Calls `next` once.
    pub async fn take(&mut self) -> Result<(), String> {
        let name = self.name;
        let server = self.group.server;
        let wait = match server.broker {
            Broker::Kafka(_) => ms(60),
            _ => ms(4),
        };
        let call = self.subscription().next(wait);
        let Ok(Some(message)) = server.call(format!("next of {name}"), call).await? else {
            return Ok(());
        };
        server.note(format_args!("{name} gets {:?}", text(&message)));
        self.group.record_delivery(name, &message)?;

        self.unfinished.push(message);
        if self.unfinished.len() > MAX_UNFINISHED {
            self.finish(self.unfinished.len() - 1).await?;
        }
        Ok(())
    }

    pub async fn finish_all(&mut self) -> Result<(), String> {
        while !self.unfinished.is_empty() {
            self.finish(0).await?;
        }
        Ok(())
    }

    /// Tries once to acknowledge or forward the unfinished message that `choice` selects.
    pub async fn finish(&mut self, choice: usize) -> Result<(), String> {
        if self.unfinished.is_empty() {
            return Ok(());
        }
        let message = self.unfinished.remove(choice % self.unfinished.len());
        match self.group.guarantee {
            Guarantee::ExactlyOnce => self.forward(&message).await,
            _ => self.ack(&message).await,
        }
    }

    async fn ack(&mut self, message: &Message) -> Result<(), String> {
        let name = self.name;
        let server = self.group.server;
        let payload = text(message);

        let call = self.subscription().ack(message);
        let result = server.call(format!("ack of {name}"), call).await?;
        server.note(format_args!("{name} acknowledges {payload:?}: {result:?}"));
        self.group.record_ack(&payload, &result);
        Ok(())
    }

    async fn forward(&mut self, input: &Message) -> Result<(), String> {
        let name = self.name;
        let server = self.group.server;
        let payload = text(input);
        let output = Message::new("mail", self.group.output_of(&payload).into());

        let call = self.subscription().forward(input, &output);
        let result = server.call(format!("forward of {name}"), call).await?;
        server.note(format_args!("{name} forwards {payload:?}: {result:?}"));
        match result {
            Ok(has_published) => self.group.record_forward(&payload, has_published),
            Err(_) => Ok(()),
        }
    }

    fn subscription(&mut self) -> &mut Subscription {
        self.subscription.as_mut().expect("the member has started")
    }
}
