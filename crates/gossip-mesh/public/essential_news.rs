//! News reaches every member, and costs each of them only a few messages.

use std::collections::{BTreeMap, BTreeSet};

use super::calls::{Call, Status, Step, address_of, id_of, list_of, number_of};
use super::cluster::deliver;
use super::driver::{Driver, for_seeds};
use super::listed;
use super::watchdog::watch;
use crate::MemberState::{Alive, Dead, Left, Suspect};
use crate::{GossipConfig, GossipMessage, GossipProtocol};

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
            if is_news {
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
             node{member} is {status:?}, but {ticks} ticks later it has told {} (1.9){}",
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
            let receivers: BTreeSet<_> = step.sent.iter().map(|(to, _)| to).collect();
            let limit = if matches!(step.call, Call::Tick) {
                5
            } else {
                24
            };
            let is_own_announcement = step.before[&1] != step.after[&1];
            assert!(
                receivers.len() <= limit || is_own_announcement,
                "a call should contact only a few of 100 members, but the last one contacts {} \
                 (1.9){}",
                receivers.len(),
                driver.history(1)
            );
        }
    });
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
        let actions = nodes[39].leave();
        deliver(&mut nodes, 39, actions);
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
                "node1 has set its role to cache and then to db, and node40 has left; node{member} \
                 should know both after 20 rounds without loss (1.9)"
            );
        }
    });
}
