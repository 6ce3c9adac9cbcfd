//! The answers of etcd's JSON gateway, as far as the client reads them.
//!
//! A field has a default only if it can be 0, false or empty. So the JSON of another server is an
//! error, and not an empty list.

use serde::Deserialize;

use crate::gateway::{number, text};

#[derive(Deserialize)]
pub(crate) struct RangeReply {
    pub(crate) header: Header,
    #[serde(default)]
    pub(crate) kvs: Vec<KeyValue>,
}

#[derive(Default, Deserialize)]
pub(crate) struct Header {
    #[serde(default, deserialize_with = "number")]
    pub(crate) revision: i64,
}

#[derive(Deserialize)]
pub(crate) struct KeyValue {
    #[serde(deserialize_with = "text")]
    pub(crate) key: String,
    #[serde(default, deserialize_with = "text")]
    pub(crate) value: String,
    #[serde(default, deserialize_with = "number")]
    pub(crate) mod_revision: i64,
}

/// The answer to a transaction that either puts a key or reads it.
#[derive(Deserialize)]
pub(crate) struct TxnReply {
    #[serde(default)]
    pub(crate) succeeded: bool,
    pub(crate) responses: [TxnResponse; 1],
}

#[derive(Deserialize)]
pub(crate) struct TxnResponse {
    #[serde(default)]
    pub(crate) response_range: TxnRange,
}

#[derive(Default, Deserialize)]
pub(crate) struct TxnRange {
    #[serde(default)]
    pub(crate) kvs: Vec<KeyValue>,
}

#[derive(Deserialize)]
pub(crate) struct GrantReply {
    #[serde(rename = "ID", deserialize_with = "number")]
    pub(crate) id: i64,
}

#[derive(Deserialize)]
pub(crate) struct KeepAliveReply {
    pub(crate) result: Renewal,
}

#[derive(Deserialize)]
pub(crate) struct Renewal {
    #[serde(rename = "TTL", default, deserialize_with = "number")]
    pub(crate) ttl: i64,
}

/// One line of the answer of `/v3/watch`. A line with an `error` is the last.
#[derive(Deserialize)]
pub(crate) struct WatchLine {
    pub(crate) result: Option<WatchResult>,
    pub(crate) error: Option<StreamError>,
}

#[derive(Deserialize)]
pub(crate) struct WatchResult {
    #[serde(default)]
    pub(crate) header: Header,
    #[serde(default)]
    pub(crate) canceled: bool,
    #[serde(default)]
    pub(crate) events: Vec<Event>,
}

#[derive(Deserialize)]
pub(crate) struct Event {
    #[serde(rename = "type", default)]
    pub(crate) kind: EventKind,
    pub(crate) kv: KeyValue,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub(crate) enum EventKind {
    #[default]
    Put,
    Delete,
}

#[derive(Deserialize)]
pub(crate) struct StreamError {
    pub(crate) http_code: Option<u16>,
}
