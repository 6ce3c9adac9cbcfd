//! The failures that a search finds, and their reports.

use std::collections::BTreeSet;

use testbed::sim::{Fault, Io, NodeId, RequestId, Search, Service, Sim, ms, search_in_parallel};

use crate::assertions::{assert_has, ensure, failure, passes};
use crate::register::{Mistake, register};
use crate::scripted::Node;

#[test]
fn a_correct_register_passes_with_and_without_retries() {
    for sim in [
        register(Mistake::None),
        register(Mistake::None).retry_after(ms(100)),
    ] {
        let explored = passes(&sim, Search::Runs(300)).explored;
        assert_eq!((explored.runs, explored.undecided), (300, 0));
    }
    register(Mistake::None)
        .max_requests(8)
        .search(Search::EveryStep)
        .unwrap();
}

#[test]
fn an_old_copy_is_found_and_shrunk_to_two_writes_and_a_read() {
    let failure = failure(&register(Mistake::AppliesCopies), Search::Runs(1_000));
    assert_eq!(
        (failure.rule.as_str(), failure.requests.len()),
        ("linearizable", 3)
    );
    assert!(
        failure.faults.len() <= 2,
        "expected the copy and at most one other fault"
    );
    let report = failure.to_string();
    assert!(report.contains("arrives twice") && report.contains("(a copy, "));
    // The diagram shows the step that applies the copy, and does not shorten `Some(7)` to `Some,
    // 7`.
    assert!(report.contains("writes 3") && !report.contains("Some, "));
}

#[test]
fn both_searches_find_that_a_crash_loses_an_unsynced_write() {
    let sim = register(Mistake::AnswersBeforeSync).faults([Fault::Crash]);
    for search in [Search::Runs(2_000), Search::EveryStep] {
        let failure = failure(&sim, search);
        assert_eq!(failure.faults.len(), 1);
        assert!(
            failure.requests.len() <= 3,
            "expected a write, a read and at most one more"
        );
    }
}

#[test]
fn a_retry_without_a_response_is_a_stall() {
    let sim = register(Mistake::ForgetsRepeatedWrites)
        .faults([Fault::Loss])
        .retry_after(ms(100));
    let report = failure(&sim, Search::Runs(1_000)).to_string();
    assert!(report.starts_with("no progress: every request is answered"));
    let (earlier, retries) = report.split_once("like these repeat").unwrap();
    assert!(earlier.contains("ms, node 1: writes 1\n"));
    assert_eq!(retries.matches("a client submits").count(), 1);
    assert!(retries.contains("gets no response"));
}

#[test]
fn a_goal_that_never_comes_true_is_reported_with_its_reason() {
    let sim = register(Mistake::None).eventually("every write is stored", |view| {
        let stored: usize = view.nodes().map(|(_, node)| node.writes.len()).sum();
        let writes = view.history().iter().filter(|it| it.request.is_some());
        let missing = writes.count() - stored;
        ensure(missing == 0, format!("{missing} missing"))
    });
    let failure = failure(&sim, Search::Runs(1_000));
    assert!(failure.message.ends_with("1 missing"), "{failure}");
    assert!(!failure.to_string().contains("gets no response"));
}

#[test]
fn a_panic_is_reported_as_the_nodes_and_needs_a_restart() {
    let sim = register(Mistake::PanicsAfterRestart);
    let failure = failure(&sim, Search::Runs(1_000));
    assert_eq!(failure.message, "the node panics: restarted");
    assert!(format!("{failure}").contains("node 1 before this step: writes "));
    passes(&sim.crash_stop(3), Search::Runs(200));
}

#[test]
fn the_faults_stay_within_the_chosen_model() {
    let sim = register(Mistake::AppliesCopies).in_order().crash_stop(1);
    let mut down = BTreeSet::new();
    let sim = sim
        .invariant("one node stops at most", move |view| {
            down.extend((1..=3).filter(|id| view.nodes().all(|(up, _)| up != *id)));
            ensure(down.len() <= 1, format!("{down:?} have crashed"))
        })
        .invariant("the writes of a node keep their order", |view| {
            let Some((1, server)) = view.last_stepped() else {
                return Ok(());
            };
            let through_2 = view.history().iter().filter(|it| it.node == 2);
            let places =
                through_2.filter_map(|it| server.writes.iter().position(|value| *value == it.id));
            let complaint = format!("the order is {:?}", server.writes);
            ensure(places.is_sorted(), complaint)
        });
    passes(&sim, Search::Runs(300));
}

