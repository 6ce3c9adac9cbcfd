//! A register that has one server and two proxies, with one mistake at a time.

use testbed::sim::{Boot, Io, NodeId, RequestId, Service, Sim};

#[derive(Clone, Copy, PartialEq)]
pub enum Mistake {
    None,
    AppliesCopies,
    AnswersBeforeSync,
    ForgetsRepeatedWrites,
    PanicsAfterRestart,
}

/// A write has a value, and a read has none.
type Request = Option<u64>;

pub struct Node {
    mistake: Mistake,
    pub restarts: u64,
    /// The values in the order in which they were written. Each is its request's number.
    pub writes: Vec<u64>,
}

impl Service for Node {
    type Message = (RequestId, Request);
    type Timer = (RequestId, u64);
    type Request = Request;
    type Response = u64;
    type Record = u64;

    fn on_request(&mut self, id: RequestId, request: Request, io: &mut Io<'_, Self>) {
        io.send(1, (id, request));
    }

    fn on_message(&mut self, _: NodeId, (id, request): Self::Message, io: &mut Io<'_, Self>) {
        assert!(
            self.mistake != Mistake::PanicsAfterRestart || self.restarts == 0,
            "restarted"
        );
        if let Some(value) = request {
            if !self.writes.contains(&value) || self.mistake == Mistake::AppliesCopies {
                self.writes.push(value);
                io.write(value);
            } else if self.mistake == Mistake::ForgetsRepeatedWrites {
                return;
            }
        }
        let response = request.or(self.writes.last().copied()).unwrap_or(0);
        if self.mistake == Mistake::AnswersBeforeSync {
            io.respond(id, response);
        }
        io.sync((id, response));
    }

    fn on_timer(&mut self, (id, response): Self::Timer, io: &mut Io<'_, Self>) {
        io.respond(id, response);
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("writes", self.writes.len().to_string())]
    }
}

pub fn register(mistake: Mistake) -> Sim<Node> {
    let boot = move |boot: Boot<Vec<u64>>| Node {
        mistake,
        restarts: boot.restarts,
        writes: boot.durable,
    };
    Sim::new(3, boot)
        .request(|_, _| None)
        .request(|_, id| Some(id))
        .linearizable(0, |value, request| {
            *value = request.unwrap_or(*value);
            *value
        })
}
