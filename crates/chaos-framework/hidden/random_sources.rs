//! Checks each source of randomness alone, so that one which follows the seed cannot hide one which
//! ignores it.

use super::lab::Lab;
use super::model::sources::{ROUNDS, Source, observe_round, sources};
use super::{check_eq, if_implemented, untraced};

const NODES: [&str; 4] = ["a", "b", "c", "d"];

/// Returns everything that a random choice can change, for each round of a run.
async fn observe(source: &Source, seed: u64) -> Vec<String> {
    let lab = Lab::with(untraced(seed), source.network(), 0.0, &NODES).await;
    if_implemented(source.add_to(&lab.network, &lab.failpoints)).await;
    let shared = (
        lab.nodes(&NODES).await,
        lab.network.clone(),
        lab.clock.clone(),
        lab.failpoints.clone(),
    );
    lab.probe_with(
        "probe",
        shared,
        |(nodes, network, clock, failpoints)| async move {
            format!(
                "{:?}",
                observe_round(nodes, network, clock, failpoints).await
            )
        },
    )
    .await;

    lab.run(source.scenario()).await;
    lab.probe_results()
}

pub(super) async fn each_source_follows_the_seed() {
    for source in sources() {
        let first = observe(&source, 0).await;
        for (actual, expected) in observe(&source, 0).await.iter().zip(&first) {
            check_eq(
                &format!("a round under {source:?}, on a second runner with seed 0"),
                actual,
                expected,
                "The same calls with the same seed make the same random choices. (1.4)",
            );
        }

        // A source that makes the same choice in every round has a lesser bug, which other tests
        // find.
        if first.iter().any(|round| *round != first[0]) {
            check_eq(
                &format!("whether seeds 0 and 1 give the same {ROUNDS} rounds under {source:?}"),
                observe(&source, 1).await == first,
                false,
                "A different seed gives different random choices. (1.4)",
            );
        }
    }
}
