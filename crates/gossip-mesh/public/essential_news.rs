//! News reaches every member, and costs each of them only a few messages.

use super::model::actions::sends;
use super::model::driver::Run;
use super::model::events::Event;
use super::model::load;
use super::model::names::{address, claim, id, list_of};
use super::model::news::{self, Backlog};
use super::watch;
use crate::MemberState::Alive;
use crate::{GossipConfig, GossipProtocol, MemberUpdate};

/// Delivers `updates`, and ticks until m1 has sent each of them to `min_receivers` members.
fn check_spreading(run: &mut Run, updates: Vec<MemberUpdate>, min_receivers: usize) {
    let mut backlog = Backlog::new(min_receivers);
    backlog.note(&run.perform(Event::gossip(updates)));
    backlog.tick_until_empty(run);
}

/// Section 1.9, hint 1.
#[test_kit::test]
fn every_kind_of_news_is_spread() {
    watch(news::news_is_spread_whatever_else_happens);
}

/// Section 1.9, hint 1.
#[test_kit::test]
fn news_that_replaces_older_news_is_spread() {
    watch(|runs| {
        for mut run in runs.take(3, &[24]) {
            for incarnation in 1..=20 {
                check_spreading(&mut run, vec![claim(3, Alive, incarnation)], 3);
                // Each update is replaced at a different age.
                for _ in 0..incarnation {
                    run.tick_answered();
                }
            }
        }
    });
}

/// Section 1.9, hint 1.
#[test_kit::test]
fn no_news_is_lost_in_a_burst() {
    watch(|runs| {
        let size = 300;
        for mut run in runs.take(1, &[size]) {
            let updates = (2..=size).map(|n| claim(n, Alive, 1)).collect();
            check_spreading(&mut run, updates, 1);
        }
    });
}

/// Section 1.9, hint 1.
#[test_kit::test]
fn a_call_contacts_few_members_of_a_large_cluster() {
    watch(load::no_call_is_a_broadcast);
}

/// The receivers of all messages that member `n` sends in its first ticks among 20 peers.
fn first_receivers(n: u16) -> Vec<u16> {
    let peers = 20;
    let mut node = GossipProtocol::new(id(n), address(n), GossipConfig::default());
    node.handle_message(
        address(1),
        list_of((1..=peers).map(|peer| claim(peer, Alive, 0))),
    );
    let actions: Vec<_> = (1..peers).flat_map(|_| node.tick()).collect();
    sends(&actions).into_iter().map(|(to, _)| to).collect()
}

/// Section 1.4, hint 3.
#[test_kit::test]
fn members_make_different_random_choices() {
    assert_ne!(
        first_receivers(30),
        first_receivers(31),
        "m30 and m31 should contact their peers in different orders: if all members make the same \
         choices, news misses some of them"
    );
}
