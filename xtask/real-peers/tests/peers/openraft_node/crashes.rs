//! Kills and restarts the processes of a three-node cluster.

use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use libtest_mimic::Failed;
use real_peers::{Server, free_port};
use tempfile::TempDir;

use super::process::command;
use crate::support::TIMEOUT;

/// A cluster of three processes. Node `n` is at index `n - 1`.
struct Cluster {
    servers: Vec<Server>,
    /// The socket on which each node serves clients.
    clients: Vec<PathBuf>,
    _sockets: TempDir,
}

enum Transport {
    Tcp,
    /// Unlike a port, a path cannot be taken by another test while its node is down.
    Unix,
}

impl Cluster {
    fn form(transport: &Transport, snapshot_every: u64) -> Result<Self, Failed> {
        let sockets = TempDir::new()?;
        let mut servers = Vec::new();
        let mut clients = Vec::new();
        let mut form = vec!["form".to_owned()];
        for id in 1..=3 {
            let addr = match transport {
                Transport::Tcp => format!("127.0.0.1:{}", free_port()?),
                Transport::Unix => format!("{}/peers-{id}", sockets.path().display()),
            };
            let client = sockets.path().join(format!("clients-{id}"));
            let command = command(id, &addr, &client, snapshot_every)?;
            servers.push(Server::start(|_| command, || is_up(&client))?);
            clients.push(client);
            form.push(addr);
        }
        assert_eq!(ask(&clients[0], &form.join("\t"))?, "Ok(())", "initialize");
        Ok(Self {
            servers,
            clients,
            _sockets: sockets,
        })
    }

    /// Asks the nodes in turn until one answers successfully, and returns its index and the answer.
    fn ask_leader(&self, words: &[&str]) -> Result<(usize, String), Failed> {
        let start = Instant::now();
        while start.elapsed() < TIMEOUT {
            for (node, client) in self.clients.iter().enumerate() {
                if let Ok(answer) = ask(client, &words.join("\t"))
                    && !answer.starts_with("Err")
                {
                    return Ok((node, answer));
                }
            }
            std::thread::sleep(Duration::from_millis(2));
        }
        Err(format!("no node has answered {words:?} within {TIMEOUT:?}").into())
    }

    /// Returns the index of the leader that has acknowledged the write.
    fn set(&self, key: &str, value: &str) -> Result<usize, Failed> {
        let (leader, _) = self.ask_leader(&["set", key, value])?;
        Ok(leader)
    }

    fn get(&self, key: &str) -> Result<String, Failed> {
        let (_, value) = self.ask_leader(&["get", key])?;
        Ok(value)
    }

    fn restart(&mut self, node: usize) -> io::Result<()> {
        self.servers[node].restart(|| is_up(&self.clients[node]))
    }
}

fn is_up(client: &Path) -> bool {
    ask(client, "metrics").is_ok()
}

fn ask(client: &Path, line: &str) -> io::Result<String> {
    let mut connection = UnixStream::connect(client)?;
    connection.set_read_timeout(Some(TIMEOUT))?;
    connection.write_all(format!("{line}\n").as_bytes())?;
    let mut answer = String::new();
    BufReader::new(connection).read_line(&mut answer)?;
    let answer = answer
        .strip_suffix('\n')
        .ok_or(io::ErrorKind::UnexpectedEof)?;
    Ok(answer.to_owned())
}

pub fn killed_nodes() -> Result<(), Failed> {
    let mut cluster = Cluster::form(&Transport::Tcp, 20)?;
    let mut outages = Vec::new();
    for round in 0..5 {
        let mut leader = 0;
        for n in 0..10 {
            leader = cluster.set(&format!("{round}-{n}"), "value")?;
        }

        // Kill the leader, or every node in the last round.
        let killed = if round == 4 {
            vec![0, 1, 2]
        } else {
            vec![leader]
        };
        for &node in &killed {
            cluster.servers[node].kill()?;
        }
        let start = Instant::now();
        if killed.len() == 1 {
            cluster.set(&round.to_string(), "value")?;
            outages.push(start.elapsed().as_millis());
        }
        for &node in &killed {
            cluster.restart(node)?;
        }
    }

    for round in 0..5 {
        for n in 0..10 {
            let value = cluster.get(&format!("{round}-{n}"))?;
            assert_eq!(
                value, "value",
                "write {n} of round {round} was acknowledged"
            );
        }
    }
    eprintln!("a write succeeded {outages:?} ms after the leader was killed");
    Ok(())
}

/// Checks the first read after a full restart, which must wait until the long log is applied again.
pub fn restarted_leader() -> Result<(), Failed> {
    const WRITES: u32 = 1_000;
    // With the library's default threshold, these writes do not trigger a snapshot.
    let mut cluster = Cluster::form(&Transport::Unix, 5_000)?;
    let mut leader = 0;
    for n in 1..=WRITES {
        leader = cluster.set("key", &n.to_string())?;
    }
    for server in &mut cluster.servers {
        server.kill()?;
    }

    // Restart the leader first, so that it can win the election as soon as the others are back.
    cluster.restart(leader)?;
    let client = cluster.clients[leader].clone();
    let first_read = std::thread::spawn(move || {
        let start = Instant::now();
        while start.elapsed() < TIMEOUT {
            match ask(&client, "get\tkey") {
                Ok(answer)
                    if answer.starts_with("Err(Network")
                        || answer == "Err(Not leader, leader is None)" => {}
                answer => return answer.ok().filter(|answer| !answer.starts_with("Err")),
            }
        }
        None
    });
    cluster.restart((leader + 1) % 3)?;
    cluster.restart((leader + 2) % 3)?;

    let read = match first_read.join().map_err(|_| "the reader has panicked")? {
        Some(read) => read,
        // On a busy machine another node may have been elected.
        None => cluster.get("key")?,
    };
    assert_eq!(
        read,
        WRITES.to_string(),
        "the first read after all nodes restarted should show the last acknowledged write"
    );
    Ok(())
}
