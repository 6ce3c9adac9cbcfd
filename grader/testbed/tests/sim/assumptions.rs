//! The faults reach the bounds that a `Sim` sets for clocks and crashes, and stay within them.

use std::time::Duration;

use testbed::sim::{Fault, Io, NodeId, RequestId, Search, Service, Sim, ms};

use crate::assertions::{failure, passes};
use crate::register::{Mistake, register};
use crate::scripted::{answer, sim};

const RUNS: Search = Search::Runs(200);
const CLOCK_START: Duration = Duration::from_secs(1_000);

/// Remembers what its clock showed at the start, and in its latest step.
#[derive(Default)]
struct Clock {
    first: Duration,
    latest: Duration,
}

impl Service for Clock {
    type Message = ();
    type Timer = ();
    type Request = ();
    type Response = ();
    type Record = ();

    fn on_start(&mut self, io: &mut Io<'_, Self>) {
        self.first = io.now();
        self.latest = io.now();
    }

    fn on_request(&mut self, _: RequestId, (): (), io: &mut Io<'_, Self>) {
        self.latest = io.now();
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Io<'_, Self>) {}
}

fn clocks() -> Sim<Clock> {
    Sim::new(3, |_| Clock::default())
        .request(|_, _| ())
        .max_requests(8)
        .faults([])
        .seed(1)
}

/// Checks each new reading of a clock against the true time since the start.
fn checking(is_good: impl Fn(&Clock, Duration) -> bool + Clone + 'static) -> Sim<Clock> {
    let mut checked = Duration::ZERO;
    clocks().invariant("the clocks are good", move |view| {
        if let Some((_, clock)) = view.last_stepped()
            && clock.latest != checked
        {
            checked = clock.latest;
            if !is_good(clock, view.now()) {
                return Err(format!("a clock shows {checked:?} after {:?}", view.now()));
            }
        }
        Ok(())
    })
}

fn ahead_by_at_most(max: Duration) -> Sim<Clock> {
    checking(move |clock, now| (now..=now + max).contains(&(clock.latest - CLOCK_START)))
}

fn drifting_by_at_most(ppm: u32) -> Sim<Clock> {
    let rounding = Duration::from_micros(10);
    checking(move |clock, now| {
        (clock.latest - clock.first).abs_diff(now) <= now * ppm / 1_000_000 + rounding
    })
}

#[test]
fn skew_reaches_its_bound_and_a_report_names_the_clock() {
    passes(&ahead_by_at_most(ms(7)).clock_skew(ms(7)), RUNS);

    let too_strict = ahead_by_at_most(Duration::from_micros(6_999)).clock_skew(ms(7));
    let faults = failure(&too_strict, RUNS).faults;
    assert_eq!(faults.len(), 1);
    assert!(faults[0].to_string().ends_with("is 7.000 ms ahead"));
}

#[test]
fn skew_does_not_change_intervals() {
    passes(&drifting_by_at_most(0).clock_skew(ms(500)), RUNS);
}

#[test]
fn drift_stays_within_its_bound() {
    passes(&drifting_by_at_most(1_000).clock_drift(1_000), RUNS);
    failure(&drifting_by_at_most(500).clock_drift(1_000), RUNS);
}

#[test]
fn the_summary_says_if_the_nodes_read_clocks_that_agreed() {
    fn clocks_line<S: Service>(sim: Sim<S>) -> Option<String> {
        let summary = passes(&sim, RUNS).to_string();
        let (_, rest) = summary.split_once("clocks:")?;
        Some(rest.lines().next()?.trim().to_owned())
    }
    assert_eq!(
        clocks_line(clocks()).unwrap(),
        "the nodes read clocks that always agreed; see `Sim::clock_skew`"
    );
    assert_eq!(
        clocks_line(clocks().clock_skew(ms(7))).unwrap(),
        "started up to 7.000 ms apart"
    );
    assert_eq!(clocks_line(clocks().faults([Fault::ClockJump])), None);
    assert_eq!(clocks_line(Sim::new(1, |_| Clock::default())), None);
    assert_eq!(clocks_line(sim(answer)), None);
}

#[test]
fn only_the_spared_node_never_crashes() {
    let restarting = || {
        register(Mistake::None)
            .max_requests(6)
            .seed(1)
            .invariant("node 1 is up", |view| match view.nodes().next() {
                Some((1, _)) => Ok(()),
                _ => Err("it is down".to_owned()),
            })
            .sometimes("a crash", |view| view.nodes().count() < 3)
    };
    for search in [RUNS, Search::EveryStep] {
        for sim in [restarting(), restarting().crash_stop(1)] {
            passes(&sim.never_crash(1), search);
        }
        assert_eq!(
            failure(&restarting().never_crash(2), search).rule,
            "node 1 is up"
        );
    }
}

#[test]
fn the_nodes_that_are_not_spared_can_crash_all_at_once() {
    let sim = Sim::new(30, |_| crate::scripted::Node::new(answer))
        .request(|_, _| "get")
        .faults([Fault::Crash])
        .never_crash(1)
        .never_crash(2)
        .sometimes("only the spared nodes are up", |view| {
            view.nodes().map(|(id, _)| id).eq([1, 2])
        });
    passes(&sim.seed(1), Search::Runs(20));
}

#[test]
#[should_panic(expected = "`never_crash` names node 0, but the ids are 1 to 3")]
fn an_unknown_node_cannot_be_spared() {
    let _ = clocks().never_crash(0);
}
