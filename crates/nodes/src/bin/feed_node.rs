//! A leader that accepts orders, or a follower that replicates them.

use std::process::ExitCode;

#[tokio::main]
async fn main() -> ExitCode {
    nodes::feed_node::main(std::env::args()).await
}
