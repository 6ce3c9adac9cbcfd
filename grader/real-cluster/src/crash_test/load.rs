//! The clients of one run, and the history of what they have seen.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::hash::{BuildHasher, RandomState};
use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use testbed::sim::{ClientEvent, NodeId, Random, RequestCounts, RequestId, Sim};

use super::requests::{Intent, Requests};
use crate::client::{self, Client, Outcome};
use crate::network::PacketOf;
use crate::text::Portable;

pub(crate) struct Load<'a, S: Portable> {
    requests: Requests<'a, S>,
    pub client: Client,
    /// While this has any nodes, no client's retries cross the cut between them and the others.
    side: Arc<Mutex<Vec<NodeId>>>,
    random: Random,
    sender: Sender<(RequestId, Outcome)>,
    outcomes: Receiver<(RequestId, Outcome)>,
    began: Instant,
    /// The requests whose clients still wait.
    pub open: BTreeSet<RequestId>,
    pub answered: BTreeSet<RequestId>,
    /// The index of the generator that made each request.
    generators: BTreeMap<RequestId, usize>,
    /// The id of the latest request. Ids count from 1.
    pub last_id: RequestId,
    pub events: Vec<ClientEvent<S>>,
    /// The events and the faults as text, each with its time.
    pub history: String,
    /// The faults, each with the request that it followed.
    pub faults: Vec<String>,
}

impl<'a, S: Portable> Load<'a, S> {
    pub(crate) fn new(sim: &'a Sim<S>, client: Client) -> Self {
        let (sender, outcomes) = mpsc::channel();
        Self {
            requests: Requests::new(sim),
            client,
            side: Arc::default(),
            random: Random::from_seed(RandomState::new().hash_one(())),
            sender,
            outcomes,
            began: Instant::now(),
            open: BTreeSet::new(),
            answered: BTreeSet::new(),
            generators: BTreeMap::new(),
            last_id: 0,
            events: Vec::new(),
            history: String::new(),
            faults: Vec::new(),
        }
    }

    /// Sends a request to one of the `nodes`. Returns its id, unless the `Sim` has no requests.
    pub(crate) fn ask(&mut self, nodes: &[NodeId], intent: Intent) -> Result<Option<RequestId>> {
        let id = self.last_id + 1;
        let Some((request, generator)) = self.requests.draw(id, intent) else {
            return Ok(None);
        };
        let node = self.random.pick(nodes);
        let line = PacketOf::<S>::Request(id, request.clone()).to_line()?;
        self.note(format!("#{id} {request:?} is sent to node {node}"));
        self.events.push(ClientEvent::Asked(node, id, request));
        self.open.insert(id);
        self.generators.insert(id, generator);
        self.last_id = id;

        let client = self.client.clone();
        let sender = self.sender.clone();
        let side = self.side.clone();
        let can_reach = move |other| {
            let side = side.lock().expect("no client panics");
            side.contains(&other) == side.contains(&node)
        };
        thread::spawn(move || sender.send((id, client.call_among(node, &line, can_reach))));
        Ok(Some(id))
    }

    /// Keeps each client on its side of a cut. An empty `side` lets them reach all nodes again.
    pub(crate) fn separate_clients(&self, side: &[NodeId]) {
        *self.side.lock().expect("no client panics") = side.to_vec();
    }

    pub(crate) fn count_requests(&self, counts: &mut RequestCounts) {
        for event in &self.events {
            if let ClientEvent::Asked(_, id, request) = event {
                counts.add(request, self.generators[id], self.answered.contains(id));
            }
        }
    }

    /// Waits up to `limit` for one request to end.
    pub(crate) fn poll(&mut self, limit: Duration) -> Result<()> {
        let Ok((id, outcome)) = self.outcomes.recv_timeout(limit) else {
            return Ok(());
        };
        self.open.remove(&id);
        if let Outcome::Answered(line) = outcome {
            let response = client::response_in::<S>(&line)?;
            self.note(format!("#{id} returns {response:?}"));
            self.events.push(ClientEvent::Answered(id, response));
            self.answered.insert(id);
        } else {
            self.note(format!("#{id} gets no response"));
            if self.client.retry_after.is_some() {
                let patience = self.client.patience;
                bail!(
                    "request #{id} got no response, although it was retried for {patience:?}. If \
                     this machine is overloaded, your timeouts may just be too short for it."
                );
            }
        }
        Ok(())
    }

    /// Marks the beginning or the end of a fault in the history.
    pub(crate) fn mark_fault(&mut self, action: impl Display) {
        self.note(format!("*** {action}"));
        self.faults.push(match self.last_id {
            0 => action.to_string(),
            id => format!("after #{id} was sent: {action}"),
        });
    }

    fn note(&mut self, text: String) {
        let millis = self.began.elapsed().as_millis();
        self.history += &format!("{millis:>6} ms  {text}\n");
    }
}
