//! Runs a node in its own process, with its disk in the current folder. Each request from a client
//! is one line, and so is the answer.

use std::error::Error;
use std::io;
use std::path::Path;
use std::process::{Command, ExitCode};
use std::sync::Arc;

use openraft::SnapshotPolicy;
use openraft_node::{
    Config, Connecting, Connection, Connector, MemStorage, NetworkImpl, NodeInfo, RaftNode, Request,
};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, UnixListener, UnixStream};

use super::disk::FileDisk;

/// The environment variable that makes this program run as a node. It holds the arguments of
/// [`command`], one per line.
const NODE: &str = "OPENRAFT_NODE";

/// Starts a node that takes a snapshot after every `snapshot_every` entries. Other nodes reach it
/// at `addr`, which is `host:port` or the absolute path of a Unix socket, and clients at the Unix
/// socket `clients`.
pub fn command(id: u64, addr: &str, clients: &Path, snapshot_every: u64) -> io::Result<Command> {
    let mut command = Command::new(std::env::current_exe()?);
    let clients = clients.display();
    command.env(NODE, format!("{id}\n{addr}\n{clients}\n{snapshot_every}"));
    Ok(command)
}

/// If a test started this process as a node, serves until it is killed or fails.
pub fn become_node_if_asked() -> Option<ExitCode> {
    let settings = std::env::var(NODE).ok()?;
    Some(match serve(&settings) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    })
}

#[tokio::main]
async fn serve(settings: &str) -> Result<(), Box<dyn Error>> {
    let settings: Vec<&str> = settings.lines().collect();
    let [id, addr, clients, snapshot_every] = settings[..] else {
        return Err("expected four settings".into());
    };

    let config = Config {
        heartbeat_interval: 100,
        election_timeout_min: 400,
        election_timeout_max: 800,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(snapshot_every.parse()?),
        max_in_snapshot_log_to_keep: 0,
        ..Config::default()
    };
    let is_unix = Path::new(addr).is_absolute();
    let network = if is_unix {
        NetworkImpl::with_connector(Arc::new(UnixSockets))
    } else {
        NetworkImpl::new()
    };
    let storage = MemStorage::open(Arc::new(FileDisk::open(Path::new("disk"))?))?;
    let node = RaftNode::open(id.parse()?, config, storage, network).await?;

    // Serve the other nodes in the background.
    let serving = node.clone();
    if is_unix {
        let listener = bind_again(addr)?;
        tokio::spawn(async move {
            while let Ok((connection, _)) = listener.accept().await {
                let node = serving.clone();
                tokio::spawn(async move { node.answer(connection).await });
            }
        });
    } else {
        let listener = TcpListener::bind(addr).await?;
        tokio::spawn(async move { serving.serve(listener).await });
    }

    // Serve clients, with one request per connection.
    let listener = bind_again(clients)?;
    loop {
        let (client, _) = listener.accept().await?;
        let node = node.clone();
        tokio::spawn(async move {
            let mut client = BufReader::new(client);
            let mut line = String::new();
            client.read_line(&mut line).await?;
            let answer = answer(&node, line.trim_end()).await + "\n";
            client.write_all(answer.as_bytes()).await
        });
    }
}

/// Binds a Unix socket, removing any file that a killed process has left behind.
fn bind_again(path: &str) -> io::Result<UnixListener> {
    let _ = std::fs::remove_file(path);
    UnixListener::bind(path)
}

struct UnixSockets;

impl Connector for UnixSockets {
    fn connect(&self, addr: &str) -> Connecting {
        let connecting = UnixStream::connect(addr.to_owned());
        Box::pin(async move { Ok(Box::new(connecting.await?) as Box<dyn Connection>) })
    }
}

async fn answer(node: &RaftNode, line: &str) -> String {
    let words: Vec<&str> = line.split('\t').collect();
    match words[..] {
        ["set", key, value] => {
            let key = key.to_owned();
            let value = value.into();
            let written = node.client_write(Request::Set { key, value }).await;
            format!("{written:?}")
        }
        ["get", key] => match node.client_read(key).await {
            Ok(value) => String::from_utf8_lossy_owned(value.unwrap_or_default()),
            Err(error) => format!("Err({error})"),
        },
        ["form", ref addrs @ ..] => {
            let nodes = (1..)
                .zip(addrs)
                .map(|(id, &addr)| NodeInfo {
                    id,
                    addr: addr.to_owned(),
                })
                .collect();
            format!("{:?}", node.initialize(nodes).await)
        }
        _ => format!("{:?}", node.metrics()),
    }
}
