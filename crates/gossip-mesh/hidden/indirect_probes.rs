//! Criterion "indirect probes".

use super::calls::Topic;
use super::members::agree;
use super::{
    LARGE, acks, address, belief, changes, check_eq, hears, id, member, member_of, pings,
    tick_until_ping_of, ticks_answered, timer_names,
};
use crate::{GossipConfig, GossipMessage, GossipProtocol, MemberState};

/// `node` is asked by m`asker` to ping m`target`; gives the number of its `Ping`.
#[track_caller]
fn asked_to_ping(node: &mut GossipProtocol, asker: u16, seq: u64, target: u16) -> u64 {
    let request = GossipMessage::PingReq {
        seq,
        from: id(asker),
        target: id(target),
    };
    let actions = node.handle_message(address(asker), request);
    check_eq(
        &format!(
            "The members that m1 pings for a PingReq from m{asker} about m{target}, and the Acks that it sends"
        ),
        (
            pings(&actions).iter().map(|&(to, _)| to).collect(),
            acks(&actions),
        ),
        (vec![target], vec![]),
        "A helper must ping the target, and must not send an `Ack` before the target has answered. (1.5)",
    );
    pings(&actions)[0].1
}

#[test]
fn an_answer_by_any_way_ends_the_probe() {
    // By way of m5, then late from m7 itself.
    for from in [5, 7] {
        let mut node = member(9);
        let (_, seq) = tick_until_ping_of(&mut node, 7, 16);
        node.handle_timer("probe_timeout_m7");
        node.handle_message(address(from), GossipMessage::Ack { seq, from: id(7) });
        node.handle_timer("indirect_timeout_m7");
        check_eq(
            &format!(
                "m1's record of m7 after an Ack for m7 arrived from m{from}, and then indirect_timeout_m7 fired"
            ),
            belief(&node, 7),
            "Alive@0".to_string(),
            "A member must not be suspected if it answers before `indirect_timeout_<id>` fires. The answer may \
             come either directly or through a helper. (1.5)",
        );
    }

    // A few random draws often miss the only member that can help.
    let mut node = member_of(
        6,
        GossipConfig {
            indirect_probes: 1,
            ..GossipConfig::default()
        },
    );
    for suspect in 4..=6 {
        hears(&mut node, suspect, MemberState::Suspect, 0);
    }
    for probe in 1..=100 {
        let (_, seq) = tick_until_ping_of(&mut node, 3, 300);
        node.handle_timer("probe_timeout_m3");
        node.handle_message(address(2), GossipMessage::Ack { seq, from: id(3) });
        node.handle_timer("indirect_timeout_m3");
        check_eq(
            &format!(
                "m1's record of m3 after {probe} probes that it answered through m2, while m4 to m6 are Suspect"
            ),
            belief(&node, 3),
            "Alive@0".to_owned(),
            "A member must not be suspected at `probe_timeout_<id>` if any other member is `Alive` and can be \
             asked to help. (1.5)",
        );
    }

    // Many probes are open at once.
    let mut node = member(301);
    let open: Vec<_> = (0..300).flat_map(|_| pings(&node.tick())).collect();
    for &(target, seq) in &open {
        node.handle_message(
            address(target),
            GossipMessage::Ack {
                seq,
                from: id(target),
            },
        );
    }
    for (target, _) in open {
        let mut actions = node.handle_timer(&format!("probe_timeout_m{target}"));
        actions.extend(node.handle_timer(&format!("indirect_timeout_m{target}")));
        check_eq(
            "The changes when the timers of 300 probes fire after their Acks",
            changes(&actions),
            vec![],
            "A member that answers in time must not be suspected, however many probes are open at once. (1.5)",
        );
    }

    let mut node = member(9);
    hears(&mut node, 8, MemberState::Suspect, 0);
    let requests = (0..LARGE).map(|n| (2 + n % 3, u64::from(n / 3) << 32, 7 + n % 2));
    let requests: Vec<_> = requests
        .map(|(asker, seq, target)| {
            (
                asker,
                seq,
                target,
                asked_to_ping(&mut node, asker, seq, target),
            )
        })
        .collect();
    ticks_answered(&mut node, 1);
    let mut sent = Vec::new();
    for &(_, _, target, seq) in &requests {
        sent.extend(acks(&node.handle_message(
            address(target),
            GossipMessage::Ack {
                seq,
                from: id(target),
            },
        )));
    }
    let lost = requests
        .iter()
        .map(|&(asker, seq, target, _)| (asker, seq, id(target).0))
        .find(|ack| !sent.contains(ack));
    check_eq(
        &format!(
            "The first of {LARGE} requests (asker, seq, target) for which m1 does not pass on the target's \
             answer, which arrives a tick later"
        ),
        lost,
        None,
        "A member must remember every `PingReq` for at least one tick, and pass the target's `Ack` on to each \
         member that asked. (1.5)",
    );
}

