//! Criterion "indirect probes".

use testbed::check_eq;

use super::calls::Topic;
use super::members::agree;
use super::model;
use super::one_member::{
    LARGE, MAX_TICKS_UNTIL_PING, belief, fire_probe_timers, hear, hear_ack, member, member_of,
    runs, tick_until_ping_of, ticks_answered,
};
use super::sent_actions::{SentAck, acks, pings};
use super::simulation::names::{address, id};
use crate::MemberState::Suspect;
use crate::{GossipConfig, GossipMessage, GossipProtocol};

/// Delivers a `PingReq`, and returns the `seq` of m1's `Ping` to the target, if there is one.
#[track_caller]
fn request_ping(node: &mut GossipProtocol, asker: u16, seq: u64, target: u16) -> Option<u64> {
    let request = GossipMessage::PingReq {
        seq,
        from: id(asker),
        target: id(target),
    };
    let actions = node.handle_message(address(asker), request);
    check_eq(
        &format!("The Acks that m1 sends at once for a PingReq from m{asker} about m{target}"),
        acks(&actions),
        vec![],
        "A helper must not send an `Ack` before the target has answered. (1.5)",
    );
    let (_, own_seq) = pings(&actions).into_iter().find(|&(to, _)| to == target)?;
    Some(own_seq)
}

#[test]
fn an_answer_by_any_way_ends_the_probe() {
    a_relayed_or_late_answer_counts();
    the_only_possible_helper_is_found();
    many_open_probes_are_all_answered();
    a_helper_relays_the_answers_to_requests(12);
    model::probes::only_a_failed_probe_raises_a_suspicion(&runs("answered_probes"));
    model::probes::every_request_gets_its_answer(&runs("requests"));
}

fn a_relayed_or_late_answer_counts() {
    // The answer comes through the helper m5, or late from m7 itself.
    for from in [5, 7] {
        let mut node = member(9);
        let (_, seq) = tick_until_ping_of(&mut node, 7, MAX_TICKS_UNTIL_PING);
        node.handle_timer("probe_timeout_m7");
        hear_ack(&mut node, from, 7, seq);
        node.handle_timer("indirect_timeout_m7");
        check_eq(
            &format!(
                "m1's record of m7 after an Ack for m7 arrived from m{from}, and then \
                 indirect_timeout_m7 fired"
            ),
            belief(&node, 7),
            "Alive@0".to_string(),
            "A member must not be suspected if it answers before `indirect_timeout_<id>` fires. \
             The answer may come either directly or through a helper. (1.5)",
        );
    }
}

fn the_only_possible_helper_is_found() {
    // A few random draws often miss the only member that can help.
    let config = GossipConfig {
        indirect_probes: 1,
        ..GossipConfig::default()
    };
    let mut node = member_of(6, config);
    for suspect in 4..=6 {
        hear(&mut node, suspect, Suspect, 0);
    }

    for probe in 1..=100 {
        let (_, seq) = tick_until_ping_of(&mut node, 3, MAX_TICKS_UNTIL_PING);
        node.handle_timer("probe_timeout_m3");
        hear_ack(&mut node, 2, 3, seq);
        node.handle_timer("indirect_timeout_m3");
        check_eq(
            &format!(
                "m1's record of m3 after {probe} probes that it answered through m2, while m4 to \
                 m6 are Suspect"
            ),
            belief(&node, 3),
            "Alive@0".to_owned(),
            "A member must not be suspected at `probe_timeout_<id>` if any other member is \
             `Alive` and can be asked to help. (1.5)",
        );
    }
}

fn many_open_probes_are_all_answered() {
    let mut node = member(301);
    let open: Vec<_> = (0..300).flat_map(|_| pings(&node.tick())).collect();
    for &(target, seq) in &open {
        hear_ack(&mut node, target, target, seq);
    }

    for (target, _) in open {
        fire_probe_timers(&mut node, target);
        check_eq(
            &format!("m1's record of m{target} when the timers of 300 answered probes fire"),
            belief(&node, target),
            "Alive@0".to_owned(),
            "A member that answers in time must not be suspected, however many probes are open at \
             once. (1.5)",
        );
    }
}

#[test]
fn a_helper_keeps_any_number_of_requests() {
    a_helper_relays_the_answers_to_requests(LARGE);
}

