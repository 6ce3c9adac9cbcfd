//! Leaders with fixed answers that are unreadable, torn or slow.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use axum::Router;
use axum::routing::get;
use http::{StatusCode, Uri};
use tokio::time::{Duration, sleep};

use super::nodes::{NO_CHANGES, position_in};

// The two lines of a snapshot with only order 7.
const RECORD: &str = r#"{"collection": "orders", "key": "7", "value": {"id": 7, "item": "tea"}}"#;
const END: &str = r#"{"position": "abc-00000000000000000007"}"#;

/// A leader of a newer version, at which the item of order 1 is no longer a string. Order 2 is
/// readable.
pub(super) fn with_unreadable_change() -> Router {
    let changes = async || {
        r#"{"changes": [
            {"id": "abc-00000000000000000001", "collection": "orders", "key": "1",
             "value": {"id": 1, "item": {"name": "tea"}}, "age_ms": 0},
            {"id": "abc-00000000000000000002", "collection": "orders", "key": "2",
             "value": {"id": 2, "item": "tea"}, "age_ms": 0}
        ], "more": false}"#
    };
    Router::new()
        .route("/replication/changes", get(changes))
        .route("/replication/copy", get(unreadable_snapshot))
}

/// A leader that has the orders of [`with_unreadable_change`], but sends them only in a snapshot.
pub(super) fn with_unreadable_snapshot() -> Router {
    let gone = async || {
        sleep(Duration::from_secs(1)).await;
        StatusCode::GONE
    };
    Router::new()
        .route("/replication/changes", get(gone))
        .route("/replication/copy", get(unreadable_snapshot))
}

async fn unreadable_snapshot() -> &'static str {
    r#"{"collection": "orders", "key": "1", "value": {"id": 1, "item": {"name": "tea"}}}
{"collection": "orders", "key": "2", "value": {"id": 2, "item": "tea"}}
{"position": "abc-00000000000000000002"}
"#
}

/// A leader that demands a snapshot with only order 7, and damages it in various ways until
/// `is_whole` is set.
pub(super) fn with_torn_snapshots(is_whole: Arc<AtomicBool>) -> Router {
    let damaged = [
        format!("{RECORD}\n"),
        format!("{RECORD}\n{}\n{END}\n", &RECORD[..30]),
        String::new(),
        format!("{RECORD}\n{}", &END[..30]),
    ];
    let attempts = Arc::new(AtomicUsize::new(0));
    let copy = async move || {
        if is_whole.load(Ordering::Relaxed) {
            return format!("{RECORD}\n{END}\n");
        }
        let attempt = attempts.fetch_add(1, Ordering::Relaxed);
        damaged[attempt % damaged.len()].clone()
    };
    demanding_a_snapshot().route("/replication/copy", get(copy))
}

/// A leader that demands a snapshot with only order 7, and needs this long to send it.
pub(super) fn with_slow_snapshot(duration: Duration) -> Router {
    let copy = async move || {
        sleep(duration).await;
        format!("{RECORD}\n{END}\n")
    };
    demanding_a_snapshot().route("/replication/copy", get(copy))
}

/// Answers 410 until a follower has the position of [`END`].
fn demanding_a_snapshot() -> Router {
    let changes = async |uri: Uri| {
        let has_copy = position_in(&uri).is_some_and(|after| after == "abc-00000000000000000007");
        if has_copy {
            (StatusCode::OK, NO_CHANGES)
        } else {
            (StatusCode::GONE, "")
        }
    };
    Router::new().route("/replication/changes", get(changes))
}
