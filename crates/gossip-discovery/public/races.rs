//! Random calls that overlap. All must return, and none may undo the work of another.

use std::collections::BTreeSet;

use rand::RngExt;
use rand::rngs::SmallRng;

use super::AVERAGING;
use super::members::start_member;
use super::network::{NOTHING_SKIPPED, ROOM_FOR_ALL, ask};
use super::runner::{Outcome, finish, for_seeds, pick};
use super::scheduler::{Race, cancel_after};
use crate::{AggregateGossip, ChitchatCluster, Digest, GossipMessage, GossipMode};

/// Section 1.6.
#[test_kit::test]
fn racing_exchanges_return_and_keep_the_sum() {
    let _turn = AVERAGING.blocking_lock();
    for_seeds(3_000, race_averages);
}

/// Section 1.5, hint 3.
#[test_kit::test]
fn racing_calls_about_members_return() {
    for_seeds(800, race_members);
}

/// Section 1.5, hints 3 and 4.
#[test_kit::test]
fn racing_calls_about_keys_return_and_lose_no_change() {
    for_seeds(400, race_keys);
}

fn race_averages(random: &mut SmallRng) -> Outcome {
    // Tiny, huge and inexact numbers expose a solution that rounds or ignores small differences.
    let unit = pick(random, &[1.0, 1.0, 0.1, 1e-25, 1e15]);
    let initial = [-10.0 * unit, pick(random, &[0.0, 25.0 * unit]), 70.0 * unit];
    let weights = initial.map(|_| pick(random, &[1.0, 1.0, 0.0, 0.5]));
    let ids = ["a", "b", "c"];
    let nodes =
        [0, 1, 2].map(|n| AggregateGossip::with_weight(ids[n].into(), initial[n], weights[n]));

    let mut race = Race::default();
    hold_some_numbers(&mut race, random, &nodes);
    let mut values = initial;
    for _ in 0..random.random_range(1..=5) {
        let index = random.random_range(0..nodes.len());
        let node = &nodes[index];
        let id = &node.node_id;
        let peer = pick(random, &nodes.each_ref());
        let exchange = format!("{id}.exchange({})", peer.node_id);
        match random.random_range(0..5) {
            0 => race.add(format!("{id}.cluster_average()"), node.cluster_average()),
            1 => {
                // The value is always the same, so the order of two such calls does not matter.
                values[index] = unit;
                race.add(format!("{id}.set_value({unit:?})"), node.set_value(unit));
            }
            2 => race.add(
                format!("{exchange}, which is dropped if it waits for long"),
                cancel_after(random.random_range(1..4), node.exchange(peer)),
            ),
            _ => race.add(exchange, node.exchange(peer)),
        }
    }
    let calls = race.run(random)?;

    let actual: f64 = nodes.iter().map(|node| *finish(node.estimate.read())).sum();
    let expected: f64 = values.iter().sum();
    let rounding = 1e-10 * unit;
    if (actual - expected).abs() < rounding {
        return Ok(());
    }
    Err(format!(
        "the estimates add up to {actual:?}; expected {expected:?}. Only `set_value` changes the \
         sum, by the difference between the new and the old value (1.6). At first, a, b and c had \
         the values {initial:?} and the weights {weights:?}. {calls}"
    ))
}

/// Holds at most one lock of each node while the calls start.
fn hold_some_numbers<'a>(race: &mut Race<'a>, random: &mut SmallRng, nodes: &'a [AggregateGossip]) {
    for node in nodes {
        let (field, lock) = match random.random_range(0..6) {
            0 => ("local_value", &node.local_value),
            1 => ("weight", &node.weight),
            2 | 3 => ("estimate", &node.estimate),
            _ => continue,
        };
        race.hold(random, &format!("{}.{field}", node.node_id), lock);
    }
}

