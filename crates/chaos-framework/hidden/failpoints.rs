//! Criterion "failpoints".

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use testbed::MANY;
use tokio::time::Instant;

use super::failpoint_calls::{calls, reference_side, submission_side};
use super::hits::{chance, count_triggered, failing, hits, hits_of, point};
use super::lab::{Lab, check_notes};
use super::{PausedTime, check, check_eq, describe, ms, scenario};
use crate::{Failpoint, FailpointAction, FailpointCondition, FailpointError, FailpointRegistry};

#[tokio::test(start_paused = true)]
async fn a_sleep_takes_its_time() {
    sleeps_overlap_in_real_time().await;
    a_sleep_uses_the_runners_clock().await;
}

fn sleeping_point() -> Failpoint {
    point("p", FailpointAction::Sleep(ms(250)), None)
}

async fn sleeps_overlap_in_real_time() {
    let registry = FailpointRegistry::new();
    registry.register(sleeping_point()).await;

    let start = Instant::now();
    let (result, _) = tokio::join!(registry.check("p"), registry.check("p"));
    let took = start.elapsed();
    check(
        result.is_ok() && (ms(250)..=ms(300)).contains(&took),
        "two hits at once of Sleep(250 ms), without a runner",
        &(describe(result), took),
        "ok, after 250 ms of real time",
    );
}

async fn a_sleep_uses_the_runners_clock() {
    let lab = Lab::untraced(&[]).await;
    lab.failpoints.register(sleeping_point()).await;
    lab.probe_with("hit", lab.failpoints.clone(), |failpoints| async move {
        describe(failpoints.check("p").await)
    })
    .await;

    lab.run(scenario().action("hit")).await;
    check_notes(
        "a hit of Sleep(250 ms), with a runner in simulated mode",
        &lab.notes(),
        &["250 ms: ok"],
        "When there is a runner, a `Sleep` failpoint sleeps on the runner's clock. (1.13)",
    );
}

fn with_probability(share: f64) -> Option<FailpointCondition> {
    Some(FailpointCondition::WithProbability(share))
}

#[tokio::test(start_paused = true)]
async fn probabilities_are_met() {
    the_given_share_of_hits_acts().await;
    every_hit_acts_at_100_percent().await;
    only_hits_that_act_use_up_the_count().await;
}

async fn the_given_share_of_hits_acts() {
    for (name, action, condition, expected) in [
        ("at 0 %", chance(0), None, 0..=0),
        ("at 30 %", chance(30), None, 70..=170),
        (
            "WithProbability(0.3)",
            failing(),
            with_probability(0.3),
            70..=170,
        ),
    ] {
        let actual = count_triggered(&hits_of(point("p", action, condition), 400).await);
        check(
            expected.contains(&actual),
            &format!("how many of 400 hits act {name}"),
            &actual,
            &format!("a number in {expected:?} (1.13)"),
        );
    }
}

async fn every_hit_acts_at_100_percent() {
    let certain = hits_of(point("p", chance(100), None), 2_000).await;
    check_eq(
        "how many of 2,000 hits act at 100 %",
        count_triggered(&certain),
        2_000,
        "`Probability` performs its action in the given percentage of the hits. (1.13)",
    );
}

async fn only_hits_that_act_use_up_the_count() {
    let limited = Failpoint {
        count: Some(3),
        ..point("p", failing(), with_probability(0.2))
    };
    check_eq(
        "how many of 400 hits act with WithProbability(0.2) and count 3",
        count_triggered(&hits_of(limited, 400).await),
        3,
        "`count` limits how often a failpoint performs its action, and not how often it is \
         checked. (1.13)",
    );
}

