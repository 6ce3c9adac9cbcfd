//! How the simulation carries out and reports the faults that testbed draws.

use testbed::ms;

use crate::simulation::layout::Layout;
use crate::simulation::node::{Host, Node};
use crate::simulation::plan::{FaultKind, Mix, Plan};
use crate::simulation::run::Run;
use crate::simulation::search::search;
use crate::simulation::violation::Violation;

/// Returns the report of a run with three writes, under the made-up rule that each is answered
/// within `max_ms`.
fn report_of_slow_write(seed: u64, max_ms: u64) -> Option<String> {
    let mut plan = Plan::new(Layout::new(&[1], &[1]), seed);
    for client in 1..=3 {
        plan.write(10 * client, client, &[client]);
    }
    plan.add_fault(0, 2 * max_ms, FaultKind::Random(Mix::Obstacles));
    let outcome = search::<Node>(&[plan], &|run| {
        run.run_for(ms(max_ms))?;
        let mut operations = run.history.operations.iter();
        if operations.any(|operation| operation.answer.is_none()) {
            return Err(Violation::excess("writes are fast", String::new()));
        }
        Ok(())
    });
    outcome.err().map(|(report, _)| report)
}

#[test]
fn a_report_has_only_the_requests_and_messages_that_matter_in_the_names_of_the_store() {
    let reports =
        |max_ms| (0..40).filter_map(move |seed| Some((seed, report_of_slow_write(seed, max_ms)?)));
    // One message that is lost or late makes a write take 150 ms.
    let mut all = String::new();
    for (seed, report) in reports(150) {
        let requests = report.matches(": write ").count();
        assert_eq!(requests, 1, "expected one request, seed {seed}:\n{report}");
        all += &report;
    }

    // To take three seconds, a write needs so many faults of single messages that the report sums
    // them up.
    all.extend(reports(3_000).map(|(_, report)| report));
    for expected in [" is lost: ", " ms late: ", "the messages from client "] {
        assert!(all.contains(expected), "expected `{expected}` in:\n{all}");
    }
}

#[test]
fn a_group_that_has_stopped_for_good_stays_down_after_a_random_crash() {
    for seed in 0..40 {
        let mut plan = Plan::new(Layout::new(&[1], &[1]), seed);
        let group = plan.layout.group(1);
        plan.add_fault(0, 500, FaultKind::Random(Mix::All));
        plan.add_fault(0, 0, FaultKind::Stop(group));
        let mut world = Node::cluster(&plan.layout).steer(seed);
        Run::new(&mut world, &plan).complete().unwrap();
        assert!(
            !world.is_up(group),
            "expected group 1 to be down, seed {seed}"
        );
    }
}
