//! Starts a cluster of `raft_node` processes, breaks it, and says what its clients have lost.

#[cfg(unix)]
use std::path::PathBuf;
use std::process::ExitCode;

#[cfg(unix)]
use clap::Parser;
#[cfg(unix)]
use nodes::chaos::{Clients, Cluster, Judgement, Launch, Limits, Load, Scenario};
#[cfg(unix)]
use tokio::time::{Duration, sleep};

/// Starts a cluster of `raft_node` processes, breaks it, and says what its clients have lost.
///
/// Nothing is harmed but what it has started. Exit codes: 0 all promises kept, 1 one was broken, 2
/// a wrong flag, 3 it could not be judged.
#[cfg(unix)]
#[derive(Parser)]
#[command(name = "chaos-raft")]
struct Arguments {
    /// What goes wrong every 10 s.
    #[arg(long, value_enum, default_value = "leader_crash")]
    scenario: Scenario,
    /// For how long, such as 20s or 5m. A run of less than 10s has no fault, and cannot pass.
    #[arg(long, default_value = "300s", value_parser = duration)]
    duration: Duration,
    /// Where the nodes will listen, on this machine.
    #[arg(
        long,
        value_delimiter = ',',
        default_value = "localhost:8080,localhost:8081,localhost:8082"
    )]
    cluster: Vec<String>,
    /// How many clients there are.
    #[arg(long, default_value_t = 20)]
    load_test_concurrent: u64,
    /// What the clients choose comes from this number.
    #[arg(long, default_value_t = 42)]
    seed: u64,
    /// Another program `raft_node` than the one that is built into this.
    #[arg(long)]
    program: Option<PathBuf>,
}

/// With this first argument, the program runs as a node, so that no other binary has to be built.
#[cfg(unix)]
const NODE: &str = "raft_node";

#[cfg(unix)]
fn duration(text: &str) -> Result<Duration, String> {
    let (number, unit) = text.split_at(
        text.find(|c: char| !c.is_ascii_digit())
            .unwrap_or(text.len()),
    );
    let number: u64 = number
        .parse()
        .map_err(|_| "write it as 20s or 5m".to_owned())?;
    match unit {
        "s" | "" => Ok(Duration::from_secs(number)),
        "m" => Ok(Duration::from_secs(number * 60)),
        _ => Err(format!("`{unit}` is no unit; write it as 20s or 5m")),
    }
}

#[cfg(unix)]
fn port(address: &str) -> Result<u16, String> {
    let here = ["localhost:", "127.0.0.1:"];
    let port = here
        .iter()
        .find_map(|host| address.strip_prefix(host)?.parse().ok());
    port.ok_or_else(|| {
        format!(
            "`{address}` is not on this machine; name ports such as localhost:8080: \
             the nodes are started here"
        )
    })
}

#[cfg(unix)]
#[tokio::main]
async fn main() -> ExitCode {
    let mut args = std::env::args().skip(1).peekable();
    if args.next_if(|word| word == NODE).is_some() {
        let args = std::iter::once(NODE.to_owned()).chain(args);
        return nodes::raft_node::main(args).await;
    }
    match run(Arguments::parse()).await {
        Ok(code) => code,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::from(3)
        }
    }
}

#[cfg(unix)]
async fn run(arguments: Arguments) -> Result<ExitCode, String> {
    let ports: Vec<u16> = arguments
        .cluster
        .iter()
        .map(|it| port(it))
        .collect::<Result<_, _>>()?;
    let describe = |error: std::io::Error| error.to_string();
    let executable = std::env::current_exe().map_err(describe)?;
    let executable = executable.display().to_string();
    let launch = match arguments.program {
        Some(program) if program.exists() => Launch::raft_node(&[&program.display().to_string()]),
        Some(program) => return Err(format!("there is no {}", program.display())),
        None => Launch::raft_node(&[&executable, NODE]),
    };

    let folder = tempfile::tempdir().map_err(describe)?;
    let mut cluster = Cluster::start(launch, folder.path(), &ports, Limits::default())
        .await
        .map_err(describe)?;
    let name = clap::ValueEnum::to_possible_value(&arguments.scenario).expect("each has a name");
    println!(
        "{}, {} nodes, {} clients, seed {}",
        name.get_name(),
        ports.len(),
        arguments.load_test_concurrent,
        arguments.seed
    );

    let addresses = (0..ports.len()).map(|node| cluster.address(node)).collect();
    let load = Load::new(addresses);
    load.expect_no_other_products();
    // Wait for the first election, so that it does not count as an interruption.
    for _ in 0..100 {
        let (status, _) = load.get(0, "/api/products?consistency=strong").await;
        if status == 200 {
            break;
        }
        sleep(Duration::from_millis(50)).await;
    }

    let clients = Clients::start(&load, arguments.load_test_concurrent, arguments.seed);
    let scenario = arguments.scenario;
    let outages = nodes::chaos::run(scenario, &mut cluster, &load, arguments.duration).await;
    clients.stop().await;

    let judgement = Judgement::of(&load, &outages.map_err(describe)?).await;
    for finding in &judgement.findings {
        println!("{finding}");
    }
    if !judgement.holds() {
        println!(
            "the nodes' data and what they have said stay in {}",
            folder.keep().display()
        );
        return Ok(ExitCode::FAILURE);
    }
    Ok(if judgement.is_whole() {
        ExitCode::SUCCESS
    } else {
        ExitCode::from(3)
    })
}

#[cfg(not(unix))]
fn main() -> ExitCode {
    eprintln!("error: chaos-raft stops and limits processes as only Unix can; try it in WSL");
    ExitCode::from(3)
}
