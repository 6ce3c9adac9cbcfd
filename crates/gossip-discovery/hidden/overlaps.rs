//! Any two calls at the same time.

use testbed::check_eq;

use super::key_nodes::catch_up;
use super::poll::{call, now, overlap};
use crate::{AggregateGossip, ChitchatCluster, Digest, GossipMessage, GossipMode, GossipProtocol};

/// What a test checks: that the calls end, or what they leave behind if they do.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Demand {
    End,
    Result,
}

impl Demand {
    fn wants_result(self, (calls, have_ended): &(String, bool)) -> bool {
        if self == Self::End {
            check_eq(
                &testbed::no_progress(format!("whether {calls} all return")),
                *have_ended,
                true,
                "Every call must return, even if it overlaps with other calls. This includes two \
                 nodes that call each other at the same time, and a node that calls itself. (1.5)",
            );
        }
        self == Self::Result && *have_ended
    }
}

fn pairs(count: usize) -> impl Iterator<Item = [usize; 2]> {
    (0..count * count).map(move |n| [n / count, n % count])
}

pub(super) fn of_averages(demand: Demand) {
    // A `set_value` that is wrong on its own fails another test.
    let [a, b] = [("a", 0.0), ("b", 4.0)].map(|(id, value)| AggregateGossip::new(id.into(), value));
    now(a.exchange(&b));
    (0..2).for_each(|_| now(a.set_value(1.0)));
    let adds_difference = *now(a.estimate.read()) == 3.0;
    for (pair, held) in pairs(6).flat_map(|pair| (0..12).map(move |held| (pair, held))) {
        let nodes = [("a", 16.0), ("b", 32.0), ("c", 80.0)]
            .map(|(id, value)| AggregateGossip::new(id.into(), value));
        let [a, b, c] = &nodes;
        let calls = [pair[0], pair[1], 6].map(|nth| match nth {
            0 => call("a.exchange(b)", a.exchange(b)),
            1 => call("b.exchange(a)", b.exchange(a)),
            2 => call("b.exchange(c)", b.exchange(c)),
            3 => call("a.set_value(8)", a.set_value(8.0)),
            4 => call("a.cluster_average()", a.cluster_average()),
            5 => call("b.cluster_average()", b.cluster_average()),
            _ => call("c.exchange(a)", c.exchange(a)),
        });
        let node = &nodes[held % 2];
        let lock = [&node.local_value, &node.estimate, &node.weight][held % 3];
        let guards = (
            (held < 6).then(|| now(lock.write())),
            (held >= 6).then(|| now(lock.read())),
        );
        let ran = overlap(calls.into(), guards);
        if demand.wants_result(&ran) && (adds_difference || !pair.contains(&3)) {
            let sum: f64 = nodes.iter().map(|node| *now(node.estimate.read())).sum();
            let expected = if pair.contains(&3) { 120.0 } else { 128.0 };
            check_eq(
                &format!("the sum of the estimates 16, 32 and 80 after {}", ran.0),
                sum,
                expected,
                "Exchanges must not change the sum of all estimates, even if they overlap. Only \
                 `set_value` changes it, by the difference between the new and the old value. \
                 (1.6)",
            );
        }
    }
}

pub(super) fn of_keys(demand: Demand) {
    for pair in pairs(9) {
        let [node, other, copy] =
            ["a", "b", "c"].map(|id| ChitchatCluster::with_generation(id.into(), 1));
        for key in ["old", "gone"] {
            now(node.set(key.into(), "1".into()));
        }
        now(node.delete("gone", 0));
        catch_up(&copy, &node, 1);
        now(other.set("x".into(), "1".into()));
        let (state, digest) = (now(other.state.read()).clone(), Digest::new());
        let calls = [pair[0], pair[1], 9].map(|nth| match nth {
            0 => call("set(x)", node.set("x".into(), "1".into())),
            1 => call("delete(old)", node.delete("old", 5)),
            2 => call("purge", node.purge(1)),
            3 => call("merge", node.merge(&state)),
            4 => call("apply", node.apply(now(other.delta(&digest, 9)))),
            5 => call("delta", async {
                now(copy.apply(node.delta(&digest, 9).await))
            }),
            6 => call("digest", node.digest()),
            7 => call("node_states", node.node_states()),
            8 => call("self_node_state", node.self_node_state()),
            _ => call("set(y)", node.set("y".into(), "1".into())),
        });
        let ran = overlap(calls.into(), now(node.state.write()));
        if demand.wants_result(&ran) {
            catch_up(&copy, &node, 1);
            catch_up(&copy, &node, 9);
            let has = |key| {
                now(copy.node_states())
                    .get("a")
                    .is_some_and(|it| it.key_values.contains_key(key))
            };
            check_eq(
                &format!("whether a copy gets x and y after {} at the owner", ran.0),
                [has("x"), has("y")],
                [pair.contains(&0), true],
                "A copy must not skip any change. Once it has caught up, it must have all of the \
                 owner's keys and values. (1.3)",
            );
        }
    }
}

pub(super) fn of_members(demand: Demand) {
    for (pair, mode) in
        pairs(9).flat_map(|pair| [GossipMode::Pull, GossipMode::PushPull].map(|mode| (pair, mode)))
    {
        let [node, other] = ["a", "b"].map(|id| GossipProtocol::with_seed(id.into(), mode, 1, 1));
        let [older, newer] = [(); 2].map(|()| {
            now(other.announce("there".into()));
            now(other.members())
        });
        now(node.announce("here".into()));
        let calls = [pair[0], pair[1], 0].map(|nth| match nth {
            0 => call("announce", node.announce("here".into())),
            1 => call("gossip_round", node.gossip_round()),
            2 => call(
                "handle_data(heartbeat 1 of b)",
                node.handle_data(GossipMessage::PushPull(older.clone())),
            ),
            3 => call(
                "handle_data(heartbeat 2 of b)",
                node.handle_data(GossipMessage::Push(newer.clone())),
            ),
            4 => call(
                "handle_data(Pull)",
                node.handle_data(GossipMessage::Pull([].into())),
            ),
            5 => call("open_exchange", node.open_exchange()),
            6 => call("select_peers", node.select_peers()),
            7 => call("check_convergence(itself)", node.check_convergence(&node)),
            _ => call("check_convergence(b)", node.check_convergence(&other)),
        });
        let ran = overlap(calls.into(), now(node.members.write()));
        if demand.wants_result(&ran) {
            let found = ["a", "b"].map(|id| {
                now(node.members.read())
                    .get(id)
                    .map(|it| it.heartbeat as usize)
            });
            let expected = [
                Some(2 + pair.iter().filter(|nth| **nth < 2).count()),
                [2, 1].into_iter().find(|beat| pair.contains(&(beat + 1))),
            ];
            check_eq(
                &format!(
                    "the node's own heartbeat (at first 1) and its record of b's heartbeat after \
                     {}",
                    ran.0
                ),
                found,
                expected,
                "Even if calls overlap, every `announce` and every round must raise the heartbeat \
                 by 1, and a node must keep the newest record of each member. (1.5, 1.7)",
            );
        }
    }
}
