// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View, block_on};

use super::{Call, LEADERS, Resolver, union};
use api::{ConflictResolver, LeaderNode, MultiLeaderCluster};

const UNKNOWN_LEADER: &str = "`write` and `exchange` must fail with `NoLeader` if they name an \
    unknown leader, and succeed otherwise. (1.10)";

pub(super) fn empty_cluster(resolver: Resolver) -> MultiLeaderCluster {
    MultiLeaderCluster::new(match resolver {
        Resolver::Merge => ConflictResolver::Merge(Box::new(union)),
        Resolver::LastWriteWins => ConflictResolver::LastWriteWins,
    })
}

pub(crate) struct Cluster {
    cluster: MultiLeaderCluster,
    writes: usize,
}

impl Default for Cluster {
    fn default() -> Self {
        Self::new(Resolver::LastWriteWins)
    }
}

impl Cluster {
    fn new(resolver: Resolver) -> Self {
        let cluster = empty_cluster(resolver);
        for leader in LEADERS {
            cluster.add_leader(leader, &format!("region of {leader}"));
        }
        Self { cluster, writes: 0 }
    }
}

impl Side<Call> for Cluster {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::New(resolver) => *self = Self::new(resolver),
            Call::Write { leader, key, at } => {
                self.writes += 1;
                let value = format!("v{}", self.writes);
                let result = block_on(self.cluster.write(leader, key, &value, at));
                view.equal("its result", result, UNKNOWN_LEADER);
            }
            Call::AddAgain(leader) => self.cluster.add_leader(leader, "elsewhere"),
            Call::Exchange(one, other) => {
                let result = block_on(self.cluster.exchange(one, other));
                // If an unknown leader exchanges with itself, both `Ok` and `NoLeader` are
                // acceptable.
                if one != other || LEADERS.contains(&one) {
                    view.equal("its result", result, UNKNOWN_LEADER);
                }
            }
        }

        for leader in self.cluster.leaders() {
            show_leader(leader, call, view);
        }
    }
}

fn show_leader(leader: LeaderNode, call: &Call, view: &mut View) {
    // Versions are left out, since correct solutions differ in them.
    let mut data: Vec<_> = leader
        .data
        .into_iter()
        .map(|(key, value)| (key, value.value, value.timestamp, value.origin))
        .collect();
    data.sort_unstable();

    let rule = match call {
        Call::Write { .. } => {
            "A write replaces all values of its key at the leader that accepts it, whatever their \
             timestamps. The other leaders stay as they are. (1.5)"
        }
        Call::Exchange(..) => {
            "After `exchange`, each of the two leaders has all the writes of both. The resolver \
             decides only between concurrent writes. (1.5)"
        }
        _ => "A leader starts without data, and adding its id again changes nothing. (1.5, 1.11)",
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
        "A leader keeps the region that it was first added with. Adding its id again changes \
         nothing. (1.5)",
    );
}