fn a_helper_relays_the_answers_to_requests(count: u16) {
    let mut node = member(9);
    hear(&mut node, 8, Suspect, 0);

    // Three members ask about two targets. They use the same `seq`s, which need more than 32 bits.
    let mut expected = Vec::new();
    let mut open = Vec::new();
    for n in 0..count {
        let asker = 2 + n % 3;
        let target = 7 + n % 2;
        let seq = u64::from(n / 3) << 32;
        open.extend(request_ping(&mut node, asker, seq, target).map(|seq| (target, seq)));
        expected.push(SentAck {
            to: asker,
            seq,
            from: id(target).0,
        });
    }

    ticks_answered(&mut node, 1);
    let mut sent = Vec::new();
    for (target, seq) in open {
        sent.extend(acks(&hear_ack(&mut node, target, target, seq)));
    }
    let lost = expected.iter().find(|ack| !sent.contains(ack));
    check_eq(
        &format!(
            "The first Ack that m1 fails to pass on, when it gets {count} PingReqs in a row and \
             the targets answer each of its Pings a tick later"
        ),
        lost,
        None,
        "However many requests are pending, a helper must ping the target of each, remember it \
         for at least one tick, and pass the target's `Ack` on to the member that asked. (1.5)",
    );
}

#[test]
fn a_silent_member_is_suspected() {
    every_unanswered_probe_fails();
    model::probes::every_member_is_probed_while_news_arrives(&runs("turns_under_news"));
    model::probes::no_unanswered_probe_is_forgotten(&runs("unanswered_probes"));
}

fn every_unanswered_probe_fails() {
    for size in [2, 301] {
        let mut node = member(size);
        let open: Vec<_> = (1..size).flat_map(|_| pings(&node.tick())).collect();
        for (target, _) in open {
            fire_probe_timers(&mut node, target);
            check_eq(
                &format!(
                    "m1's record of m{target} after the timers of its probe have fired, in a \
                     cluster of {size} where no member answers"
                ),
                belief(&node, target),
                "Suspect@0".to_owned(),
                "Every probe that fails must make its target `Suspect`, even if there is no \
                 helper to ask. (1.5)",
            );
        }
    }
}

#[test]
fn a_helper_never_answers_for_a_silent_member() {
    earlier_and_foreign_answers_are_not_relayed();
    model::probes::no_answer_is_invented(&runs("invented_answers"));
}

fn earlier_and_foreign_answers_are_not_relayed() {
    let mut node = member(6);
    // Each target has answered before.
    ticks_answered(&mut node, 10);
    for target in [5, 3] {
        let no_ping = testbed::in_setup(format!("m1 must ping m{target} for a PingReq (1.5)"));
        let seq = request_ping(&mut node, 4, 7, target).expect(&no_ping);
        hear_ack(&mut node, target, target, seq);
        let seq = request_ping(&mut node, 4, 8, target).expect(&no_ping);
        let mut sent = acks(&hear_ack(&mut node, 6, 6, seq));
        sent.retain(|ack| ack.from == id(target).0);
        check_eq(
            &format!("The Acks for m{target} that m1 sends when m6 answers in its place"),
            sent,
            vec![],
            "A helper may report only an answer that came from the target itself. (1.5)",
        );
    }

    check_eq(
        "The Acks that m1 sends in the tick after m4 asked about m5 and m3, which do not answer",
        acks(&ticks_answered(&mut node, 1)),
        vec![],
        "A member that gets a `PingReq` may send an `Ack` only after the target has answered the \
         `Ping` for this request, even if the target is listed as `Alive`. (1.5)",
    );
}

#[test]
fn indirect_probes_agree_with_the_reference() {
    agree("indirect_probes", Topic::IndirectProbes);
}

#[test]
fn a_timer_of_an_earlier_probe_is_ignored() {
    let mut node = member(9);
    let (_, seq) = tick_until_ping_of(&mut node, 7, MAX_TICKS_UNTIL_PING);
    node.handle_timer("probe_timeout_m7");
    hear_ack(&mut node, 7, 7, seq);
    tick_until_ping_of(&mut node, 7, MAX_TICKS_UNTIL_PING);
    node.handle_timer("indirect_timeout_m7");
    check_eq(
        "m1's record of m7, just pinged again, after indirect_timeout_m7 of the earlier probe \
         fired",
        belief(&node, 7),
        "Alive@0".to_string(),
        "A timer that is left over from an earlier probe must not make the current probe fail. \
         Ignore `indirect_timeout_<id>` until the current probe has asked its helpers. (1.5)",
    );
}
