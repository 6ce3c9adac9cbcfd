//! Criterion "joining": a network whose nodes join one by one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use testbed::{Random, check, check_eq, check_text, lock};

use super::peers::{answer_with, contact, id_with_prefix, prefix_of};
use super::world::submission_side::World;
use super::{bits, bytes, run};
use crate::{DhtError, KademliaMessage, KademliaNode, NodeAddr, NodeId};

const K: usize = 4;

/// A network of the submission's own nodes.
#[derive(Default)]
struct Cluster {
    nodes: Arc<Mutex<BTreeMap<NodeId, KademliaNode>>>,
}

fn random_id(random: &mut Random) -> NodeId {
    id_with_prefix(random.next())
}

fn shared_bits(one: &NodeId, other: &NodeId) -> u32 {
    (prefix_of(one) ^ prefix_of(other)).leading_zeros()
}

/// The first two bytes of each id.
fn ids_text(ids: &[NodeId]) -> String {
    let ids: Vec<String> = ids
        .iter()
        .map(|id| format!("{:04x}…", prefix_of(id) >> 48))
        .collect();
    ids.join(", ")
}

impl Cluster {
    fn ids(&self) -> Vec<NodeId> {
        lock(&self.nodes).keys().copied().collect()
    }

    fn insert(&self, id: NodeId, node: KademliaNode) {
        lock(&self.nodes).insert(id, node);
    }

    /// Draws an id whose longest shared prefix is shared with at most k nodes. If there were more,
    /// a correct `bootstrap` would introduce the node to only k of them, and later lookups might
    /// miss it.
    fn new_id(&self, random: &mut Random) -> NodeId {
        loop {
            let id = random_id(random);
            let others = self.ids();
            let shared = || others.iter().map(|other| shared_bits(&id, other));
            let longest = shared().max();
            if shared().filter(|bits| Some(*bits) == longest).count() <= K {
                return id;
            }
        }
    }

    /// A node that can reach the cluster, and does not belong to it yet.
    fn stranger(&self, id: NodeId) -> KademliaNode {
        let nodes = Arc::clone(&self.nodes);
        let world = World::new(move |to, request| {
            let mut nodes = lock(&nodes);
            nodes
                .get_mut(&to)?
                .handle_message(contact(id), request.clone())
        });
        KademliaNode::with_transport(id, Arc::new(world), K, 3)
    }
}

#[test]
fn nodes_that_join_one_by_one_find_each_other() {
    let mut random = Random::of("joining");
    let cluster = Cluster::default();
    for _ in 0..24 {
        join_and_check_table(&cluster, &mut random);
    }
    check_lookup_at_each_node(&cluster, &mut random);

    check_join_among_near_nodes();
    check_node_on_the_way_is_added();
}

/// Adds a node by way of a random member. It must then know a node in every bucket that has one.
fn join_and_check_table(cluster: &Cluster, random: &mut Random) {
    let id = cluster.new_id(random);
    let mut node = cluster.stranger(id);
    let others = cluster.ids();
    let count = others.len();
    if count == 0 {
        cluster.insert(id, node);
        return;
    }

    let given = others[random.below(count)];
    let joined = run(node.bootstrap(contact(given)));
    check_eq(
        "`bootstrap` with a node that is up",
        joined,
        Ok(()),
        "`bootstrap` must succeed if the given node answers. (1.7)",
    );

    let known = node.routing_table().all_nodes();
    let known: Vec<NodeId> = known.iter().map(|node| node.id).collect();
    for other in others {
        let shared = shared_bits(&id, &other);
        check(
            known.iter().any(|known| shared_bits(&id, known) == shared),
            &format!(
                "the table of node {}, with k = {K}, after it joined {count} of your nodes",
                ids_text(&[id])
            ),
            &format_args!("[{}]", ids_text(&known)),
            &format!(
                "a node in bucket {shared}, such as {}. After looking up its own id, a joining \
                 node must look up one id in each farther bucket, and add every node that answers. \
                 (1.7)",
                ids_text(&[other])
            ),
        );
    }
    cluster.insert(id, node);
}

fn check_lookup_at_each_node(cluster: &Cluster, random: &mut Random) {
    let all = cluster.ids();
    for id in &all {
        // The node is taken out during its lookup, because its requests lock the cluster.
        let node = lock(&cluster.nodes).remove(id).expect("it has joined");
        let target = random_id(random);
        let found: Vec<NodeId> = run(node.find_node(target))
            .iter()
            .map(|node| node.id)
            .collect();

        let mut expected: Vec<NodeId> = all.iter().copied().filter(|other| other != id).collect();
        expected.sort_by_key(|other| prefix_of(other) ^ prefix_of(&target));
        expected.truncate(K);
        check_text(
            &format!(
                "`find_node({})` of node {}, with k = {K}, after 24 of your nodes joined one by \
                 one",
                ids_text(&[target]),
                ids_text(&[*id])
            ),
            ids_text(&found),
            ids_text(&expected),
            "`find_node` must return the k nearest other nodes. A joining node must look up its \
             own id, so that its neighbours learn of it. (1.6, 1.7)",
        );
        cluster.insert(*id, node);
    }
}

/// The bucket of an id in the table of the node with id 0.
fn bucket(id: &NodeId) -> usize {
    bits(&id.0).first().copied().unwrap_or(OWN_BUCKET)
}

/// The `bucket_index` of a node's own id.
const OWN_BUCKET: usize = 256;
/// The nearest bucket of [`near_nodes`] whose nodes answer.
const NEAREST_ANSWERING: usize = 198;

