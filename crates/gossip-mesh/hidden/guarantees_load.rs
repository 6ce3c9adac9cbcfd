//! Checks that no call makes m1 contact a large part of a large cluster.

use testbed::check;

use super::one_member::claim;
use super::run_driver::{RUN_LEN, Run, runs};
use super::run_events::Event;
use super::sent_actions::contacts;
use super::simulation::names::id;
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipAction, GossipMessage};

const SIZE: u16 = 150;
/// The largest `fanout` of a run, plus a pinged and a dead member. Forgetting to count those two is
/// a mistake, but does not make the load grow.
const MAX_CONTACTS_PER_TICK: usize = 5;
/// For other calls, the handout says only "some others", so this limit is generous.
const MAX_CONTACTS_PER_CALL: usize = 40;

pub(super) fn no_call_is_a_broadcast() {
    for mut run in runs("broadcasts", 3, &[SIZE]) {
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            check_contacts(&step.event, &step.actions, &run);
        }
        for event in rare_events() {
            let step = run.perform(event);
            check_contacts(&step.event, &step.actions, &run);
        }

        let count = contacts(&run.node.leave()).len();
        check(
            count <= MAX_CONTACTS_PER_CALL,
            &format!("The number of members that `leave` contacts in a cluster of {SIZE}"),
            &count,
            "only a few, because a member never sends a message to every member (1.9, 1.10)",
        );
    }
}

/// The events that a short random run may miss: each kind of news, and then a comparison of lists
/// while many members are dead or suspected.
fn rare_events() -> Vec<Event> {
    // This incarnation is greater than any that the random events reach.
    const LATEST: u64 = 1 << 40;
    let gossip = |n, state| {
        let updates = vec![claim(n, state, LATEST)];
        Event::Message(2, GossipMessage::Gossip { updates })
    };

    let newcomer = SIZE + 2;
    let from = id(newcomer);
    let mut events = vec![
        Event::SetRole("cache".to_owned()),
        Event::Message(newcomer, GossipMessage::SyncRequest { from }),
        gossip(newcomer, Alive),
        gossip(1, Suspect),
    ];
    events.extend((10..20).map(|n| gossip(n, Dead)));
    events.extend((20..30).map(|n| gossip(n, Suspect)));
    events.push(Event::Timer("suspicion_m20".to_owned()));
    events.extend(vec![Event::Tick; 30]);
    events
}

fn check_contacts(event: &Event, actions: &[GossipAction], run: &Run) {
    let limit = match event {
        Event::Tick => MAX_CONTACTS_PER_TICK,
        _ => MAX_CONTACTS_PER_CALL,
    };
    let count = contacts(actions).len();
    assert!(
        count <= limit,
        "m1 contacts {count} members after `{event}`, expected only a few. The load of a member \
         must not grow with the cluster. (1.9){}",
        run.history(1)
    );
}
