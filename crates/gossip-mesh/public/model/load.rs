//! Checks that no call makes m1 contact a large part of a large cluster.

use super::actions::contacts;
use super::driver::{RUN_LEN, Run, Runs};
use super::events::Event;
use super::names::{claim, id};
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{GossipAction, GossipMessage};

const SIZE: u16 = 150;
/// Over twice the largest `fanout` of a run. Exceeding `fanout` is a mistake, but does not make the
/// load grow.
const MAX_CONTACTS_PER_TICK: usize = 7;
/// For other calls, the handout says only "some others", so this limit is generous.
const MAX_CONTACTS_PER_CALL: usize = 40;

pub fn no_call_is_a_broadcast(runs: &Runs) {
    for mut run in runs.take(3, &[SIZE]) {
        for _ in 0..RUN_LEN {
            let step = run.random_step();
            check_contacts(&step.event, &step.actions, &run);
        }
        for event in rare_events() {
            let step = run.perform(event);
            check_contacts(&step.event, &step.actions, &run);
        }
    }
}

/// The events that a short random run may miss: each kind of news, and then a comparison of lists
/// while many members are dead or suspected.
fn rare_events() -> Vec<Event> {
    // This incarnation is greater than any that the random events reach.
    const LATEST: u64 = 1 << 40;
    let gossip = |n, state| Event::gossip(vec![claim(n, state, LATEST)]);

    let newcomer = SIZE + 2;
    let from = id(newcomer);
    let mut events = vec![
        Event::message(newcomer, GossipMessage::SyncRequest { from }),
        gossip(newcomer, Alive),
        gossip(1, Suspect),
    ];
    events.extend((10..20).map(|n| gossip(n, Dead)));
    events.extend((20..30).map(|n| gossip(n, Suspect)));
    events.push(Event::Timer("suspicion_m20".to_owned()));
    // One of any 30 ticks compares lists.
    events.extend(vec![Event::Tick; 30]);
    events
}

fn check_contacts(event: &Event, actions: &[GossipAction], run: &Run) {
    let limit = match event {
        Event::Tick => MAX_CONTACTS_PER_TICK,
        // Announcing a change of its own to everyone costs a member only points.
        Event::SetRole(_) => return,
        _ if event.claims().iter().any(|it| it.id.0 == "m1") => return,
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
