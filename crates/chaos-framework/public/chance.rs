//! Every source of chance follows the runner's seed.

use std::sync::Arc;

use rand::RngExt;

use super::cases::simulate;
use super::model::sources::{Round, Source, observe_round, sources};
use super::rig::{CONFIG, Results, Rig};
use crate::ChaosConfig;

async fn rig_with(source: &Source, seed: Option<u64>) -> Rig {
    let rig = Rig::with(ChaosConfig { seed, ..CONFIG }, source.network()).await;
    source.add_to(&rig.network, &rig.failpoints).await;
    rig
}

async fn record_rounds(rig: &Rig) -> Results<Round> {
    let shared = (Arc::clone(&rig.clock), Arc::clone(&rig.failpoints));
    rig.probe(move |nodes, network| {
        let (clock, failpoints) = shared.clone();
        observe_round(nodes.to_vec(), network, clock, failpoints)
    })
    .await
}

/// Runs the scenario on a new runner, and returns its rounds.
async fn run_with_seed(source: &Source, seed: u64) -> Vec<Round> {
    let rig = rig_with(source, Some(seed)).await;
    let rounds = record_rounds(&rig).await;
    rig.run(source.scenario()).await;
    rounds.take()
}

/// Section 1.4, hints 2 and 3.
#[test_kit::test]
fn each_random_choice_follows_the_seed() {
    simulate(sources(), async |source, rng| {
        let seed = rng.random_range(0..1_000);
        only_the_same_seed_repeats_a_run(&source, seed).await;
        the_reported_seed_repeats_a_run(&source).await;
        if matches!(source, Source::Fault(_)) {
            a_second_run_has_the_same_faults(&source, seed).await;
        }
    });
}

async fn only_the_same_seed_repeats_a_run(source: &Source, seed: u64) {
    let first = run_with_seed(source, seed).await;
    let second = run_with_seed(source, seed).await;
    for (round, expected) in second.iter().zip(&first) {
        assert_eq!(
            round, expected,
            "two runners with seed {seed} should make the same choices for {source:?} (1.4)"
        );
    }

    let other = run_with_seed(source, seed + 1).await;
    assert!(
        other != first,
        "seed {seed} and the next seed should make different choices for {source:?} (1.4)"
    );
}

async fn the_reported_seed_repeats_a_run(source: &Source) {
    let unseeded = rig_with(source, None).await;
    let rounds = record_rounds(&unseeded).await;
    let seed = unseeded.run(source.scenario()).await.seed;

    let repeated = run_with_seed(source, seed).await;
    assert!(
        repeated == rounds.take(),
        "`report.seed`, {seed}, should repeat an unseeded runner's choices for {source:?} (1.4)"
    );
}

async fn a_second_run_has_the_same_faults(source: &Source, seed: u64) {
    let rig = rig_with(source, Some(seed)).await;
    let rounds = record_rounds(&rig).await;
    rig.run(source.scenario()).await;
    let first = rounds.take();
    assert!(
        first.iter().any(|round| *round != first[0]),
        "with seed {seed}, each injection should make its own choices for {source:?} (1.4)"
    );

    rig.run(source.scenario()).await;
    for (round, expected) in rounds.take().iter().zip(&first) {
        assert_eq!(
            round.states, expected.states,
            "with seed {seed}, a second run should make the same choices for {source:?} (1.4)"
        );
    }
}