fn race_members(random: &mut SmallRng) -> Outcome {
    let mode = pick(
        random,
        &[GossipMode::Push, GossipMode::Pull, GossipMode::PushPull],
    );
    let [a, b, c] = ["a", "b", "c"].map(|id| start_member(id, mode));
    if random.random_bool(0.8) {
        finish(a.announce("old:80".into()));
    }
    finish(c.announce("c:80".into()));

    // Sometimes a and c have met before, and c has since been silent. The race then begins
    // while c is alive, about to become suspect, about to become dead, or dead.
    if random.random_bool(0.5) {
        finish(a.handle_data(GossipMessage::Push(finish(c.members()))));
        finish(c.handle_data(GossipMessage::Push(finish(a.members()))));
        for _ in 0..pick(random, &[0, 9, 29, 30]) {
            finish(a.gossip_round());
        }
        finish(c.gossip_round());
    }
    let message = finish(c.open_exchange());

    let mut race = Race::default();
    race.hold(random, "a.members", &a.members);
    race.hold(random, "b.members", &b.members);
    for _ in 0..random.random_range(2..=6) {
        let node = pick(random, &[&a, &a, &b]);
        let peer = pick(random, &[&a, &b]);
        let id = &node.node_id;
        match random.random_range(0..8) {
            0 => race.add(format!("{id}.announce(..)"), node.announce("new:80".into())),
            1 => race.add(format!("{id}.gossip_round()"), node.gossip_round()),
            2 => race.add(format!("{id}.open_exchange()"), node.open_exchange()),
            3 => race.add(format!("{id}.select_peers()"), node.select_peers()),
            4 => race.add(format!("{id}.members()"), node.members()),
            5 => race.add(
                format!("{id}.handle_data(a {mode:?} from c)"),
                node.handle_data(message.clone()),
            ),
            _ => race.add(
                format!("{id}.check_convergence({})", peer.node_id),
                node.check_convergence(peer),
            ),
        }
    }
    race.run(random)?;
    Ok(())
}

fn race_keys(random: &mut SmallRng) -> Outcome {
    let [api, web] = ["api", "web"].map(|id| ChitchatCluster::with_generation(id.into(), 1));
    finish(api.set("old".into(), "1".into()));
    finish(web.set("port".into(), "80".into()));
    ask(&web, &api, ROOM_FOR_ALL);
    let state = finish(web.state.read()).clone();
    let delta = finish(web.delta(&Digest::new(), ROOM_FOR_ALL));
    let mut expected = BTreeSet::from(["old".to_owned()]);

    let mut race = Race::default();
    race.hold(random, "api.state", &api.state);
    // No key is both set and deleted, so the order of the calls does not affect the final keys.
    for key in ["v", "w", "x", "y", "z"] {
        match random.random_range(0..12) {
            0 => race.add("api.digest()", api.digest()),
            1 => race.add("api.node_states()", api.node_states()),
            2 => race.add("api.self_node_state()", api.self_node_state()),
            3 => race.add("api.merge(web.state)", api.merge(&state)),
            4 => race.add("api.apply(a delta of web)", api.apply(delta.clone())),
            5 => race.add("api.purge(2)", api.purge(2)),
            6 => {
                expected.remove("old");
                race.add("api.delete(\"old\", 1)", api.delete("old", 1));
            }
            7 | 8 => race.add("web.apply(api.delta(web.digest(), 2))", async {
                web.apply(api.delta(&web.digest().await, 2).await).await;
            }),
            _ => {
                expected.insert(key.to_owned());
                race.add(
                    format!("api.set({key:?}, ..)"),
                    api.set(key.into(), "1".into()),
                );
            }
        }
    }
    let calls = race.run(random)?;

    let actual = keys_after_catching_up(&web, &api);
    if actual == expected {
        return Ok(());
    }
    Err(format!(
        "after catching up, web has the keys {actual:?} of api; expected {expected:?}. \
         {NOTHING_SKIPPED}. At first, api and its copy had the key \"old\". {calls}"
    ))
}

fn keys_after_catching_up(web: &ChitchatCluster, api: &ChitchatCluster) -> BTreeSet<String> {
    // If two changes got the same version, a cut between them loses the second.
    ask(web, api, 1);
    ask(web, api, ROOM_FOR_ALL);
    let copy = finish(web.node_states()).remove("api");
    let keys = copy.map(|copy| copy.key_values).unwrap_or_default();
    keys.into_keys().collect()
}
