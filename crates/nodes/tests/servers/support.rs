//! Helpers for tests that write their own command lines.

use std::fs::{self, File};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command};
use std::sync::{Arc, LazyLock};

use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{WaitPidFlag, waitpid};
use nix::unistd::Pid;
use nodes::chaos::{Cluster, Launch, Limits, Load, free_ports};
use tempfile::NamedTempFile;

use crate::wait::eventually;

pub const RAFT_NODE: &str = env!("CARGO_BIN_EXE_raft_node");
pub const FEED_NODE: &str = env!("CARGO_BIN_EXE_feed_node");
pub const ORDER_NODE: &str = env!("CARGO_BIN_EXE_order_node");

/// A process whose output is recorded, and which is killed when dropped.
pub struct Process {
    pub child: Child,
    log: NamedTempFile,
}

impl Process {
    pub fn spawn(command: &mut Command) -> Self {
        let log = NamedTempFile::new().unwrap();
        let output = || File::options().append(true).open(&log).unwrap();
        let child = command.stdout(output()).stderr(output()).spawn();
        let child = child.unwrap_or_else(|error| panic!("cannot start {command:?}: {error}"));
        Self { child, log }
    }

    /// Starts one of our servers. The `flags` are separated by spaces. It ignores SIGXFSZ, so
    /// that a limit on the size of its files acts like a full disk.
    pub fn server(program: &str, flags: &str, data: &Path) -> Self {
        Self::spawn(
            Command::new("sh")
                .args(["-c", "trap '' XFSZ; exec \"$@\"", "sh", program])
                .args(flags.split(' '))
                .arg("--data-dir")
                .arg(data),
        )
    }

    /// Suspends the process, and returns once it has stopped.
    pub fn pause(&self) {
        kill(self.pid(), Signal::SIGSTOP).unwrap();
        waitpid(self.pid(), Some(WaitPidFlag::WUNTRACED)).unwrap();
    }

    pub fn resume(&self) {
        kill(self.pid(), Signal::SIGCONT).unwrap();
    }

    fn pid(&self) -> Pid {
        Pid::from_raw(self.child.id().try_into().unwrap())
    }

    pub fn output(&self) -> String {
        fs::read_to_string(&self.log).unwrap()
    }

    pub async fn expect_output(&self, text: &str) {
        let printed = eventually(async || self.output().contains(text)).await;
        assert!(printed, "expected `{text}` in: {}", self.output());
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Starts three nodes with their data below `folder`, and returns them with a client.
pub async fn three_nodes(launch: Launch, folder: &Path, limits: Limits) -> (Cluster, Arc<Load>) {
    let ports = free_ports(3).expect("loopback has ports");
    let cluster = Cluster::start(launch, folder, &ports, limits).await;
    let cluster = cluster.expect("the nodes start");
    let load = Load::new((0..3).map(|node| cluster.address(node)).collect());
    (cluster, load)
}

/// Returns two addresses that this process holds, and at which nothing ever answers.
pub fn silent_peers() -> [String; 2] {
    static LISTENERS: LazyLock<[TcpListener; 2]> =
        LazyLock::new(|| std::array::from_fn(|_| TcpListener::bind("127.0.0.1:0").unwrap()));
    LISTENERS
        .each_ref()
        .map(|it| it.local_addr().unwrap().to_string())
}

/// The ports that `prometheus.yml` scrapes: three Raft nodes, and then three feed nodes.
pub const SCRAPED_PORTS: [u16; 6] = [8080, 8081, 8082, 8180, 8181, 8182];

/// Replaces each of the `documented` ports in `text` with the corresponding `actual` one.
pub fn replace_ports(text: &str, documented: &[u16], actual: &[u16]) -> String {
    let mut replaced = String::new();
    for piece in text.split_inclusive(|it: char| !it.is_ascii_digit()) {
        let number = piece.trim_end_matches(|it: char| !it.is_ascii_digit());
        match documented.iter().position(|it| number.parse() == Ok(*it)) {
            Some(index) => replaced += &piece.replace(number, &actual[index].to_string()),
            None => replaced += piece,
        }
    }
    replaced
}

/// Copies the configuration of Prometheus into `folder`, with `ports` for the [`SCRAPED_PORTS`].
pub fn configure_prometheus(folder: &Path, ports: &[u16]) {
    let config = include_str!("../../prometheus/prometheus.yml");
    let config = replace_ports(config, &SCRAPED_PORTS, ports);
    let alerts = include_str!("../../prometheus/alerts.yml");
    fs::create_dir_all(folder).unwrap();
    fs::write(folder.join("prometheus.yml"), config).unwrap();
    fs::write(folder.join("alerts.yml"), alerts).unwrap();
}
