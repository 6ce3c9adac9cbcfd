//! Makes random calls on the submission and on the reference, and compares the progress of their
//! groups.

use testbed::strategy::{BoxedStrategy, Strategy, one_of, vec};
use testbed::{Side, Step, View};

use super::NEVER_MS;
use super::brokers::{Place, Report, both, text_of, with_setup};
use super::progress_side::World;
use super::random_calls::{ALL, ANN};
use crate::{BrokerConfig, DeliverySemantics};

pub(super) use super::random_calls::{Call, Weighted};
pub(super) use super::scene::{Essential, Scene};

/// Makes the same random calls on both brokers, skipping those whose effect the handout leaves
/// open.
#[track_caller]
pub(super) fn compare(
    name: &str,
    sequences: u32,
    scene: Scene,
    kinds: impl FnOnce() -> Vec<Weighted> + Send + 'static,
) {
    let is_solo = scene.is_solo;
    let calls = move || sequences_of(kinds(), is_solo);
    testbed::compare(name, sequences, calls, move |calls: &[Call]| {
        let (mut reference, mut submission) = worlds(&scene);
        let mut refused = Vec::new();
        let compared = testbed::lockstep_with(calls, |call, expected, actual| {
            // To skip a call, both views are left empty.
            if reference.leaves_open(call) {
                return Step::Compare;
            }
            reference.apply(call, expected);
            if reference.refusal.is_some() && skips_if_refused(&scene, call) {
                *expected = View::default();
                return Step::Compare;
            }
            submission.apply(call, actual);
            if let Some(error) = submission.refusal {
                refused.push((call.clone(), error));
            }
            Step::Compare
        });

        let compared = compared.map_err(|mut difference| {
            for (call, error) in refused {
                difference.message += &format!(
                    "\n  Refused with {error}, so it must change nothing (1.15): {call:?}"
                );
            }
            difference
        });
        with_setup(compared, &scene.setup())
    });
}

/// `offsets` tests two kinds of refusal that would be blamed on a later call here: of a report for
/// several partitions, which may be partly valid, and of an undelivered offset. Skipping the report
/// makes no difference to a correct broker, unless it renews a session that could time out.
fn skips_if_refused(scene: &Scene, call: &Call) -> bool {
    let Call::Report { call, offsets, .. } = call else {
        return false;
    };
    (offsets.len() > 1 || (*call != Report::Nack && !scene.compares_answers))
        && scene.config.session_timeout_ms >= NEVER_MS
}

/// Checks one essential rule over random calls, and ignores all other differences. Each group has a
/// single member, because the `model` checks the same rules for larger groups.
#[track_caller]
pub(super) fn check_essential(
    name: &str,
    sequences: u32,
    config: BrokerConfig,
    rule: Essential,
    kinds: impl FnOnce() -> Vec<Weighted> + Send + 'static,
) {
    let mut scene = Scene {
        essential: Some(rule),
        ..Scene::solo(config)
    };
    // With `AtMostOnce`, a poll commits too, so group h tries that way to lower the offset.
    if rule == Essential::NeverBack {
        scene.semantics[1] = DeliverySemantics::AtMostOnce;
    }
    check_delivers_and_commits(&scene);

    let calls = || sequences_of(kinds(), true);
    testbed::compare(name, sequences, calls, move |calls: &[Call]| {
        let calls = specified_calls(&scene, calls);
        let (mut reference, mut submission) = worlds(&scene);
        let compared = testbed::lockstep_bounds(&calls, &mut reference, &mut submission);
        with_setup(compared, &scene.setup())
    });
}

fn sequences_of(kinds: Vec<Weighted>, is_solo: bool) -> BoxedStrategy<Vec<Call>> {
    let sequences = vec(one_of(kinds), 1..40);
    if !is_solo {
        return sequences;
    }
    let adapt = |calls: Vec<Call>| calls.into_iter().filter_map(Call::for_solo_scene).collect();
    sequences.prop_map(adapt).boxed()
}

/// Sets up the reference and the submission.
fn worlds(scene: &Scene) -> (World, World) {
    both(&scene.config, |broker| World::new(broker, scene.clone()))
}

/// Rejects a broker that keeps the essential rules only because it does nothing.
#[track_caller]
fn check_delivers_and_commits(scene: &Scene) {
    let (_, mut submission) = worlds(scene);
    let place = Place("v", 0);
    submission.publish("v", 3);

    let broker = &mut submission.broker;
    let polled = broker.poll(ANN, ALL).unwrap_or_default().len();
    // Either call is enough, even if it commits only at the next poll.
    let answer = broker.report(ANN, Report::Acknowledge, &[(place, 0)]);
    let _ = broker.report(ANN, Report::Commit, &[(place, 1)]);
    let _ = broker.poll(ANN, ALL);

    let committed = broker.committed_at(ANN.group, place);
    assert!(
        polled > 0 && committed > 0,
        "{} ({}): {polled} messages were delivered, and the committed offset is {committed}, \
         expected 3 and 1. A poll must deliver waiting messages, and an acknowledgement must \
         commit them.",
        testbed::no_progress("after three messages, a poll and an acknowledgement of offset 0"),
        text_of(answer)
    );
}

/// Tries the calls on the reference, and returns those whose effect the handout specifies.
fn specified_calls(scene: &Scene, calls: &[Call]) -> Vec<Call> {
    let (mut reference, _) = worlds(scene);
    let mut specified = Vec::new();
    for call in calls {
        if !reference.leaves_open(call) {
            reference.apply(call, &mut View::default());
            specified.push(call.clone());
        }
    }
    specified
}
