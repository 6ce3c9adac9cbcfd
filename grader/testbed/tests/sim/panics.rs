//! Code that panics or never returns gets a report with a seed, wherever it is.

use std::process::Command;

use testbed::sim::{Fault, Search, Sim};

use crate::assertions::{assert_has, failure};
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
    let assert_blames = |sim: Sim<Node>, code: &str| {
        let report = failure(&sim, Search::Runs(100)).to_string();
        let expected = format!("{code} panics: oops");
        assert_eq!(report.lines().next().unwrap(), expected);
    };
    assert_blames(Sim::new(1, |_| panic!("oops")), "`boot` of node 1");
    let invariant = sim(answer).invariant("a", |_| panic!("oops"));
    assert_blames(invariant, "the check of \"a\"");
    let goal = sim(answer).eventually("b", |_| panic!("oops"));
    assert_blames(goal, "the check of \"b\"");
    let situation = sim(answer).sometimes("c", |_| panic!("oops"));
    assert_blames(situation, "the check of \"c\"");
    let request = sim(answer).request(|_, _| panic!("oops"));
    assert_blames(request, "the function that makes a request");
    let model = sim(answer).linearizable(0, |_, _| panic!("oops"));
    assert_blames(model, "the model for linearizability");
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
    assert_has(&text, &["`on_request` of node 2 has not returned"]);
    assert_has(&text, &["seed 0x123456789a800000"]);
}
