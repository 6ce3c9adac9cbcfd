//! A search that tests nothing fails, and one that tests too little says so.

use std::sync::atomic::{AtomicU64, Ordering};

use testbed::Origin;
use testbed::sim::{Fault, Search, Sim, ms};

use crate::assertions::{assert_has, ensure, passes};
use crate::register::{Mistake, register};
use crate::scripted::{Node, answer, sim};

const RUNS: Search = Search::Runs(200);

#[track_caller]
fn assert_warns(sim: Sim<Node>, expected: &str) {
    assert_has(&passes(&sim, RUNS).warnings().join("\n"), &[expected]);
}

#[track_caller]
fn assert_is_empty(sim: Sim<Node>, search: Search, expected: &str) {
    let failure = sim.search(search).unwrap_err();
    assert_eq!(failure.origin, Origin::Search);
    assert_has(&failure.to_string(), &[expected]);
}

#[test]
fn a_summary_counts_requests_faults_histories_and_situations() {
    let sim = Sim::new(1, |_| Node::new(answer))
        .request(|_, _| "get")
        .max_requests(1)
        .faults([])
        .linearizable(0, |_, _| 0)
        .sometimes("a request", |view| !view.history().is_empty());
    let summary = passes(&sim, RUNS).to_string();
    let expected = [
        "  runs:      200, with 400 steps and 0 delivered messages",
        "  answered:  200 of 200 `get`",
        "  faults:    none",
        "  histories: 200 linearizable, 0 undecided",
        "  reached:   \"a request\" in 200 of the runs",
        "  latency:   `get` 0.000 ms (median, without faults)",
        "  messages:  0.0 per request (mean, without faults)",
    ];
    assert_eq!(summary.lines().collect::<Vec<_>>(), expected);
}

#[test]
fn only_the_chosen_kind_of_fault_strikes() {
    use Fault::{ClockDrift, ClockJump, Crash, Delay, Duplication, Loss, Partition, Pause};
    for kind in [
        Loss,
        Delay,
        Duplication,
        Partition,
        Crash,
        Pause,
        ClockJump,
        ClockDrift,
    ] {
        let summary = passes(&sim(answer).faults([kind]), RUNS).to_string();
        let line = summary
            .lines()
            .find(|line| line.contains("faults:"))
            .unwrap();
        assert_eq!(
            line.trim_end_matches(char::is_numeric),
            format!("  faults:    {kind} ")
        );
    }
}

#[test]
fn clusters_of_any_size_and_duration_get_faults() {
    for (nodes, duration) in [(1, ms(1)), (3, ms(1)), (4, ms(7)), (9, ms(3_600_000))] {
        let sim = Sim::new(nodes, |_| Node::new(answer))
            .request(|_, _| "get")
            .duration(duration);
        let sim = sim.sometimes("a crash", move |view| view.nodes().count() < nodes as usize);
        passes(&sim, RUNS);
    }
}

#[test]
fn a_correct_register_gets_no_warning_even_with_hundreds_of_requests() {
    let sim = register(Mistake::None)
        .retry_after(ms(100))
        .max_requests(300)
        .duration(ms(20_000));
    assert_eq!(passes(&sim, Search::Runs(25)).warnings(), [""; 0]);
}

#[test]
fn each_key_has_its_own_state() {
    // This model returns 1 once it has seen both kinds of request, and the nodes always return 0.
    let both_kinds = || {
        sim(answer).linearizable(None, |first, request| {
            u64::from(*first.get_or_insert(*request) != *request)
        })
    };
    assert_eq!(both_kinds().search(RUNS).unwrap_err().rule, "linearizable");
    passes(&both_kinds().keyed_by(|request| *request), RUNS);
}

#[test]
fn a_search_that_tests_nothing_fails() {
    let silent = || sim(|_, _, _| {}).linearizable(0, |_, _| 0);
    assert_is_empty(silent(), RUNS, "no client ever got a response");
    let without_clients = Sim::new(1, |_| Node::new(answer)).linearizable(0, |_, _| 0);
    assert_is_empty(without_clients, RUNS, "there are no clients");
    assert_is_empty(sim(answer), Search::Runs(0), "nothing was tested");
    let unreachable = sim(answer).sometimes("three nodes", |view| view.nodes().count() == 3);
    assert_is_empty(unreachable, RUNS, "three nodes\n  no run reached");

    silent()
        .search(Search::Seed(1 << 24))
        .expect("a single run need not have a response");
}

