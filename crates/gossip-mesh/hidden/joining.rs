//! Criterion "members and joining".

use testbed::{MANY, check_eq, check_items};

use super::calls::{Call, Topic};
use super::members::agree_without;
use super::one_member::{alone, hear, member, status, tick_answered};
use super::sent_actions::{gossips, pings, sends, sync_requests};
use super::simulation::names::{address, id};
use crate::MemberState::{Alive, Dead};
use crate::{GossipConfig, GossipMessage, GossipProtocol};

const RETRY_RULE: &str = "As long as a member knows no other live member, every tick must ask a \
    seed again, because requests may be lost. (1.3)";

#[test]
fn a_member_that_is_alone_goes_on_ticking() {
    let mut node = alone(GossipConfig::default());
    for _ in 0..40 {
        node.tick();
    }
    hear(&mut node, 2, Alive, 0);
    check_eq(
        "The number of Pings in the tick after m1 was alone for 40 ticks and then heard of m2",
        pings(&tick_answered(&mut node)).len(),
        1,
        "`tick` must return even if there is no member to ping, and must ping a member as soon as \
         it knows one. (1.3, 1.4)",
    );

    hear(&mut node, 2, Dead, 0);
    for _ in 0..40 {
        node.tick();
    }
    hear(&mut node, 2, Alive, 1);
    check_eq(
        "The number of Pings in the tick after m2 was dead for 40 ticks and then came back",
        pings(&tick_answered(&mut node)).len(),
        1,
        "`tick` must return even if all other members are dead, and must ping again once one of \
         them is back. (1.3, 1.4)",
    );
}

#[test]
fn a_member_asks_its_seeds_until_it_knows_somebody() {
    two_seeds_are_asked_until_one_answers();
    a_single_seed_is_asked_again();
}

fn two_seeds_are_asked_until_one_answers() {
    let mut node = alone(GossipConfig::default());
    let actions = node.bootstrap(vec![address(5), address(7)]);
    check_eq(
        "The members that get a SyncRequest from bootstrap with the seeds m5 and m7",
        sync_requests(&actions),
        vec![5, 7],
        "`bootstrap` must send a `SyncRequest` to every seed. (1.3)",
    );

    for tick in 1..=2 {
        check_eq(
            &format!("Whether tick {tick} sends no SyncRequest, although no seed has answered"),
            sync_requests(&node.tick()).is_empty(),
            false,
            RETRY_RULE,
        );
    }
}

fn a_single_seed_is_asked_again() {
    let mut node = alone(GossipConfig::default());
    node.bootstrap(vec![address(5)]);
    check_eq(
        "The members that get a SyncRequest in the first tick after bootstrap with the only seed \
         m5",
        sync_requests(&node.tick()),
        vec![5],
        RETRY_RULE,
    );
}

#[test]
fn many_seeds_are_asked_without_giving_up() {
    let seeds: Vec<u16> = (2..302).collect();
    let mut node = alone(GossipConfig::default());
    let asked = sync_requests(&node.bootstrap(seeds.iter().copied().map(address).collect()));
    check_items(
        "The receivers of bootstrap with 300 seeds",
        &asked,
        &seeds,
        "`bootstrap` must send a `SyncRequest` to every seed, however many there are. (1.3)",
    );

    let silent = (1..MANY).find(|_| sync_requests(&node.tick()).is_empty());
    check_eq(
        "The first tick on which a member that is still alone sends no SyncRequest",
        silent,
        None,
        RETRY_RULE,
    );
}

/// Lets m9 join through m1, which knows m2 to m4. Returns the newcomer and the seed.
fn join() -> (GossipProtocol, GossipProtocol) {
    let mut seed = member(4);
    let mut newcomer = GossipProtocol::new(id(9), address(9), GossipConfig::default());
    newcomer.bootstrap(vec![address(1)]);
    let answer = seed.handle_message(address(9), GossipMessage::SyncRequest { from: id(9) });
    for (_, list) in sends(&answer) {
        let actions = newcomer.handle_message(address(1), list.clone());
        for (_, updates) in gossips(&actions).into_iter().filter(|&(to, _)| to == 1) {
            let updates = updates.to_vec();
            seed.handle_message(address(9), GossipMessage::Gossip { updates });
        }
    }
    (newcomer, seed)
}

#[test]
fn a_newcomer_adopts_the_list_of_its_seed() {
    let (newcomer, _) = join();
    check_eq(
        "cluster_size of the newcomer m9, after the answer of its seed m1, which knew m2 to m4",
        newcomer.cluster_size(),
        5,
        "A seed must answer a `SyncRequest` with its whole list, including itself, and the newcomer \
         must add those members to its own. (1.3, 1.11)",
    );
}

#[test]
fn a_newcomer_and_its_seed_learn_of_each_other() {
    let (_, seed) = join();
    check_eq(
        "Whether the seed m1 lists the newcomer m9, which has received m1's list",
        status(&seed, 9).is_some(),
        true,
        "A newcomer is missing from the list that its seed sends, so it must send the seed an \
         `Alive` about itself. (1.3, 1.11)",
    );
}

#[test]
fn members_and_lists_agree_with_the_reference() {
    agree_without("joining", Topic::Joining, |call| {
        matches!(call, Call::Silent(_))
    });
}
