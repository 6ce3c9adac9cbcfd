//! What a student reads about a run that stalls.

use crate::simulation::layout::Layout;
use crate::simulation::node::Node;
use crate::simulation::plan::{FaultKind, Plan, transaction};
use crate::simulation::search::search;
use crate::simulation::violation::Violation;

#[test]
fn a_stall_is_reported_with_the_steps_before_the_retries_and_each_retry_once() {
    // Group 2 votes and then stops for good, so it never releases the lock that T2 needs.
    let mut plan = Plan::new(Layout::standard(), 0);
    plan.write(0, 1, &[0, 1]);
    plan.add_fault(15, 0, FaultKind::Stop(plan.layout.group(2)));
    plan.ask(100, 2, transaction(&[], &[], &[1, 4, 7, 10], "b"));
    let (report, _) = search::<Node>(&[plan], &|run| {
        // The shrinker would otherwise remove T1, since T2 stalls without it too.
        let outcome = run.finish();
        if run.history.operations.len() < 2 {
            Ok(())
        } else {
            outcome
        }
    })
    .unwrap_err();

    let parts = report.split_once("only steps like these repeat");
    let (earlier, retries) = parts.unwrap_or_else(|| panic!("expected retries in:\n{report}"));
    for expected in ["group 2 to group 1: Shard(Vote for request 1.1", "T1 ends"] {
        assert!(earlier.contains(expected), "expected {expected}:\n{report}");
    }
    // The second text is the last field of a long message.
    for expected in ["group 1 to group 2 (lost): Shard(Commit", "expects: {} })"] {
        let count = retries.matches(expected).count();
        assert_eq!(count, 1, "expected {expected} once:\n{report}");
    }
}

#[test]
fn load_ends_with_the_faults_and_takes_one_line_in_a_report() {
    let mut plan = Plan::new(Layout::standard(), 0);
    plan.add_fault(0, 800, FaultKind::Pause(plan.layout.group(2)));
    for _ in 0..200 {
        plan.write(0, 2, &[0]);
    }
    for call in &mut plan.calls {
        call.is_load = true;
    }

    // This judge fails any run with load, to get a report of one.
    let (report, _) = search::<Node>(&[plan], &|run| {
        run.complete()?;
        match run.history.operations.len() {
            0 => Ok(()),
            count => Err(Violation::excess("no load", format!("{count} in all"))),
        }
    })
    .unwrap_err();

    // Each write takes 8 ms.
    for expected in ["T2, client 2", "98 more such requests", "100 in all"] {
        assert!(report.contains(expected), "expected {expected}:\n{report}");
    }
    assert!(!report.contains("T3, "), "expected no T3:\n{report}");
}
