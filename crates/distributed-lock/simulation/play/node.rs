//! The three roles as one process.

use std::time::Duration;

use testbed::{Effects, NodeId, Process};

use super::client::Client;
use super::message::Message;
use super::promises::Violation;
use super::service::Service;
use super::store::Store;

/// What [`Effects::now`] reads when a game begins.
const START: Duration = Duration::from_secs(1_000);

pub(crate) enum Node {
    Service(Box<Service>),
    Store(Store),
    Client(Client),
}

impl Node {
    pub(super) fn new(name: &str, names: &[String]) -> Self {
        match name {
            "service" => Self::Service(Box::new(Service::new(names))),
            "store" => Self::Store(Store::default()),
            _ => Self::Client(Client::default()),
        }
    }

    pub(super) fn violation(&self) -> Option<&Violation> {
        match self {
            Self::Service(service) => service.violation.as_ref(),
            Self::Store(store) => store.violation.as_ref(),
            Self::Client(_) => None,
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Input = (NodeId, Message);
    type Durable = Option<Self>;

    fn on_input(&mut self, (to, request): Self::Input, fx: &mut Effects<Self>) {
        if let Self::Client(client) = self {
            client.on_request(&request);
            fx.send(to, request);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, fx: &mut Effects<Self>) {
        match self {
            Self::Service(service) => {
                fx.send(from, service.handle(fx.now() - START, from, &message))
            }
            Self::Store(store) => {
                if let Message::Write(grant, value) = message {
                    fx.send(from, Message::Written(store.write(grant, value)));
                }
            }
            Self::Client(client) => client.on_response(&message),
        }
    }

    fn persist(self) -> Option<Self> {
        (!matches!(self, Self::Client(_))).then_some(self)
    }
}
