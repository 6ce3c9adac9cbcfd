//! Changes and merges three replicas at random, and tries the laws on the states that arise.

use std::fmt::Debug;

use super::{id, merged};
use crate::{CRDT, GCounter, LWWMap, LWWRegister, ORSet, PNCounter, ReplicaId};

/// A call's text for the log, and a function that makes the call at a replica. It also gets the
/// number of the new state, so that no two writes have the same value.
type Call<C> = (&'static str, fn(&mut C, &ReplicaId, usize));

fn check_laws<C: CRDT, V: Debug + PartialEq>(
    create: fn(ReplicaId) -> C,
    read: fn(&C) -> V,
    calls: &[Call<C>],
) {
    let names = ["A", "B", "C"];
    let mut has_changed = false;
    test_kit::for_seeds(100, |run| {
        run.step("states 0, 1 and 2: A, B and C are new");
        let mut replicas = names.map(id).map(create);
        let mut states = replicas.to_vec();
        for new in 3..20 {
            let at = run.number(0..=2);
            let [x, y] = [(); 2].map(|()| run.number(0..=new - 1));
            if run.chance(50) {
                let (text, call) = run.pick(calls);
                run.step(format!("state {new}: {} calls {text}", names[at]));
                call(&mut replicas[at], &id(names[at]), new);
            } else {
                run.step(format!("state {new}: {} merges state {x}", names[at]));
                replicas[at].merge(&states[x]);
            }
            states.push(replicas[at].clone());

            let [a, b, c] = [new, x, y].map(|number| &states[number]);
            let case = format!("where + merges, and a, b and c are the states {new}, {x} and {y}");
            let doubled = read(&merged(a, &[a]));
            assert_eq!(doubled, read(a), "a+a must equal a, {case}");
            let expected = read(&merged(a, &[b, c]));
            for (order, state) in [
                ("a+c+b", merged(a, &[c, b])),
                ("c+b+a", merged(c, &[b, a])),
                ("a+(b+c)", merged(a, &[&merged(b, &[c])])),
                ("a+b+c+b+a", merged(a, &[b, c, b, a])),
            ] {
                assert_eq!(read(&state), expected, "{order} must equal a+b+c, {case}");
            }
            has_changed |= expected != read(&states[0]);
        }
    });
    assert!(has_changed, "no call ever changed the value of a replica");
}

/// Section 1.1.
#[test_kit::test]
fn counters_converge() {
    let increment: Call<GCounter> = ("GCounter::increment", |it, id, _| it.increment(id));
    check_laws(|_| GCounter::new(), GCounter::value, &[increment]);
    let calls: [Call<PNCounter>; 2] = [
        ("PNCounter::increment", |it, id, _| it.increment(id)),
        ("PNCounter::decrement", |it, id, _| it.decrement(id)),
    ];
    check_laws(|_| PNCounter::new(), PNCounter::value, &calls);
}

/// Section 1.1.
#[test_kit::test]
fn registers_converge() {
    let set: Call<LWWRegister<usize>> = ("set(state's number)", |it, _, n| it.set(n));
    check_laws(LWWRegister::new, |it| it.get().copied(), &[set]);
}

/// Section 1.1.
#[test_kit::test]
fn sets_converge() {
    let calls: [Call<ORSet<u8>>; 2] = [
        ("insert(1)", |set, _, _| set.insert(1)),
        ("remove(&1)", |set, _, _| _ = set.remove(&1)),
    ];
    check_laws(ORSet::new, |set| set.contains(&1), &calls);
}

/// Section 1.1.
#[test_kit::test]
fn maps_converge() {
    let calls: [Call<LWWMap<u8, usize>>; 3] = [
        ("insert(1, state's number)", |map, _, n| map.insert(1, n)),
        ("insert(2, state's number)", |map, _, n| map.insert(2, n)),
        ("remove(&1)", |map, _, _| map.remove(&1)),
    ];
    let read = |map: &LWWMap<u8, usize>| [1, 2].map(|key| map.get(&key).copied());
    check_laws(LWWMap::new, read, &calls);
}
