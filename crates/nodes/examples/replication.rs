//! Writes orders to a leader with two followers, kills and restarts it, and shows the metrics.

use std::process::ExitCode;

#[cfg(unix)]
#[tokio::main]
async fn main() -> ExitCode {
    let mut args = std::env::args().skip(1).peekable();
    if args.next_if(|word| word == demo::NODE).is_some() {
        let args = std::iter::once(demo::NODE.to_owned()).chain(args);
        return nodes::feed_node::main(args).await;
    }
    nodes::program::finish(demo::run().await)
}

#[cfg(not(unix))]
fn main() -> ExitCode {
    eprintln!("error: this example kills processes as only Unix can; try it in WSL");
    ExitCode::from(3)
}

#[cfg(unix)]
pub(crate) mod demo {
    use nodes::chaos::Feed;
    use tokio::time::{Duration, Instant, sleep};

    /// With this first argument, the example runs as one of its own nodes.
    pub const NODE: &str = "feed_node";

    pub async fn run() -> Result<(), String> {
        let executable = std::env::current_exe().map_err(|error| error.to_string())?;
        run_with(&[&executable.display().to_string(), NODE]).await
    }

    /// Runs the example on nodes that are started with `command`, and fails if they lose a write.
    pub async fn run_with(command: &[&str]) -> Result<(), String> {
        let describe = |error: std::io::Error| error.to_string();
        let folder = tempfile::tempdir().map_err(describe)?;
        let mut feed = Feed::start(command, folder.path())
            .await
            .map_err(describe)?;
        println!("leader-1, follower-1 and follower-2 run");

        for id in 0..10 {
            feed.insist(id).await?;
        }
        until_applied(&feed, 9).await?;
        println!("10 orders written; {}", followers(&feed).await?);

        feed.cluster.kill(0).await.map_err(describe)?;
        sleep(Duration::from_secs(4)).await;
        println!("killed leader-1, 4 s later; {}", followers(&feed).await?);

        feed.cluster.revive(0).map_err(describe)?;
        for id in 10..15 {
            feed.insist(id).await?;
        }
        until_applied(&feed, 14).await?;
        println!(
            "leader-1 is back, 5 more orders; {}",
            followers(&feed).await?
        );
        let pending = feed.metric(0, "changes_pending").await?;
        println!("changes that a follower lacks, as the leader sees it: {pending}");
        Ok(())
    }

    /// Waits for both followers to have the order `last`, and all orders before it.
    async fn until_applied(feed: &Feed, last: u64) -> Result<(), String> {
        let start = Instant::now();
        for node in [1, 2] {
            for id in (0..=last).rev() {
                while !feed.has(node, id).await {
                    if start.elapsed() > Duration::from_secs(30) {
                        return Err(format!("follower-{node} still lacks order {id} after 30 s"));
                    }
                    sleep(Duration::from_millis(100)).await;
                }
            }
        }
        // The leader learns a follower's position only from its next poll.
        sleep(Duration::from_millis(1200)).await;
        Ok(())
    }

    async fn followers(feed: &Feed) -> Result<String, String> {
        let mut summaries = Vec::new();
        for node in [1, 2] {
            let applied = feed.metric(node, "changes_applied_total").await?;
            let lag = feed.metric(node, "lag_seconds").await?;
            let connection = match feed.metric(node, "follower_connected").await? {
                1.0 => "connected",
                _ => "alone",
            };
            summaries.push(format!(
                "follower-{node}: {applied} applied, lag {lag:.1} s, {connection}"
            ));
        }
        Ok(summaries.join("; "))
    }
}
