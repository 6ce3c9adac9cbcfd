//! Lets only the right folders take part in a cluster: no emptied or replaced one, no older copy,
//! and none from another cluster that uses the same addresses.
//!
//! Each node stores a [`Card`] beside its data, such as `raft.cluster` for `raft.redb`. After a
//! start, it greets its peers, and they compare their cards. Students design the messages between
//! their nodes, so the server adds a [`Stamp`] to each, and delivers only those between nodes that
//! have greeted each other. A node with an empty folder first has to pass [`admission`].

mod admission;
mod card;
mod file;
mod founders;
mod migrate;
mod refusal;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use bytes::Bytes;
use futures_util::future::{TryFutureExt, join_all};
use http::header::CONTENT_TYPE;
use http::{HeaderMap, HeaderValue, StatusCode};
use node_kit::real::HttpPeers;
use node_kit::{PeerError, Peers, Reply};
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio::net::TcpListener;
use tokio::runtime;
use tokio::sync::{Notify, oneshot, watch};
use tokio::task::spawn_blocking;
use tokio::time::{Duration, Instant, sleep, timeout};

pub(crate) use self::admission::Server;
use self::admission::{Admission, Greeting, Obstacle, Round, Step};
use self::card::{Card, Progress, Stage};
use self::file::CardFile;
use self::refusal::{NO_PEER, OTHER_CLUSTER, Refusal, WRONG_PEER};
use crate::folder::Folder;
use crate::{program, space};

/// The header with the [`Stamp`]. Under another name, a peer that runs an earlier release would be
/// taken for a client.
const HEADER: &str = "splitbrain-founders";
const STRONG_READ: &str = "/api/products?consistency=strong";
const GREETING_TIMEOUT: Duration = Duration::from_secs(3);
const READ_TIMEOUT: Duration = Duration::from_secs(30);
const RETRY_DELAY: Duration = Duration::from_millis(50);
/// The peers' progress changes with every write, so it is stored at most this often.
const SAVE_INTERVAL: Duration = Duration::from_millis(100);
/// An obstacle is printed once it has lasted this long, since most pass while the nodes start.
const REPORT_DELAY: Duration = Duration::from_secs(1);

/// The flags with which an operator asks for a recovery.
#[derive(Debug, Clone, Copy, clap::Args)]
pub(crate) struct Recovery {
    /// Replace this node's lost folder with an empty one, and fill it from the other nodes. The
    /// node waits until that is safe, and says what it is waiting for.
    #[arg(long)]
    rejoin: bool,
    /// Rejoin even if so many nodes have lost their data that acknowledged writes may be gone.
    #[arg(long, requires = "rejoin")]
    accept_loss: bool,
}

/// A node as the command line describes it.
pub(crate) struct Peer {
    pub(crate) address: String,
    /// A description such as "raft_node 2 of 3".
    pub(crate) name: String,
}

/// A node's connection to the other nodes of its cluster. Clones refer to the same node.
#[derive(Clone)]
pub(crate) struct Membership(Arc<Shared>);

struct Shared {
    admission: Admission,
    client: HttpPeers,
    name: String,
    peers: BTreeMap<usize, Peer>,
    /// See [`Progress`].
    run: u64,
    writes: Arc<AtomicU64>,
    /// Locked before `knowledge`, and on its own while it is written.
    file: Mutex<CardFile>,
    knowledge: Mutex<Knowledge>,
    status: watch::Sender<Status>,
    needs_greeting: Notify,
    needs_saving: Notify,
}

struct Knowledge {
    card: Card,
    /// The run of each peer whose greeting was accepted.
    greeted: BTreeMap<usize, u64>,
    /// See [`Greeting::contacts`].
    contacts: BTreeSet<usize>,
    /// The warnings that have been printed.
    warnings: BTreeSet<String>,
}

#[derive(Clone, PartialEq)]
enum Status {
    /// The first round of greetings is under way.
    Starting,
    Waiting(Obstacle),
    Running,
    Stopped(Refusal),
}

impl Status {
    fn is_stopped(&self) -> bool {
        matches!(self, Self::Stopped(_))
    }
}

/// The sender of a request or a response.
#[derive(Serialize, Deserialize)]
struct Stamp {
    node: usize,
    folder: u64,
    progress: Progress,
    /// The runs of the sender's peers, as they have greeted it.
    greeted: Vec<u64>,
}