#[test]
fn a_kind_of_request_that_is_never_answered_cannot_be_linearizable() {
    let answers_only_puts = || {
        Sim::new(1, |_| {
            Node::new(|id, request, io| {
                if request == "put" {
                    io.respond(id, 0);
                }
            })
        })
        .linearizable(0, |_, _| 0)
        .seed(1)
    };
    let two_generators = || {
        answers_only_puts()
            .request(|_, _| "put")
            .request(|_, _| "get")
    };
    for search in [RUNS, Search::Runs(1), Search::EveryStep] {
        assert_is_empty(two_generators(), search, "`get` requests got a response");
    }
    let one_generator = answers_only_puts().request(|random, _| random.pick(&["put", "get"]));
    assert_is_empty(one_generator, RUNS, "`get` requests got a response");

    // Each of these requests has its own name. A few of them prove nothing, but many do.
    let unique_name = |id| &*format!("get{id}").leak();
    let many_names = answers_only_puts()
        .request(|_, _| "put")
        .request(move |_, id| unique_name(id));
    assert_is_empty(many_names, Search::Runs(3), "from call no. 2 of `request`");
    let few_names = answers_only_puts().request(move |_, id| if id == 1 { "get" } else { "put" });
    passes(&few_names, Search::Runs(3));
}

#[test]
fn a_failure_while_every_step_is_planned_counts_even_if_it_never_happens_again() {
    static CHECKS: AtomicU64 = AtomicU64::new(0);
    let sim = sim(answer).invariant("not the first check", |_| {
        ensure(CHECKS.fetch_add(1, Ordering::Relaxed) > 0, "it is")
    });
    let failure = sim.search(Search::EveryStep).unwrap_err();
    assert_eq!(failure.rule, "not the first check");
}

#[test]
fn suspicious_nodes_get_a_warning() {
    static CALLS: AtomicU64 = AtomicU64::new(0);
    let ignores_reads = sim(|id, request, io| {
        if request == "put" {
            io.respond(id, 0);
        }
    });
    assert_warns(ignores_reads, "No `get` request was ever answered");
    assert_warns(sim(|_, _, io| io.respond(999, 0)), "#999, which no client");
    assert_warns(
        sim(|_, _, io| io.send(0, ())),
        "node 0, which does not exist",
    );
    assert_warns(
        sim(|id, _, io| (0..2).for_each(|it| io.respond(id, it))),
        "two different responses",
    );
    assert_warns(
        sim(|_, _, io| io.set_timer("expiry", ms(60_000))),
        "`expiry` was set but never fired",
    );
    assert_warns(
        sim(|id, _, io| io.respond(id, CALLS.fetch_add(1, Ordering::Relaxed))),
        "when it was repeated",
    );
}

#[test]
fn settings_without_an_effect_get_a_warning() {
    let bare = || Sim::new(1, |_| Node::new(answer));
    assert_warns(bare(), "no guarantee");
    assert_warns(bare(), "no clients");
    assert_warns(bare().keyed_by(|_| 0), "without `linearizable`");
    assert_warns(
        bare().faults([Fault::Delay]).crash_stop(1),
        "No node ever crashes",
    );
    assert_warns(bare().faults([Fault::Duplication]).in_order(), "rules out");
}

#[test]
fn some_runs_last_long_enough_for_a_slow_timer_to_undo_a_goal() {
    let sim = sim(|_, _, io| io.set_timer("expiry", ms(8_000))).eventually("fresh", |view| {
        let is_fresh = view.nodes().all(|(_, node)| node.fired.is_empty());
        ensure(is_fresh, "")
    });
    assert_warns(sim, "\"fresh\" came true, but then became false");
}

#[test]
fn late_timers_keep_their_order() {
    let sim = sim(|id, _, io| io.set_timer(["a", "b", "c", "d"][id as usize - 1], ms(50)));
    let sim = sim
        .max_requests(4)
        .faults([Fault::Pause])
        .invariant("in order", |view| {
            match view.nodes().find(|(_, node)| !node.fired.is_sorted()) {
                Some((_, node)) => Err(format!("the order is {:?}", node.fired)),
                None => Ok(()),
            }
        });
    passes(&sim, Search::Runs(1_000));
}

#[test]
fn two_syncs_finish_in_order_and_in_separate_steps() {
    let sim = sim(|_, _, io| {
        io.sync("first");
        io.sync("second");
    });
    let sim = sim.sometimes("between", |view| {
        view.nodes().any(|(_, node)| node.fired == ["first"])
    });
    passes(&sim, RUNS);
}