#[tokio::test(start_paused = true)]
async fn probabilities_inside_each_other_are_multiplied() {
    let nested = FailpointAction::Probability {
        percent: 50,
        action: Box::new(chance(50)),
    };
    for (name, action, condition) in [
        ("50 % of 50 %", nested, None),
        (
            "50 % and WithProbability(0.5)",
            chance(50),
            with_probability(0.5),
        ),
    ] {
        let actual = count_triggered(&hits_of(point("p", action, condition), 1_000).await);
        check(
            (170..=330).contains(&actual),
            &format!("how many of 1,000 hits act at {name}"),
            &actual,
            "about 250, because each probability is drawn independently (1.13)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn set_gives_a_failpoint_another_action() {
    let registry = FailpointRegistry::new();
    registry
        .register(point("p", FailpointAction::Off, None))
        .await;
    let mut actual = hits(&registry, "p", 2).await;
    registry.set("p", failing()).await;
    actual += &hits(&registry, "p", 2).await;
    registry.disable("p").await;
    actual += &hits(&registry, "p", 2).await;
    check(
        actual == "..xx..",
        "two hits each with the action Off, after set(Return), and after disable",
        &actual,
        "..xx.. (x marks an error), because `set` gives a failpoint another action and `disable` \
         switches it off (1.13)",
    );
}

#[tokio::test(start_paused = true)]
async fn many_failpoints_are_kept_apart() {
    let registry = FailpointRegistry::new();
    for n in 0..MANY {
        let action = FailpointAction::Return(n.to_string());
        registry
            .register(point(&format!("p{n}"), action, None))
            .await;
    }

    for n in 0..MANY {
        let actual = registry.maybe_fail(&format!("p{n}")).await;
        check(
            matches!(&actual, Err(FailpointError::Triggered(text)) if *text == n.to_string()),
            &format!("a hit of p{n}, one of 4,200 failpoints that return their number"),
            &actual,
            &format!("Triggered with the text {n} (1.13)"),
        );
    }

    check_hit_counts(&registry, "after one hit each", 1).await;
    registry.reset_counts().await;
    check_hit_counts(&registry, "after `reset_counts`", 0).await;
    check_eq(
        "`hit_count` of a name that was never used",
        registry.hit_count("unused").await,
        0,
        "`hit_count` returns how often a failpoint has been checked, which is 0 for a name that \
         has never been used. (1.13)",
    );
}

async fn check_hit_counts(registry: &FailpointRegistry, when: &str, expected: u64) {
    let action = format!("`hit_count` of one of {MANY} failpoints {when}");
    for n in 0..MANY {
        check_eq(
            &action,
            registry.hit_count(&format!("p{n}")).await,
            expected,
            "`hit_count` includes each call of `maybe_fail`, and `reset_counts` resets the \
             counters of all failpoints. (1.13)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn registries_share_nothing() {
    let one = FailpointRegistry::new();
    let other = FailpointRegistry::new();
    one.register(point("p", failing(), None)).await;
    let actual = (hits(&one, "p", 1).await, hits(&other, "p", 1).await);
    check(
        actual == ("x".to_string(), ".".to_string()),
        "a hit in the registry where it is registered, and in another one",
        &actual,
        "x (an error) and . (no error), because registries share nothing (1.13)",
    );
}

#[test]
fn failpoints_agree_with_the_reference() {
    testbed::compare_sides!("failpoints", 75, calls, Points::default());
}

#[test]
fn concurrent_hits_are_counted_and_limited_exactly() {
    let runtimes = Arc::new([PausedTime::new(), PausedTime::new()]);
    let registry = Arc::new(FailpointRegistry::new());
    let acted = Arc::new(AtomicUsize::new(0));

    let callback_registry = Arc::clone(&registry);
    let counter = Arc::clone(&acted);
    // The callback uses the registry, so it deadlocks if `check` still holds a lock.
    let action = FailpointAction::Callback(Arc::new(move || {
        counter.fetch_add(1, SeqCst);
        testbed::block_on(tokio::task::unconstrained(async {
            callback_registry.hit_count("p").await;
            callback_registry
                .register(point("other", failing(), None))
                .await;
        }));
        Ok(())
    }));
    runtimes[0].run(registry.register(Failpoint {
        count: Some(3_000),
        ..point("p", action, None)
    }));

    let shared = Arc::clone(&registry);
    let thread_runtimes = Arc::clone(&runtimes);
    let rule = "Even when threads call `check` at once, `hit_count` must count every call, and \
                the action must run at most `count` times. The registry must hold no lock while a \
                callback runs. (1.1, 1.13)";
    let rounds = testbed::race(
        "hits whose callback uses the registry",
        2_000,
        rule,
        move |thread, _| drop(thread_runtimes[thread].run(shared.check("p"))),
    );
    check_eq(
        &format!(
            "`hit_count` and callbacks after {rounds:?} hits on two threads, with a `count` of \
             3,000"
        ),
        (
            runtimes[0].run(registry.hit_count("p")) as usize,
            acted.load(SeqCst),
        ),
        (rounds[0] + rounds[1], 3_000),
        rule,
    );
}
