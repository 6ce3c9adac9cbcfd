//! The three roles as one process.

use testbed::{Effects, NodeId, Process};

use super::broker::Broker;
use super::guarantees::Parcels;
use super::message::{Message, Request};
use super::shop::Shop;
use super::worker::Worker;

const SHOP: NodeId = 1;
pub(super) const BROKER: NodeId = 2;

pub(crate) enum Node {
    Shop(Shop),
    Broker(Box<Broker>),
    Worker(Worker),
}

impl Node {
    pub(super) fn new(id: NodeId, names: &[String], parcels: Parcels) -> Self {
        match id {
            SHOP => Self::Shop(Shop::default()),
            BROKER => Self::Broker(Box::new(Broker::new(names, parcels))),
            _ => Self::Worker(Worker::new(parcels)),
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Input = Request;
    type Durable = ();

    fn on_input(&mut self, request: Request, fx: &mut Effects<Self>) {
        match (self, &request) {
            (Self::Shop(shop), Request::Publish(id)) => shop.latest_order = Some(id.clone()),
            (Self::Worker(worker), Request::Acknowledge(order)) => worker.pack(order),
            _ => {}
        }
        fx.send(BROKER, Message::Request(request));
    }

    fn on_message(&mut self, from: NodeId, message: Message, fx: &mut Effects<Self>) {
        match (self, message) {
            (Self::Broker(broker), Message::Request(request)) => {
                let response = broker.handle(fx.now(), from, &request);
                fx.send(from, Message::Response(request, response));
            }
            (Self::Worker(worker), Message::Response(request, response)) => {
                worker.on_response(request, response)
            }
            _ => {}
        }
    }
}
