// Makes the calls of `routing.rs` on one implementation, `api`.

use testbed::{Side, View};

use super::super::{border_keys, id_of_range, key_text};
use super::Call;
use api::{
    DynamicPartition, FixedPartitionScheme, PartitionKey, PartitionMap, PartitionRouter,
    PartitionStrategy, Partitioner,
};

pub const NEWEST_WINS: &str = "`lookup` must return the partition with the greatest epoch among \
    all learned partitions that include the key. (1.5)";

struct Key(i64);

impl PartitionKey for Key {
    fn partition_key(&self) -> Vec<u8> {
        self.0.to_be_bytes().to_vec()
    }
}

/// Four partitions, and the router of a client.
pub struct Fixed {
    scheme: FixedPartitionScheme,
    router: PartitionRouter,
}

impl Default for Fixed {
    fn default() -> Self {
        let boundaries = vec![10, 20, 30];
        let partitioner = Partitioner::new(PartitionStrategy::Range { boundaries }, 4);
        Self {
            scheme: FixedPartitionScheme::new(4),
            router: PartitionRouter::new(partitioner),
        }
    }
}

impl Side<Call> for Fixed {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Assign(partition, node) => {
                self.scheme.assign_partition(*partition, node.to_string())
            }
            Call::Update(partition, node) => {
                self.router.update_routing(*partition, node.to_string())
            }
            Call::Learn(..) => {}
        }

        for partition in 0..6 {
            let rule = "`get_node` must return the node that was last assigned to the partition. A \
                scheme with 4 partitions has only the ids 0 to 3, and ignores an assignment to any \
                other id. (1.5)";
            view.equal(
                format!("get_node({partition})"),
                self.scheme.get_node(partition),
                rule,
            );
        }
        for key in [5, 10, 25, 99] {
            let rule = "`lookup` must return the node that was last recorded for the key's \
                partition, or `None` if there is none. (1.5)";
            view.equal(
                format!("lookup() of key {key}, with the boundaries 10, 20 and 30,"),
                self.router.lookup(&Key(key)),
                rule,
            );
        }
        view.equal(
            "all_nodes()",
            self.router.all_nodes(),
            "`all_nodes` must list the nodes that have a partition, in ascending order and without \
             duplicates. (1.5)",
        );
    }
}

/// The map of a client that learns of partitions in any order.
pub struct Ranges(PartitionMap);

#[allow(clippy::derivable_impls, reason = "a submission needs no `Default`")]
impl Default for Ranges {
    fn default() -> Self {
        Self(PartitionMap::new())
    }
}

impl Side<Call> for Ranges {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let Call::Learn((range_start, range_end), epoch) = *call else {
            return;
        };
        let partition = DynamicPartition {
            id: id_of_range(range_start),
            range_start,
            range_end,
            size: 0,
            node: format!("node-{}", epoch % 2),
            epoch,
        };
        view.equal(
            "learn()",
            self.0.learn(&partition),
            "`learn` must return `true` exactly when some key in the given range was unknown to \
             the map, or was known only with a smaller epoch. (1.5)",
        );

        for key in border_keys() {
            let known = self.0.lookup(key);
            let shown = known.map(|known| {
                format!(
                    "partition {} on {} with epoch {}",
                    known.id, known.node, known.epoch
                )
            });
            view.text(
                format!("lookup({})", key_text(key)),
                shown.unwrap_or("None".to_owned()),
                NEWEST_WINS,
            );
        }
    }
}
