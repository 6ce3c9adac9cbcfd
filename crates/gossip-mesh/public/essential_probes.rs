//! In random runs, silent members are declared dead, and members that answer are not.

use super::model::driver::{Run, SMALL_CLUSTERS};
use super::model::events::Event;
use super::model::names::{claim, id};
use super::model::probes;
use super::watch;
use crate::GossipMessage::Ack;
use crate::MemberState::{Alive, Dead};

/// Far more ticks than it takes to ping every member of a small cluster.
const MAX_TICKS_UNTIL_PING: usize = 200;

/// Section 1.6.
#[test_kit::test]
fn silence_leads_to_suspicion_and_then_to_death() {
    watch(probes::no_unanswered_probe_is_forgotten);
    watch(probes::every_unrefuted_suspicion_ends_in_death);
}

/// Section 1.4, hint 6.
#[test_kit::test]
fn news_keeps_no_member_from_being_probed() {
    watch(probes::every_member_is_probed_while_news_arrives);
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_member_that_answers_or_refutes_is_spared() {
    watch(probes::only_a_failed_probe_raises_a_suspicion);
    watch(probes::only_an_expired_suspicion_ends_a_life);
}

/// Section 1.5, hint 1.
#[test_kit::test]
fn every_answer_is_reported_and_none_is_invented() {
    watch(probes::every_request_gets_its_answer);
    watch(probes::no_answer_is_invented);
}

/// Section 1.6, hint 2.
#[test_kit::test]
fn a_member_that_comes_back_is_probed_again() {
    watch(|runs| {
        for mut run in runs.take(SMALL_CLUSTERS.len(), SMALL_CLUSTERS) {
            for incarnation in 1..=6 {
                run.perform(Event::gossip(vec![claim(2, Alive, incarnation)]));
                tick_until_m2_is_pinged(&mut run);

                // While the probe is open, m2 dies by m1's timers or by a claim, in turn.
                if incarnation % 2 == 0 {
                    probes::crash_all_others(&mut run);
                } else {
                    run.perform(Event::gossip(vec![claim(2, Dead, incarnation)]));
                }
            }
        }
    });
}

/// All other members answer at once.
fn tick_until_m2_is_pinged(run: &mut Run) {
    for _ in 0..MAX_TICKS_UNTIL_PING {
        for (target, seq) in run.perform(Event::Tick).probes() {
            if target == 2 {
                return;
            }
            let from = id(target);
            run.perform(Event::message(target, Ack { seq, from }));
        }
    }
    panic!(
        "m2 should be pinged within {MAX_TICKS_UNTIL_PING} ticks: a death ends the open probe, \
         and a member that comes back is probed again (1.4, 1.6){}",
        run.history(2)
    );
}
