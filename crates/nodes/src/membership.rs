//! Lets only the right folders take part in a cluster: no emptied or replaced one, and none from
//! another cluster that uses the same addresses.
//!
//! Students design the messages between their nodes, so the server adds a header with the sender's
//! [`Card`] to each request and response. The card is stored beside the data, such as in
//! `raft.cluster` for `raft.redb`. A node with an empty folder answers nothing, and does not run,
//! until it has passed [`admission`].

mod admission;
mod card;
mod file;
mod founders;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use bytes::Bytes;
use futures_util::future::join_all;
use http::header::CONTENT_TYPE;
use http::{HeaderMap, HeaderValue, StatusCode};
use node_kit::real::HttpPeers;
use node_kit::{PeerError, Peers, Reply};
use serde_json::json;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::time::{Duration, Instant, sleep, timeout};

pub(crate) use self::admission::Server;
use self::admission::{Admission, Answer, Obstacle, Round, Step};
use self::card::{Card, EarlierCard, Stage};
use self::file::CardFile;
use crate::folder::Folder;
use crate::program;

const HEADER: &str = "splitbrain-founders";
const STRONG_READ: &str = "/api/products?consistency=strong";
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
const READ_TIMEOUT: Duration = Duration::from_secs(30);
const RETRY_DELAY: Duration = Duration::from_millis(50);
/// An obstacle is printed once it has lasted this long, since most pass while the nodes start.
const REPORT_DELAY: Duration = Duration::from_secs(1);

const GUIDE: &str = "See \"Recover a damaged node\" in crates/nodes/README.md.";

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

/// A node's connection to the other nodes of its cluster. Clones refer to the same node.
#[derive(Clone)]
pub(crate) struct Membership(Arc<Shared>);

struct Shared {
    admission: Admission,
    client: HttpPeers,
    /// The address of each other node.
    peers: BTreeMap<usize, String>,
    knowledge: Mutex<Knowledge>,
    /// The reason why this node has to stop, once there is one.
    error: watch::Sender<Option<String>>,
}

struct Knowledge {
    card: Card,
    file: CardFile,
    /// See [`Answer::contacts`].
    contacts: BTreeSet<usize>,
    /// The addresses of peers whose latest response came from another cluster. Requests do not
    /// count, since their senders need not be this node's peers.
    strangers: BTreeSet<String>,
    obstacle: Obstacle,
}

/// What a node has concluded from the card in a message.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sender {
    Member,
    /// The sender has not been admitted, or has been replaced.
    Outsider,
    /// The sender belongs to another cluster.
    Stranger,
}

