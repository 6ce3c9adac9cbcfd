// A scripted transport for one implementation, `api`.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

use api::{KademliaMessage, NodeAddr, NodeId, Reply, Transport};

/// How long an answer normally takes.
pub const ROUND_TRIP: Duration = Duration::from_millis(1);
/// How long the transport waits for a silent node.
const TIMEOUT: Duration = Duration::from_millis(10);
/// How long the answer of a slow node takes.
const SLOW_ROUND_TRIP: Duration = Duration::from_millis(12);

/// What each node answers to a request.
type Script = Box<dyn FnMut(NodeId, &KademliaMessage) -> Option<KademliaMessage> + Send>;

/// The network as one node sees it. It answers by a script, and records the requests.
#[derive(Clone)]
pub struct World(Arc<Mutex<State>>);

struct State {
    script: Script,
    slow: Vec<NodeId>,
    requests: Vec<Request>,
    open: usize,
    most_open: usize,
}

impl State {
    /// Records a request that is sent now, and returns the answer that it will get.
    fn send(&mut self, to: NodeAddr, message: KademliaMessage) -> Option<KademliaMessage> {
        let answer = (self.script)(to.id, &message);
        let duration = match answer {
            None => TIMEOUT,
            Some(_) if self.slow.contains(&to.id) => SLOW_ROUND_TRIP,
            Some(_) => ROUND_TRIP,
        };
        let sent = Instant::now();
        self.requests.push(Request {
            to: to.id,
            addresses: to.addresses,
            sent,
            ends: sent + duration,
            message,
            outcome: None,
        });
        answer
    }
}

/// A request of the node under test.
#[derive(Debug, Clone)]
pub struct Request {
    pub to: NodeId,
    pub addresses: Vec<String>,
    pub sent: Instant,
    /// When the answer arrives or the request times out.
    pub ends: Instant,
    pub message: KademliaMessage,
    /// What the transport returned, which is `Some(None)` after a timeout. It is `None` while the
    /// request is open, and stays so if the node drops it.
    pub outcome: Option<Option<KademliaMessage>>,
}

impl Request {
    /// The answer, if the node has received one.
    pub fn answer(&self) -> Option<&KademliaMessage> {
        self.outcome.as_ref()?.as_ref()
    }
}

#[allow(dead_code, reason = "each side uses a part of it")]
impl World {
    pub fn new(
        script: impl FnMut(NodeId, &KademliaMessage) -> Option<KademliaMessage> + Send + 'static,
    ) -> Self {
        Self(Arc::new(Mutex::new(State {
            script: Box::new(script),
            slow: Vec::new(),
            requests: Vec::new(),
            open: 0,
            most_open: 0,
        })))
    }

    /// The answers of these nodes take longer than the timeout for a silent one.
    pub fn slow_down(&self, nodes: Vec<NodeId>) {
        self.state().slow = nodes;
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// All requests since the last `forget`.
    pub fn requests(&self) -> Vec<Request> {
        self.state().requests.clone()
    }

    /// The greatest number of requests that were open at once.
    pub fn most_open(&self) -> usize {
        self.state().most_open
    }

    /// Clears the record of requests.
    pub fn forget(&self) {
        let mut state = self.state();
        state.requests.clear();
        state.most_open = 0;
    }
}

/// Counts a request as open until its future is dropped.
struct Open(World);

impl Open {
    fn new(world: World) -> Self {
        let mut state = world.state();
        state.open += 1;
        state.most_open = state.most_open.max(state.open);
        drop(state);
        Self(world)
    }
}

impl Drop for Open {
    fn drop(&mut self) {
        self.0.state().open -= 1;
    }
}

impl Transport for World {
    fn call(&self, to: &NodeAddr, message: KademliaMessage) -> Reply {
        let world = self.clone();
        let to = to.clone();
        Box::pin(async move {
            let _open = Open::new(world.clone());
            let (index, ends, answer) = {
                let mut state = world.state();
                let index = state.requests.len();
                let answer = state.send(to, message);
                (index, state.requests[index].ends, answer)
            };

            tokio::time::sleep_until(ends).await;
            if let Some(request) = world.state().requests.get_mut(index) {
                request.outcome = Some(answer.clone());
            }
            answer
        })
    }
}
