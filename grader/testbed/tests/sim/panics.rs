//! Code that panics or never returns gets a report with a seed, wherever it is.

use std::process::Command;

use testbed::sim::{Fault, Search, Sim};

use crate::register::failure;
use crate::scripted::{Node, answer, sim};

#[test]
fn a_panic_in_boot_is_shrunk_to_one_crash_in_both_searches() {
    let sim = Sim::new(2, |boot| {
        assert!(boot.id == 1 || boot.restarts == 0, "no recovery");
        Node::new(answer)
    });
    let sim = sim.faults([Fault::Crash]);
    for search in [Search::Runs(100), Search::EveryStep] {
        let failure = failure(&sim, search);
        assert_eq!(failure.message, "`boot` of node 2 panics: no recovery");
        assert_eq!(failure.faults.len(), 1);
    }
}

#[test]
fn a_panic_outside_a_step_names_the_code_that_panicked() {
    let cases = [
        (Sim::new(1, |_| panic!("oops")), "`boot` of node 1"),
        (
            sim(answer).invariant("a", |_| panic!("oops")),
            "the check of \"a\"",
        ),
        (
            sim(answer).eventually("b", |_| panic!("oops")),
            "the check of \"b\"",
        ),
        (
            sim(answer).sometimes("c", |_| panic!("oops")),
            "the check of \"c\"",
        ),
        (
            sim(answer).request(|_, _| panic!("oops")),
            "the function that makes a request",
        ),
        (
            sim(answer).linearizable(0, |_, _| panic!("oops")),
            "the model for linearizability",
        ),
    ];
    for (sim, code) in cases {
        let report = failure(&sim, Search::Runs(100)).to_string();
        assert_eq!(
            report.lines().next().unwrap(),
            format!("{code} panics: oops")
        );
    }
}

/// The watchdog ends its process, so this test starts itself again.
#[test]
fn an_endless_loop_names_its_node_and_seed() {
    const CHILD: &str = "SIM_TEST_CHILD";
    if std::env::var_os(CHILD).is_some() {
        let sim = sim(|_, _, io| {
            while io.id() == 2 {
                std::thread::park();
            }
        });
        sim.faults([])
            .max_requests(100)
            .search(Search::Seed(0x1234_5678_9a80_0000))
            .unwrap();
        return;
    }
    let output = Command::new(std::env::current_exe().unwrap())
        .arg("an_endless_loop_names")
        .envs([(CHILD, "1"), ("SPLITBRAIN_STEP_SECONDS", "1")])
        .output()
        .unwrap();
    let text = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(1), "{text}");
    for part in [
        "`on_request` of node 2 has not returned",
        "seed 0x123456789a800000",
    ] {
        assert!(text.contains(part), "expected `{part}` in {text}");
    }
}