impl Membership {
    /// Reads the card of `node`, or gives one to a new folder. Call this before creating any data,
    /// because data without a card counts as that of an earlier release.
    pub(crate) fn open(
        server: Server,
        folder: &Folder,
        node: usize,
        peers: BTreeMap<usize, String>,
        recovery: Recovery,
    ) -> Result<Self, String> {
        let (mut file, card) = CardFile::read(folder, node, peers.len() + 1)?;
        let card = match card {
            Some(card) if card.is_member() || !recovery.rejoin => card,
            _ if recovery.rejoin => Card::new(node, peers.len() + 1, Stage::Rejoining),
            _ => Card::new(node, peers.len() + 1, Stage::New),
        };
        if card.is_replaced() {
            return Err(replaced(&file));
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
            peers,
            knowledge: Mutex::new(Knowledge {
                card,
                file,
                contacts: BTreeSet::new(),
                strangers: BTreeSet::new(),
                obstacle: Obstacle::NoMajority,
            }),
            error: watch::Sender::default(),
        })))
    }

    /// Stores the card if it has changed. Call this once the data is locked.
    pub(crate) fn save(&self) -> Result<(), String> {
        self.knowledge().save()
    }

    /// Makes `router` answer only while this node is a member, and only clients and other members.
    pub(crate) fn guard(&self, router: Router) -> Router {
        router
            .layer(from_fn_with_state(self.clone(), check_request))
            .route(self.path(), post(answer).with_state(self.clone()))
    }

    /// Like [`program::serve`], but starts `node` only once this node is a member, and fails as
    /// soon as it turns out to have the wrong folder.
    pub(crate) async fn serve<F: Future<Output = ()>>(
        self,
        listener: TcpListener,
        router: Router,
        node: impl FnOnce() -> F + Send + 'static,
    ) -> Result<(), String> {
        let mut errors = self.0.error.subscribe();
        let server = program::serve(listener, router, move || async move {
            if let Err(error) = self.seek_admission().await {
                self.stop(error);
                std::future::pending::<()>().await;
            }
            node().await;
        });
        tokio::select! {
            result = server => result,
            Ok(error) = errors.wait_for(Option::is_some) => Err(error.clone().unwrap_or_default()),
        }
    }

    /// Returns once this node is a member, or fails if it is refused.
    async fn seek_admission(&self) -> Result<(), String> {
        if self.knowledge().card.is_member() {
            return Ok(());
        }
        let peers: Vec<_> = self.0.peers.keys().copied().collect();
        let mut report_at = Some(Instant::now() + REPORT_DELAY);
        loop {
            let (round, addresses) = self.ask_peers().await;
            let step = {
                let mut knowledge = self.knowledge();
                let step = self
                    .0
                    .admission
                    .advance(&mut knowledge.card, &peers, &round);
                knowledge.save()?;
                if knowledge.card.is_replaced() {
                    return Err(replaced(&knowledge.file));
                }
                step
            };
            let obstacle = match step {
                Step::Announce => {
                    sleep(RETRY_DELAY).await;
                    continue;
                }
                Step::Enter => break,
                Step::EnterAfterRead(node) if self.reads(addresses[&node]).await => break,
                Step::EnterAfterRead(_) => Obstacle::NoStrongRead,
                Step::Wait(obstacle) => obstacle,
                Step::Refuse(peer) => return Err(emptied(&self.knowledge().file, peer)),
            };

            if self.knowledge().obstacle != obstacle {
                self.knowledge().obstacle = obstacle;
                report_at = Some(Instant::now() + REPORT_DELAY);
            } else if report_at.take_if(|time| *time <= Instant::now()).is_some() {
                eprintln!("note: {}", waiting(&obstacle));
            }
            sleep(RETRY_DELAY).await;
        }

        let mut knowledge = self.knowledge();
        let mut member = knowledge.card.clone();
        member.stage = Stage::Member;
        knowledge.file.save(&member)?;
        knowledge.card = member;
        println!("this node has joined its cluster");
        Ok(())
    }

    /// Shows this node's card to all peers. Also returns the address at which each has answered.
    async fn ask_peers(&self) -> (Round, BTreeMap<usize, &String>) {
        let own = self.knowledge().card.clone();
        let ask = async |address| {
            let request = http::Request::post(self.path())
                .header(CONTENT_TYPE, "application/json")
                .body(Bytes::from(file::to_json(&own)))
                .expect("the request is valid");
            let response = timeout(ANSWER_TIMEOUT, self.0.client.call(address, request)).await;
            response.ok()?.ok()
        };
        let responses = join_all(self.0.peers.values().map(|address| ask(address))).await;

        let mut round = Round::default();
        let mut addresses = BTreeMap::new();
        for (address, response) in self.0.peers.values().zip(responses) {
            let Some(response) = response else { continue };
            match serde_json::from_slice::<Answer>(response.body()) {
                Ok(answer)
                    if answer.card.size == own.size
                        && answer.card.node != own.node
                        && addresses.insert(answer.card.node, address).is_none() =>
                {
                    round.answers.push(answer);
                }
                _ => round.outsider = Some(address.clone()),
            }
        }
        (round, addresses)
    }

    /// Whether the Raft node at `address` answers a strong read.
    async fn reads(&self, address: &str) -> bool {
        let request = http::Request::get(STRONG_READ).body(Bytes::new());
        let request = request.expect("the request is valid");
        let response = timeout(READ_TIMEOUT, self.0.client.call(address, request)).await;
        matches!(response, Ok(Ok(response)) if response.status().is_success())
    }

    /// The route at which nodes ask for admission.
    fn path(&self) -> &'static str {
        match self.0.admission.server {
            Server::Raft => "/splitbrain/raft/admission",
            Server::Orders => "/splitbrain/orders/admission",
        }
    }

    fn knowledge(&self) -> MutexGuard<'_, Knowledge> {
        let knowledge = self.0.knowledge.lock();
        knowledge.unwrap_or_else(PoisonError::into_inner)
    }

    fn stop(&self, error: String) {
        self.0.error.send_modify(|first| {
            first.get_or_insert(error);
        });
    }

    fn sign(&self, headers: &mut HeaderMap) {
        let json = file::to_json(&self.knowledge().card);
        headers.insert(HEADER, HeaderValue::try_from(json).expect("it is ASCII"));
    }

    /// Learns from the `header` of a peer's message. Releases before 0.5.0 send none.
    fn meet(&self, header: Option<&HeaderValue>) -> Sender {
        let header = header.map_or(&[][..], HeaderValue::as_bytes);
        let knowledge = &mut *self.knowledge();
        let card = &mut knowledge.card;

        let Ok(other) = serde_json::from_slice::<Card>(header) else {
            if let Ok(EarlierCard { founders }) = serde_json::from_slice(header) {
                if founders.is_unsettled(card.size) {
                    return Sender::Outsider;
                }
                if founders.is_foreign(&card.founders, card.size) {
                    return Sender::Stranger;
                }
            }
            // An earlier release does not say which node it is.
            knowledge.contacts.extend(self.0.peers.keys());
            return Sender::Member;
        };
        if !other.is_member() {
            return Sender::Outsider;
        }
        if card.is_foreign(&other) {
            return Sender::Stranger;
        }

        card.learn(&other);
        let is_known = card.knows(&other);
        // A full disk must not silence the node. The next message tries again.
        let _ = knowledge.save();
        if knowledge.card.is_replaced() {
            self.stop(replaced(&knowledge.file));
            return Sender::Outsider;
        }
        if !is_known {
            return Sender::Outsider;
        }
        knowledge.contacts.insert(other.node);
        Sender::Member
    }

    /// Notes whether the peer at `address` belongs to another cluster, and stops if most do.
    fn count_stranger(&self, address: &str, is_stranger: bool) {
        let mut knowledge = self.knowledge();
        if !is_stranger {
            knowledge.strangers.remove(address);
        } else if knowledge.strangers.insert(address.to_owned()) {
            eprintln!(
                "warning: the node at {address} belongs to another cluster, and is ignored; stop \
                 whichever node is left over from an earlier cluster, or has the wrong --data-dir"
            );
            if knowledge.strangers.len() > knowledge.card.size / 2 {
                self.stop(outnumbered(&knowledge.file));
            }
        }
    }
}