impl Membership {
    /// Reads the card of `node`, which is one of `nodes`, or gives one to a new folder. Call this
    /// before creating any data, because data without a card counts as intact.
    pub(crate) fn open(
        server: Server,
        folder: &Folder,
        node: usize,
        mut nodes: BTreeMap<usize, Peer>,
        recovery: Recovery,
    ) -> Result<Self, String> {
        let size = nodes.len();
        let name = nodes.remove(&node).expect("the node is listed").name;
        let (mut file, card) = CardFile::read(folder, node, size)?;
        let card = match card {
            Some(card) if card.takes_part() || !recovery.rejoin => card,
            _ if recovery.rejoin => Card::new(node, size, Stage::Rejoining),
            _ => Card::new(node, size, Stage::New),
        };
        if let Some(refusal) = Refusal::of(&card) {
            return Err(refusal.explain(file.folder()));
        }
        if !folder.had_data() {
            file.save(&card)?;
        }
        Ok(Self(Arc::new(Shared {
            admission: Admission {
                server,
                accepts_loss: recovery.accept_loss,
            },
            client: HttpPeers::new(),
            name,
            peers: nodes,
            run: rand::random(),
            writes: Arc::default(),
            file: Mutex::new(file),
            knowledge: Mutex::new(Knowledge {
                card,
                greeted: BTreeMap::new(),
                contacts: BTreeSet::new(),
                warnings: BTreeSet::new(),
            }),
            status: watch::Sender::new(Status::Starting),
            needs_greeting: Notify::new(),
            needs_saving: Notify::new(),
        })))
    }

    /// The number of durable writes to the node's data, which its storage must keep up to date.
    pub(crate) fn writes(&self) -> Arc<AtomicU64> {
        self.0.writes.clone()
    }

    /// Records this start. Call it once the data is locked, but before the node has written to it.
    pub(crate) fn begin_run(&self) {
        self.knowledge().card.begin_run(self.progress());
    }

    pub(crate) fn is_refilling(&self) -> bool {
        self.knowledge().card.stage == Stage::Refilling
    }

    /// Stops a member from counting as intact, because it may have lost some of its data.
    pub(crate) fn require_refill(&self) -> Result<(), String> {
        if self.knowledge().card.takes_part() {
            self.knowledge().card.stage = Stage::Refilling;
        }
        self.save()
    }

    /// Records that the node has all of its data, and counts as intact.
    pub(crate) async fn complete(&self) {
        self.knowledge().card.stage = Stage::Member;
        space::retry(|| self.save()).await;
        println!("this node has joined its cluster");
    }

    /// Serves `router` to clients and other members, and fails as soon as this node turns out to
    /// have the wrong folder. Once it may take part, `node` runs on a thread of its own, so that
    /// its blocking disk writes do not delay the request handlers.
    pub(crate) async fn serve<F: Future<Output = ()>>(
        &self,
        listener: TcpListener,
        router: Router,
        node: impl FnOnce() -> F + Send + 'static,
    ) -> Result<(), String> {
        space::retry(|| self.save()).await;
        let router = router
            .layer(from_fn_with_state(self.clone(), check_request))
            .route(self.path(), post(answer).with_state(self.clone()));
        let this = self.clone();
        let (ended, end) = oneshot::channel::<()>();
        std::thread::spawn(move || {
            let _ended = ended;
            let runtime = runtime::Builder::new_current_thread().enable_all().build();
            let runtime = runtime.expect("a Tokio runtime can be created");
            runtime.block_on(async move {
                this.seek_admission().await;
                // This runtime has one thread, so requests wait until the node first yields.
                tokio::spawn(async move { this.set_status(Status::Running) });
                node().await;
            });
        });

        let mut status = self.0.status.subscribe();
        let stopped = status.wait_for(Status::is_stopped).map_ok(|it| it.clone());
        tokio::spawn(self.clone().greet_on_demand());
        tokio::spawn(self.clone().save_on_demand());
        tokio::select! {
            served = axum::serve(listener, router) => served.map_err(|error| error.to_string()),
            _ = end => Err("the node has stopped; see its messages above".to_owned()),
            Ok(Status::Stopped(refusal)) = stopped => {
                // The folder stays refused even if the peer that knows better is down next time.
                let _ = self.save();
                Err(refusal.explain(self.file().folder()))
            }
        }
    }