#[test]
fn a_silent_member_is_suspected() {
    for silent in [7, 3] {
        let mut node = member(9);
        tick_until_ping_of(&mut node, silent, 16);
        let mut actions = node.handle_timer(&format!("probe_timeout_m{silent}"));
        actions.extend(node.handle_timer(&format!("indirect_timeout_m{silent}")));
        check_eq(
            &format!("The changes that m1 reports when neither it nor its helpers reach m{silent}"),
            changes(&actions),
            vec![format!("m{silent} Alive->Suspect")],
            "If `indirect_timeout_<id>` fires before any `Ack` has arrived, the target becomes `Suspect`, and \
             the change is reported. (1.5)",
        );
    }

    for size in [2, 301] {
        let mut node = member(size);
        let open: Vec<_> = (1..size).flat_map(|_| pings(&node.tick())).collect();
        for (target, _) in open {
            node.handle_timer(&format!("probe_timeout_m{target}"));
            node.handle_timer(&format!("indirect_timeout_m{target}"));
            check_eq(
                &format!(
                    "m1's record of m{target} after the timers of its probe have fired, in a cluster of {size} \
                     where no member answers"
                ),
                belief(&node, target),
                "Suspect@0".to_owned(),
                "Every probe that fails must make its target `Suspect`, even if there is no helper to ask. (1.5)",
            );
        }
    }
}

#[test]
fn a_helper_never_answers_for_a_silent_member() {
    let mut node = member(6);
    // Each target has answered before.
    ticks_answered(&mut node, 10);
    for target in [5, 3] {
        let seq = asked_to_ping(&mut node, 4, 7, target);
        node.handle_message(
            address(target),
            GossipMessage::Ack {
                seq,
                from: id(target),
            },
        );
        let seq = asked_to_ping(&mut node, 4, 8, target);
        let mut sent =
            acks(&node.handle_message(address(6), GossipMessage::Ack { seq, from: id(6) }));
        sent.retain(|(_, _, from)| *from == id(target).0);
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
        "A member that gets a `PingReq` may send an `Ack` only after the target has answered the `Ping` for this \
         request, even if the target is listed as `Alive`. (1.5)",
    );
}

#[test]
fn indirect_probes_agree_with_the_reference() {
    agree("indirect_probes", Topic::IndirectProbes);
}

#[test]
fn a_timer_of_an_earlier_probe_is_ignored() {
    let mut node = member(9);
    let (_, seq) = tick_until_ping_of(&mut node, 7, 16);
    let actions = node.handle_timer("probe_timeout_m7");
    check_eq(
        "Whether m1 sets indirect_timeout_m7 when it asks helpers about m7",
        timer_names(&actions).any(|name| name == "indirect_timeout_m7"),
        true,
        "A member that asks helpers must set `indirect_timeout_<id>`, which ends the probe if no answer comes. (1.5, 1.13)",
    );
    node.handle_message(address(7), GossipMessage::Ack { seq, from: id(7) });
    tick_until_ping_of(&mut node, 7, 16);
    node.handle_timer("indirect_timeout_m7");
    check_eq(
        "m1's record of m7, just pinged again, after indirect_timeout_m7 of the earlier probe \
         fired",
        belief(&node, 7),
        "Alive@0".to_string(),
        "A timer that is left over from an earlier probe must not make the current probe fail. Ignore \
         `indirect_timeout_<id>` until the current probe has asked its helpers. (1.5)",
    );
}