impl Knowledge {
    fn save(&mut self) -> Result<(), String> {
        self.file.save(&self.card)
    }
}

/// Answers a node that asks for admission, once its seat is on disk.
async fn answer(State(this): State<Membership>, Json(other): Json<Card>) -> Json<Answer> {
    let mut knowledge = this.knowledge();
    let mut card = knowledge.card.clone();
    card.learn(&other);
    if knowledge.file.save(&card).is_ok() {
        knowledge.card = card;
    }
    Json(Answer {
        card: knowledge.file.stored().unwrap_or(&knowledge.card).clone(),
        contacts: knowledge.contacts.clone(),
    })
}

async fn check_request(
    State(this): State<Membership>,
    mut request: Request,
    next: Next,
) -> Response {
    let header = request.headers_mut().remove(HEADER);
    let reason_to_wait = {
        let knowledge = this.knowledge();
        (!knowledge.card.is_member()).then(|| waiting(&knowledge.obstacle))
    };
    let mut response = if let Some(reason) = reason_to_wait {
        let body = Json(json!({ "error": reason }));
        (StatusCode::SERVICE_UNAVAILABLE, body).into_response()
    } else if header.is_some() && this.meet(header.as_ref()) != Sender::Member {
        StatusCode::MISDIRECTED_REQUEST.into_response()
    } else {
        next.run(request).await
    };
    if header.is_some() {
        this.sign(response.headers_mut());
    }
    response
}

impl Peers for Membership {
    fn call(&self, to: &str, mut request: http::Request<Bytes>) -> Reply {
        self.sign(request.headers_mut());
        let this = self.clone();
        let to = to.to_owned();
        Box::pin(async move {
            let mut response = this.0.client.call(&to, request).await?;
            let sender = this.meet(response.headers_mut().remove(HEADER).as_ref());
            this.count_stranger(&to, sender == Sender::Stranger);
            if sender == Sender::Member {
                return Ok(response);
            }
            let why = "it is not a member of this cluster".to_owned();
            Err(PeerError::Unknown { to, why })
        })
    }
}

fn waiting(obstacle: &Obstacle) -> String {
    format!("this node is waiting to join its cluster: {obstacle}")
}

fn emptied(file: &CardFile, peer: usize) -> String {
    format!(
        "\
{} has none of this node's data, but node {peer} belongs to a cluster in which it may have had some
Check --data-dir, and the directory from which you have started the node.
If its data is really lost, add --rejoin, which refills this folder from the other nodes.
For a new cluster, stop all the old nodes first. {GUIDE}",
        file.folder().display()
    )
}

fn replaced(file: &CardFile) -> String {
    format!(
        "\
{} is out of date, because this node has since rejoined its cluster with another folder
Start it with that folder. If that one is lost too, use an empty folder and --rejoin.",
        file.folder().display()
    )
}

/// This node cannot tell whether it is left over, or the only one that still has its data.
fn outnumbered(file: &CardFile) -> String {
    format!(
        "\
{}: this node belongs to another cluster than most of its peers, so it has stopped
If those peers were started with empty folders, this folder may hold the last copy of the data.
Keep it. Stop those peers, and move their folders aside, with any writes that they have accepted.
Then start this node again, and the peers with their old folders, or with empty ones and --rejoin.
If it is the peers that have the right data, check --data-dir and --peers. {GUIDE}",
        file.folder().display()
    )
}
