//! Starts the nodes of the program `counters` by hand, with lost, moved and old files.

use std::fs::{self, File};
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::sync::atomic::{AtomicU16, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use tempfile::TempDir;

struct Nodes {
    port: u16,
    folder: TempDir,
    running: [Option<Child>; 4],
}

impl Nodes {
    fn new() -> Self {
        // These ports lie below those of the other tests.
        static CLUSTERS: AtomicU16 = AtomicU16::new(0);
        let cluster = CLUSTERS.fetch_add(1, Ordering::Relaxed);
        let first = 2_000 + 1_000 * cluster + 3 * (std::process::id() % 300) as u16;
        let is_free = |port| TcpListener::bind(("127.0.0.1", port)).is_ok();
        let port = (first..).find(|port| (*port..port + 3).all(is_free));
        Self {
            port: port.unwrap(),
            folder: tempfile::tempdir().unwrap(),
            running: Default::default(),
        }
    }

    /// Starts three nodes in the folder `data`, and increments each counter once.
    fn with_counts() -> Self {
        let mut nodes = Self::new();
        for id in 1..=3 {
            nodes.start(id, "--data data");
        }
        for id in 1..=3 {
            assert_eq!(nodes.increment(id), 1);
        }
        nodes
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn command(&self, arguments: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_counters"));
        command.args(format!("{arguments} --port {}", self.port).split(' '));
        command.current_dir(&self.folder);
        command
    }

    fn start(&mut self, id: usize, flags: &str) {
        self.stop(id);
        let output = File::create(self.path(&format!("{id}.out"))).unwrap();
        let mut command = self.command(&format!("node {id} {flags}"));
        command.stdout(output.try_clone().unwrap()).stderr(output);
        self.running[id] = Some(command.spawn().unwrap());
        self.expect_output(id, "listens on");
    }

    fn stop(&mut self, id: usize) {
        if let Some(mut child) = self.running[id].take() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    #[track_caller]
    fn expect_output(&self, id: usize, expected: &str) {
        let began = Instant::now();
        loop {
            let output = fs::read_to_string(self.path(&format!("{id}.out"))).unwrap();
            if output.contains(expected) {
                return;
            }
            let has_time = began.elapsed() < Duration::from_secs(60);
            assert!(has_time, "expected {expected:?} in:\n{output}");
            thread::sleep(Duration::from_millis(20));
        }
    }

    #[track_caller]
    fn expect_refusal(&mut self, id: usize, reason: &str) {
        self.expect_output(id, reason);
        let status = self.running[id].take().unwrap().wait().unwrap();
        assert_eq!(status.code(), Some(3));
    }

    /// Increments the counter of node `id` by way of another node, and returns its new value.
    #[track_caller]
    fn increment(&self, id: usize) -> u64 {
        let request = format!("request Increment({id}) --to {}", id % 3 + 1);
        let output = self.command(&request).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        let value = String::from_utf8(output.stdout).unwrap();
        value.trim().parse().unwrap()
    }
}

impl Drop for Nodes {
    fn drop(&mut self) {
        (1..=3).for_each(|id| self.stop(id));
    }
}

#[test]
fn a_node_with_a_new_file_waits_for_a_peer_that_knows_it_and_is_then_refused() {
    let mut nodes = Nodes::with_counts();
    (1..=3).for_each(|id| nodes.stop(id));
    nodes.start(1, "--data elsewhere");
    nodes.start(2, "--data elsewhere");
    nodes.expect_output(1, "waits until it has met node 3");
    nodes.start(3, "--data data");
    nodes.expect_refusal(1, "node 3 has run with an earlier one");
    nodes.expect_refusal(2, "node 3 has run with an earlier one");

    // A file may move.
    fs::rename(nodes.path("data/node-1.log"), nodes.path("node-1.log")).unwrap();
    nodes.start(1, "--data .");
    nodes.start(2, "--data data");
    assert_eq!([1, 2, 3].map(|id| nodes.increment(id)), [2, 2, 2]);
}

#[test]
fn accepting_the_loss_gives_up_only_that_nodes_records_and_retires_its_file() {
    let mut nodes = Nodes::with_counts();
    nodes.start(1, "--data elsewhere --accept-loss");
    nodes.expect_output(1, "boots from a new file");
    nodes.start(1, "--data elsewhere");
    assert_eq!([1, 2, 3].map(|id| nodes.increment(id)), [1, 2, 2]);

    nodes.start(1, "--data data");
    nodes.expect_refusal(1, "known by another file at nodes 2 and 3");

    // If no peer is there to refuse the old file, they ignore it once they are back.
    (2..=3).for_each(|id| nodes.stop(id));
    nodes.start(1, "--data data");
    nodes.start(2, "--data data");
    nodes.expect_output(2, "ignores node 1");
    nodes.expect_output(1, "ignores node 2");
}

/// Release 0.6.0 wrote these files, after one increment of each counter. Never change them.
const RELEASED: [&str; 3] = [
    "04ddcf7f Boot(node:1,nodes:3)\na672be47 Record(1799099356031753616)\n",
    "efea747c Boot(node:2,nodes:3)\n897e16d3 Record(1799099356041124619)\n",
    "00281f42 Boot(node:3,nodes:3)\ncd81a712 Record(1799099356047974622)\n",
];

#[test]
fn released_files_keep_their_records_and_refuse_a_new_one() {
    let mut nodes = Nodes::new();
    for (id, text) in (1..).zip(RELEASED) {
        fs::write(nodes.path(&format!("node-{id}.log")), text).unwrap();
    }
    nodes.start(1, "--data .");
    nodes.start(2, "--data elsewhere");
    nodes.expect_refusal(2, "node 1 has run with an earlier one");

    nodes.start(2, "--data .");
    nodes.start(3, "--data .");
    assert_eq!([1, 2, 3].map(|id| nodes.increment(id)), [2, 2, 2]);
}
