//! Criterion "failpoints".

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, option, prop_oneof, select, vec};
use tokio::time::Instant;

use super::hits::{chance, failing, hits, hits_of, ones, point};
use super::{Lab, PausedTime, check, check_notes, ms, said, scenario};
use crate::{Failpoint, FailpointAction, FailpointCondition, FailpointError, FailpointRegistry};

#[tokio::test(start_paused = true)]
async fn a_sleep_takes_its_time() {
    let sleep = || point("p", FailpointAction::Sleep(ms(250)), None);
    let registry = FailpointRegistry::new();
    registry.register(sleep()).await;
    let start = Instant::now(); // A hit that sleeps does not hold up another.
    let result = tokio::join!(registry.check("p"), registry.check("p")).0;
    let took = start.elapsed();
    check(
        result.is_ok() && took >= ms(250) && took <= ms(300),
        "two hits at once of Sleep(250 ms), without a runner",
        &(said(result), took),
        "ok, after 250 ms of real time",
    );
    let lab = Lab::new(&["a"]).await;
    let failpoints = Arc::clone(&lab.failpoints);
    failpoints.register(sleep()).await;
    lab.probe("probe", move || {
        let failpoints = Arc::clone(&failpoints);
        Box::pin(async move { said(failpoints.check("p").await) })
    })
    .await;
    lab.run(scenario().action("probe")).await;
    check_notes(
        "a hit of Sleep(250 ms), with a runner in simulated mode",
        &lab.notes(),
        &["250 ms: ok"],
        "When there is a runner, a `Sleep` failpoint sleeps on the runner's clock. (1.13)",
    );
}

#[tokio::test]
async fn probabilities_are_met() {
    let condition = FailpointCondition::WithProbability(0.3);
    let shares = [
        ones(&hits_of(point("p", chance(0), None), 400).await),
        ones(&hits_of(point("p", chance(30), None), 400).await),
        ones(&hits_of(point("p", chance(100), None), 400).await),
        ones(&hits_of(point("p", failing(), Some(condition)), 400).await),
    ];
    let right = shares[0] == 0
        && (70..=170).contains(&shares[1])
        && shares[2] == 400
        && (70..=170).contains(&shares[3]);
    check(
        right,
        "how many of 400 hits act at 0, 30 and 100 %, and WithProbability(0.3)",
        &shares,
        "0, about 120, 400, and about 120",
    );
    let sometimes = FailpointCondition::WithProbability(0.2);
    let limited = Failpoint {
        count: Some(3),
        ..point("p", failing(), Some(sometimes))
    };
    let came = ones(&hits_of(limited, 400).await);
    check(
        came == 3,
        "how many of 400 hits act with WithProbability(0.2) and count 3",
        &came,
        "3, because `count` limits how often a failpoint performs its action, and not how often it is checked (1.13)",
    );
}

#[tokio::test]
async fn probabilities_inside_each_other_are_multiplied() {
    let twice = FailpointAction::Probability {
        percent: 50,
        action: Box::new(chance(50)),
    };
    let came = ones(&hits_of(point("p", twice, None), 1_000).await);
    check(
        (170..=330).contains(&came),
        "how many of 1,000 hits act at 50 % of 50 %",
        &came,
        "about 250, because each `Probability` draws independently (1.13)",
    );
    let came = ones(
        &hits_of(
            point(
                "p",
                chance(50),
                Some(FailpointCondition::WithProbability(0.5)),
            ),
            1_000,
        )
        .await,
    );
    check(
        (170..=330).contains(&came),
        "how many of 1,000 hits act at 50 % and WithProbability(0.5)",
        &came,
        "about 250, because the action's probability and the condition's probability are drawn independently (1.13)",
    );
}

#[tokio::test]
async fn set_gives_a_failpoint_another_action() {
    let registry = FailpointRegistry::new();
    registry
        .register(point("p", FailpointAction::Off, None))
        .await;
    let mut came = hits(&registry, "p", 2).await;
    registry.set("p", failing()).await;
    came += &hits(&registry, "p", 2).await;
    registry.disable("p").await;
    came += &hits(&registry, "p", 2).await;
    check(
        came == "..xx..",
        "two hits each with the action Off, after set(Return), and after disable",
        &came,
        "..xx.. (x marks an error), because `set` gives a failpoint another action and `disable` switches it off (1.13)",
    );
}