    /// Returns once this node may take part, and never if it is refused.
    async fn seek_admission(&self) {
        let peers: Vec<_> = self.0.peers.keys().copied().collect();
        let mut report_at = None;
        loop {
            let round = self.greet_peers().await;
            if self.0.status.borrow().is_stopped() {
                return std::future::pending().await;
            }
            let admission = self.0.admission;
            let step = admission.advance(&mut self.knowledge().card, &peers, &round);
            space::retry(|| self.save()).await;
            let obstacle = match &step {
                Step::Enter => break,
                Step::EnterAfterRead(_) => Obstacle::NoStrongRead,
                Step::Wait(obstacle) => obstacle.clone(),
                Step::Refuse(peer) => {
                    self.set_status(Status::Stopped(Refusal::Emptied(*peer)));
                    continue;
                }
            };

            if self.set_status(Status::Waiting(obstacle.clone())) {
                report_at = Some(Instant::now() + REPORT_DELAY);
            } else if report_at.take_if(|time| *time <= Instant::now()).is_some() {
                eprintln!("note: {obstacle}");
            }
            if let Step::EnterAfterRead(node) = step
                && self.reads(node).await
            {
                return self.complete().await;
            }
            sleep(RETRY_DELAY).await;
        }

        let stage = self.knowledge().card.stage;
        if stage == Stage::New {
            self.complete().await;
        } else if stage == Stage::Rejoining {
            self.knowledge().card.stage = Stage::Refilling;
            space::retry(|| self.save()).await;
        }
        if self.is_refilling() && self.0.admission.server == Server::Raft {
            tokio::spawn(self.clone().complete_after_read());
        }
    }

    /// A strong read proves that a majority has every committed entry again.
    async fn complete_after_read(self) {
        for &peer in self.0.peers.keys().cycle() {
            if self.reads(peer).await {
                return self.complete().await;
            }
            sleep(RETRY_DELAY).await;
        }
    }

    /// Greets the peers again after a message has failed, for example once a partition has healed.
    async fn greet_on_demand(self) {
        loop {
            self.0.needs_greeting.notified().await;
            self.greet_peers().await;
            sleep(RETRY_DELAY).await;
        }
    }

    async fn save_on_demand(self) {
        loop {
            self.0.needs_saving.notified().await;
            let this = self.clone();
            // A full disk must not silence the node. The next message tries again.
            let _ = spawn_blocking(move || this.save()).await;
            sleep(SAVE_INTERVAL).await;
        }
    }

    /// Exchanges greetings with all peers.
    async fn greet_peers(&self) -> Round {
        let own = self.greeting();
        let answers = join_all(self.0.peers.values().map(|peer| self.greet(peer, &own))).await;
        let round = Round(answers.into_iter().flatten().collect());
        if round.cards(|peer| own.card.is_stranger(peer)).len() > own.card.size / 2 {
            self.set_status(Status::Stopped(Refusal::Outnumbered));
        }
        round
    }

    /// Returns the answer of `peer`, unless it is silent or cannot be one of this node's peers.
    async fn greet(&self, peer: &Peer, own: &Greeting) -> Option<Greeting> {
        let Peer { address, name } = peer;
        let request = http::Request::post(self.path())
            .header(CONTENT_TYPE, "application/json")
            .body(Bytes::from(json!(own).to_string()))
            .expect("the request is valid");
        let response = timeout(GREETING_TIMEOUT, self.0.client.call(address, request)).await;
        let Ok(answer) = serde_json::from_slice::<Greeting>(response.ok()?.ok()?.body()) else {
            self.warn(format!("the server at {address} {NO_PEER}"));
            return None;
        };
        if answer.name != *name {
            let found = &answer.name;
            self.warn(format!(
                "expected {name} at {address}, found {found}; {WRONG_PEER}"
            ));
        } else if own.card.is_stranger(&answer.card) {
            self.warn(format!("the node at {address} {OTHER_CLUSTER}"));
        }
        self.meet(&answer).then_some(answer)
    }

    fn warn(&self, warning: String) {
        if self.knowledge().warnings.insert(warning.clone()) {
            eprintln!("warning: {warning}");
        }
    }

    /// This node's greeting. Peers rely on its card, so that is the one on disk.
    fn greeting(&self) -> Greeting {
        let _ = self.save();
        let card = self.file().stored().cloned();
        Greeting {
            card: card.expect("the card is stored before the node serves"),
            name: self.0.name.clone(),
            run: self.0.run,
            contacts: self.knowledge().contacts.clone(),
        }
    }

    /// Learns from a greeting, or returns `false` if its sender cannot be one of this node's peers.
    fn meet(&self, other: &Greeting) -> bool {
        let knowledge = &mut *self.knowledge();
        if other.card.size != knowledge.card.size || !self.0.peers.contains_key(&other.card.node) {
            return false;
        }
        let is_accepted = knowledge.card.meet(&other.card);
        if let Some(refusal) = Refusal::of(&knowledge.card) {
            knowledge.greeted.clear();
            self.set_status(Status::Stopped(refusal));
        } else if is_accepted {
            knowledge.greeted.insert(other.card.node, other.run);
        }
        true
    }