fn member(bucket: usize) -> NodeAddr {
    contact(NodeId(bytes(&[bucket])))
}

/// A network with a member and a twin in each bucket below 200. Both name the twin and the members
/// of the next two buckets. Every fifth bucket is silent, and no node answers the lookup for bucket
/// 3.
fn near_nodes() -> World {
    World::new(|to, request| {
        let index = bucket(&to);
        let is_lost =
            matches!(request, KademliaMessage::FindNode { target } if bucket(target) == 3);
        if is_lost || index % 5 == 4 {
            return None;
        }
        let twin = contact(NodeId(bytes(&[index, 255])));
        let nodes = (index + 1..200).take(2).map(member).chain([twin]).collect();
        Some(answer_with(request, nodes))
    })
}

fn check_join_among_near_nodes() {
    let world = near_nodes();
    let mut node = KademliaNode::with_transport(NodeId([0; 32]), Arc::new(world.clone()), 3, 3);
    let action = "`bootstrap` among nodes that share 185 to 199 bits with this one, while some \
        requests get no answer";
    check_eq(
        action,
        run(node.bootstrap(member(185))),
        Ok(()),
        "`bootstrap` must succeed if the given node answers, even if other requests get no answer. \
         (1.7)",
    );

    let mut answered = BTreeSet::new();
    let mut missing: BTreeSet<usize> = (0..NEAREST_ANSWERING).chain([OWN_BUCKET]).collect();
    for request in world.requests() {
        if let KademliaMessage::FindNode { target } = request.message {
            missing.remove(&bucket(&target));
        }
        if request.answer().is_some() {
            answered.insert(bits(&request.to.0));
        }
    }
    check_eq(
        &format!("{action}; the first bucket without a lookup"),
        missing.first(),
        None,
        "`bootstrap` must look up the node's own id, and then one id in each bucket that is \
         farther away than the nearest node that answered. (1.7)",
    );

    let known = node.routing_table().all_nodes();
    check_eq(
        &format!("{action}; the nodes in the table, each shown as the positions of its 1 bits"),
        known.iter().map(|node| bits(&node.id.0)).collect(),
        answered,
        "`bootstrap` must add every node that answers to the table. It must not add a node that \
         was only mentioned in an answer. (1.5, 1.7)",
    );
}

/// The lookup for bucket 0 leads from the given node in bucket 1, through a node in bucket 2, to k
/// nodes in bucket 0.
fn check_node_on_the_way_is_added() {
    let given = member(1).id;
    let guide = member(2).id;
    let far = member(0).id;
    let farther = NodeId(bytes(&[0, 1]));
    let world = World::new(move |to, request| {
        let is_for_bucket_0 =
            matches!(request, KademliaMessage::FindNode { target } if bucket(target) == 0);
        let named = if is_for_bucket_0 && to == given {
            vec![contact(guide)]
        } else if is_for_bucket_0 && to == guide {
            vec![contact(far), contact(farther)]
        } else {
            Vec::new()
        };
        Some(answer_with(request, named))
    });

    let mut node = KademliaNode::with_transport(NodeId([0; 32]), Arc::new(world), 2, 1);
    _ = run(node.bootstrap(contact(given)));
    check_eq(
        "whether the table has a node that answered during `bootstrap`, but then named k nodes \
         nearer to the target",
        node.routing_table().all_nodes().contains(&contact(guide)),
        true,
        "`bootstrap` must add every node that answers to the table, and not only the k nearest of \
         each lookup. (1.7)",
    );
}

const LOCAL: NodeId = NodeId([1; 32]);
const SILENT: NodeId = NodeId([2; 32]);
/// This node answers every request with `StoreAck`.
const CONFUSED: NodeId = NodeId([3; 32]);
const HEALTHY: NodeId = NodeId([4; 32]);

#[test]
fn a_node_cannot_join_without_an_answer() {
    for (given, what) in [
        (SILENT, "a node that does not answer"),
        (LOCAL, "the node's own id"),
    ] {
        for known in [vec![], vec![HEALTHY]] {
            let node = fail_to_join(given, what, &known);
            check_eq(
                &format!("the number of known nodes after `bootstrap` with {what}"),
                node.routing_table().all_nodes().len(),
                known.len(),
                "`bootstrap` may add a node to the table only if that node has answered. It must \
                 never add the local node. (1.7)",
            );
        }
    }

    // The node knows no others here, because it could rightly join by way of them.
    fail_to_join(CONFUSED, "a node that answers with `StoreAck`", &[]);
}

/// Checks that `bootstrap(given)` fails at a node that has heard from `known`, and returns that
/// node.
fn fail_to_join(given: NodeId, what: &str, known: &[NodeId]) -> KademliaNode {
    let world = World::new(|to, request| {
        if to == SILENT {
            None
        } else if to == CONFUSED {
            Some(KademliaMessage::StoreAck)
        } else {
            Some(answer_with(request, Vec::new()))
        }
    });
    let mut node = KademliaNode::with_transport(LOCAL, Arc::new(world), K, 3);
    for &other in known {
        node.handle_message(contact(other), KademliaMessage::Ping);
    }

    let others = known.len();
    check_eq(
        &format!("`bootstrap` with {what}, at a node that knows {others} others"),
        run(node.bootstrap(contact(given))),
        Err(DhtError::BootstrapFailed),
        "`bootstrap` must fail with `BootstrapFailed` unless the given node is another node and \
         sends a valid answer. (1.7)",
    );
    node
}
