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
mod demo {
    use http::Method;
    use nodes::chaos::Regions;
    use serde_json::json;
    use tokio::time::{Duration, Instant, sleep};

    /// With this first argument, the example runs as one of its own nodes.
    pub const NODE: &str = "order_node";

    pub async fn run() -> Result<(), String> {
        let describe = |error: std::io::Error| error.to_string();
        let executable = std::env::current_exe().map_err(describe)?;
        let folder = tempfile::tempdir().map_err(describe)?;
        let command = [&executable.display().to_string(), NODE];
        let mut regions = Regions::start(&command, folder.path())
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
        for (node, status) in [(0, "Filled"), (2, "Cancelled")] {
            let set = regions.ask(node, Method::PUT, &path, &json!(status)).await;
            println!("order {first}: {status} at node {node}, answer {}", set.0);
        }
        regions.cluster.part(&[0, 1], &[2, 3, 4], false);
        let healed = Instant::now();
        for node in [0, 4] {
            regions.until_readable(node, &orders).await?;
        }
        let took = healed.elapsed().as_secs_f64();
        sleep(Duration::from_secs(1)).await;
        let order = regions.look(3, first).await.unwrap_or_default();
        println!(
            "healed: {} orders on both sides after {took:.1} s",
            orders.len()
        );
        println!(
            "order {first} is {}",
            order["status"].as_str().unwrap_or("gone")
        );

        let homes = async |regions: &Regions| {
            let mut homes = Vec::new();
            for &id in &orders {
                let order = regions.look(0, id).await.unwrap_or_default();
                homes.extend(
                    order["homes"]
                        .as_array()
                        .cloned()
                        .unwrap_or_default()
                        .into_iter()
                        .map(|home| (id, home.as_u64())),
                );
            }
            homes
        };
        let before = homes(&regions).await;
        regions.cluster.kill(3).await.map_err(describe)?;
        sleep(Duration::from_secs(2)).await;
        let after = homes(&regions).await;
        let moved = after.iter().filter(|home| !before.contains(home)).count();
        let found = regions.readable(0, &orders).await;
        println!(
            "killed node 3: {moved} of {} copies moved, {found} of {} orders readable",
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
}
