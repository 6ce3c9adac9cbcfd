//! With the default settings, a cluster reunites after a partition, whenever that partition begins.

#[allow(dead_code, reason = "the hidden tests use the rest")]
#[path = "../simulation/mod.rs"]
mod simulation;

use gossip_mesh::*;
use simulation::node::{ROUND, Start, all_agree, cluster};
use testbed::ms;

#[derive(PartialEq)]
enum Seed {
    Running,
    Crashed,
}

/// Splits m2 and m3 from m4 and m5, once for each round between two comparisons of lists. The seed
/// m1 is on the first side.
fn reunites_after(rounds: u64, seed: Seed) {
    for start in 30..60 {
        let cluster = cluster(5, Start::ByOneSeed, GossipConfig::default());
        cluster.explore("partitions", 1, |world| {
            world.run_for(ms(start * ROUND))?;
            if seed == Seed::Crashed {
                world.crash(1);
            }
            world.partition(&[1, 2, 3], &[4, 5]);
            world.run_for(ms(rounds * ROUND))?;

            world.heal();
            world.run_for(ms(120 * ROUND))?;
            let goal = format!("all members are reunited after a partition from round {start} on");
            world.expect(&goal, |world| all_agree(world).is_some())
        });
    }
}

#[test]
fn sides_that_still_list_each_other_reunite_without_a_seed() {
    reunites_after(20, Seed::Crashed);
}

#[test]
fn sides_that_have_forgotten_each_other_reunite_through_the_seed() {
    reunites_after(60, Seed::Running);
}
