//! A ticket office, which you can turn into a protocol of your own. The guide
//! `docs/own-protocol.md` explains how.
//!
//! Node 1 is the office, and issues tickets with the numbers 1, 2, 3 and so on. A client may ask
//! any node, which forwards the request to the office. No number may be issued twice, even if
//! messages are lost or nodes crash.

use std::collections::{BTreeMap, VecDeque};
use std::process::ExitCode;

use testbed::sim::{Boot, Io, NodeId, RequestId, Service, Sim, ms};

const OFFICE: NodeId = 1;

#[derive(Clone, Debug)]
enum Request {
    /// Asks for a new ticket. The response is its number.
    Take,
    /// Asks how many tickets have been issued.
    Count,
}

#[derive(Clone, Debug)]
enum Message {
    Forward(RequestId, Request),
    Answer(RequestId, usize),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Timer {
    Resend,
    Synced,
}

#[derive(Default)]
struct Node {
    /// The requests that this node has forwarded, and that the office has not answered yet.
    forwarded: BTreeMap<RequestId, Request>,
    /// The requests that got tickets 1, 2, 3 and so on. Only the office fills this list, and also
    /// writes it to disk.
    tickets: Vec<RequestId>,
    /// At the office, the answers that wait for the disk, each with the node that asked.
    unsynced: VecDeque<(NodeId, RequestId, usize)>,
}

impl Node {
    /// Creates a node at the start of a run, and again after a crash, when only its disk is left.
    fn boot(boot: Boot<Vec<RequestId>>) -> Self {
        Self {
            tickets: boot.durable,
            ..Self::default()
        }
    }

    fn serve(&mut self, from: NodeId, id: RequestId, request: Request, io: &mut Io<'_, Self>) {
        let number = match request {
            Request::Take => self.ticket_for(id, io),
            Request::Count => self.tickets.len(),
        };
        self.unsynced.push_back((from, id, number));
        io.sync(Timer::Synced);
    }

    /// A request can arrive more than once, and must get the same ticket each time.
    fn ticket_for(&mut self, id: RequestId, io: &mut Io<'_, Self>) -> usize {
        if let Some(index) = self.tickets.iter().position(|owner| *owner == id) {
            return index + 1;
        }
        self.tickets.push(id);
        io.write(id);
        self.tickets.len()
    }
}

fn answer(to: NodeId, id: RequestId, number: usize, io: &mut Io<'_, Node>) {
    if to == io.id() {
        io.respond(id, number);
    } else {
        io.send(to, Message::Answer(id, number));
    }
}

impl Service for Node {
    type Request = Request;
    type Response = usize;
    type Message = Message;
    type Timer = Timer;
    type Record = RequestId;

    fn on_request(&mut self, id: RequestId, request: Request, io: &mut Io<'_, Self>) {
        if io.id() == OFFICE {
            return self.serve(OFFICE, id, request, io);
        }
        self.forwarded.insert(id, request.clone());
        io.send(OFFICE, Message::Forward(id, request));
        io.set_timer(Timer::Resend, ms(50));
    }

    fn on_message(&mut self, from: NodeId, message: Message, io: &mut Io<'_, Self>) {
        match message {
            Message::Forward(id, request) => self.serve(from, id, request, io),
            Message::Answer(id, number) => {
                if self.forwarded.remove(&id).is_some() {
                    io.respond(id, number);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, io: &mut Io<'_, Self>) {
        match timer {
            Timer::Resend => {
                for (id, request) in &self.forwarded {
                    io.send(OFFICE, Message::Forward(*id, request.clone()));
                    io.set_timer(Timer::Resend, ms(50));
                }
            }
            Timer::Synced => {
                let (to, id, number) = self.unsynced.pop_front().expect("each sync has an answer");
                answer(to, id, number, io);
            }
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![
            ("tickets", self.tickets.len().to_string()),
            ("forwarded", self.forwarded.len().to_string()),
        ]
    }
}

/// Describes the cluster, its clients and its guarantee: it must behave like one counter that never
/// fails.
fn sim() -> Sim<Node> {
    Sim::new(3, Node::boot)
        .request(|_, _| Request::Take)
        .request(|_, _| Request::Count)
        .retry_after(ms(200))
        // Real clocks disagree, so `io.now()` differs by up to this much between nodes.
        .clock_skew(ms(100))
        .linearizable(0, |issued, request| {
            if let Request::Take = request {
                *issued += 1;
            }
            *issued
        })
}

fn main() -> ExitCode {
    stories::run(sim)
}

#[test]
fn the_guarantees_hold_under_random_faults() {
    testbed::sim::check_in_parallel(sim);
}