#[tokio::test]
async fn many_failpoints_are_kept_apart() {
    let registry = FailpointRegistry::new();
    for n in 0..testbed::MANY {
        let action = FailpointAction::Return(n.to_string());
        registry
            .register(point(&format!("p{n}"), action, None))
            .await;
    }
    for n in 0..testbed::MANY {
        let came = registry.maybe_fail(&format!("p{n}")).await;
        check(
            matches!(&came, Err(FailpointError::Triggered(text)) if *text == n.to_string()),
            &format!("a hit of p{n}, one of 4,200 failpoints that return their number"),
            &came,
            &format!("Triggered with the text {n} (1.13)"),
        );
    }
    for expected in [1, 0] {
        for n in 0..testbed::MANY {
            testbed::check_eq(
                "`hit_count` of one of them, before and after `reset_counts`",
                registry.hit_count(&format!("p{n}")).await,
                expected,
                "`hit_count` includes each call of `maybe_fail`, and `reset_counts` resets the counters of all failpoints. (1.13)",
            );
        }
        registry.reset_counts().await;
    }
    testbed::check_eq(
        "`hit_count` of a name that was never used",
        registry.hit_count("unused").await,
        0,
        "`hit_count` returns how often a failpoint has been checked, which is 0 for a name that has never been used. (1.13)",
    );
}

#[tokio::test]
async fn registries_share_nothing() {
    let (one, other) = (FailpointRegistry::new(), FailpointRegistry::new());
    one.register(point("p", failing(), None)).await;
    let came = (hits(&one, "p", 1).await, hits(&other, "p", 1).await);
    check(
        came == ("x".to_string(), ".".to_string()),
        "a hit in the registry where it is registered, and in another one",
        &came,
        "x (an error) and . (no error), because registries share nothing (1.13)",
    );
}

const NAMES: [&str; 3] = ["disk", "Disk", ""];

#[derive(Debug, Clone)]
enum Call {
    Register {
        name: &'static str,
        action: Action,
        condition: Option<Condition>,
        count: Option<u32>,
    },
    Set {
        name: &'static str,
        action: Action,
    },
    Disable {
        name: &'static str,
    },
    Check {
        name: &'static str,
        times: u32,
    },
    ResetCounts,
    RealTimePasses {
        ms: u64,
    },
}

#[derive(Debug, Clone)]
enum Action {
    Off,
    Return,
    Panic,
    Sleep { ms: u64 },
    Callback { fails: bool },
    Probability { percent: u8, action: Box<Action> },
    Counted { remaining: u32, action: Box<Action> },
    Sequence(Vec<Action>),
}

/// Times are counted from the registration.
#[derive(Debug, Clone)]
enum Condition {
    Always,
    WithProbability(f64),
    AfterCount(u32),
    BeforeCount(u32),
    TimeWindow { start_ms: u64, end_ms: u64 },
}

testbed::sides!("failpoints_side.rs");

/// Probabilities are 0 or 1: which hits act at others is up to the registry.
fn actions() -> BoxedStrategy<Action> {
    let simple = || {
        prop_oneof![
            3 => Just(Action::Return),
            1 => Just(Action::Panic),
            1 => select(vec![10, 250]).prop_map(|ms| Action::Sleep { ms }),
            1 => any::<bool>().prop_map(|fails| Action::Callback { fails }),
        ]
    };
    let percent = || select(vec![0_u8, 100]);
    let counted = |least: u32| {
        let list = vec(simple(), 1..4).prop_map(Action::Sequence);
        (least..5, prop_oneof![simple(), list]).prop_map(|(remaining, action)| {
            let action = Box::new(action);
            Action::Counted { remaining, action }
        })
    };
    let likely = |action: BoxedStrategy<Action>| {
        (percent(), action).prop_map(|(percent, action)| {
            let action = Box::new(action);
            Action::Probability { percent, action }
        })
    };
    let step = prop_oneof![
        4 => simple(),
        1 => Just(Action::Off),
        1 => counted(1),
        1 => likely(simple().boxed()),
    ];
    let sequence = vec(step, 0..5).prop_map(Action::Sequence).boxed();
    prop_oneof![
        3 => simple(),
        1 => Just(Action::Off),
        2 => counted(0),
        3 => sequence.clone(),
        2 => likely(prop_oneof![simple(), counted(0), sequence].boxed()),
    ]
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let condition = prop_oneof![
        1 => Just(Condition::Always),
        1 => select(vec![0.0, 1.0]).prop_map(Condition::WithProbability),
        4 => select(vec![0, 1, 2, 3, 5, 70, u32::MAX]).prop_map(Condition::AfterCount),
        2 => select(vec![0, 1, 2, 5, 70, u32::MAX]).prop_map(Condition::BeforeCount),
        // Between the multiples of 10 ms at which hits come.
        2 => (0..4_u64, 0..30_u64).prop_map(|(start, length)| Condition::TimeWindow {
            start_ms: start * 20 + 5,
            end_ms: (start * 20 + length * 10) + 5,
        }),
    ];
    let count = option::weighted(0.5, select(vec![0, 1, 2, 3, 5, 70, u32::MAX]));
    let name = || select(NAMES.to_vec());
    let register = (name(), actions(), option::of(condition), count);
    let register = register.prop_map(|(name, action, condition, count)| Call::Register {
        name,
        count: count.filter(|_| !has_idle_step(&action)),
        action,
        condition,
    });
    let call = prop_oneof![
        4 => register,
        1 => (name(), actions()).prop_map(|(name, action)| Call::Set { name, action }),
        1 => name().prop_map(|name| Call::Disable { name }),
        8 => (name(), select(vec![1, 2, 3, 6, 80])).prop_map(|(name, times)| Call::Check { name, times }),
        1 => Just(Call::ResetCounts),
        1 => select(vec![10, 50, 100]).prop_map(|ms| Call::RealTimePasses { ms }),
    ];
    vec(call, 1..25).prop_map(settled)
}

