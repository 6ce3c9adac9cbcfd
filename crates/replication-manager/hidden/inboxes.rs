//! The network of the driver's histories. Each node has a runtime of its own there, so a call goes
//! to the receiver's inbox, and is answered only while that node runs.

use std::collections::{HashMap, VecDeque};
use std::fmt::Debug;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::lock;
use tokio::sync::{mpsc, oneshot};

use crate::{
    AppendReply, AppendRequest, BallotReply, BallotRequest, Epoch, HeartbeatReply,
    HeartbeatRequest, HeartbeatResponse, Lsn, NodeConfig, NodeId, NodeRole, ReplicationClient,
    ReplicationConfig, ReplicationError, ReplicationManager, WalRecord,
};

/// A failure shows this many of the latest calls.
const CALLS_SHOWN: usize = 8;
/// A call to a dead node fails after this time, so that a loop of retries lets the clock advance.
const REFUSAL_TIME: Duration = Duration::from_millis(1);

type Node = Arc<ReplicationManager>;
type Task<T> = Pin<Box<dyn Future<Output = T> + Send>>;
type Request = Box<dyn FnOnce(Node) -> Task<()> + Send>;
type Answer<T> = Result<T, ReplicationError>;

#[derive(Default)]
struct Traffic {
    inboxes: HashMap<NodeId, mpsc::UnboundedSender<Request>>,
    /// Whether a call has been made or answered since the driver last asked.
    is_active: bool,
    /// The end of the longest append that each node has accepted.
    acknowledged: HashMap<NodeId, u64>,
    /// How many ballots each node has sent.
    ballots: HashMap<NodeId, u64>,
    /// The latest calls that were answered, except for heartbeats.
    latest: VecDeque<String>,
}

#[derive(Clone, Default)]
pub(super) struct Network(Arc<Mutex<Traffic>>);

impl Network {
    pub(super) fn new(nodes: &[(u64, u32)]) -> (Vec<NodeConfig>, Self) {
        let config = |(port, &(id, priority))| NodeConfig {
            id: NodeId(id),
            address: format!("127.0.0.1:{port}"),
            priority,
        };
        ((5001..).zip(nodes).map(config).collect(), Self::default())
    }

    /// Creates a manager, whose inbox is served for as long as the current runtime exists.
    pub(super) async fn create(&mut self, config: ReplicationConfig) -> Node {
        let id = config.node_id;
        let client = Arc::new(Client {
            from: id,
            network: self.clone(),
        });
        let manager = ReplicationManager::with_client(config, client).await;
        let manager = Arc::new(manager.unwrap_or_else(|error| {
            let message = format!("with_client(): got Err({error:?}), expected Ok");
            panic!("{}", testbed::in_setup(message))
        }));

        let (sender, mut inbox) = mpsc::unbounded_channel::<Request>();
        lock(&self.0).inboxes.insert(id, sender);
        let receiver = Arc::clone(&manager);
        tokio::spawn(async move {
            while let Some(request) = inbox.recv().await {
                tokio::spawn(request(Arc::clone(&receiver)));
            }
        });
        manager
    }

    pub(super) fn take_activity(&self) -> bool {
        std::mem::take(&mut lock(&self.0).is_active)
    }

    pub(super) fn acknowledged(&self, _primary: &ReplicationManager, id: NodeId) -> Option<u64> {
        lock(&self.0).acknowledged.get(&id).copied()
    }

    pub(super) fn elections(&self, id: NodeId, _: &ReplicationManager) -> std::future::Ready<u64> {
        std::future::ready(lock(&self.0).ballots.get(&id).copied().unwrap_or(0))
    }

    pub(super) fn describe(&self) -> String {
        let mut text =
            "\n  These are the last calls with an answer, besides heartbeats:".to_owned();
        for call in &lock(&self.0).latest {
            text += &format!("\n    {call}");
        }
        text
    }

    fn acknowledge(&self, id: NodeId, lsn: u64) {
        let mut traffic = lock(&self.0);
        let highest = traffic.acknowledged.entry(id).or_default();
        *highest = lsn.max(*highest);
    }
}

/// The client of one node.
struct Client {
    from: NodeId,
    network: Network,
}

