//! Five nodes in three regions that are cut off, killed and started again, and lose no order.
//!
//! Each node is a process with its own data folder. Proxies add the latency between regions.

use std::process::ExitCode;

#[cfg(unix)]
#[tokio::main]
async fn main() -> ExitCode {
    let mut args = std::env::args().skip(1).peekable();
    if args.next_if(|word| word == demo::NODE).is_some() {
        let args = std::iter::once(demo::NODE.to_owned()).chain(args);
        return nodes::order_node::main(args).await;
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
    use http::Method;
    use nodes::chaos::Regions;
    use serde_json::json;
    use tokio::time::{Duration, Instant, sleep};

    /// With this first argument, the example runs as one of its own nodes.
    pub const NODE: &str = "order_node";

    pub async fn run() -> Result<(), String> {
        let executable = std::env::current_exe().map_err(|error| error.to_string())?;
        run_with(&[&executable.display().to_string(), NODE]).await
    }

    /// Runs the example on nodes that are started with `command`, and fails if they lose a write.
    pub async fn run_with(command: &[&str]) -> Result<(), String> {
        let describe = |error: std::io::Error| error.to_string();
        let folder = tempfile::tempdir().map_err(describe)?;
        let mut regions = Regions::start(command, folder.path())
            .await
            .map_err(describe)?;
        println!("five nodes: eu 0 1, us 2 3, asia 4");

        let first = regions.order(0, "BTC/USD").await?;
        let placed = Instant::now();
        regions.until_readable(4, &[first]).await?;
        let took = placed.elapsed().as_secs_f64();
        println!("order {first} BTC/USD from eu: read in asia after {took:.2} s");
        let mut orders = vec![first];

        regions.cluster.part(&[0, 1], &[2, 3, 4], true);
        for n in 0..20 {
            orders.push(regions.order(n % 2, "ETH/USD").await?);
            orders.push(regions.order(2 + n % 3, "SOL/USD").await?);
        }
        println!("eu cut off: 20 orders in eu, 20 elsewhere, all accepted");
        let path = format!("/orders/{first}/status");
        let mut is_filled = false;
        for (node, status) in [(0, "Filled"), (2, "Cancelled")] {
            let set = regions.ask(node, Method::PUT, &path, &json!(status)).await;
            println!("order {first}: {status} at node {node}, answer {}", set.0);
            is_filled |= status == "Filled" && set.0 == 200;
        }
        regions.cluster.part(&[0, 1], &[2, 3, 4], false);
        let healed = Instant::now();
        for node in [0, 4] {
            regions.until_readable(node, &orders).await?;
        }
        let took = healed.elapsed().as_secs_f64();
        sleep(Duration::from_secs(1)).await;
        println!(
            "healed: {} orders on both sides after {took:.1} s",
            orders.len()
        );
        let status = merged_status(&regions, first, is_filled).await?;
        println!("order {first} is {status}");

        let homes = async |regions: &Regions| {
            let mut homes = Vec::new();
            for &id in &orders {
                let order = regions.look(0, id).await.unwrap_or_default();
                for home in order["homes"].as_array().into_iter().flatten() {
                    homes.push((id, home.as_u64()));
                }
            }
            homes
        };
        let before = homes(&regions).await;
        regions.cluster.kill(3).await.map_err(describe)?;
        sleep(Duration::from_secs(2)).await;
        let after = homes(&regions).await;
        let moved = after.iter().filter(|home| !before.contains(home)).count();
        regions.until_readable(0, &orders).await?;
        println!(
            "killed node 3: {moved} of {0} copies moved, {1} of {1} orders readable",
            before.len(),
            orders.len()
        );

        for node in 0..5 {
            regions.cluster.kill(node).await.map_err(describe)?;
        }
        for node in 0..5 {
            regions.cluster.revive(node).map_err(describe)?;
        }
        regions.until_readable(1, &orders).await?;
        println!(
            "killed all five, restarted: {0} of {0} orders",
            orders.len()
        );
        Ok(())
    }

    /// Reads an order's status in `us`. If its fill was confirmed, no other status is accepted.
    pub async fn merged_status(
        regions: &Regions,
        id: u64,
        is_filled: bool,
    ) -> Result<String, String> {
        let start = Instant::now();
        loop {
            let order = regions.look(3, id).await.unwrap_or_default();
            match order["status"].as_str() {
                Some(status) if status == "Filled" || !is_filled => return Ok(status.to_owned()),
                status if start.elapsed() > Duration::from_secs(10) => {
                    let status = status.unwrap_or("gone");
                    return Err(format!(
                        "order {id} is {status}, so a confirmed write was lost"
                    ));
                }
                _ => sleep(Duration::from_millis(100)).await,
            }
        }
    }
}
