// Makes the calls of `tables.rs` on one implementation, `api`.

use testbed::{Side, View};

use super::super::{NOTATION, bits, bytes, id_text, ids_text};
use super::Call;
use api::{NodeAddr, NodeId, RoutingTable};

/// The id of the table that is compared, by its 1 bits.
pub const LOCAL: [usize; 3] = [1, 8, 255];

/// A table that has room for all nodes of the test.
pub struct Table(RoutingTable);

impl Default for Table {
    fn default() -> Self {
        Self(RoutingTable::new(NodeId(bytes(&LOCAL)), 200))
    }
}

impl Table {
    fn add(&mut self, id: NodeId, view: &mut View) {
        let index = self.0.bucket_index(&id);
        view.equal(
            format!(
                "bucket_index() in the table of {} ({NOTATION})",
                id_text(&LOCAL)
            ),
            index,
            "The bucket index of an id is the number of leading bits that it shares with the local \
             id. The index of the local id itself is 256. (1.3)",
        );

        self.0.add(NodeAddr {
            id,
            addresses: Vec::new(),
        });
        let mut all: Vec<_> = self
            .0
            .all_nodes()
            .iter()
            .map(|node| bits(&node.id.0))
            .collect();
        all.sort();
        view.text(
            format!(
                "all_nodes() of the table of {} ({NOTATION})",
                id_text(&LOCAL)
            ),
            ids_text(all),
            "`all_nodes` must list each node in the table once. The local node is never added to \
             the table. (1.3)",
        );
    }
}

fn report_distance(one: NodeId, other: NodeId, view: &mut View) {
    let distance = bits(&one.xor_distance(&other).0);
    view.text(
        format!("xor_distance() ({NOTATION})"),
        id_text(&distance),
        "The distance between two ids is their bitwise exclusive or. (1.3)",
    );
    let shared = one.common_prefix_length(&other);
    view.equal(
        format!("common_prefix_length() ({NOTATION})"),
        shared,
        "`common_prefix_length` must return the number of leading bits that are the same in both \
         ids. (1.3)",
    );
    view.equal(
        format!("cmp() ({NOTATION})"),
        one.cmp(&other),
        "Ids must compare as numbers whose first byte is the most significant. (1.2)",
    );
}

impl Side<Call> for Table {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Distance(one, other) => {
                report_distance(NodeId(bytes(one)), NodeId(bytes(other)), view);
            }
            Call::BitAt(id, position) => {
                let bit = NodeId(bytes(id)).bit_at(*position);
                view.equal(
                    format!("bit_at() ({NOTATION})"),
                    bit,
                    "`bit_at` counts from the most significant bit, which is at position 0. From \
                     position 256 on, it returns `false`. (1.2, 1.12)",
                );
            }
            Call::PublicKey(key) => {
                let id = NodeId::from_public_key(key);
                view.equal(
                    "from_public_key()",
                    id,
                    "`from_public_key` must return the SHA-256 hash of the public key. (1.2)",
                );
            }
            Call::Add(id) => self.add(NodeId(bytes(id)), view),
            Call::Closest { to, count } => {
                let closest = self.0.closest(&NodeId(bytes(to)), *count);
                view.text(
                    format!("closest() in the table of {} ({NOTATION})", id_text(&LOCAL)),
                    ids_text(closest.iter().map(|node| bits(&node.id.0))),
                    "`closest` must return the `count` nodes of the whole table that are nearest \
                     to the target by XOR distance, nearest first. A table with fewer nodes \
                     returns all of its nodes. (1.3)",
                );
            }
        }
    }
}
