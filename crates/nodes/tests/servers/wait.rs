//! Waits for an effect. On a busy machine, any single request to a server may time out.

use serde_json::Value;
use tokio::time::{Duration, Instant, sleep};

/// Repeats `attempt` until it succeeds, or returns its last error after two minutes.
pub async fn retry<T, E>(mut attempt: impl AsyncFnMut() -> Result<T, E>) -> Result<T, E> {
    let start = Instant::now();
    loop {
        let result = attempt().await;
        if result.is_ok() || start.elapsed() > Duration::from_secs(120) {
            return result;
        }
        sleep(Duration::from_millis(50)).await;
    }
}

/// Polls `condition`, and returns whether it became true in time.
#[must_use]
pub async fn eventually(mut condition: impl AsyncFnMut() -> bool) -> bool {
    let attempt = async || condition().await.then_some(()).ok_or(());
    retry(attempt).await.is_ok()
}

/// Repeats a request until it gets one of the `statuses`. The error shows the last response.
pub async fn response_with(
    statuses: &[u16],
    request: impl AsyncFn() -> (u16, Value),
) -> Result<(u16, Value), String> {
    let attempt = async || match request().await {
        (status, body) if statuses.contains(&status) => Ok((status, body)),
        (status, body) => Err(format!("expected {statuses:?}, got {status} {body}")),
    };
    retry(attempt).await
}
