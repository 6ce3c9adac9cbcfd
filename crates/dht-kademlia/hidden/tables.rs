//! Criterion "tables": distances, and the nearest of the known nodes.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, edge, prop_oneof, vec};

use self::submission_side::LOCAL;
use super::{Bits, bytes, id_text, ids};
use crate::{NodeAddr, NodeId, RoutingTable};

#[derive(Clone)]
enum Call {
    Distance(Bits, Bits),
    BitAt(Bits, usize),
    PublicKey(Vec<u8>),
    Add(Bits),
    Closest { to: Bits, count: usize },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Distance(one, other) => {
                write!(f, "compare {} with {}", id_text(one), id_text(other))
            }
            Self::BitAt(id, position) => write!(f, "{}.bit_at({position})", id_text(id)),
            Self::PublicKey(key) => write!(f, "NodeId::from_public_key({key:?})"),
            Self::Add(id) => write!(f, "table.add({})", id_text(id)),
            Self::Closest { to, count } => write!(f, "table.closest({}, {count})", id_text(to)),
        }
    }
}

testbed::sides!("tables_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        2 => (ids(), ids()).prop_map(|(one, other)| Call::Distance(one, other)),
        1 => (ids(), edge::or(0..270_usize, vec![0, 255, 256, 257, 1 << 32, usize::MAX]))
            .prop_map(|(id, bit)| Call::BitAt(id, bit)),
        1 => edge::or(vec(0..3_u8, 0..3), vec![vec![7; 32], vec![255; 65]])
            .prop_map(Call::PublicKey),
        // The edge cases are the local id and its nearest neighbour.
        6 => edge::or(ids(), vec![LOCAL.to_vec(), vec![1, 8]]).prop_map(Call::Add),
        4 => (ids(), edge::or(0..8_usize, vec![256, usize::MAX]))
            .prop_map(|(to, count)| Call::Closest { to, count }),
    ];
    vec(call, 1..20)
}

#[test]
fn tables_agree_with_the_reference_and_keep_k_nodes_in_each_bucket() {
    testbed::compare_sides!("tables", 150, calls, Table::default());
    each_bucket_keeps_k_nodes();
}

fn each_bucket_keeps_k_nodes() {
    // One node for each bucket, and 1,100 more for the first one.
    let mut ids: Vec<NodeId> = (0..256).map(|bit| NodeId(bytes(&[bit]))).collect();
    for number in 1..=1_100_u16 {
        let mut id = ids[0];
        id.0[30..].copy_from_slice(&number.to_be_bytes());
        ids.push(id);
    }

    for k in [0_usize, 1, 1_050] {
        let mut table = RoutingTable::new(NodeId([0; 32]), k);
        for &id in ids.iter().chain(&[NodeId([0; 32])]) {
            table.add(NodeAddr {
                id,
                addresses: Vec::new(),
            });
        }

        // Bucket 0 is full, and each of the other 255 buckets has one node.
        let kept = k.max(1) + 255;
        let mut expected = ids[..kept].to_vec();
        expected.sort();
        expected.reverse();
        let found = table.closest(&NodeId([0xff; 32]), 2_000);
        let found: Vec<NodeId> = found.iter().map(|node| node.id).collect();

        let action = format!(
            "a table with k = {k} gets its own id, 1,101 nodes for bucket 0, and one for each \
             other bucket"
        );
        let rule = "A table keeps up to k nodes in each bucket. A k of 0 counts as 1. The table \
            lists neither the local node nor newcomers that are still waiting. (1.3, 1.4, 1.12)";
        testbed::check_items(
            &format!("{action}; `closest` to the greatest id, at most 2,000"),
            &found,
            &expected,
            rule,
        );
        testbed::check_eq(
            &format!("{action}; the number of `all_nodes`"),
            table.all_nodes().len(),
            kept,
            rule,
        );
    }
}
