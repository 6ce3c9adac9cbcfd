//! Waits for an effect. On a busy machine, any single request to a server may time out.

use tokio::time::{Duration, Instant, sleep};

/// Polls `condition`, and returns whether it became true within two minutes.
#[must_use]
pub async fn eventually(mut condition: impl AsyncFnMut() -> bool) -> bool {
    let start = Instant::now();
    while !condition().await {
        if start.elapsed() > Duration::from_secs(120) {
            return false;
        }
        sleep(Duration::from_millis(50)).await;
    }
    true
}
