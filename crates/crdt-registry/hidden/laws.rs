//! Criterion "laws": merging is commutative, associative and idempotent. Sets have a test for each
//! law, and every other type has one test for all three.

use testbed::in_setup;

use super::world::{Kind, Replica, Step, World, holds};

/// Two ways of merging three states.
type Ways = fn([&Replica; 3]) -> [Replica; 2];

/// Runs random schedules, and after each compares two ways of merging three of its states.
fn law(test: &str, kind: Kind, law: &str, ways: Ways) {
    // The laws would also hold for a type that ignores every change.
    let change = Step::Change {
        at: 0,
        what: 0,
        with: 0,
    };
    let steps = [
        change,
        Step::Send { from: 0 },
        Step::Deliver { to: 1, message: 0 },
    ];
    if let Err(message) = World::new(kind, 2).run(&steps) {
        panic!("{}", in_setup(message));
    }

    // Few schedules lead to the concurrent removals that make a set break a law.
    let cases = if kind == Kind::ORSet { 100 } else { 24 };
    holds(test, cases, false, &|replicas, steps| {
        let mut world = World::new(kind, replicas);
        world.play(steps);
        // The variables are named after the replicas at these indices of `NAMES`.
        let [a, c, e] = [1, 0, 2].map(|at| world.replica(at));
        let [left, right] = ways([a, c, e]).map(|state| state.shows());
        if left == right {
            return Ok(());
        }
        let [a, c, e] = [a, c, e].map(Replica::shows);
        Err(format!(
            "{kind:?}: after \"{}\" the replicas show a = [{a}], c = [{c}], e = [{e}]; {law} show \
             [{left}] and [{right}]. They must be the same, because merging must be commutative, \
             associative and idempotent. (1.3)",
            world.told()
        ))
    });
}

fn check_commutative(kind: Kind) {
    let says = "a merged with c, and c merged with a,";
    law("laws::commutative", kind, says, |[a, c, _]| {
        [a.merged(c), c.merged(a)]
    });
    let says = "a merged with c and then e, and a merged with e and then c,";
    law("laws::order", kind, says, |[a, c, e]| {
        [a.merged(c).merged(e), a.merged(e).merged(c)]
    });
}

fn check_associative(kind: Kind) {
    let says = "(a merged with c) merged with e, and a merged with (c merged with e),";
    law("laws::associative", kind, says, |[a, c, e]| {
        [a.merged(c).merged(e), a.merged(&c.merged(e))]
    });
}

fn check_idempotent(kind: Kind) {
    let says = "a merged with itself, and a alone,";
    law("laws::itself", kind, says, |[a, _, _]| {
        [a.merged(a), a.clone()]
    });
    let says = "a merged with c twice, and a merged with c once,";
    law("laws::twice", kind, says, |[a, c, _]| {
        [a.merged(c).merged(c), a.merged(c)]
    });
}

fn check_all_laws(kind: Kind) {
    check_commutative(kind);
    check_associative(kind);
    check_idempotent(kind);
}

#[test]
fn growing_counters_obey_the_laws() {
    check_all_laws(Kind::GCounter);
}

#[test]
fn counters_both_ways_obey_the_laws() {
    check_all_laws(Kind::PNCounter);
}

#[test]
fn registers_obey_the_laws() {
    check_all_laws(Kind::LWWRegister);
}

#[test]
fn maps_obey_the_laws() {
    check_all_laws(Kind::LWWMap);
}

#[test]
fn merging_is_commutative() {
    check_commutative(Kind::ORSet);
}

#[test]
fn merging_is_associative() {
    check_associative(Kind::ORSet);
}

#[test]
fn merging_is_idempotent() {
    check_idempotent(Kind::ORSet);
}
