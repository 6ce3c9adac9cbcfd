//! Criterion "rebalancing": plans that distribute partitions with the fewest moves.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;

use proptest::collection::btree_map;
use testbed::Difference;
use testbed::strategy::{BoxedStrategy, Strategy, edge, from_proptest, select, vec};

use super::{check, check_eq};
use crate::{PartitionRebalancer, RebalanceStrategy};

const NODES: [&str; 5] = ["a", "b", "c", "", "A"];

/// A call of `plan_rebalance`.
#[derive(Clone)]
struct Call {
    /// The node of each partition before the plan.
    current: BTreeMap<u32, &'static str>,
    nodes: Vec<&'static str>,
    /// The capacities for `ProportionalCapacity`, or `None` for `MinimumMovement`.
    capacities: Option<BTreeMap<&'static str, u32>>,
}

/// A partition, its node, and its new node.
type Move = (u32, String, String);

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "plan_rebalance({:?}, {:?})", self.current, self.nodes)?;
        match &self.capacities {
            Some(capacities) => write!(f, " by the capacities {capacities:?}"),
            None => write!(
                f,
                " with MinimumMovement, which must ignore the capacities (a: 0, b: 5)"
            ),
        }
    }
}

testbed::sides!("rebalancing_side.rs");

fn calls(strategy: RebalanceStrategy) -> BoxedStrategy<Vec<Call>> {
    let with_capacities = matches!(strategy, RebalanceStrategy::ProportionalCapacity);
    let node = || select(NODES.to_vec());
    // Most partitions are on the first nodes, and some on nodes that are gone.
    let owner = select(vec!["a", "a", "a", "b", "b", "c", "", "gone"]);
    let current = from_proptest(btree_map(
        edge::or(0..30_u32, vec![1 << 16, 1 << 31, u32::MAX]),
        owner,
        0..20,
    ));
    let capacities = from_proptest(btree_map(
        node(),
        select(vec![0, 1, 2, 3, 10, u32::MAX]),
        0..5,
    ));
    let call = (current, vec(node(), 0..6), capacities);
    let call = call.prop_map(move |(current, nodes, capacities)| Call {
        current,
        nodes,
        capacities: with_capacities.then_some(capacities),
    });
    vec(call, 1..4)
}

/// Fails unless each node has its share of the partitions, rounded up or down, and no other node
/// has any.
fn check_shares(call: &Call, after: &HashMap<u32, String>) -> Result<(), String> {
    let nodes: BTreeSet<&str> = call.nodes.iter().copied().collect();
    let capacity = |node: &str| match &call.capacities {
        _ if !nodes.contains(node) => 0,
        Some(capacities) => u64::from(capacities.get(node).copied().unwrap_or(1)),
        None => 1,
    };
    let total: u64 = nodes.iter().map(|node| capacity(node)).sum();
    if total == 0 {
        return Ok(());
    }

    let all: BTreeSet<&str> = after
        .values()
        .map(String::as_str)
        .chain(nodes.iter().copied())
        .collect();
    for node in all {
        let count = after.values().filter(|other| *other == node).count() as u64;
        let share = after.len() as u64 * capacity(node);
        let (least, most) = (share / total, share.div_ceil(total));
        if !(least..=most).contains(&count) {
            let expected = if least == most {
                least.to_string()
            } else {
                format!("{least} or {most}")
            };
            return Err(format!(
                "leaves {count} partitions on {node:?}, expected {expected}, because each listed \
                 node must get its share, rounded up or down, and other nodes keep nothing"
            ));
        }
    }
    Ok(())
}

