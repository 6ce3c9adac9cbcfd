//! Criterion "laws": merging is commutative, associative and idempotent, for every type.

use super::world::{KINDS, Replica, World, holds};

/// Two ways of merging three states.
type Ways = fn([&Replica; 3]) -> [Replica; 2];

/// Runs a schedule for every type, and then compares two ways of merging three of its states.
fn law(test: &str, law: &str, ways: Ways) {
    holds(test, 24, false, &|replicas, steps| {
        for kind in KINDS {
            let mut world = World::new(kind, replicas);
            world.play(steps);
            // The variables are named after the replicas at these indices of `NAMES`.
            let [a, c, e] = [1, 0, 2].map(|at| world.replica(at));
            let [left, right] = ways([a, c, e]).map(|state| state.shows());
            if left != right {
                let (a, c, e) = (a.shows(), c.shows(), e.shows());
                return Err(format!(
                    "{kind:?}: after \"{}\" the replicas show a = [{a}], c = [{c}], e = [{e}]; {law} show \
                     [{left}] and [{right}]. They must be the same, because merging must be commutative, \
                     associative and idempotent. (1.3)",
                    world.told()
                ));
            }
        }
        Ok(())
    });
}

#[test]
fn merging_is_commutative() {
    let says = "a merged with c, and c merged with a,";
    law("laws::commutative", says, |[a, c, _]| {
        [a.merged(c), c.merged(a)]
    });
    let says = "a merged with c and then e, and a merged with e and then c,";
    law("laws::order", says, |[a, c, e]| {
        [a.merged(c).merged(e), a.merged(e).merged(c)]
    });
}

#[test]
fn merging_is_associative() {
    let says = "(a merged with c) merged with e, and a merged with (c merged with e),";
    law("laws::associative", says, |[a, c, e]| {
        [a.merged(c).merged(e), a.merged(&c.merged(e))]
    });
}

#[test]
fn merging_is_idempotent() {
    law(
        "laws::itself",
        "a merged with itself, and a alone,",
        |[a, _, _]| [a.merged(a), a.clone()],
    );
    let says = "a merged with c twice, and a merged with c once,";
    law("laws::twice", says, |[a, c, _]| {
        [a.merged(c).merged(c), a.merged(c)]
    });
}
