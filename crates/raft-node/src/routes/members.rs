//! Requests of other nodes.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use http::StatusCode;
use serde::Serialize;
use tokio::sync::oneshot;

use crate::catalogue::Catalogue;
use crate::restartable_raft::{AppendRequest, AppendResponse, Id, VoteRequest, VoteResponse};
use crate::shared::{Input, Shared};
use crate::wire::To;

type Answer<T> = Result<Json<T>, StatusCode>;

pub(super) async fn pre_vote(
    State(shared): State<Arc<Shared>>,
    Json(request): Json<To<VoteRequest>>,
) -> Answer<VoteResponse> {
    decide(&shared, request, Input::PreVote).await
}

pub(super) async fn vote(
    State(shared): State<Arc<Shared>>,
    Json(request): Json<To<VoteRequest>>,
) -> Answer<VoteResponse> {
    decide(&shared, request, Input::Vote).await
}

pub(super) async fn append(
    State(shared): State<Arc<Shared>>,
    Json(request): Json<To<AppendRequest<Catalogue>>>,
) -> Answer<AppendResponse> {
    decide(&shared, request, Input::Append).await
}

async fn decide<M, T: Serialize>(
    shared: &Shared,
    request: To<M>,
    input: impl FnOnce(M, oneshot::Sender<T>) -> Input,
) -> Answer<T> {
    if request.to != Id::from(shared.config.node_id) {
        return Err(StatusCode::MISDIRECTED_REQUEST);
    }
    let (answer, answered) = oneshot::channel();
    shared.send_input(input(request.message, answer));
    let response = answered.await;
    response
        .map(Json)
        .map_err(|_| StatusCode::SERVICE_UNAVAILABLE)
}
