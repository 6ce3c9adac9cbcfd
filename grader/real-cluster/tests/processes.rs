//! Runs the programs `counters` and `register` as their user would.

use std::fs;
use std::process::Command;

const TEMPORARY_FOLDER: &str = if cfg!(windows) { "TMP" } else { "TMPDIR" };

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
fn a_correct_protocol_survives_the_kills_and_cuts() {
    expect(
        &mut counters("crash-test"),
        0,
        "linearizable in all 8 runs.\n320 of 320 requests were answered, nodes were killed 18 \
         times, and the network was cut 12 times",
    );
}

#[test]
fn a_cut_loses_messages_and_a_failure_keeps_its_evidence() {
    let temporary = tempfile::tempdir().unwrap();
    let mut test = counters("crash-test");
    test.env("EXPECTS_EVERY_MESSAGE", "1");
    test.env(TEMPORARY_FOLDER, temporary.path());
    expect(&mut test, 1, "a message was lost");

    let kept = fs::read_dir(&temporary).unwrap().next().unwrap().unwrap();
    for (file, expected) in [
        ("history.txt", "*** cut off node"),
        ("history.txt", " returns 1"),
        ("node-1.out", "cannot reach node"),
        ("node-1.log", "Boot"),
    ] {
        let text = fs::read_to_string(kept.path().join(file)).unwrap();
        assert!(text.contains(expected), "expected {expected:?} in:\n{text}");
    }
}

#[test]
fn any_node_that_answers_before_it_stores_is_caught() {
    let temporary = tempfile::tempdir().unwrap();
    std::thread::scope(|scope| {
        for node in ["1", "2", "3"] {
            // With so slow a disk, the kill strikes before the sync even on a busy machine.
            let mut test = counters("crash-test --sync-delay 100ms");
            test.env("ANSWERS_EARLY", node);
            test.env(TEMPORARY_FOLDER, temporary.path());
            scope.spawn(move || expect(&mut test, 1, "broken: linearizable"));
        }
    });
}

/// Runs `crash-test` on `register`, in which the variable `mistake` plants one.
#[track_caller]
fn test_register(mistake: Option<&str>, code: i32, expected: &str) {
    let temporary = tempfile::tempdir().unwrap();
    let mut test = Command::new(env!("CARGO_BIN_EXE_register"));
    test.arg("crash-test")
        .env(TEMPORARY_FOLDER, temporary.path());
    test.envs(mistake.map(|name| (name, "1")));
    expect(&mut test, code, expected);
}

#[test]
fn a_leader_that_reads_alone_while_it_has_no_uncommitted_write_is_caught() {
    test_register(Some("READS_ALONE"), 1, "broken: linearizable");
}

#[test]
fn reads_that_are_never_answered_fail_the_test() {
    test_register(Some("IGNORES_READS"), 1, "`Read` requests got a response");
}

#[test]
#[ignore = "needs half a minute"]
fn a_correct_leader_passes_although_its_clients_are_cut_off_with_it() {
    test_register(None, 0, "160 of 160 requests were answered");
}

#[test]
fn wrong_arguments_are_explained() {
    for (arguments, expected) in [
        ("node 4", "the ids are 1 to 3"),
        ("cluster --port 65534", "between 1 and 65533"),
        ("cluster --addresses 127.0.0.1:1", "expected 3 addresses"),
        ("request Take", "example: '"),
        ("cut 1,2,3", "at least one node on the other side"),
    ] {
        expect(&mut counters(arguments), 2, expected);
    }
}

#[cfg(unix)]
#[test]
fn a_cluster_ignores_bad_packets_and_restarts_a_killed_node_from_its_file() {
    use std::io::{BufRead, BufReader, Write};
    use std::net::{TcpListener, TcpStream};
    use std::process::Stdio;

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
        b"binary 1\n\xff".to_vec(),
        b"Request(1,())\n".to_vec(),
        b"Message(from:9,to:1,message:(1,1))\n".to_vec(),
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

    expect(&mut command("cut 1"), 0, "Cut off node 1");
    wait_for("node 3: cannot reach node 1");
    expect(&mut command("heal"), 0, "Healed");
    wait_for("node 3: can reach all nodes");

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
