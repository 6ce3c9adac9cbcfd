//! A server and its clients, as a simulated process.
//!
//! Appends, ballots and nominations are messages. Heartbeats would bury those in every figure, so a
//! node hands them straight to each server that it can reach.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use replication_manager::{Epoch, Lsn, ReplicationError, ReplicationManager, WalRecord};
use stories::Links;
use testbed::{Boot, Effects, NodeId, Process, ms};

use super::message::{Message, Request, Response};
use super::saved_write::SavedWrite;
use super::server::Server;
use super::status::{Answer, value_of};

/// The steps in which a node's clock may advance after a message or an input.
const REACTION: &[Duration] = &[Duration::from_millis(1); 3];
/// The steps in which it may advance after its timer. They add up to two election timeouts.
const TIMEOUT: &[Duration] = &[Duration::from_millis(20); 50];

/// What the nodes of one game share.
#[derive(Default)]
pub(super) struct Game {
    pub(super) links: Links,
    pub(super) saved: Rc<RefCell<Vec<SavedWrite>>>,
    /// The epoch in which each value was written, which `records_from` does not tell.
    pub(super) epochs: RefCell<BTreeMap<String, Epoch>>,
    pub(super) running: RefCell<BTreeMap<NodeId, Rc<Server>>>,
}

#[derive(Debug, Clone)]
pub(crate) enum Input {
    Write(String),
    Promote,
}

/// The timer that runs a node until its next message or answer.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Next;

pub(crate) struct Node {
    id: NodeId,
    pub(super) server: Rc<Server>,
    pub(super) game: Rc<Game>,
    /// The answer to the latest input. Each input gets a new cell.
    pub(super) answer: Rc<RefCell<Answer>>,
    responses: Rc<RefCell<Vec<(NodeId, Message)>>>,
}

impl Node {
    pub(super) fn boot(boot: Boot<Option<Self>>, game: Rc<Game>) -> Self {
        let node = boot.durable.unwrap_or_else(|| Self {
            id: boot.id,
            server: Rc::new(Server::start(boot.id, boot.nodes)),
            game,
            answer: Rc::default(),
            responses: Rc::default(),
        });
        let server = Rc::clone(&node.server);
        node.game.running.borrow_mut().insert(node.id, server);
        node
    }

    /// Runs the server until it sends a message, answers its client, or has used up the `steps`.
    fn run(&self, steps: &[Duration], fx: &mut Effects<Self>) {
        let is_waiting = || matches!(*self.answer.borrow(), Answer::Waiting);
        let was_waiting = is_waiting();
        let mut messages = Vec::new();
        for &step in steps {
            self.server.run_for(step);
            self.exchange_heartbeats();
            messages = self.take_messages();
            if !messages.is_empty() || is_waiting() != was_waiting {
                break;
            }
        }
        self.server.update_status();

        for (to, message) in messages {
            fx.send(to, message);
        }
        // Only the playground waits for this time.
        fx.set_timer(Next, ms(500 + 100 * self.id));
    }

    fn exchange_heartbeats(&self) {
        let heartbeats = &self.server.transport.heartbeats;
        for (to, call, request) in heartbeats.take_requests() {
            let reply = match self.game.running.borrow().get(&to) {
                Some(peer) if !self.game.links.is_cut(self.id, to) => {
                    Some(peer.on_heartbeat(request))
                }
                _ => None,
            };
            heartbeats.respond(call, reply);
        }
    }

    fn take_messages(&self) -> Vec<(NodeId, Message)> {
        let mut messages = self.responses.take();
        for (to, call, request) in self.server.transport.calls.take_requests() {
            // A write from before an election has joined the new epoch by the time it is sent.
            if let Request::Append(append) = &request {
                let entries = append.entries.iter();
                let epochs = entries.map(|entry| (value_of(&entry.record), entry.epoch));
                self.game.epochs.borrow_mut().extend(epochs);
            }
            messages.push((to, Message::Request(call, request)));
        }
        // Tokio wakes some tasks in a random order, but a run must be repeatable.
        messages.sort_by_key(|(to, _)| *to);
        messages
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Next;
    type Input = Input;
    type Durable = Option<Self>;

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        self.run(&[], fx);
    }

    fn on_timer(&mut self, _: Next, fx: &mut Effects<Self>) {
        self.run(TIMEOUT, fx);
    }

    fn on_message(&mut self, from: NodeId, message: Message, fx: &mut Effects<Self>) {
        match message {
            Message::Request(call, request) => {
                let responses = Rc::clone(&self.responses);
                self.server.spawn(async move |manager| {
                    let response = Message::Response(call, handle(manager, request).await);
                    responses.borrow_mut().push((from, response));
                });
            }
            Message::Response(call, response) => {
                self.server.transport.calls.respond(call, response)
            }
        }
        self.run(REACTION, fx);
    }

    fn on_input(&mut self, input: Input, fx: &mut Effects<Self>) {
        if let Input::Write(value) = &input {
            let epoch = self.server.status().epoch;
            let mut epochs = self.game.epochs.borrow_mut();
            epochs.entry(value.clone()).or_insert(epoch);
        }

        self.answer = Rc::new(RefCell::new(Answer::Waiting));
        let answer = Rc::clone(&self.answer);
        let saved = Rc::clone(&self.game.saved);
        let id = self.id;
        self.server.spawn(async move |manager| {
            let result = match input {
                Input::Promote => manager.promote().await.map(|()| Answer::Promoted),
                Input::Write(value) => write(manager, id, &value).await.map(|write| {
                    saved.borrow_mut().push(write);
                    Answer::Saved(value)
                }),
            };
            answer.replace(result.unwrap_or_else(Answer::Failed));
        });
        self.run(REACTION, fx);
    }

    /// Keeps the node's memory. If the player could restart an empty node at any moment, even a
    /// correct solution would lose writes.
    fn persist(self) -> Option<Self> {
        self.game.running.borrow_mut().remove(&self.id);
        Some(self)
    }
}

async fn handle(manager: &ReplicationManager, request: Request) -> Response {
    match request {
        Request::Append(append) => Response::Append(manager.on_append(append).await),
        Request::Ballot(ballot) => Response::Ballot(manager.on_ballot(ballot).await),
        Request::Nominate => Response::Nominate(manager.on_nominate().await),
    }
}

async fn write(
    manager: &ReplicationManager,
    node: NodeId,
    value: &str,
) -> Result<SavedWrite, ReplicationError> {
    let lsn = Lsn(manager.current_lsn().await.0 + 1);
    let record = WalRecord {
        lsn,
        data: value.into(),
        timestamp: 0,
    };
    manager.replicate(record).await?;
    Ok(SavedWrite {
        node,
        epoch: manager.epoch().await,
        lsn,
        value: value.to_owned(),
    })
}
