//! A simulated cluster, with a client for tests.

use std::pin::Pin;

use axum::Router;
use bytes::Bytes;
use http::{Method, Request, header};
use tokio::time::{Duration, timeout};

use crate::{Machine, Network, PeerError, Reply};

/// A node that is ready to run on a [`Machine`].
pub struct Program<N> {
    /// The handle through which a test inspects the node.
    pub node: N,
    /// The routes that serve clients and other nodes.
    pub router: Router,
    /// The node's background task.
    pub run: Pin<Box<dyn Future<Output = ()> + Send>>,
}

type Boot<N> = Box<dyn Fn(usize, &Machine) -> Program<N> + Send + Sync>;

/// Simulated machines that all run the same program. They are indexed from 0.
pub struct Cluster<N> {
    network: Network,
    machines: Vec<Machine>,
    nodes: Vec<Option<N>>,
    boot: Boot<N>,
}

/// The client's address on the network.
const CLIENT: &str = "client";

impl<N> Cluster<N> {
    /// Starts one machine for each address. `boot` creates a machine's program at every start.
    pub fn new(
        network: &Network,
        addresses: &[String],
        boot: impl Fn(usize, &Machine) -> Program<N> + Send + Sync + 'static,
    ) -> Self {
        let machines = addresses
            .iter()
            .map(|address| Machine::new(network, address));
        let mut cluster = Self {
            network: network.clone(),
            machines: machines.collect(),
            nodes: addresses.iter().map(|_| None).collect(),
            boot: Box::new(boot),
        };
        (0..addresses.len()).for_each(|index| cluster.start(index));
        cluster
    }

    /// How many machines there are.
    #[must_use]
    pub fn size(&self) -> usize {
        self.machines.len()
    }

    /// The network that connects the machines.
    #[must_use]
    pub fn network(&self) -> &Network {
        &self.network
    }

    /// The machine with this index.
    #[must_use]
    pub fn machine(&self, index: usize) -> &Machine {
        &self.machines[index]
    }

    /// The node on a machine, or `None` if it has been killed.
    #[must_use]
    pub fn node(&self, index: usize) -> Option<&N> {
        self.nodes[index].as_ref()
    }

    /// The indices of the running machines.
    pub fn running(&self) -> impl Iterator<Item = usize> + '_ {
        (0..self.size()).filter(|&index| self.nodes[index].is_some())
    }

    /// Starts the program on a machine, with the data that its disk has kept.
    pub fn start(&mut self, index: usize) {
        let program = (self.boot)(index, &self.machines[index]);
        self.nodes[index] = Some(program.node);
        self.machines[index].start(program.router, program.run);
    }

    /// Crashes a machine; see [`Machine::kill`].
    pub fn kill(&mut self, index: usize, seed: u64) {
        self.nodes[index] = None;
        self.machines[index].kill(seed);
    }

    /// Kills the program and empties its disk; see [`Machine::burn`].
    pub fn burn(&mut self, index: usize) {
        self.nodes[index] = None;
        self.machines[index].burn();
    }

    /// Partitions two groups of machines from each other. Clients still reach both.
    pub fn part(&self, one: &[usize], other: &[usize]) {
        let address = |index: &usize| self.machines[*index].address();
        let one: Vec<_> = one.iter().map(address).collect();
        let other: Vec<_> = other.iter().map(address).collect();
        self.network.part(&one, &other);
    }

    /// Sends a client's request to a machine.
    ///
    /// # Errors
    ///
    /// Fails if the machine is down or does not respond within 10 s.
    pub fn ask(
        &self,
        index: usize,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: impl Into<Bytes>,
    ) -> Reply {
        let mut request = Request::builder()
            .method(method)
            .uri(path)
            .header(header::CONTENT_TYPE, "application/json");
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let request = request
            .body(body.into())
            .expect("a test asks for what exists");
        let to = self.machines[index].address().to_owned();
        let call = self.network.peers(CLIENT).call(&to, request);
        Box::pin(async move {
            let answer = timeout(Duration::from_secs(10), call).await;
            answer.unwrap_or_else(|_| {
                let why = "the client has given up after 10 s".to_owned();
                Err(PeerError::Unknown { to, why })
            })
        })
    }
}