#[test]
#[should_panic(expected = "too hard to check for linearizability; lower `max_requests`")]
fn histories_that_cannot_be_checked_do_not_pass() {
    // The node answers only every tenth request, and wrongly.
    let taciturn = |_| {
        Node::new(|id, _, io| {
            if id.is_multiple_of(10) {
                io.respond(id, 0);
            }
        })
    };
    // Each order of the nine unanswered requests leads to a different log.
    let sim = Sim::new(1, taciturn).faults([]);
    let sim = sim.request(|_, id| id.to_string().leak());
    let sim = sim.linearizable(Vec::new(), |log, request| {
        log.push(*request);
        1
    });
    let _ = sim.search(Search::Runs(3));
}

/// Only node 1 answers. Every node is busy for 1 ms in every 50 ms, starting at each multiple of 50
/// ms.
struct Periodic {
    is_busy: bool,
}

impl Service for Periodic {
    type Message = ();
    type Timer = ();
    type Request = ();
    type Response = ();
    type Record = ();

    fn on_start(&mut self, io: &mut Io<'_, Self>) {
        self.on_timer((), io);
    }

    fn on_request(&mut self, id: RequestId, (): (), io: &mut Io<'_, Self>) {
        if io.id() == 1 {
            io.respond(id, ());
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Io<'_, Self>) {}

    fn on_timer(&mut self, (): (), io: &mut Io<'_, Self>) {
        self.is_busy = !self.is_busy;
        io.set_timer((), ms(if self.is_busy { 1 } else { 49 }));
    }
}

#[test]
fn liveness_allows_for_slow_retries_and_for_a_goal_that_holds_only_between_timers() {
    let sim = Sim::new(3, |_| Periodic { is_busy: false })
        .faults([])
        .request(|_, _| ());
    let sim = sim
        .retry_after(ms(5_000))
        .eventually("all nodes are idle", |view| {
            ensure(view.nodes().all(|(_, node)| !node.is_busy), "one is busy")
        });
    passes(&sim, Search::Runs(5));
}

#[test]
#[ignore = "needs ten seconds to shrink a run of 25,000 steps"]
fn the_diagram_skips_idle_ticks_even_if_they_fill_a_very_long_run() {
    let sim = Sim::new(1, |_| Periodic { is_busy: false }).faults([]);
    let sim = sim.duration(ms(900_000)).max_requests(1).request(|_, _| ());
    let mut ticks = 0;
    let sim = sim.invariant("a request is recent", move |view| {
        ticks += view.history().len().min(1);
        ensure(ticks < 25_000, "")
    });
    let report = failure(&sim, Search::Runs(50)).to_string();
    assert!(report.contains("at 1: a client: #") && report.contains("\n2 of "));
    assert!(report.contains("steps are shown."));
}

#[test]
fn a_timeline_shows_the_retry_that_was_applied_twice_and_the_legal_response() {
    let sim = register(Mistake::AppliesCopies)
        .faults([Fault::Loss])
        .retry_after(ms(100));
    let report = failure(&sim, Search::Runs(3_000)).to_string();
    assert_has(&report, &["  ✗ #", "─┼─", "was retried (┼) at node"]);
    assert_has(&report, &["could have returned"]);
}

#[test]
fn all_cores_give_the_same_result_as_one() {
    for mistake in [Mistake::None, Mistake::AnswersBeforeSync] {
        let sim = || register(mistake).sometimes("a request", |view| !view.history().is_empty());
        let search = Search::Runs(101);
        let expected = sim().search(search);
        assert_eq!(expected.is_ok(), mistake == Mistake::None);
        assert_eq!(search_in_parallel(sim, search), expected);
    }
}

#[test]
fn a_goal_that_must_stay_true_fails_if_it_flickers() {
    let sim = |is_allowed: fn(&Periodic) -> bool| {
        Sim::new(1, |_| Periodic { is_busy: false }).eventually_always("idle", move |view| {
            ensure(view.nodes().all(|(_, node)| is_allowed(node)), "busy")
        })
    };
    assert_eq!(
        failure(&sim(|node| !node.is_busy), Search::Runs(1)).rule,
        "idle"
    );
    passes(&sim(|_| true), Search::Runs(100));
}
