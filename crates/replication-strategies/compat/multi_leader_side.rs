// The released version of `leaders_side.rs`, for overlays that include it under this name.

// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View, block_on};

use super::{Call, LEADERS, union};
use api::{ConflictResolver, MultiLeaderCluster};

pub(crate) struct Cluster {
    cluster: MultiLeaderCluster,
    writes: usize,
}

impl Default for Cluster {
    fn default() -> Self {
        Self::new(false)
    }
}

impl Cluster {
    fn new(is_merged: bool) -> Self {
        let resolver = if is_merged {
            ConflictResolver::Merge(Box::new(union))
        } else {
            ConflictResolver::LastWriteWins
        };
        let cluster = MultiLeaderCluster::new(resolver);
        for leader in LEADERS {
            cluster.add_leader(leader, &format!("region of {leader}"));
        }
        Self { cluster, writes: 0 }
    }
}

impl Side<Call> for Cluster {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let unknown = "`write` and `exchange` must fail with `NoLeader` if they name an unknown leader, and \
            succeed otherwise. (1.10)";
        match *call {
            Call::New { is_merged } => *self = Self::new(is_merged),
            Call::Write { leader, key, at } => {
                self.writes += 1;
                let value = format!("v{}", self.writes);
                let result = block_on(self.cluster.write(leader, key, &value, at));
                view.equal("its result", result, unknown);
            }
            Call::AddAgain(leader) => self.cluster.add_leader(leader, "elsewhere"),
            Call::Exchange(one, other) => {
                let result = block_on(self.cluster.exchange(one, other));
                // If an unknown leader exchanges with itself, both `Ok` and `NoLeader` are
                // acceptable.
                if one != other || LEADERS.contains(&one) {
                    view.equal("its result", result, unknown);
                }
            }
        }
        for leader in self.cluster.leaders() {
            let mut data: Vec<_> = leader.data.into_iter().collect();
            data.sort_unstable_by(|one, other| one.0.cmp(&other.0));
            let data: Vec<_> = data
                .into_iter()
                .map(|(key, value)| (key, value.value, value.timestamp, value.origin))
                .collect();
            let rule = match call {
                Call::Write { .. } => {
                    "A write replaces all values of its key at the leader that accepts it, whatever their \
                     timestamps. The other leaders stay as they are. (1.5)"
                }
                Call::Exchange(..) => {
                    "After `exchange`, each of the two leaders has all the writes of both. The resolver \
                     decides only between concurrent writes. (1.5)"
                }
                _ => {
                    "A leader starts without data, and adding its id again changes nothing. (1.5, 1.11)"
                }
            };
            view.equal(
                format!(
                    "the data of {} as (key, value, timestamp, origin)",
                    leader.id
                ),
                data,
                rule,
            );
            view.equal(
                format!("the region of {}", leader.id),
                leader.region,
                "A leader keeps the region that it was first added with. Adding its id again changes nothing. (1.5)",
            );
        }
    }
}
