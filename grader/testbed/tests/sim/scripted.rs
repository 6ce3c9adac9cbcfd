//! A node that handles each request with a function that the test supplies.

use testbed::sim::{Io, NodeId, RequestId, Service, Sim};

pub type Handler = fn(RequestId, &str, &mut Io<'_, Node>);

pub struct Node {
    handler: Handler,
    pub fired: Vec<&'static str>,
}

impl Node {
    pub fn new(handler: Handler) -> Self {
        Self {
            handler,
            fired: Vec::new(),
        }
    }
}

impl Service for Node {
    type Message = ();
    type Timer = &'static str;
    type Request = &'static str;
    type Response = u64;
    type Record = ();

    fn on_request(&mut self, id: RequestId, request: &str, io: &mut Io<'_, Self>) {
        (self.handler)(id, request, io);
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Io<'_, Self>) {}

    fn on_timer(&mut self, timer: &'static str, _: &mut Io<'_, Self>) {
        self.fired.push(timer);
    }
}

/// Describes two nodes that get the requests `get` and `put`, and have a trivial guarantee.
pub fn sim(handler: Handler) -> Sim<Node> {
    Sim::new(2, move |_| Node::new(handler))
        .request(|_, _| "get")
        .request(|_, _| "put")
        .max_requests(8)
        .invariant("anything goes", |_| Ok(()))
        .seed(1)
}

pub fn answer(id: RequestId, _: &str, io: &mut Io<'_, Node>) {
    io.respond(id, 0);
}