    /// Whether a Raft node answers a strong read.
    async fn reads(&self, node: usize) -> bool {
        let address = &self.0.peers[&node].address;
        let request = http::Request::get(STRONG_READ).body(Bytes::new());
        let request = request.expect("the request is valid");
        let response = timeout(READ_TIMEOUT, self.0.client.call(address, request)).await;
        matches!(response, Ok(Ok(response)) if response.status().is_success())
    }

    /// The route at which nodes greet each other.
    fn path(&self) -> &'static str {
        match self.0.admission.server {
            Server::Raft => "/splitbrain/raft/greeting",
            Server::Orders => "/splitbrain/orders/greeting",
        }
    }

    fn knowledge(&self) -> MutexGuard<'_, Knowledge> {
        let knowledge = self.0.knowledge.lock();
        knowledge.unwrap_or_else(PoisonError::into_inner)
    }

    fn file(&self) -> MutexGuard<'_, CardFile> {
        self.0.file.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Stores the card if it has changed.
    fn save(&self) -> Result<(), String> {
        let mut file = self.file();
        let card = self.knowledge().card.clone();
        file.save(&card)
    }

    /// Returns whether the status has changed. That of a stopped node never does.
    fn set_status(&self, new: Status) -> bool {
        self.0.status.send_if_modified(|status| {
            let changes = *status != new && !status.is_stopped();
            if changes {
                *status = new;
            }
            changes
        })
    }

    fn progress(&self) -> Progress {
        Progress {
            run: self.0.run,
            writes: self.0.writes.load(Ordering::SeqCst),
        }
    }

    fn stamp(&self, headers: &mut HeaderMap) {
        let knowledge = self.knowledge();
        let stamp = json!(Stamp {
            node: knowledge.card.node,
            folder: knowledge.card.folder,
            progress: self.progress(),
            greeted: knowledge.greeted.values().copied().collect(),
        });
        headers.insert(HEADER, stamp.to_string().parse().expect("it is ASCII"));
    }

    /// Whether a message with this `header` may be delivered. If so, its progress is recorded.
    fn accepts(&self, header: &HeaderValue) -> bool {
        let Ok(stamp) = serde_json::from_slice::<Stamp>(header.as_bytes()) else {
            return false;
        };
        let mut knowledge = self.knowledge();
        if knowledge.greeted.get(&stamp.node) != Some(&stamp.progress.run)
            || !stamp.greeted.contains(&self.0.run)
            || !knowledge.card.is_seated(stamp.node, stamp.folder)
        {
            return false;
        }
        knowledge.contacts.insert(stamp.node);
        let is_new_run = knowledge.card.witness(stamp.folder, stamp.progress);
        drop(knowledge);
        if is_new_run {
            let _ = self.save();
        }
        self.0.needs_saving.notify_one();
        true
    }
}

/// Answers a peer's greeting.
async fn answer(State(this): State<Membership>, Json(other): Json<Greeting>) -> Json<Greeting> {
    this.meet(&other);
    Json(this.greeting())
}

async fn check_request(
    State(this): State<Membership>,
    mut request: Request,
    next: Next,
) -> Response {
    let mut status = this.0.status.subscribe();
    let _ = status.wait_for(|it| *it != Status::Starting).await;
    match &*status.borrow() {
        Status::Running => {}
        Status::Waiting(obstacle) => return program::unavailable(obstacle),
        Status::Starting | Status::Stopped(_) => return program::unavailable("this node stops"),
    }
    match request.headers_mut().remove(HEADER) {
        None => next.run(request).await,
        Some(header) if this.accepts(&header) => {
            let mut response = next.run(request).await;
            this.stamp(response.headers_mut());
            response
        }
        Some(_) => StatusCode::MISDIRECTED_REQUEST.into_response(),
    }
}

impl Peers for Membership {
    fn call(&self, to: &str, mut request: http::Request<Bytes>) -> Reply {
        self.stamp(request.headers_mut());
        let this = self.clone();
        let to = to.to_owned();
        Box::pin(async move {
            // A server that knows no greeting would take the message for a client's.
            let is_callee = |node: &usize| this.0.peers[node].address == to;
            if this.knowledge().greeted.keys().any(is_callee) {
                let mut response = this.0.client.call(&to, request).await?;
                let header = response.headers_mut().remove(HEADER);
                if header.is_some_and(|header| this.accepts(&header)) {
                    return Ok(response);
                }
            }
            this.0.needs_greeting.notify_one();
            let why = "it does not take part in this cluster".to_owned();
            Err(PeerError::Unknown { to, why })
        })
    }
}
