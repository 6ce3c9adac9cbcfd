//! Checks that a brief violation is reported, wherever in a run it happens.
//!
//! Two invariants always break together, so that a check which stops at the first violation fails
//! in any order.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;
use std::time::Duration;

use super::lab::{Lab, Nesting};
pub(super) use super::model::moments::{AROUND_STEPS, DURING_STEPS, When};
use super::model::moments::{Healthy, steps};
use super::{check_eq, give_turns, ms, quiet_network, scenario, untraced};
use crate::{ChaosConfig, ClockSimulator, SimulationMode};

const INVARIANTS: [&str; 2] = ["one", "two"];

/// Registers the invariants and the actions of `steps`, and returns the invariants' flag.
async fn register(lab: &Lab, glitch_time: Duration) -> Arc<AtomicBool> {
    let flag = Arc::new(AtomicBool::new(false));
    for name in INVARIANTS {
        let invariant = Healthy {
            name,
            node: lab.node("a").await,
            is_broken: flag.clone(),
        };
        lab.runner.register_invariant(name, invariant).await;
    }
    for (name, is_broken) in [("break", true), ("restore", false)] {
        lab.action_with(name, flag.clone(), move |flag| async move {
            flag.store(is_broken, SeqCst);
        })
        .await;
    }

    // A glitch breaks the invariants in the middle of a step, between two checks of real time.
    let glitch = move |(clock, flag): (Arc<ClockSimulator>, Arc<AtomicBool>)| async move {
        clock.sleep(ms(13)).await;
        flag.store(true, SeqCst);
        clock.sleep(glitch_time).await;
        flag.store(false, SeqCst);
    };
    let shared = (lab.clock.clone(), flag.clone());
    lab.action_with("glitch", shared.clone(), glitch).await;
    lab.action_with("spawn glitch", shared, move |shared| {
        tokio::spawn(glitch(shared));
        async {}
    })
    .await;
    flag
}

/// Violates the invariants at each of these moments and in each kind of nested step, with one run
/// for each case.
pub(super) async fn check_reported(mode: SimulationMode, moments: &[When]) {
    let config = ChaosConfig {
        mode,
        ..untraced(1)
    };
    let lab = Lab::with(config, quiet_network(), 1.0, &["a"]).await;
    let glitch_time = match mode {
        SimulationMode::Simulated => Duration::from_nanos(1),
        // This spans two of the checks, which come at least every 10 ms.
        SimulationMode::RealTime => ms(25),
    };
    // Neither a run without invariants nor a cancelled one may switch off later checks.
    lab.run(scenario()).await;
    let flag = register(&lab, glitch_time).await;
    lab.run_and_cancel(scenario().action("break")).await;
    give_turns().await;

    for nesting in Nesting::ALL {
        let nesting = nesting.or_top_level().await;
        for &when in moments {
            flag.store(when.is_before_the_run(), SeqCst);
            let report = lab.run(nesting.wrap(&lab, steps(when, "a")).await).await;

            let violations = report.invariant_violations.iter();
            let names: BTreeSet<_> = violations.map(|found| found.invariant.as_str()).collect();
            check_eq(
                &format!(
                    "success and the violated invariants, when two invariants \
                     are violated only {when:?} (in {mode:?} mode without tracing, on a reused \
                     runner, nesting: {nesting:?})"
                ),
                (report.success, names),
                (false, INVARIANTS.into()),
                "All invariants are checked throughout each run, and even a brief violation stays \
                 in the report. (1.10)",
            );
        }
    }
}
