//! Criterion "suspicion and death".

use testbed::{Random, check_eq};

use super::calls::Topic;
use super::history::History;
use super::members::agree;
use super::one_member::{
    MAX_TICKS_UNTIL_PING, belief, claim, fail_probe, fire_probe_timers, hear, hear_gossip,
    hear_list, member, runs, status, tick_until_ping_of,
};
use super::sent_actions::{timer_names, timers};
use super::simulation::names::record;
use super::{check_rest, model};
use crate::MemberState::{Alive, Dead, Suspect};
use crate::{MemberId, MemberUpdate};

#[test]
fn a_suspicion_that_runs_out_is_death() {
    a_suspect_dies_when_its_timer_fires();
    each_of_many_suspects_gets_a_timer();
    a_silent_member_dies_whatever_its_id();
    model::probes::every_unrefuted_suspicion_ends_in_death(&runs("unrefuted_suspicions"));
}

fn a_suspect_dies_when_its_timer_fires() {
    let mut node = member(5);
    fail_probe(&mut node, 3);
    hear(&mut node, 4, Suspect, 0);
    for (n, source) in [(3, "by its own probe"), (4, "by a claim that it heard")] {
        check_eq(
            &format!(
                "m1's record of m{n}, which it suspects {source}, before the suspicion timer fires"
            ),
            belief(&node, n),
            "Suspect@0".to_string(),
            "A failed probe or a `Suspect` claim makes a member `Suspect`. The member must not be \
             declared `Dead` before `suspicion_<id>` fires. (1.6)",
        );

        node.handle_timer(&format!("suspicion_m{n}"));
        check_eq(
            &format!("m1's record of m{n}, which it suspects {source}, after suspicion_m{n} fired"),
            belief(&node, n),
            "Dead@0".to_owned(),
            "A member that is still `Suspect` when `suspicion_<id>` fires must be declared \
             `Dead`. (1.6)",
        );
    }
}

fn a_silent_member_dies_whatever_its_id() {
    for name in ["db_eu_2", "suspicion_2", "Node-2.é:80"] {
        let mut node = member(1);
        let id = MemberId(name.to_owned());
        hear_gossip(
            &mut node,
            vec![MemberUpdate {
                id,
                ..claim(2, Alive, 0)
            }],
        );
        node.tick();
        for timer in ["probe_timeout", "indirect_timeout", "suspicion"] {
            node.handle_timer(&format!("{timer}_{name}"));
        }

        let entry = node.all_members().into_iter().find(|it| it.id.0 == name);
        check_eq(
            &format!("The state of the silent member {name:?} after all its timers have fired"),
            entry.map(|it| it.state),
            Some(Dead),
            "A member that stops answering must be declared dead. Its id is everything that \
             follows the prefix of a timer's name. (1.6, 1.13)",
        );
    }
}

fn each_of_many_suspects_gets_a_timer() {
    let mut node = member(301);
    let updates = (3..300).map(|n| claim(n, Suspect, 0)).collect();
    let members = vec![record(300, Suspect, 0), record(301, Dead, 0)];
    let mut actions = hear_gossip(&mut node, updates);
    actions.extend(hear_list(&mut node, members));

    // A driver fires only the timers that were set.
    for timer in timer_names(&actions) {
        node.handle_timer(timer);
    }
    let survivor = (3..=301).find(|&n| status(&node, n) == Some((Suspect, 0)));
    check_eq(
        "The first of 299 suspects (from a Gossip and a list) that is still Suspect after all \
         timers have fired",
        survivor,
        None,
        "Every suspicion must set `suspicion_<id>`. When that timer fires, a suspect that has not \
         refuted the suspicion becomes `Dead`. (1.6)",
    );
}

#[test]
fn a_refuted_suspicion_kills_nobody() {
    the_timer_of_a_refuted_suspicion_is_ignored();
    model::probes::only_an_expired_suspicion_ends_a_life(&runs("expired_suspicions"));
}

fn the_timer_of_a_refuted_suspicion_is_ignored() {
    let mut node = member(5);
    fail_probe(&mut node, 3);
    hear(&mut node, 4, Suspect, 0);
    for n in [3, 4] {
        hear(&mut node, n, Alive, 1);
        node.handle_timer(&format!("suspicion_m{n}"));
        check_eq(
            &format!(
                "m1's record of m{n}, which refuted a Suspect@0 by Alive@1, after suspicion_m{n} \
                 fired"
            ),
            belief(&node, n),
            "Alive@1".to_string(),
            "A member that has refuted the suspicion must not be declared dead. Timers cannot be \
             cancelled, so check the member's state when one fires. (1.6)",
        );
    }
}

#[test]
fn a_member_that_comes_back_can_be_suspected_again() {
    let mut node = member(4);
    for incarnation in 0..3 {
        fail_probe(&mut node, 3);
        node.handle_timer("suspicion_m3");
        check_eq(
            &format!(
                "m1's record of m3, which stopped answering at incarnation {incarnation}, after \
                 the suspicion timer"
            ),
            belief(&node, 3),
            format!("Dead@{incarnation}"),
            "A member that comes back after being declared dead must be probed again. If it stops \
             answering, it must become `Suspect` and then `Dead` again. (1.6)",
        );

        hear(&mut node, 3, Alive, incarnation + 1);
    }

    // Now m3 dies while a probe is open, and comes back after its timers have fired.
    tick_until_ping_of(&mut node, 3, MAX_TICKS_UNTIL_PING);
    hear(&mut node, 3, Dead, 3);
    fire_probe_timers(&mut node, 3);
    hear(&mut node, 3, Alive, 4);
    fail_probe(&mut node, 3);
    check_eq(
        "m1's record of m3, which was declared dead during a probe, came back, and then did not \
         answer",
        belief(&node, 3),
        "Suspect@4".to_string(),
        "When a member is declared dead, its open probe ends, so that it can be probed again if \
         it comes back. (1.4)",
    );
}

#[test]
fn every_suspect_has_its_whole_time() {
    let mut history = History::begin(Random::of("every_suspect_has_its_whole_time"));
    for _ in 0..20_000 {
        history.advance();
    }
    check_eq(
        "The states that timers gave to m2 and m3 in 2,000 s of random claims and lost answers",
        history.verdicts(),
        vec!["Dead", "Suspect", "not in the list"],
        "Even in a long run, timers must make a silent member `Suspect`, then make it `Dead`, and \
         finally remove it from the list. (1.5, 1.6)",
    );
}

#[test]
fn suspicions_agree_with_the_reference_and_last_longer_in_larger_clusters() {
    agree("suspicion", Topic::Suspicion);
    a_suspicion_grows_with_the_digits_of_the_size();
}

fn a_suspicion_grows_with_the_digits_of_the_size() {
    for (size, digits) in [(99, 2), (100, 3), (999, 3), (1_000, 4)] {
        let mut set = timers(&hear(&mut member(size), 3, Suspect, 0));
        set.dedup();
        check_eq(
            &format!("The timers for a suspect among {size} members"),
            set,
            vec![format!("suspicion_m3 after {} ms", 5_000 * digits)],
            "With the default settings, a suspicion lasts 5 s for each digit of `cluster_size()`: \
             5 s for up to 9 members, 10 s for up to 99, and so on. (1.6)",
        );
    }
}

#[test]
fn the_gossip_ends_after_a_return_at_another_address() {
    check_rest(model::recovery::after_a_restart(
        6,
        ([127, 0, 0, 2], 3).into(),
    ));
}
