//! Reads a leader's snapshot, whose format the handout fixes.

use std::collections::BTreeMap;
use std::error::Error;

use axum::Router;
use axum::body::{Body, to_bytes};
use http::Request;
use serde::Deserialize;
use tower::ServiceExt;

use super::history::Position;
use super::order::Order;

pub(super) const SNAPSHOT_PATH: &str = "/replication/copy";

pub(super) type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

pub(super) struct Snapshot {
    pub(super) orders: BTreeMap<u64, Order>,
    pub(super) position: Position,
}

impl Snapshot {
    pub(super) fn parse(bytes: &[u8]) -> Result<Self> {
        #[derive(Deserialize)]
        struct Line {
            value: Option<Order>,
            position: Option<String>,
        }

        let mut orders = BTreeMap::new();
        let mut position = None;
        for line in serde_json::Deserializer::from_slice(bytes).into_iter() {
            let line: Line = line?;
            orders.extend(line.value.map(|order| (order.id, order)));
            position = line.position;
        }
        let position = position.as_deref().and_then(Position::parse);
        let position = position.ok_or("the snapshot does not end with a position")?;
        Ok(Self { orders, position })
    }

    /// Whether the leader has no orders, and has made no change.
    pub(super) fn is_unused(&self) -> bool {
        self.orders.is_empty() && self.position.number == 0
    }

    /// Takes a snapshot of the leader that has these routes.
    pub(super) async fn fetch(leader: Router) -> Result<Self> {
        let request = Request::get(SNAPSHOT_PATH).body(Body::empty())?;
        let response = leader.oneshot(request).await?;
        let status = response.status();
        if !status.is_success() {
            return Err(format!("taking a snapshot failed with {status}").into());
        }
        Self::parse(&to_bytes(response.into_body(), usize::MAX).await?)
    }
}