/// Whether a step that does nothing uses up `count` is open.
fn has_idle_step(action: &Action) -> bool {
    match action {
        Action::Off | Action::Probability { percent: 0, .. } => true,
        Action::Probability { action, .. } | Action::Counted { action, .. } => {
            has_idle_step(action)
        }
        Action::Sequence(actions) => actions.iter().any(has_idle_step),
        _ => false,
    }
}

/// Leaves out the calls of `set` whose effect is open: on an unknown or a disabled failpoint. Whether `register`
/// and `set` keep earlier counts of the name is open too, so `reset_counts` follows them.
fn settled(drawn: Vec<Call>) -> Vec<Call> {
    let (mut calls, mut used, mut counts) = (Vec::new(), HashSet::new(), HashMap::new());
    for call in drawn {
        let resets = match &call {
            Call::Register { name, count, .. } => {
                counts.insert(*name, *count);
                !used.insert(*name)
            }
            Call::Set { name, action } => match counts.get(name) {
                Some(count) if count.is_none() || !has_idle_step(action) => true,
                _ => continue,
            },
            Call::Disable { name } => {
                counts.remove(name);
                used.insert(*name);
                false
            }
            Call::Check { name, .. } => {
                used.insert(*name);
                false
            }
            Call::ResetCounts | Call::RealTimePasses { .. } => false,
        };
        calls.push(call);
        calls.extend(resets.then_some(Call::ResetCounts));
    }
    calls
}

#[test]
fn failpoints_agree_with_the_reference() {
    testbed::compare_sides!("failpoints", 75, calls, Points::default());
}

#[test]
fn concurrent_hits_are_counted_and_limited_exactly() {
    let runtimes = Arc::new([PausedTime::new(), PausedTime::new()]);
    let (registry, acted) = (
        Arc::new(FailpointRegistry::new()),
        Arc::new(AtomicUsize::new(0)),
    );
    let (inner, calls) = (Arc::clone(&registry), Arc::clone(&acted));
    // The callback uses the registry, which no lock may prevent.
    let action = FailpointAction::Callback(Arc::new(move || {
        calls.fetch_add(1, SeqCst);
        testbed::block_on(tokio::task::unconstrained(async {
            inner.hit_count("p").await;
            inner.register(point("other", failing(), None)).await;
        }));
        Ok(())
    }));
    runtimes[0].run(registry.register(Failpoint {
        count: Some(3_000),
        ..point("p", action, None)
    }));
    let (shared, on) = (Arc::clone(&registry), Arc::clone(&runtimes));
    let rule = "Even when threads call `check` at once, `hit_count` must count every call, and the action must \
                run at most `count` times. The registry must hold no lock while a callback runs. (1.1, 1.13)";
    let rounds = testbed::race(
        "hits whose callback uses the registry",
        2_000,
        rule,
        move |thread, _| drop(on[thread].run(shared.check("p"))),
    );
    testbed::check_eq(
        &format!(
            "`hit_count` and callbacks after {rounds:?} hits on two threads, with a `count` of 3,000"
        ),
        (
            runtimes[0].run(registry.hit_count("p")) as usize,
            acted.load(SeqCst),
        ),
        (rounds[0] + rounds[1], 3_000),
        rule,
    );
}
