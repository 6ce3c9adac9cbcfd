//! With the default settings, a cluster reunites after a partition, whenever that partition begins.

#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../simulation/mod.rs"]
mod simulation;

use gossip_mesh::*;
use simulation::node::{ROUND, Start, all_agree, cluster};
use testbed::ms;

/// A member compares lists once in this many rounds (1.11).
const SYNC_ROUNDS: u64 = 30;

#[derive(PartialEq)]
enum Partition {
    /// It ends before the dead are removed. The seed has crashed, so it cannot help.
    Short,
    /// It lasts until the sides have removed each other. The seed keeps running.
    Long,
}

/// Splits m4 and m5 from the seed m1 and the rest, once for each round between two comparisons of
/// lists.
fn check_reunion(partition: Partition) {
    let retention = GossipConfig::default().dead_retention;
    let length = match partition {
        Partition::Short => retention * 2 / 3,
        Partition::Long => retention * 2,
    };

    for start in SYNC_ROUNDS..2 * SYNC_ROUNDS {
        let cluster = cluster(5, Start::ByOneSeed, GossipConfig::default());
        cluster.explore("partitions", 1, |world| {
            world.run_for(ms(start * ROUND))?;
            if partition == Partition::Short {
                world.crash(1);
            }
            world.partition(&[1, 2, 3], &[4, 5]);
            world.run_for(ms(length))?;
            world.expect("m2 forgets m4 only in a long partition", |world| {
                let members = world.node(2).gossip.all_members();
                let has_forgotten = members.iter().all(|member| member.id.0 != "m4");
                has_forgotten == (partition == Partition::Long)
            })?;

            world.heal();
            world.run_for(ms(4 * SYNC_ROUNDS * ROUND))?;
            let goal = format!("all members are reunited after a partition from round {start} on");
            world.expect(&goal, |world| all_agree(world).is_some())
        });
    }
}

#[test]
fn sides_that_still_list_each_other_reunite_without_a_seed() {
    check_reunion(Partition::Short);
}

#[test]
fn sides_that_have_forgotten_each_other_reunite_through_the_seed() {
    check_reunion(Partition::Long);
}
