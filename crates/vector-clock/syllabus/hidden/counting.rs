use testbed::check_eq;

use super::public::{id, ticked};

#[test]
fn each_node_has_its_own_count() {
    let clock = ticked(&["B", "A", "B", "C", "B"]);
    check_eq(
        "the counts of A, B, C and D after ticks of B, A, B, C and B",
        ["A", "B", "C", "D"].map(|node| clock.get(&id(node))),
        [1, 3, 1, 0],
        "A tick adds 1 to its own node's count, and an unknown node's count is 0. (1.1)",
    );
}

#[test]
fn each_counted_node_is_known_once() {
    let mut nodes = ticked(&["B", "A", "B"]).known_nodes();
    nodes.sort();
    check_eq(
        "known_nodes(), sorted, after ticks of B, A and B",
        nodes,
        vec![id("A"), id("B")],
        "The clock lists each node that it has counted once. (1.1)",
    );
}
