//! Criterion "in a cluster".

use std::cell::Cell;

use testbed::{Check, Cluster, Random, Traffic, World, check, check_eq, ms};

use super::driver::{self, Rule};
use super::model::recovery;
use super::one_member::{hear, member_of, runs, runs_with_metadata, status, ticks_answered};
use super::sent_actions::updates;
use super::simulation::names::address;
use super::simulation::node::{Node, ROUND, Start, cluster};
use super::simulation::scenarios::{self, Scenario, lossy};
use super::{check_progress, check_rest, model};
use crate::GossipConfig;
use crate::MemberState::Suspect;

/// Speed is not essential, so the essential tests wait this many rounds.
const MAX_ROUNDS: u64 = 200;

/// Runs the scenario from a few seeds of the test `name`. A failure prints its history.
#[track_caller]
fn explore(
    cluster: &Cluster<Node>,
    name: &str,
    runs: u32,
    scenario: &dyn Fn(&mut World<Node>) -> Check,
) {
    if let Err(failure) = cluster.try_explore(name, runs, scenario) {
        panic!("{failure}");
    }
}

#[track_caller]
fn run(scenario: &Scenario, name: &str, runs: u32) {
    explore(&scenario.cluster, name, runs, &scenario.story);
}

#[test]
fn a_change_soon_reaches_everybody() {
    let scenario = scenarios::change_within(64, MAX_ROUNDS);
    run(&scenario, "a_change_reaches_everybody", 1);
    new_metadata_survives_the_loss_of_its_announcement();
    model::news::news_is_spread_whatever_else_happens(&runs_with_metadata("metadata"));
    driver::check(Rule::News, 0..19);
}

fn new_metadata_survives_the_loss_of_its_announcement() {
    let config = GossipConfig {
        fanout: 1,
        ..GossipConfig::default()
    };
    let mut node = member_of(8, config);
    for role in ["cache", "db", ""] {
        let before = status(&node, 1).map(|(_, incarnation)| incarnation);
        node.update_metadata("role".to_owned(), role.to_owned());
        let actions = ticks_answered(&mut node, 20);
        let mut sent = updates(&actions)
            .filter(|it| Some(it.incarnation) > before)
            .filter_map(|it| it.metadata.as_ref()?.get("role"));
        check_eq(
            &format!(
                "Whether m1 sends its new role {role:?}, with a greater incarnation than before, \
                 in the 20 ticks after it has set it"
            ),
            sent.any(|sent| sent == role),
            true,
            "New metadata is news. Ticks must repeat it, since the first messages may be lost, and \
             the others ignore it unless its incarnation is greater. (1.7, 1.9, 1.10)",
        );
    }
}

#[test]
fn a_change_spreads_in_logarithmic_time() {
    for (size, log2) in [(16, 4), (64, 6)] {
        run(
            &scenarios::change(size, log2),
            "a_change_reaches_everybody",
            2,
        );
    }
}

#[test]
fn every_crash_is_noticed() {
    let scenario = scenarios::crashes(6, MAX_ROUNDS);
    run(&scenario, "every_crash_is_noticed", 1);
    driver::check(Rule::Crashes, 0..39);
}

#[test]
fn a_crash_is_soon_noticed_in_a_large_cluster() {
    run(&scenarios::crashes(40, 60), "every_crash_is_noticed", 1);
}

/// The messages per member and round in the last `rounds`, given the traffic `before` them.
fn load_since(world: &World<Node>, before: Traffic, rounds: usize) -> f64 {
    let sent = (world.total_traffic() - before).sent;
    sent as f64 / (rounds * world.nodes().count()) as f64
}

#[test]
fn the_load_of_a_member_does_not_depend_on_the_size() {
    the_average_load_is_small();
    model::load::no_call_is_a_broadcast(&runs("broadcasts"));
    driver::check(Rule::Load, 0..4);
}

