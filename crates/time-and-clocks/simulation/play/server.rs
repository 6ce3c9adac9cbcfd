//! A server, which asks time servers, and sends each write of the address to all the others.

use std::sync::Arc;

use testbed::{Effects, NodeId, Process};
use time_and_clocks::NTPClient;

use super::address::{Address, Write};
use super::machine::{Machine, TIME_SERVERS};
use super::reading::Reading;

#[derive(Debug, Clone)]
pub(crate) enum Input {
    Write(String),
    Skew(i64),
    /// The time servers that reply.
    Sync(Vec<String>),
    Read,
}

/// A server creates its client and its hybrid clock on first use, so that a student can play with
/// one before writing the other.
pub(crate) struct Server {
    pub(super) name: String,
    pub(super) machine: Arc<Machine>,
    client: Option<NTPClient>,
    pub(super) reading: Option<Reading>,
    pub(super) address: Option<Address>,
}

impl Server {
    pub(super) fn new(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            machine: Arc::new(Machine::new(name)),
            client: None,
            reading: None,
            address: None,
        }
    }

    pub(super) fn require_client(&self) -> Result<(), String> {
        match self.client {
            Some(_) => Ok(()),
            None => Err(format!(
                "{0} has no samples yet; begin with `do {0} sync`",
                self.name
            )),
        }
    }

    fn address(&mut self) -> &mut Address {
        self.address
            .get_or_insert_with(|| Address::new(&self.name, &self.machine))
    }

    fn sync(&mut self, replying: Vec<String>) {
        self.machine.set_replying(replying);
        let client = self.client.get_or_insert_with(|| {
            let names = TIME_SERVERS.map(str::to_owned).into();
            NTPClient::new(names, self.machine.clone(), self.machine.clone())
        });
        // After an error the last bounds stay valid.
        let _ = testbed::block_on(client.sync());
    }

    fn read(&mut self) {
        let client = self.client.as_ref();
        self.reading = client.map(|client| Reading::new(client, self.machine.true_time()));
    }
}

impl Process for Server {
    type Message = Write;
    type Timer = ();
    type Input = Input;
    type Durable = Option<Self>;

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        self.machine.advance_to(fx.now());
    }

    fn on_input(&mut self, input: Input, fx: &mut Effects<Self>) {
        self.machine.advance_to(fx.now());
        match input {
            Input::Write(text) => fx.broadcast(self.address().write(text)),
            Input::Skew(ms) => {
                self.machine.set_skew(ms);
                // A client's bounds assume that the clock has not been set since its samples.
                self.client = None;
                self.reading = None;
            }
            Input::Sync(replying) => {
                self.sync(replying);
                self.read();
            }
            Input::Read => self.read(),
        }
    }

    fn on_message(&mut self, _: NodeId, write: Write, fx: &mut Effects<Self>) {
        self.machine.advance_to(fx.now());
        self.address().receive(write);
    }

    fn persist(self) -> Option<Self> {
        Some(self)
    }
}
