//! News reaches every member, and costs each of them only a few messages.

use super::model::driver::Run;
use super::model::events::Event;
use super::model::load;
use super::model::names::claim;
use super::model::news::{self, Backlog};
use super::watch;
use crate::MemberState::{Alive, Suspect};
use crate::MemberUpdate;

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
            // A refutation must reach more members than m1 tells at once.
            check_spreading(&mut run, vec![claim(1, Suspect, 0)], 4);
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
