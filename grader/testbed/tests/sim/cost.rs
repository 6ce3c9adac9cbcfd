//! The summary gives the latency and the messages of runs without faults.

use testbed::sim::{Io, NodeId, RequestId, Search, Service, Sim, search_in_parallel};

use crate::assertions::{assert_has, ensure, failure, passes};
use crate::scripted::{answer, sim};

/// Sends a request to itself, and then on one round trip for a `get`, or two for a `put`.
struct Relay;

impl Service for Relay {
    type Message = (RequestId, u32);
    type Timer = ();
    type Request = &'static str;
    type Response = ();
    type Record = ();

    fn on_request(&mut self, id: RequestId, request: &str, io: &mut Io<'_, Self>) {
        io.send(io.id(), (id, if request == "get" { 2 } else { 4 }));
    }

    fn on_message(&mut self, _: NodeId, (id, hops): Self::Message, io: &mut Io<'_, Self>) {
        match hops {
            0 => io.respond(id, ()),
            _ => io.broadcast((id, hops - 1)),
        }
    }
}

#[track_caller]
fn assert_summary_has<S: Service>(sim: Sim<S>, expected: &str) {
    let summary = passes(&sim.seed(1), Search::Runs(20));
    assert_has(&summary.to_string(), &[expected]);
}

#[test]
fn the_figures_are_those_of_the_protocol_whatever_the_faults() {
    assert_summary_has(
        Sim::new(2, |_| Relay).request(|_, id| if id % 2 == 0 { "get" } else { "put" }),
        "  latency:   `get` 6.000 ms, `put` 10.000 ms (median, without faults)\n  \
           messages:  3.0 per request (mean, without faults)\n",
    );
}

#[test]
fn ignored_requests_are_mentioned() {
    let sim = sim(|id, _, io| {
        if id <= 3 {
            io.respond(id, 0);
        }
    });
    assert_summary_has(sim, "but only 3 of 8 were answered");
}

#[test]
fn a_guarantee_that_breaks_only_in_an_extra_run_fails_the_search() {
    // A random run spreads its requests over twice as much time as an extra run.
    let sim = || {
        sim(answer)
            .faults([])
            .max_requests(40)
            .invariant("no rush", |view| {
                let is_rushed = view.history().len() == 40 && view.now().as_millis() < 1_300;
                ensure(!is_rushed, "all requests have arrived already")
            })
    };
    assert_eq!(failure(&sim(), Search::Runs(1)).rule, "no rush");
    let failure = search_in_parallel(sim, Search::Runs(1)).unwrap_err();
    assert_eq!((failure.rule.as_str(), failure.runs), ("no rush", Some(2)));
}