fn the_average_load_is_small() {
    for size in [8, 64] {
        let cluster = cluster(size, Start::Acquainted, GossipConfig::default());
        let quiet = Cell::new(0.0);
        let busy = Cell::new(0.0);
        explore(&cluster, "the_load_of_a_member", 1, &|world| {
            world.run_for(ms(2 * ROUND))?;
            let before = world.total_traffic();
            world.run_for(ms(5 * ROUND))?;
            quiet.set(load_since(world, before, 5));

            let before = world.total_traffic();
            world.call(1, |node, fx| {
                let refutation = hear(&mut node.gossip, 1, Suspect, 0);
                node.perform(refutation, fx);
            })?;
            world.run_for(ms(3 * ROUND))?;
            busy.set(load_since(world, before, 3));
            Ok(())
        });

        // The limits leave room for solutions that send more than the reference does.
        for (when, load, max_load) in [
            ("without news", quiet.get(), 8.0),
            ("with news", busy.get(), 18.0),
        ] {
            let action = format!(
                "Whether a member in a cluster of {size} sends 0.5 to {max_load} messages per \
                 round {when} (it sends {load:.2})"
            );
            check_eq(
                &testbed::no_progress_if(load < max_load, action),
                load > 0.5 && load < max_load,
                true,
                "In each round, a member sends about one `Ping`, one `Ack` and a few `Gossip` \
                 messages, however large the cluster is. (1.4, 1.9)",
            );
        }
    }
}

/// Without time to refute them, all suspicions would be deaths.
#[test]
fn a_longer_suspicion_means_fewer_false_deaths() {
    let config = GossipConfig {
        suspicion_multiplier: 4,
        ..GossipConfig::default()
    };
    let cluster = cluster(12, Start::Acquainted, config);
    let counts = Cell::new((0, 0));
    explore(&cluster, "most_suspicions_are_refuted", 1, &|world| {
        world.network(lossy(0.25));
        world.run_for(ms(35 * ROUND))?;
        let sum = |count: fn(&Node) -> usize| world.nodes().map(|(_, node)| count(node)).sum();
        counts.set((sum(|node| node.suspicions), sum(|node| node.deaths)));
        world.expect("some member has refuted a suspicion", |world| {
            let mut records = world
                .nodes()
                .flat_map(|(_, node)| node.gossip.all_members());
            records.any(|record| record.incarnation > 0)
        })
    });

    let (suspicions, deaths): (usize, usize) = counts.get();
    check(
        deaths * 3 < suspicions,
        "The changes to Suspect and to Dead that 12 running members report in 35 rounds with 25% \
         loss",
        &(suspicions, deaths),
        "some suspicions, and less than a third as many deaths, because lost messages make probes \
         fail but a running suspect refutes the suspicion in time (1.5, 1.8)",
    );
}

#[test]
fn a_cluster_recovers_once_the_faults_stop() {
    let mut random = Random::of("a_cluster_recovers");
    let mut draw = |first: u16, last: u16| first + random.below((last - first + 1).into()) as u16;
    for size in [2, draw(3, 6), draw(10, 12)] {
        check_progress(recovery::after_lost_requests_to_join(size));
        check_progress(recovery::after_missed_news(size, draw(2, size)));
        let restarted = draw(1, size);
        check_progress(recovery::after_a_restart(size, address(restarted)));
        check_progress(recovery::after_a_partition(size, 1));
        if size > 3 {
            check_progress(recovery::after_a_partition(size, draw(2, size - 2)));
        }
    }
}

#[test]
fn a_cluster_forms_around_one_seed_though_messages_are_lost() {
    run(&scenarios::joining(), "a_cluster_forms_around_one_seed", 2);
}

#[test]
fn a_member_that_restarts_is_back_everywhere() {
    run(&scenarios::restarts(), "a_member_that_restarts", 2);
}

#[test]
fn a_cluster_grows_together_after_a_partition() {
    run(&scenarios::partition(), "a_cluster_grows_together", 2);
}

#[test]
fn nobody_is_suspected_where_nothing_fails() {
    run(&scenarios::quiet(), "nobody_is_suspected", 1);
}

#[test]
fn the_gossip_ends_after_members_have_joined() {
    check_rest(recovery::after_lost_requests_to_join(6));
}
