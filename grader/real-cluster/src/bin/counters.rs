//! The protocol that this package's tests run. Each of three nodes stores one counter, and responds
//! to the requests for it, whichever node the client has asked.

use std::collections::VecDeque;
use std::process::ExitCode;

use serde::{Deserialize, Serialize};
use testbed::sim::{Boot, Io, NodeId, RequestId, Service, Sim, ms};

/// Increments the counter of this node, and returns its new value.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Increment(NodeId);

struct Node {
    counted: Vec<RequestId>,
    unsynced: VecDeque<(RequestId, usize)>,
}

impl Service for Node {
    type Request = Increment;
    type Response = usize;
    type Message = RequestId;
    type Timer = ();
    type Record = RequestId;

    fn on_request(&mut self, id: RequestId, request: Increment, io: &mut Io<'_, Self>) {
        io.send(request.0, id);
    }

    fn on_message(&mut self, _: NodeId, id: RequestId, io: &mut Io<'_, Self>) {
        if !self.counted.contains(&id) {
            self.counted.push(id);
            io.write(id);
        }
        let value = 1 + self
            .counted
            .iter()
            .take_while(|other| **other != id)
            .count();
        self.unsynced.push_back((id, value));
        io.sync(());
        if std::env::var("ANSWERS_EARLY") == Ok(io.id().to_string()) {
            io.respond(id, value);
        }
    }

    fn on_timer(&mut self, (): (), io: &mut Io<'_, Self>) {
        let (id, value) = self.unsynced.pop_front().expect("each sync has a response");
        io.respond(id, value);
    }
}

fn main() -> ExitCode {
    let boot = |boot: Boot<Vec<RequestId>>| Node {
        counted: boot.durable,
        unsynced: VecDeque::new(),
    };
    real_cluster::run(|| {
        Sim::new(3, boot)
            .request(|random, _| Increment(1 + random.next() % 3))
            .retry_after(ms(200))
            .keyed_by(|request| request.0)
            .linearizable([0; 3], |counters, Increment(node)| {
                counters[*node as usize - 1] += 1;
                counters[*node as usize - 1]
            })
    })
}
