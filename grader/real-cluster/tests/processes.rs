//! Runs the program `counters` as its user would.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Command, Stdio};

fn counters(arguments: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_counters"));
    command.args(arguments.split(' '));
    command
}

#[track_caller]
fn expect(command: &mut Command, code: i32, expected: &str) {
    let output = command.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(
        output.status.code() == Some(code) && text.contains(expected),
        "expected the exit code {code} and {expected:?}, but got {} and:\n{text}",
        output.status
    );
}

#[test]
fn a_correct_protocol_survives_the_kills() {
    expect(
        &mut counters("crash-test"),
        0,
        "The history is linearizable",
    );
}

#[test]
fn any_node_that_answers_before_it_stores_is_caught() {
    std::thread::scope(|scope| {
        for node in ["1", "2", "3"] {
            // With so slow a disk, the kill strikes before the sync even on a busy machine.
            let mut test = counters("crash-test --sync-delay 100ms");
            test.env("ANSWERS_EARLY", node);
            scope.spawn(move || expect(&mut test, 1, "broken: linearizable"));
        }
    });
}

#[test]
fn wrong_arguments_are_explained() {
    for (arguments, expected) in [
        ("node 4", "the ids are 1 to 3"),
        ("cluster --port 65534", "between 1 and 65533"),
        ("cluster --addresses 127.0.0.1:1", "expected 3 addresses"),
        ("request Take", "example: '("),
    ] {
        expect(&mut counters(arguments), 2, expected);
    }
}

#[cfg(unix)]
#[test]
fn a_cluster_ignores_bad_packets_and_restarts_a_killed_node_from_its_file() {
    // These ports lie below the ephemeral ones, and below those of `crash-test`.
    let is_free = |port| TcpListener::bind(("127.0.0.1", port)).is_ok();
    let first = 8_000 + 3 * (std::process::id() % 500) as u16;
    let port = (first..)
        .find(|port| (*port..port + 3).all(is_free))
        .unwrap();
    let folder = tempfile::tempdir().unwrap();
    let command = |arguments: &str| {
        let mut command = counters(&format!("{arguments} --port {port}"));
        command.arg("--data").arg(folder.path());
        command
    };

    let mut cluster = Running(command("cluster").stdout(Stdio::piped()).spawn().unwrap());
    let mut output = BufReader::new(cluster.0.stdout.take().unwrap()).lines();
    let mut wait_for = |start: &str| {
        let mut lines = output.by_ref().map(Result::unwrap);
        lines
            .find_map(|line| Some(line.strip_prefix(start)?.to_owned()))
            .expect(start)
    };
    let greeting = wait_for("node 1: process ");
    expect(&mut command("request Increment(1) --to 2"), 0, "1\n");

    for packet in [
        b"\xff\x00\n".to_vec(),
        b"Request(1,())\n".to_vec(),
        b"Message(from:9,to:1,message:1)\n".to_vec(),
        format!("Message(other:{}\n", "[".repeat(1 << 20)).into_bytes(),
        vec![b'x'; 17 << 20],
    ] {
        // The node may close the connection before it has read everything.
        let mut connection = TcpStream::connect(("127.0.0.1", port)).unwrap();
        let _ = connection.write_all(&packet);
        wait_for("node 1: ignored a packet");
    }
    expect(&mut command("node 1"), 3, "cannot listen");
    expect(&mut command("request Increment(1)"), 0, "2\n");

    let process = greeting.split(' ').next().unwrap();
    expect(
        Command::new("sh").args(["-c", &format!("kill -9 {process}")]),
        0,
        "",
    );
    let greeting = wait_for("node 1: process ");
    assert!(greeting.contains("with 2 records"), "{greeting}");
    expect(&mut command("request --to 3 Increment(1)"), 0, "3\n");

    // The output ends only when the nodes have noticed that their parent is gone.
    drop(cluster);
    output.for_each(drop);
}

/// Kills its process when the test ends.
#[cfg(unix)]
struct Running(std::process::Child);

#[cfg(unix)]
impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
