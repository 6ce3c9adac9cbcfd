//! Keeps the nodes of different clusters apart, even if they use the same addresses.
//!
//! Students design the messages between their nodes, so the server adds a header with the sender's
//! [`Founders`] to each request and response. Older servers send none, and are not checked. The
//! founders are stored beside the data, such as in `raft.cluster` for `raft.redb`.

mod founders;

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use axum::Router;
use axum::extract::Request;
use axum::middleware::{Next, from_fn};
use axum::response::IntoResponse;
use bytes::Bytes;
use http::{HeaderMap, HeaderValue, StatusCode};
use node_kit::real::HttpPeers;
use node_kit::{PeerError, Peers, Reply};
use tokio::sync::watch;
use uuid::Uuid;

use self::founders::{Founders, Meeting};
use crate::folder::Folder;
use crate::storage;

const HEADER: &str = "splitbrain-founders";

/// Without its file, a node joins whichever cluster it finds, even one that empty nodes founded.
const RELEARN: &str = "\
The data beside this file may be intact, and the last copy. If any peers have lost their data,
first stop them and move their folders aside, because they could overwrite it.
Then delete only this file, and the node will learn its cluster again. To bring those peers back,
follow \"Recover a damaged node\" in crates/nodes/README.md.";

type Condition = Box<dyn Fn() -> bool + Send + Sync>;

/// A node's connection to the other nodes of its cluster. Clones refer to the same node.
#[derive(Clone)]
pub(crate) struct Membership {
    peers: HttpPeers,
    size: usize,
    file: PathBuf,
    state: Arc<Mutex<State>>,
    may_join: Arc<OnceLock<Condition>>,
    /// The addresses of peers whose latest response came from another cluster. Requests do not
    /// count, since their senders need not be this node's peers.
    strangers: watch::Sender<BTreeSet<String>>,
}

struct State {
    founders: Founders,
    /// What the file holds, which falls behind while the disk is full.
    stored: Option<Founders>,
}

impl Membership {
    /// Reads the cluster of `node`, which is one of `size` nodes. This writes nothing.
    pub(crate) fn read(folder: &Folder, node: usize, size: usize) -> Result<Self, String> {
        let file = folder.data_file().with_extension("cluster");
        let stored =
            match fs::read(&file) {
                // The file says nothing about the data that replaces a deleted data file.
                _ if !folder.had_data() => None,
                Ok(bytes) => Some(serde_json::from_slice(&bytes).map_err(|error| {
                    format!("{} is damaged: {error}\n{RELEARN}", file.display())
                })?),
                Err(error) if error.kind() == ErrorKind::NotFound => None,
                Err(error) => return Err(format!("{}: {error}", file.display())),
            };
        let (_, new_id) = Uuid::new_v4().as_u64_pair();
        let alone = Founders::alone(node, new_id, folder.had_data());
        let founders = stored.clone().unwrap_or(alone);
        Ok(Self {
            peers: HttpPeers::new(),
            size,
            file,
            state: Arc::new(Mutex::new(State { founders, stored })),
            may_join: Arc::default(),
            strangers: watch::Sender::default(),
        })
    }

    /// Stores the founders if they have changed. After a failure, the next message tries again.
    pub(crate) fn save(&self) {
        let mut state = self.state();
        if state.stored.as_ref() != Some(&state.founders) {
            let json = to_json(&state.founders) + "\n";
            if storage::write_atomically(&self.file, json.as_bytes()).is_ok() {
                state.stored = Some(state.founders.clone());
            }
        }
    }

    /// Makes `router` refuse requests from other clusters. If this node has no cluster yet, it
    /// joins that of a peer as soon as `may_join` returns true.
    pub(crate) fn guard(
        &self,
        router: Router,
        may_join: impl Fn() -> bool + Send + Sync + 'static,
    ) -> Router {
        self.may_join.get_or_init(|| Box::new(may_join));
        let this = self.clone();
        router.layer(from_fn(move |mut request: Request, next: Next| {
            let meeting = this.meet(request.headers_mut());
            let this = this.clone();
            async move {
                let mut response = match meeting {
                    None => return next.run(request).await,
                    Some(Meeting::Foreign) => StatusCode::MISDIRECTED_REQUEST.into_response(),
                    Some(Meeting::Compatible | Meeting::Invited) => next.run(request).await,
                };
                this.sign(response.headers_mut());
                response
            }
        }))
    }

    /// Runs `server`, but fails once a majority of the nodes belong to another cluster. This node
    /// cannot tell whether it is left over, or the only one that still has its data. For the second
    /// case, `rebuild_peers` tells the operator in which order to start the nodes.
    pub(crate) async fn stop_if_outnumbered(
        &self,
        rebuild_peers: &str,
        server: impl Future<Output = Result<(), String>>,
    ) -> Result<(), String> {
        let mut strangers = self.strangers.subscribe();
        tokio::select! {
            result = server => result,
            _ = strangers.wait_for(|it| it.len() > self.size / 2) => Err(format!(
                "\
{}: this node belongs to another cluster than most of its peers, so it has stopped
If those peers were started with empty folders, this folder may hold the last copy of the data.
Keep it. Stop those peers, and move their folders aside, with any writes that they have accepted.
{rebuild_peers}
If it is the peers that have the right data, check --data-dir and --peers. To join them, move this
folder aside, and follow \"Recover a damaged node\" in crates/nodes/README.md.",
                self.file.display()
            )),
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn sign(&self, headers: &mut HeaderMap) {
        let json = to_json(&self.state().founders);
        headers.insert(HEADER, HeaderValue::try_from(json).expect("it is ASCII"));
    }

    /// Takes the sender's founders out of `headers`. Returns `None` for a client or older server.
    fn meet(&self, headers: &mut HeaderMap) -> Option<Meeting> {
        let other = serde_json::from_slice(headers.remove(HEADER)?.as_bytes()).ok()?;
        let meeting = self.state().founders.meet(&other, self.size);
        // The condition may take the node's own locks, so the state must not be locked meanwhile.
        let has_joined = meeting == Meeting::Invited
            && self.may_join.get().is_some_and(|may_join| may_join())
            && self.state().founders.join(other, self.size);
        self.save();
        if has_joined {
            println!("this node has joined an existing cluster");
        }
        Some(meeting)
    }
}

impl Peers for Membership {
    fn call(&self, to: &str, mut request: http::Request<Bytes>) -> Reply {
        self.sign(request.headers_mut());
        let this = self.clone();
        let to = to.to_owned();
        Box::pin(async move {
            let mut response = this.peers.call(&to, request).await?;
            if this.meet(response.headers_mut()) != Some(Meeting::Foreign) {
                this.strangers.send_if_modified(|it| it.remove(&to));
                return Ok(response);
            }
            if this.strangers.send_if_modified(|it| it.insert(to.clone())) {
                eprintln!(
                    "warning: the node at {to} belongs to another cluster, and is ignored; stop \
                     whichever node is left over from an earlier cluster, or has the wrong \
                     --data-dir"
                );
            }
            let why = "it belongs to another cluster".to_owned();
            Err(PeerError::Unknown { to, why })
        })
    }
}

fn to_json(founders: &Founders) -> String {
    serde_json::to_string(founders).expect("founders are plain data")
}
