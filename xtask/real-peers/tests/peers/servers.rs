//! Tests the helpers themselves, with a small Python server.

use std::net::TcpStream;
use std::process::Command;

use libtest_mimic::{Arguments, Failed, Trial};
use real_peers::{Server, free_port, program, test};

pub fn tests() -> Vec<Trial> {
    vec![
        test(
            "a killed server is gone, and comes back with its folder",
            &["python3"],
            killed_and_restarted,
        ),
        test(
            "a program that ends at once is reported with its output",
            &["python3"],
            ends_at_once,
        ),
        test(
            "without its program a test is ignored, or fails",
            &[],
            left_out,
        ),
    ]
}

fn killed_and_restarted() -> Result<(), Failed> {
    let port = free_port()?;
    let answers = || TcpStream::connect(("127.0.0.1", port)).is_ok();
    let command = |folder: &std::path::Path| {
        let mut command = Command::new("python3");
        command.args(["-m", "http.server", "--bind", "127.0.0.1", "--directory"]);
        command.arg(folder).arg(port.to_string());
        command
    };
    let mut server = Server::start(command, answers)?;
    std::fs::write(server.folder().join("kept"), "1")?;
    server.kill()?;
    assert!(!answers(), "the killed server still accepts connections");
    server.restart(answers)?;
    assert!(server.folder().join("kept").exists(), "its folder is gone");
    Ok(())
}

fn ends_at_once() -> Result<(), Failed> {
    let command = |_: &std::path::Path| {
        let mut command = Command::new("python3");
        command.args(["-c", "raise SystemExit('no such setting')"]);
        command
    };
    let error = Server::start(command, || false).unwrap_err().to_string();
    assert!(
        error.contains("ended: exit status: 1") && error.contains("no such setting"),
        "expected the exit code and the output: {error}"
    );
    Ok(())
}

fn left_out() -> Result<(), Failed> {
    assert_eq!(program("no-program-has-this-name"), None);
    let trial = test("x", &["no-program-has-this-name"], || Ok(()));
    assert!(trial.has_ignored_flag(), "expected it to be left out");
    assert_eq!(trial.kind(), "needs no-program-has-this-name");
    let log = tempfile::NamedTempFile::new()?;
    let arguments = Arguments {
        ignored: true,
        logfile: Some(log.path().display().to_string()),
        ..Arguments::default()
    };
    assert_eq!(libtest_mimic::run(&arguments, vec![trial]).num_failed, 1);
    let log = std::fs::read_to_string(log)?;
    assert!(log.contains("this test needs no-program-has"), "{log}");
    Ok(())
}
