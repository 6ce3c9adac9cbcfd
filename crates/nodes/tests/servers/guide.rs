//! Runs the `sh` blocks of the README, and compares their output with the `text` blocks.

use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use nodes::chaos::free_ports;

use crate::support::{Process, RAFT_NODE, SCRAPED_PORTS, configure_prometheus, replace_ports};
use crate::wait::eventually;

/// The guide's ports for `order_node` and Prometheus.
const OTHER_PORTS: [u16; 4] = [8280, 8281, 8282, 9090];
const END_OF_STEP: &str = "END-OF-STEP";

struct Step<'a> {
    commands: &'a str,
    expected: &'a str,
}

fn steps(guide: &str) -> Vec<Step<'_>> {
    let mut steps = Vec::new();
    for block in guide.split("```").skip(1).step_by(2) {
        match block.split_once('\n').unwrap() {
            ("sh", commands) => steps.push(Step {
                commands,
                expected: "",
            }),
            ("text", expected) => steps.last_mut().unwrap().expected = expected,
            (language, _) => panic!("a `{language}` block would not be tested"),
        }
    }
    steps
}

/// Whether `line` contains `pattern`, in which `…` stands for any text.
fn matches(line: &str, pattern: &str) -> bool {
    pattern
        .split('…')
        .try_fold(line, |rest, part| Some(rest.split_once(part)?.1))
        .is_some()
}

#[tokio::test]
#[ignore = "needs curl and prometheus"]
async fn the_commands_of_the_guide_print_what_it_shows() {
    let documented = [&SCRAPED_PORTS[..], &OTHER_PORTS].concat();
    let ports = free_ports(documented.len()).unwrap();
    let guide = replace_ports(include_str!("../../README.md"), &documented, &ports);
    let steps = steps(&guide);

    // Imitate a checkout in which the servers are already built, so `cargo` has nothing to do.
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    let programs = Path::new(RAFT_NODE).parent().unwrap();
    std::fs::create_dir(root.join("target")).unwrap();
    std::os::unix::fs::symlink(programs, root.join("target/debug")).unwrap();
    configure_prometheus(&root.join("crates/nodes/prometheus"), &ports);
    let mut script = "hash curl prometheus; cargo() { :; }\n".to_owned();
    for step in &steps {
        script += &format!("{}echo {END_OF_STEP}\n", step.commands);
    }

    // The shell has its own process group, so that a failed step leaves no servers behind.
    let mut shell = Process::spawn(
        Command::new("bash")
            .args(["-euc", &script])
            .current_dir(root)
            .env("TMPDIR", root)
            .env("no_proxy", "*")
            .process_group(0),
    );
    let group = Pid::from_raw(shell.child.id().try_into().unwrap());
    let ended = eventually(async || shell.child.try_wait().unwrap().is_some()).await;
    let _ = killpg(group, Signal::SIGKILL);
    let output = shell.output();
    println!("{output}");
    assert!(ended && shell.child.wait().unwrap().success());

    assert!(!output.contains("warning: expected"), "a peer is wrong");
    assert_eq!(output.matches(END_OF_STEP).count(), steps.len());
    for (step, actual) in steps.iter().zip(output.split(END_OF_STEP)) {
        for pattern in step.expected.lines() {
            let found = actual.lines().any(|line| matches(line, pattern));
            assert!(found, "expected `{pattern}` from:\n{}", step.commands);
        }
    }
}
