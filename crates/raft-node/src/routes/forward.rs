//! Takes a write or a strong read to the leader, and tells a request that certainly failed (503) from one in doubt (504).

use std::sync::atomic::{AtomicBool, Ordering};

use axum::body::Body;
use axum::extract::{FromRequest, Request};
use axum::response::Response;
use bytes::Bytes;
use http::{HeaderValue, Method, StatusCode};
use node_kit::PeerError;
use tokio::sync::oneshot;
use tokio::time::{Duration, timeout};
use uuid::Uuid;

use super::reply;
use crate::catalogue::Outcome;
use crate::restartable_raft::Id;
use crate::shared::{Draft, Input, Shared, View, WriteResult};

const KEY: &str = "idempotency-key";
/// Marks what a node has passed on: it is not passed on again.
const FORWARDED: &str = "x-raft-forwarded";

/// A client's request, whole, so that it can be passed on.
pub(super) struct Call {
    method: Method,
    pub(super) uri: String,
    pub(super) key: Uuid,
    forwarded: bool,
    pub(super) body: Bytes,
}

impl<S: Send + Sync> FromRequest<S> for Call {
    type Rejection = Response;

    async fn from_request(request: Request, state: &S) -> Result<Self, Response> {
        let headers = request.headers();
        let key = match headers.get(KEY).map(read_key) {
            None => Uuid::new_v4(),
            Some(Some(key)) => key,
            Some(None) => {
                let why = "the Idempotency-Key must be a UUID";
                return Err(reply::error(StatusCode::BAD_REQUEST, why));
            }
        };
        Ok(Self {
            method: request.method().clone(),
            uri: request.uri().path().to_owned(),
            key,
            forwarded: headers.contains_key(FORWARDED),
            body: Bytes::from_request(request, state)
                .await
                .map_err(|refused| reply::error(refused.status(), &refused.body_text()))?,
        })
    }
}

/// A UUID, plain or in quotation marks: the IETF's draft of this header makes it a quoted string.
fn read_key(value: &HeaderValue) -> Option<Uuid> {
    let text = value.to_str().ok()?.trim();
    let quoted = text
        .strip_prefix('"')
        .and_then(|text| text.strip_suffix('"'));
    quoted.unwrap_or(text).parse().ok()
}

/// What only a leader can answer.
pub(super) enum Operation {
    Write(Draft),
    Read,
}

/// The answer to a request.
pub(super) enum Answer<T> {
    /// What the state of this node shows. It becomes JSON when the state is free again.
    Shown(T),
    /// What another node has answered, or why there is no answer.
    Ready(Response),
}

/// The outcome of trying an operation at one node.
enum Attempt<T> {
    Answered(Answer<T>),
    /// Nothing was done there.
    NotDone,
    /// It may have been done.
    Unknown,
}

impl Operation {
    fn is_write(&self) -> bool {
        matches!(self, Self::Write(_))
    }

    /// Hands the operation to this node's driver. `show` makes the answer from the state and the outcome of a write.
    async fn try_locally<T>(
        &self,
        shared: &Shared,
        show: impl Fn(&View, Option<Outcome>) -> T,
    ) -> Attempt<T> {
        let outcome = match self {
            Self::Write(draft) => {
                let (answer, answered) = oneshot::channel();
                shared.send_input(Input::Write(draft.clone(), answer));
                match answered.await {
                    Ok(WriteResult::Done(outcome)) => Some(outcome),
                    Ok(WriteResult::KeyReused) => {
                        return Attempt::Answered(Answer::Ready(reply::key_reused()));
                    }
                    Ok(WriteResult::NotDone) => return Attempt::NotDone,
                    Err(_) => return Attempt::Unknown,
                }
            }
            Self::Read => {
                let (answer, answered) = oneshot::channel();
                shared.send_input(Input::Read(answer));
                if answered.await.is_err() {
                    return Attempt::NotDone;
                }
                None
            }
        };
        Attempt::Answered(Answer::Shown(shared.view(|view| show(view, outcome))))
    }
}

impl Call {
    /// Tries this node, then the leader, and again after each failure or change of leader. All attempts have the same key,
    /// so the request is executed once.
    pub(super) async fn answer<T>(
        self,
        shared: &Shared,
        operation: Operation,
        show: impl Fn(&View, Option<Outcome>) -> T,
    ) -> Answer<T> {
        let in_doubt = AtomicBool::new(false);
        let pause = Duration::from_millis(shared.config.heartbeat_interval_ms);
        let attempts = async {
            let mut leader = shared.leader();
            loop {
                let known = *leader.borrow_and_update();
                // The timeout may cancel this attempt at any point, and a write is then in doubt.
                let before = in_doubt.swap(operation.is_write(), Ordering::Relaxed);
                let mut attempt = operation.try_locally(shared, &show).await;
                if matches!(attempt, Attempt::NotDone) && !self.forwarded {
                    attempt = tokio::select! {
                        biased;
                        attempt = self.forward(shared, known) => attempt,
                        _ = leader.changed() => Attempt::Unknown,
                    };
                }
                match attempt {
                    Attempt::Answered(answer) => return answer,
                    // The node that has forwarded it looks for another leader. A refusal does not end an earlier doubt.
                    Attempt::NotDone if self.forwarded => return failure(before),
                    Attempt::NotDone => in_doubt.store(before, Ordering::Relaxed),
                    Attempt::Unknown => {}
                }
                let _ = timeout(pause, leader.changed()).await;
            }
        };
        let limit = Duration::from_millis(shared.config.request_timeout_ms);
        let answer = timeout(limit, attempts).await;
        answer.unwrap_or_else(|_| failure(in_doubt.into_inner()))
    }

    /// Passes the request on to the leader.
    async fn forward<T>(&self, shared: &Shared, leader: Option<Id>) -> Attempt<T> {
        let own = Id::from(shared.config.node_id);
        let place = leader.filter(|&id| id != own);
        let place = place.and_then(|id| usize::try_from(id).ok()?.checked_sub(1));
        let Some(address) = place.and_then(|place| shared.config.cluster_nodes.get(place)) else {
            return Attempt::NotDone;
        };
        let request = Request::builder()
            .method(self.method.clone())
            .uri(&self.uri)
            .header(FORWARDED, "1")
            .header(KEY, self.key.to_string())
            .body(self.body.clone())
            .expect("its parts were a request before");
        match shared.peers.call(address, request).await {
            // The refusal covers one copy of the request. The network may deliver another when that node leads again.
            Ok(answer) if answer.status() == StatusCode::SERVICE_UNAVAILABLE => Attempt::Unknown,
            Ok(answer) if answer.status() == StatusCode::GATEWAY_TIMEOUT => Attempt::Unknown,
            Ok(answer) => Attempt::Answered(Answer::Ready(answer.map(Body::from))),
            Err(PeerError::NotSent { .. }) => Attempt::NotDone,
            Err(PeerError::Unknown { .. }) => Attempt::Unknown,
        }
    }
}

fn failure<T>(in_doubt: bool) -> Answer<T> {
    Answer::Ready(if in_doubt {
        reply::unknown()
    } else {
        reply::not_done()
    })
}
