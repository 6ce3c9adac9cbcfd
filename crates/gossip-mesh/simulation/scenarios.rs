//! What happens to the simulated cluster, and what must follow.

use testbed::{Check, Cluster, Network, World, ms};

use super::names::id;
use super::node::{Node, ROUND, Start, all_agree, cluster, live_members};
use crate::GossipConfig;

/// A cluster, and the story that it goes through.
pub(crate) struct Scenario {
    pub(crate) cluster: Cluster<Node>,
    pub(crate) story: Story,
}

pub(crate) type Story = Box<dyn Fn(&mut World<Node>) -> Check>;

/// Messages take 1 to 10 ms, and some are lost.
pub(crate) fn lossy(loss: f64) -> Network {
    Network::new().delay(ms(1), ms(10)).loss(loss)
}

/// m1 changes its metadata, and all members must learn of it in logarithmic time. `log2` is the
/// binary logarithm of `size`.
pub(crate) fn change(size: u64, log2: u64) -> Scenario {
    change_within(size, 3 * log2)
}

/// m1 changes its metadata, and all members must learn of it within `rounds`.
pub(crate) fn change_within(size: u64, rounds: u64) -> Scenario {
    let cluster = cluster(size, Start::Acquainted, GossipConfig::default());
    let story: Story = Box::new(move |world| {
        world.run_for(ms(ROUND))?;
        world.call(1, |node, fx| node.update_metadata("role", "db", fx))?;

        let goal = format!("all {size} members know m1's new metadata within {rounds} rounds");
        world.run_until(&goal, ms(rounds * ROUND), |world| {
            all_know_the_role(world).then_some(())
        })
    });
    Scenario { cluster, story }
}

/// Two members crash, one after the other. The rest must notice each crash within `rounds`.
pub(crate) fn crashes(size: u64, rounds: u64) -> Scenario {
    let cluster = cluster(size, Start::Acquainted, GossipConfig::default());
    let story: Story = Box::new(move |world| {
        world.run_for(ms(3 * ROUND))?;
        for crashed in [3, 5] {
            world.crash(crashed);
            let goal = format!(
                "all other members of {size} consider m{crashed} dead within {rounds} rounds of \
                 its crash"
            );
            world.run_until(&goal, ms(rounds * ROUND), all_agree)?;
        }
        Ok(())
    });
    Scenario { cluster, story }
}

/// Ten members form a cluster through one seed, on a lossy network.
pub(crate) fn joining() -> Scenario {
    let cluster = cluster(10, Start::ByOneSeed, GossipConfig::default());
    let story: Story = Box::new(|world| {
        world.network(lossy(0.15));
        world.run_until(
            "10 members that know one seed know each other within 100 rounds, with 15% loss",
            ms(100 * ROUND),
            all_agree,
        )
    });
    Scenario { cluster, story }
}

/// A member crashes and restarts twice, and must be accepted again each time.
pub(crate) fn restarts() -> Scenario {
    let cluster = cluster(6, Start::ByOneSeed, GossipConfig::default());
    let story: Story = Box::new(|world| {
        world.run_until(
            "6 members know each other within 40 rounds",
            ms(40 * ROUND),
            all_agree,
        )?;

        // The second time, the others already know a record from before the first restart.
        for time in ["once", "twice"] {
            world.crash(4);
            let goal =
                format!("the others consider m4, which has crashed {time}, dead within 40 rounds");
            world.run_until(&goal, ms(40 * ROUND), all_agree)?;

            world.restart(4)?;
            let goal = format!(
                "all members consider m4, restarted {time} with an empty memory, alive within 25 \
                 rounds"
            );
            world.run_until(&goal, ms(25 * ROUND), all_agree)?;
        }
        Ok(())
    });
    Scenario { cluster, story }
}

/// Two halves declare each other dead, and must reunite when the partition heals.
pub(crate) fn partition() -> Scenario {
    let config = GossipConfig {
        dead_retention: 300_000,
        ..GossipConfig::default()
    };
    let cluster = cluster(6, Start::Acquainted, config);
    let story: Story = Box::new(|world| {
        world.run_for(ms(2 * ROUND))?;
        world.partition(&[1, 2, 3], &[4, 5, 6]);
        world.run_until(
            "each side of a partition considers the other one dead within 60 rounds",
            ms(60 * ROUND),
            |world| {
                world
                    .nodes()
                    .all(|(_, node)| live_members(&node.gossip).len() == 3)
                    .then_some(())
            },
        )?;

        world.heal();
        world.run_until(
            "both sides consider all members alive within 100 rounds after the partition heals",
            ms(100 * ROUND),
            all_agree,
        )
    });
    Scenario { cluster, story }
}

/// Nothing fails, so no member may be suspected.
pub(crate) fn quiet() -> Scenario {
    let cluster = cluster(12, Start::Acquainted, GossipConfig::default());
    let story: Story = Box::new(|world| {
        // This is checked from the start, so that a failed run ends with the first suspicion.
        world.invariant("no member is suspected while nothing fails", |world| {
            let suspecting = world.nodes().find(|(_, node)| node.suspicions > 0);
            suspecting.map_or(Ok(()), |(n, _)| Err(format!("m{n} suspects a member")))
        });
        world.run_for(ms(5 * ROUND))?;
        world.expect_throughout(
            ms(35 * ROUND),
            "12 members consider each other alive while nothing fails",
            |world| all_agree(world).is_some(),
        )
    });
    Scenario { cluster, story }
}

fn all_know_the_role(world: &World<Node>) -> bool {
    let first = id(1);
    world.nodes().all(|(_, node)| {
        let mut members = node.gossip.all_members().into_iter();
        members.any(|it| it.id == first && it.metadata.contains_key("role"))
    })
}
