//! Requests of clients.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::json;
use uuid::Uuid;

use super::forward::{Answer, Call, Operation};
use super::reply;
use crate::ReadConsistency;
use crate::catalogue::Outcome;
use crate::shared::{Draft, Shared, View};

const MIN_PRICE: f64 = 0.01;

#[derive(Deserialize)]
struct New {
    name: String,
    price: f64,
}

#[derive(Deserialize)]
struct Price {
    price: f64,
}

#[derive(Deserialize)]
struct Stock {
    stock: u64,
}

#[derive(Deserialize)]
pub(super) struct ReadQuery {
    consistency: Option<Consistency>,
}

#[derive(Deserialize, Clone, Copy)]
#[serde(rename_all = "lowercase")]
enum Consistency {
    Strong,
    Eventually,
}

pub(super) async fn create(State(shared): State<Arc<Shared>>, call: Call) -> Response {
    let New { name, price } = match parse_body(&call) {
        Ok(new) => new,
        Err(why) => return reply::bad_request(&why),
    };
    if name.trim().is_empty() {
        return reply::bad_request("a product needs a name");
    }
    if let Some(refusal) = refuse_price(price) {
        return refusal;
    }
    let data = json!({ "name": name, "price": price });
    write(&shared, call, "ProductCreated", Uuid::new_v4(), data).await
}

pub(super) async fn set_price(
    State(shared): State<Arc<Shared>>,
    Path(id): Path<Uuid>,
    call: Call,
) -> Response {
    match parse_body(&call) {
        Err(why) => reply::bad_request(&why),
        Ok(Price { price }) => match refuse_price(price) {
            Some(refusal) => refusal,
            None => write(&shared, call, "PriceUpdated", id, json!({ "price": price })).await,
        },
    }
}

pub(super) async fn set_stock(
    State(shared): State<Arc<Shared>>,
    Path(id): Path<Uuid>,
    call: Call,
) -> Response {
    match parse_body(&call) {
        Err(why) => reply::bad_request(&why),
        Ok(Stock { stock }) => {
            write(&shared, call, "StockChanged", id, json!({ "stock": stock })).await
        }
    }
}

pub(super) async fn list(
    State(shared): State<Arc<Shared>>,
    Query(query): Query<ReadQuery>,
    call: Call,
) -> Response {
    match read(&shared, query, call, |view| view.catalogue.products()).await {
        Answer::Shown(products) => reply::list(products).await,
        Answer::Ready(response) => response,
    }
}

pub(super) async fn get(
    State(shared): State<Arc<Shared>>,
    Path(id): Path<Uuid>,
    Query(query): Query<ReadQuery>,
    call: Call,
) -> Response {
    match read(&shared, query, call, |view| view.catalogue.product(id)).await {
        Answer::Shown(Some(product)) => Json(product).into_response(),
        Answer::Shown(None) => no_such_product(),
        Answer::Ready(response) => response,
    }
}

fn parse_body<T: DeserializeOwned>(call: &Call) -> Result<T, String> {
    serde_json::from_slice(&call.body).map_err(|error| format!("the body is wrong: {error}"))
}

fn refuse_price(price: f64) -> Option<Response> {
    let why = format!("a price is at least {MIN_PRICE}");
    (price < MIN_PRICE).then(|| reply::bad_request(&why))
}

fn no_such_product() -> Response {
    reply::error(StatusCode::NOT_FOUND, "there is no product with this id")
}

async fn write(
    shared: &Shared,
    call: Call,
    event_type: &'static str,
    aggregate_id: Uuid,
    event_data: serde_json::Value,
) -> Response {
    let draft = Draft {
        event_id: call.key,
        aggregate_id,
        event_type,
        event_data,
    };
    let show = |_: &View, outcome: Option<Outcome>| outcome.flatten();
    match call.answer(shared, Operation::Write(draft), show).await {
        Answer::Shown(Some(product)) if event_type == "ProductCreated" => {
            (StatusCode::CREATED, Json(product)).into_response()
        }
        Answer::Shown(Some(product)) => Json(product).into_response(),
        Answer::Shown(None) => no_such_product(),
        Answer::Ready(response) => response,
    }
}

async fn read<T>(
    shared: &Shared,
    query: ReadQuery,
    mut call: Call,
    show: impl Fn(&View) -> T,
) -> Answer<T> {
    let consistency = match query.consistency {
        Some(Consistency::Strong) => ReadConsistency::Strong,
        Some(Consistency::Eventually) => ReadConsistency::Eventually,
        None => shared.config.read_consistency,
    };
    if consistency == ReadConsistency::Eventually {
        return shared.view(|view| {
            if view.is_behind {
                let why = "this node has just started and does not know yet what it knew before";
                return Answer::Ready(reply::error(StatusCode::SERVICE_UNAVAILABLE, why));
            }
            Answer::Shown(show(view))
        });
    }
    // The leader's `read_consistency` may differ from this node's.
    call.uri.push_str("?consistency=strong");
    call.answer(shared, Operation::Read, |view, _| show(view))
        .await
}