/// Checks that a plan is valid, minimal and repeatable. An error continues the words "the plan".
fn check_plan(call: &Call, current: &HashMap<u32, String>, moves: &[Move]) -> Result<(), String> {
    if !moves.is_sorted_by(|(one, ..), (next, ..)| one < next) {
        return Err(
            "is out of order, but it must list each partition at most once, in ascending order"
                .to_owned(),
        );
    }

    let mut after = current.clone();
    for (partition, from, to) in moves {
        let previous = after.insert(*partition, to.clone());
        if from == to || previous.as_ref() != Some(from) {
            return Err(format!(
                "moves partition {partition} from {from:?} to {to:?}, expected a move from its \
                 current node to another one"
            ));
        }
    }
    check_shares(call, &after)?;

    let fewest = reference_side::plan(call, current).len();
    if moves.len() != fewest {
        let reason = match fewest {
            0 => "no move can bring a node closer to its share",
            _ => "a plan must use the fewest moves that give each node its share",
        };
        let count = moves.len();
        return Err(format!(
            "has {count} moves, expected {fewest}, because {reason}"
        ));
    }

    let next = submission_side::plan(call, &after);
    if !next.is_empty() {
        return Err(format!(
            "is followed by the plan {next:?} once it is carried out, but no more moves should be \
             needed, because each node already has its share"
        ));
    }

    // A newly built `HashMap` iterates in a different order.
    let again = submission_side::plan(call, &current.clone().into_iter().collect());
    if again != moves {
        return Err(format!(
            "is {again:?} in a second call, expected the same plan for the same input"
        ));
    }
    Ok(())
}

fn check_plans(calls: &[Call]) -> Result<(), Difference> {
    (1..).zip(calls).try_for_each(|(after, call)| {
        let current = call.current.iter();
        let current = current
            .map(|(&partition, node)| (partition, node.to_string()))
            .collect();
        let moves = submission_side::plan(call, &current);
        check_plan(call, &current, &moves).map_err(|violation| {
            let message = format!("the plan {moves:?} {violation} (1.9)");
            Difference { after, message }
        })
    })
}

fn check_large_plan(strategy: RebalanceStrategy) {
    let with_capacities = matches!(strategy, RebalanceStrategy::ProportionalCapacity);
    let nodes: Vec<&str> = (0..70)
        .map(|number| &*format!("n{number}").leak())
        .collect();
    // Each capacity fits in a `u32`, but their sum does not.
    let capacities = nodes
        .iter()
        .copied()
        .zip((1..).map(|number| number * 60_000_000));
    let call = Call {
        current: BTreeMap::new(),
        capacities: with_capacities.then(|| capacities.collect()),
        nodes,
    };
    let current = (0..1_200)
        .map(|id| (id, format!("n{}", 68 + id % 3)))
        .collect();

    if let Err(violation) = check_plan(&call, &current, &submission_side::plan(&call, &current)) {
        panic!(
            "the plan for 1,200 partitions on n68 to n70, and the nodes n0 to n69, \
             {violation:.300} (1.9)"
        );
    }
}

#[test]
fn equal_numbers_take_the_fewest_moves() {
    let calls = || calls(RebalanceStrategy::MinimumMovement);
    testbed::compare("equal numbers", 150, calls, check_plans);
    check_large_plan(RebalanceStrategy::MinimumMovement);
}

#[test]
fn numbers_by_capacity_take_the_fewest_moves() {
    let calls = || calls(RebalanceStrategy::ProportionalCapacity);
    testbed::compare("numbers by capacity", 150, calls, check_plans);
    check_large_plan(RebalanceStrategy::ProportionalCapacity);
}

const PARTITIONS: u32 = 1_000;

/// Ids are multiples of the number of nodes, so that `id % nodes` would put them all on one node.
fn partition_ids() -> impl Iterator<Item = u32> {
    (0..PARTITIONS).map(|number| number * 4)
}

fn all_on(node: &str) -> HashMap<u32, String> {
    partition_ids().map(|id| (id, node.to_owned())).collect()
}

fn some_on(node: &str) -> HashMap<u32, String> {
    partition_ids()
        .step_by(7)
        .map(|id| (id, node.to_owned()))
        .collect()
}

