//! A report shows the cause of its failure, even if a client notices the damage much later.

use testbed::sim::{Boot, Failure, Fault, Io, NodeId, RequestId, Search, Service, Sim, ms};
use testbed::{FaultKind, What};

use crate::assertions::{assert_has, ensure, failure};
use crate::register::{Mistake, register};
use crate::scripted;

#[derive(Clone, Debug)]
enum Message {
    Store(u64),
    Heartbeat(u64),
}

/// Node 1 stores two versions at node 2, which wrongly lets an old version replace a newer one.
/// The facts say nothing about that, but change with each of the many heartbeats.
#[derive(Default)]
struct Replica {
    ticks: u64,
    heard: u64,
    version: u64,
    has_gone_back: bool,
}

impl Service for Replica {
    type Message = Message;
    type Timer = ();
    type Request = ();
    type Response = ();
    type Record = ();

    fn on_start(&mut self, io: &mut Io<'_, Self>) {
        io.set_timer((), ms(20));
    }

    fn on_request(&mut self, _: RequestId, (): (), _: &mut Io<'_, Self>) {}

    fn on_timer(&mut self, (): (), io: &mut Io<'_, Self>) {
        self.ticks += 1;
        if io.id() == 1 && self.ticks <= 2 {
            io.send(2, Message::Store(self.ticks));
        }
        io.broadcast(Message::Heartbeat(self.ticks));
        io.set_timer((), ms(20));
    }

    fn on_message(&mut self, _: NodeId, message: Message, _: &mut Io<'_, Self>) {
        match message {
            Message::Heartbeat(tick) => self.heard = tick,
            Message::Store(version) => {
                self.has_gone_back |= version < self.version;
                self.version = version;
            }
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![
            ("role", "replica".to_owned()),
            ("heard", self.heard.to_string()),
        ]
    }
}

/// Finds a run in which node 2 `is_wrong`, which is noticed only after hundreds of steps.
fn late_failure(fault: Fault, is_wrong: fn(&Replica) -> bool) -> Failure {
    let sim = Sim::new(3, |_| Replica::default()).faults([fault]).seed(1);
    let sim = sim.invariant("node 2 is right", move |view| match view.last_stepped() {
        Some((2, node)) if node.ticks == 40 && is_wrong(node) => Err("it is not".to_owned()),
        _ => Ok(()),
    });
    failure(&sim, Search::Runs(500))
}

fn diagram(failure: &Failure) -> String {
    let report = failure.to_string();
    report.split_once("steps are shown").unwrap().0.to_owned()
}

#[test]
fn a_delay_of_all_messages_shrinks_to_one_and_its_silent_steps_are_drawn() {
    let failure = late_failure(Fault::Delay, |node| node.has_gone_back);
    let [testbed::Fault::Delayed { message, by, .. }] = &failure.faults[..] else {
        panic!("expected a single late message");
    };
    assert_eq!(message, "Store(1)");
    assert!(
        (ms(20)..ms(28)).contains(by),
        "expected little more than a tick"
    );

    let diagram = diagram(&failure);
    assert_has(
        &diagram,
        &[
            "1 to 2: Store(2)\n",
            "1 to 2: Store(1) (2",
            "ms late)",
            "\n22 of 3",
        ],
    );
    assert_has(&diagram, &["node   1   2   3\n", "): heard 39\n"]);
    assert!(
        !diagram.contains("role"),
        "expected only facts that changed"
    );
}

#[test]
fn a_message_that_never_arrives_is_named_and_drawn() {
    for (fault, line) in [
        (Fault::Loss, "Store(2) from 1 to 2 is lost"),
        (Fault::Delay, "Store(2) from 1 to 2 is delayed"),
    ] {
        let failure = late_failure(fault, |node| node.version == 1 && !node.has_gone_back);
        assert_eq!(failure.faults.len(), 1);
        assert_has(&diagram(&failure), &["1 to 2: Store(1)\n", line]);
    }
}

#[test]
fn an_early_crash_is_shortened_and_drawn_with_its_restart() {
    let failure = late_failure(Fault::Crash, |node| node.version == 0);
    let [testbed::Fault::Planned(crash)] = &failure.faults[..] else {
        panic!("expected a single crash");
    };
    assert_eq!(crash.kind, FaultKind::Crash(2));
    assert!(
        crash.ends - crash.begins < ms(2),
        "expected a crash of about 1 ms"
    );
    assert_has(
        &diagram(&failure),
        &[
            "node 2 crashes",
            "at 2: restarts (no. 1): role replica, heard 0",
        ],
    );
}

#[test]
fn a_guarantee_that_breaks_in_a_restart_gets_a_diagram() {
    let sim = register(Mistake::None).invariant("no node restarts", |view| {
        ensure(view.nodes().all(|(_, node)| node.restarts == 0), "one has")
    });
    let failure = failure(&sim, Search::Runs(100));
    assert_has(
        &diagram(&failure),
        &["crashes", "restarts (no. 1): writes 0 (breaks"],
    );
}

#[test]
fn a_clock_that_is_ahead_from_the_start_is_drawn() {
    let sim = scripted::sim(|id, _, io| io.respond(id, io.now().as_secs()));
    let sim = sim.faults([]).clock_skew(ms(60_000));
    let sim = sim.invariant("time never goes back", |view| {
        let times = view.history().iter().filter_map(|call| call.response);
        ensure(times.is_sorted(), "")
    });
    assert_has(
        &diagram(&failure(&sim, Search::Runs(100))),
        &["│   the clock of node"],
    );
}

#[test]
fn a_full_diagram_says_so_and_the_schedule_has_the_rest() {
    let sim = Sim::new(2, |_| Replica::default()).faults([]);
    let mut heard = std::collections::BTreeSet::new();
    let sim = sim.invariant("few heartbeats arrive", move |view| {
        heard.extend(view.nodes().map(|(_, node)| node.heard));
        ensure(heard.len() < 50, "")
    });
    let failure = failure(&sim, Search::Runs(1));
    assert_has(&diagram(&failure), &["the diagram is full", "\n80 of "]);

    let all = format!("{failure:#}");
    for event in &failure.schedule {
        assert_has(&all, &[&event.to_string()]);
        // Programs read a node's whole state from its notes.
        if let What::Noted { text } = &event.what {
            assert_has(text, &["role replica, heard "]);
        }
    }
}

#[test]
fn a_stall_lists_all_its_faults_even_if_its_report_is_folded() {
    // The node stops answering at its tenth restart.
    let boot = |boot: Boot<_>| match boot.restarts {
        ..10 => scripted::Node::new(scripted::answer),
        _ => scripted::Node::new(|_, _, _| {}),
    };
    for request in ["get", "word ".repeat(3_000).leak()] {
        let sim = Sim::new(1, boot).request(move |_, _| request);
        let sim = sim.faults([Fault::Crash]).retry_after(ms(200)).seed(1);
        let failure = failure(&sim, Search::Runs(100));
        let report = failure.to_string();
        assert_eq!(report.contains("is folded"), request != "get", "{report}");
        assert!(failure.faults.len() >= 10, "{report}");
        for fault in &failure.faults {
            assert_has(&report, &[&fault.to_string()]);
        }
    }
}

#[test]
fn a_report_of_many_long_steps_is_folded_to_a_hundred_lines() {
    let request: &str = "word ".repeat(200).leak();
    let sim = || {
        Sim::new(3, |_| scripted::Node::new(scripted::answer))
            .request(move |_, _| request)
            .faults([])
            .max_requests(60)
            .seed(1)
    };
    // Both guarantees break at the 50th request, so the failure needs all before it.
    let with_long_message = sim().invariant("there are few requests", |view| {
        ensure(view.history().len() < 50, "too many\n".repeat(200))
    });
    let with_long_timeline = sim().linearizable(0, |count, _| {
        *count += 1;
        u64::from(*count >= 50)
    });

    for (sim, cut) in [
        (with_long_message, "  … 193 more lines\n"),
        (with_long_timeline, "and 42 more, 42 of them marked ✗\n"),
    ] {
        let failure = failure(&sim, Search::Runs(100));
        let report = failure.to_string();
        assert!(
            report.lines().count() <= 100 && report.lines().all(|line| line.chars().count() <= 240),
            "expected at most 100 lines of 240 characters:\n{report}"
        );
        assert_has(&report, &[cut, "(breaks the rule)", "with `--all`"]);

        let all = format!("{failure:#}");
        assert_has(&all, &[&failure.message]);
        for request in &failure.requests {
            assert_has(&all, &[request]);
        }
    }
}
