//! News reaches every member, and costs each of them only a few messages.

use std::collections::{BTreeMap, BTreeSet};

use super::calls::{Call, Status, Step, address_of, id_of, list_of, number_of};
use super::cluster::deliver;
use super::driver::{Driver, for_seeds};
use super::listed;
use super::watchdog::watch;
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol};

/// Generous limits for "a few" members of a large cluster.
const MAX_CONTACTS: usize = 40;
const MAX_CONTACTS_PER_TICK: usize = 5;

/// Ticks until node1 has sent all news of `step` to `min_receivers` members.
fn check_spreading(driver: &mut Driver, mut step: Step, min_receivers: usize) {
    let mut news = step.changes();
    let may_drop_deaths = news.contains_key(&1);
    news.retain(|&member, status| match status.state {
        Alive => member == 1 || !step.call.is_sync(),
        Dead => !may_drop_deaths,
        Suspect | Left => true,
    });

    let cause = step.call.clone();
    let mut receivers: BTreeMap<u16, BTreeSet<u16>> = BTreeMap::new();
    for ticks in 0.. {
        for (receiver, update) in step.updates() {
            let member = number_of(&update.id);
            let is_news = news.get(&member).is_some_and(|status| {
                status.incarnation == update.incarnation
                    && (status.state == update.state
                        || (status.state == Dead && update.state == Suspect))
            });
            // Without an address, an `Alive` is useless to a member that does not know its subject.
            if is_news && (update.state != Alive || update.address.is_some()) {
                receivers.entry(member).or_default().insert(receiver);
            }
        }
        news.retain(|member, _| receivers.entry(*member).or_default().len() < min_receivers);
        let Some((member, status)) = news.first_key_value() else {
            return;
        };
        assert!(
            ticks < 400,
            "after \"{cause}\", node1 should tell {min_receivers} or more members that \
             node{member} is {status:?}, but {ticks} ticks later it has told {}; an `Alive` \
             counts only with an address (1.9){}",
            receivers[member].len(),
            driver.history(*member)
        );
        step = driver.quick_tick(None);
    }
}

/// Section 1.9, hint 1.
#[test]
fn every_kind_of_news_is_spread() {
    for_seeds(8, &[24], |driver| {
        for _ in 0..100 {
            let step = driver.random_step();
            // In a small cluster, chance could send every copy to the same two members.
            if driver.node.cluster_size() >= 16 {
                check_spreading(driver, step, 3);
            }
        }
    });
}

/// Section 1.9, hint 1.
#[test]
fn news_that_replaces_older_news_is_spread() {
    for_seeds(3, &[24], |driver| {
        for incarnation in 1..=20 {
            let step = driver.hear(3, Status::new(Alive, incarnation));
            check_spreading(driver, step, 3);
            // Each update is replaced at a different age.
            for _ in 0..incarnation {
                driver.quick_tick(None);
            }
        }
    });
}

/// Section 1.9, hint 1.
#[test]
fn no_news_is_lost_in_a_burst() {
    for_seeds(1, &[300], |driver| {
        let updates = (2..=300)
            .map(|member| Status::new(Alive, 1).claim_about(member))
            .collect();
        let step = driver.receive(2, GossipMessage::Gossip { updates });
        check_spreading(driver, step, 1);
    });
}

/// Section 1.9, hint 1.
#[test]
fn a_call_contacts_few_members_of_a_large_cluster() {
    for_seeds(4, &[100], |driver| {
        for _ in 0..200 {
            let step = driver.random_step();
            check_contacts(&step, driver);
        }
        // One of any 30 ticks compares lists.
        for _ in 0..30 {
            let step = driver.quick_tick(None);
            check_contacts(&step, driver);
        }

        let mut actions = driver.node.leave();
        actions.retain(|action| matches!(action, GossipAction::Send { .. }));
        assert!(
            actions.len() <= MAX_CONTACTS,
            "`leave` should tell only some of 100 members, but sends {} messages (1.9, 1.10)",
            actions.len()
        );
    });
}

fn check_contacts(step: &Step, driver: &Driver) {
    let receivers: BTreeSet<_> = step.sent.iter().map(|(to, _)| to).collect();
    let limit = match step.call {
        Call::Tick => MAX_CONTACTS_PER_TICK,
        _ => MAX_CONTACTS,
    };
    assert!(
        receivers.len() <= limit,
        "a call should contact only a few of 100 members, but \"{}\" contacts {} (1.9){}",
        step.call,
        receivers.len(),
        driver.history(1)
    );
}

/// Section 1.4, no hint.
#[test]
fn members_make_different_random_choices() {
    let [one, other] = [30, 31].map(|member| {
        let mut node =
            GossipProtocol::new(id_of(member), address_of(member), GossipConfig::default());
        let peers = (1..=20).map(|peer| Status::new(Alive, 0).claim_about(peer));
        node.handle_message(address_of(1), list_of(peers));
        let receivers = (0..19)
            .flat_map(|_| node.tick())
            .filter_map(|action| match action {
                GossipAction::Send { to, .. } => Some(to.port()),
                _ => None,
            });
        receivers.collect::<Vec<_>>()
    });
    assert_ne!(
        one, other,
        "node30 and node31 should contact their peers in different orders: if all members make \
         the same choices, news misses some of them"
    );
}

/// Creates the members 1 to `size`, which all know each other.
fn cluster_of(size: u16) -> Vec<GossipProtocol> {
    let list = list_of((1..=size).map(|member| Status::new(Alive, 0).claim_about(member)));
    let create = |member| {
        let config = GossipConfig::default();
        let mut node = GossipProtocol::new(id_of(member), address_of(member), config);
        node.handle_message(address_of(member % size + 1), list.clone());
        node
    };
    (1..=size).map(create).collect()
}

/// Section 1.9, hint 1.
#[test]
fn forty_members_all_learn_of_metadata_and_a_departure() {
    watch("40 members".to_string(), |trace| {
        let mut nodes = cluster_of(40);
        trace.push("node1 sets its role twice, and node40 leaves".to_string());
        for role in ["cache", "db"] {
            let actions = nodes[0].update_metadata("role".to_string(), role.to_string());
            deliver(&mut nodes, 0, actions);
        }
        // The messages of `leave` are lost, so this news has to be repeated.
        nodes[39].leave();
        for index in (0..20).flat_map(|_| 0..40) {
            trace.push(format!("node{} ticks, and all messages arrive", index + 1));
            let actions = nodes[index].tick();
            deliver(&mut nodes, index, actions);
        }

        for (member, node) in (1..40).zip(&nodes) {
            let role = node.get_metadata(&id_of(1)).and_then(|it| it.get("role"));
            let state = listed(node, "node40").map(|(state, _)| state);
            assert_eq!(
                (role.map(String::as_str), state),
                (Some("db"), Some(Left)),
                "node1 has set its role to cache and then to db, and node40 has left; \
                 node{member} should know both after 20 rounds, in which only the messages of the \
                 call `leave` were lost (1.9, 1.10)"
            );
        }
    });
}