/// Checks and carries out a `Random` plan for four nodes, and returns the node of each partition.
/// The plan must ignore the capacities, and that node a is listed three times.
fn random_placement(seed: u64, current: &HashMap<u32, String>) -> BTreeMap<u32, String> {
    let nodes = ["a", "b", "a", "c", "d", "a"].map(String::from);
    let rebalancer = PartitionRebalancer::new(RebalanceStrategy::Random)
        .with_seed(seed)
        .with_capacities([("a".to_owned(), 0), ("b".to_owned(), 9)].into());
    check_eq(
        "the moves of a random plan without nodes",
        rebalancer.plan_rebalance(current, &[]).len(),
        0,
        "A plan must have no moves if the list of nodes is empty. (1.9)",
    );

    let mut after: BTreeMap<u32, String> = current.clone().into_iter().collect();
    let mut last = None;
    for (partition, from, to) in rebalancer.plan_rebalance(current, &nodes) {
        check(
            last < Some(partition) && from != to,
            "a move of a random plan",
            &(partition, &from, &to),
            "a move to a different node, listed in ascending order of partition (1.9)",
        );
        last = Some(partition);

        let before = after.insert(partition, to);
        check(
            before.as_ref() == Some(&from),
            &format!("the node that partition {partition} leaves in a random plan"),
            &from,
            &format!("{before:?}, the node that the partition is on (1.9)"),
        );
    }
    after
}

#[test]
fn a_random_plan_depends_on_the_seed_and_spreads_partitions() {
    let seed = testbed::seed_for("seed 1").as_u64();
    let first = random_placement(seed, &all_on("a"));

    all_nodes_are_equally_likely(&first);
    a_draw_ignores_the_other_partitions(seed, &first);
    extreme_and_default_seeds_are_repeatable();
    a_draw_depends_on_the_seed_and_not_on_the_old_node(seed, &first);
}

fn all_nodes_are_equally_likely(placement: &BTreeMap<u32, String>) {
    for node in ["a", "b", "c", "d"] {
        let count = placement.values().filter(|other| *other == node).count();
        check(
            (150..=350).contains(&count),
            &format!(
                "partitions of {PARTITIONS} on {node} after a random plan for the nodes a, b, a, \
                 c, d, a"
            ),
            &count,
            "about 250, because every node must be equally likely, even if it is listed twice \
             (1.9)",
        );
    }
}

fn a_draw_ignores_the_other_partitions(seed: u64, first: &BTreeMap<u32, String>) {
    let differs = random_placement(seed, &some_on("b"))
        .into_iter()
        .find(|(id, node)| first[id] != *node);
    check_eq(
        "a partition that gets a different node when most of the other partitions are left out of \
         the input",
        differs,
        None,
        "With `Random`, a partition's node may depend only on the seed, the partition and the list \
         of nodes. (1.9)",
    );
}

fn extreme_and_default_seeds_are_repeatable() {
    let few = some_on("b");
    for seed in [0, u64::MAX] {
        let plan = random_placement(seed, &few);
        check_eq(
            &format!(
                "with the seed {seed}, the nodes that get partitions, and whether a second plan is \
                 the same"
            ),
            (
                BTreeSet::from_iter(plan.values()).len(),
                plan == random_placement(seed, &few),
            ),
            (4, true),
            "With `Random`, every node must be equally likely, whatever the seed is. The same \
             input must always give the same plan. (1.9)",
        );
    }

    let unseeded = || {
        PartitionRebalancer::new(RebalanceStrategy::Random)
            .plan_rebalance(&few, &NODES.map(String::from))
    };
    check_eq(
        "whether two random plans without `with_seed` are the same",
        unseeded() == unseeded(),
        true,
        "The same input must always give the same plan, even if no seed was set. (1.9)",
    );
}

fn a_draw_depends_on_the_seed_and_not_on_the_old_node(seed: u64, first: &BTreeMap<u32, String>) {
    check(
        random_placement(seed, &all_on("gone")) == *first,
        "a random plan with the same seed, for partitions that were elsewhere before",
        "other nodes",
        "the same nodes, because a partition's node may depend only on the seed, the partition and \
         the list of nodes (1.9)",
    );

    let other_seed = testbed::seed_for("seed 2").as_u64();
    check(
        random_placement(other_seed, &all_on("a")) != *first,
        "a random plan with another seed",
        "the same nodes",
        "different nodes, because the plan must depend on the seed (1.9)",
    );
}
