//! Judges the states of a history.

use test_kit::Run;

use super::super::version::{COUNTER_BOTH_WAYS, GROWING_COUNTER, LAWS, MAP, REGISTER, SET};
use super::cluster::{Cluster, Stage, State};
use super::replica::Replica;
use super::steps::{Kind, Update};

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Law {
    Commutative,
    Associative,
    Idempotent,
}

/// Returns the section that says how updates change this `kind` of CRDT.
pub(super) fn section(kind: Kind) -> &'static str {
    match kind {
        Kind::GCounter => GROWING_COUNTER,
        Kind::PNCounter => COUNTER_BOTH_WAYS,
        Kind::LWWRegister => REGISTER,
        Kind::ORSet => SET,
        Kind::LWWMap => MAP,
    }
}

/// Checks that the replica with this `index` shows the result of the updates that it has seen.
pub(super) fn check_updates(cluster: &Cluster<'_>, index: usize) -> Result<(), String> {
    let settings = cluster.settings;
    let state = &cluster.nodes[index].state;
    let candidates = candidates(cluster, state);
    for (&key, actual) in cluster.sample.iter().zip(state.value.read(&cluster.sample)) {
        let expected = &candidates[key % settings.keys];
        if expected.contains(&actual) {
            continue;
        }
        let describe = |value: &Option<i64>| state.value.describe(key, *value);
        let mut expected: Vec<String> = expected.iter().map(describe).collect();
        expected.dedup();
        let reason = match settings.kind {
            Kind::GCounter | Kind::PNCounter => {
                "a counter includes each change that it has seen once"
            }
            Kind::LWWRegister | Kind::LWWMap => "a write wins over all that its replica had seen",
            Kind::ORSet => "a removal takes away exactly the insertions that it has seen",
        };
        return Err(format!(
            "{} has {} after the last step, expected {}: {reason} ({})",
            settings.ids[index],
            describe(&actual),
            expected.join(" or "),
            section(settings.kind)
        ));
    }
    Ok(())
}

/// Returns the values that each key may have. Which write wins depends on the solution's clock.
fn candidates(cluster: &Cluster<'_>, state: &State) -> Vec<Vec<Option<i64>>> {
    let mut current = vec![Vec::new(); cluster.settings.keys];
    for (update, stage) in cluster.updates.iter().zip(&state.stages) {
        if matches!(stage, Stage::Current) {
            current[update.key].push(update);
        }
    }

    let values_after = |updates: Vec<&Update>| match cluster.settings.kind {
        Kind::GCounter | Kind::PNCounter => {
            let amount = |it: &Update| if it.removes { -it.value } else { it.value };
            vec![Some(updates.into_iter().map(amount).sum())]
        }
        Kind::ORSet => vec![updates.iter().any(|it| !it.removes).then_some(1)],
        Kind::LWWRegister | Kind::LWWMap if updates.is_empty() => vec![None],
        Kind::LWWRegister | Kind::LWWMap => {
            let value = |it: &Update| (!it.removes).then_some(it.value);
            updates.into_iter().map(value).collect()
        }
    };
    current.into_iter().map(values_after).collect()
}

/// Tries the `laws` on the newest state and two others.
pub(super) fn check_laws(cluster: &Cluster<'_>, laws: &[Law], run: &Run) -> Result<(), String> {
    let new = cluster.states.len() - 1;
    let [x, y] = [(); 2].map(|()| run.number(0..=new));
    let [a, b, c] = [new, x, y].map(|number| &cluster.states[number].value);
    let all = a.merged(&[b, c]);
    let compare = |left: (&str, &Replica), right: (&str, &Replica)| {
        check_equal(cluster, left, right).map_err(|problem| {
            format!("{problem}, where + merges, and a, b and c are the states {new}, {x} and {y}")
        })
    };
    for law in laws {
        match law {
            Law::Commutative => {
                compare(("a+c+b", &a.merged(&[c, b])), ("a+b+c", &all))?;
                compare(("c+b+a", &c.merged(&[b, a])), ("a+b+c", &all))?;
            }
            Law::Associative => {
                compare(("a+(b+c)", &a.merged(&[&b.merged(&[c])])), ("a+b+c", &all))?;
            }
            Law::Idempotent => {
                compare(("a+a", &a.merged(&[a])), ("a", a))?;
                compare(("a+b+c+b+a", &all.merged(&[b, a])), ("a+b+c", &all))?;
            }
        }
    }
    Ok(())
}

/// Checks that all replicas have the same value.
pub(super) fn check_agreement(cluster: &Cluster<'_>) -> Result<(), String> {
    let ids = &cluster.settings.ids;
    let first = (ids[0].as_str(), &cluster.nodes[0].state.value);
    for (id, node) in ids.iter().zip(&cluster.nodes) {
        check_equal(cluster, (id, &node.state.value), first)?;
    }
    Ok(())
}

/// Compares two named states that have merged the same updates.
fn check_equal(
    cluster: &Cluster<'_>,
    (left_name, left): (&str, &Replica),
    (right_name, right): (&str, &Replica),
) -> Result<(), String> {
    let keys = &cluster.sample;
    let values = left.read(keys).into_iter().zip(right.read(keys));
    for (&key, (one, other)) in keys.iter().zip(values) {
        if one != other {
            return Err(format!(
                "{left_name} has {} and {right_name} has {}, but they must be equal ({LAWS})",
                left.describe(key, one),
                right.describe(key, other)
            ));
        }
    }
    Ok(())
}
