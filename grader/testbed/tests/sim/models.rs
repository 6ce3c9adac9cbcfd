//! Models that see the response, and keys that do not suit the model.

use std::collections::BTreeSet;

use testbed::sim::{Io, NodeId, RequestId, Search, Service, Sim};

use crate::assertions::{failure, passes};
use crate::register::{Mistake, register};
use crate::scripted::{Handler, sim};

const RUNS: Search = Search::Runs(100);

/// A counter that aborts some increments, and applies some others without answering.
struct Counter {
    count: u64,
    applies_aborted: bool,
}

#[derive(Clone, Debug, PartialEq)]
struct Aborted;

impl Service for Counter {
    type Message = ();
    type Timer = ();
    type Request = ();
    type Response = Result<u64, Aborted>;
    type Record = ();

    fn on_request(&mut self, id: RequestId, (): (), io: &mut Io<'_, Self>) {
        let aborts = id % 3 == 1;
        if !aborts || self.applies_aborted {
            self.count += 1;
        }
        if aborts {
            io.respond(id, Err(Aborted));
        } else if id != 5 {
            io.respond(id, Ok(self.count));
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Io<'_, Self>) {}
}

#[test]
fn an_abort_is_legal_only_if_it_has_no_effect() {
    let counter = |applies_aborted| {
        Sim::new(1, move |_| Counter {
            count: 0,
            applies_aborted,
        })
        .request(|_, _| ())
        .faults([])
        .linearizable_with(0, |count, (), response| {
            if response == Some(&Err(Aborted)) {
                return true;
            }
            *count += 1;
            response.is_none_or(|response| *response == Ok(*count))
        })
    };
    passes(&counter(false), RUNS);

    let failure = failure(&counter(true), RUNS);
    assert_eq!(failure.requests.len(), 2);
    assert!(failure.requests[0].ends_with("returns Err(Aborted)"));
    assert!(failure.message.contains("returned Ok(2)"));
}

#[test]
fn a_server_may_choose_any_id_that_is_unused() {
    let unique_ids = |handler: Handler| {
        sim(handler).linearizable_with(BTreeSet::new(), |used, _, id| {
            id.is_none_or(|id| used.insert(*id))
        })
    };
    let unique = unique_ids(|id, _, io| io.respond(id, 100 * id + io.id()));
    passes(&unique, RUNS);
    let repeating = unique_ids(|id, _, io| io.respond(id, io.id()));
    assert_eq!(failure(&repeating, RUNS).requests.len(), 2);
}

#[test]
fn keys_are_blamed_only_if_the_history_passes_without_them() {
    let blames_keys = |sim: Sim<_>| {
        failure(&sim.seed(1), RUNS)
            .to_string()
            .contains("`keyed_by` is probably wrong")
    };
    assert!(blames_keys(
        register(Mistake::None).keyed_by(Option::is_some)
    ));
    assert!(!blames_keys(
        register(Mistake::AnswersBeforeSync).keyed_by(|_| 0)
    ));
}