impl Client {
    /// Lets the node `to` answer with `handle`, once it runs. A call that its caller has given up by
    /// then is lost, so a primary knows of every append that a replica has accepted.
    async fn call<T: Send + 'static>(
        &self,
        to: NodeId,
        handle: impl FnOnce(Node) -> Task<T> + Send + 'static,
    ) -> Answer<T> {
        let (reply, answer) = oneshot::channel();
        let network = self.network.clone();
        let request: Request = Box::new(move |node| {
            Box::pin(async move {
                if !reply.is_closed() {
                    let _ = reply.send(handle(node).await);
                    lock(&network.0).is_active = true;
                }
            })
        });
        self.send(to, request);
        if let Ok(answer) = answer.await {
            return Ok(answer);
        }
        tokio::time::sleep(REFUSAL_TIME).await;
        Err(ReplicationError::NodeUnreachable(to))
    }

    fn send(&self, to: NodeId, request: Request) {
        let mut traffic = lock(&self.network.0);
        let inbox = traffic.inboxes.get(&to);
        traffic.is_active |= inbox.is_some_and(|inbox| inbox.send(request).is_ok());
    }

    fn record(&self, to: NodeId, request: &str, answer: &dyn Debug) {
        let latest = &mut lock(&self.network.0).latest;
        latest.push_back(format!(
            "{} to {}: {request}: {answer:?}",
            self.from.0, to.0
        ));
        if latest.len() > CALLS_SHOWN {
            latest.pop_front();
        }
    }

    fn count_ballot(&self) {
        *lock(&self.network.0).ballots.entry(self.from).or_default() += 1;
    }
}

#[async_trait::async_trait]
impl ReplicationClient for Client {
    async fn send_record(&self, to: NodeId, record: &WalRecord) -> Answer<()> {
        let lsn = record.lsn.0;
        let record = record.clone();
        self.call(to, |node| Box::pin(async move { node.apply(record).await }))
            .await??;
        self.network.acknowledge(to, lsn);
        Ok(())
    }

    async fn send_heartbeat(&self, to: NodeId) -> Answer<HeartbeatResponse> {
        let request = HeartbeatRequest {
            node_id: self.from,
            role: NodeRole::Replica,
            epoch: Epoch(0),
            last_epoch: Epoch(0),
            applied_lsn: Lsn(0),
        };
        Ok(self.heartbeat(to, request).await?.response)
    }

    async fn request_vote(&self, to: NodeId, candidate: NodeId, lsn: Lsn) -> Answer<bool> {
        self.count_ballot();
        self.call(to, move |node| {
            Box::pin(async move { node.vote(candidate, lsn).await })
        })
        .await
    }

    async fn append(&self, to: NodeId, request: AppendRequest) -> Answer<AppendReply> {
        let count = request.entries.len() as u64;
        let end = request.prev_lsn.0 + count;
        let text = format!(
            "an append in epoch {} of {count} entries after LSN {}",
            request.epoch.0, request.prev_lsn.0
        );
        // The replica holds the records even if the primary dies before it reads the answer.
        let network = self.network.clone();
        let handle = move |node: Node| -> Task<AppendReply> {
            Box::pin(async move {
                let reply = node.on_append(request).await;
                if reply.accepted {
                    network.acknowledge(to, end);
                }
                reply
            })
        };
        let reply = self.call(to, handle).await?;
        self.record(to, &text, &reply);
        Ok(reply)
    }

    async fn heartbeat(&self, to: NodeId, request: HeartbeatRequest) -> Answer<HeartbeatReply> {
        self.call(to, |node| {
            Box::pin(async move { node.on_heartbeat(request).await })
        })
        .await
    }

    async fn ballot(&self, to: NodeId, request: BallotRequest) -> Answer<BallotReply> {
        self.count_ballot();
        let text = format!(
            "a ballot in epoch {} for a log that ends at LSN {} of epoch {}",
            request.epoch.0, request.last_lsn.0, request.last_epoch.0
        );
        let reply = self
            .call(to, |node| {
                Box::pin(async move { node.on_ballot(request).await })
            })
            .await?;
        self.record(to, &text, &reply);
        Ok(reply)
    }

    async fn nominate(&self, to: NodeId) -> Answer<Option<NodeId>> {
        // No essential rule needs `on_nominate`, so it may be unwritten.
        let handle = |node: Node| -> Task<Option<NodeId>> {
            Box::pin(async move { super::try_call(node.on_nominate()).await.flatten() })
        };
        let primary = self.call(to, handle).await?;
        self.record(to, "a nomination", &primary);
        Ok(primary)
    }
}
