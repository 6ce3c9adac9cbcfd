use std::sync::Arc;
use std::time::{Duration, Instant};

use testbed::{check, check_eq};

use super::public::{failpoint, failures};
use crate::FailpointAction::{Callback, CountedAction, Off, Panic, Probability};
use crate::FailpointAction::{Return, Sequence, Sleep};
use crate::FailpointCondition::{AfterCount, Always, BeforeCount, TimeWindow, WithProbability};
use crate::{FailpointError, FailpointRegistry};

#[test_kit::test]
async fn conditions_and_limits_choose_the_hits_that_fail() {
    let fail = || Return("error".to_owned());
    let refuse = Callback(Arc::new(|| Err("error".to_owned())));
    let chance = |percent, action| Probability { percent, action };
    let counted = |remaining, action| CountedAction { remaining, action };
    let start = Instant::now();
    let window = |end| TimeWindow { start, end };
    let later = start + Duration::from_secs(3600);
    let sequence = Sequence(vec![Off, fail()]);
    let sometimes = chance(20, Box::new(fail()));
    let limited = counted(70, Box::new(fail()));
    for (name, action, condition, count, expected) in [
        ("a Callback that fails", refuse, Always, None, 400..=400),
        ("Sequence([Off, Return])", sequence, Always, None, 1..=400),
        ("Probability of 20%", sometimes, Always, None, 35..=125),
        ("CountedAction of 70", limited, Always, None, 70..=70),
        ("Return", fail(), Always, Some(70), 70..=70),
        ("Return", fail(), WithProbability(0.2), None, 35..=125),
        ("Return", fail(), AfterCount(5), None, 395..=396),
        ("Return", fail(), BeforeCount(5), None, 4..=5),
        ("a timely Return", fail(), window(later), None, 400..=400),
        ("a late Return", fail(), window(start), None, 0..=0),
    ] {
        let case = format!("{name}, with the condition {condition:?} and the count {count:?}");
        let mut point = failpoint("p", action);
        point.condition = Some(condition);
        point.count = count;
        let registry = FailpointRegistry::new();
        registry.register(point).await;
        let runtime = tokio::runtime::Handle::current();
        let hit = || runtime.block_on(failures(&registry, "p", 100));
        let failed: usize = std::thread::scope(|scope| {
            let threads = [(); 4].map(|()| scope.spawn(hit));
            threads.map(|thread| thread.join().unwrap()).iter().sum()
        });
        let action = format!("the failures when 4 threads each make 100 hits of {case}");
        let rule = format!("a number in {expected:?} (1.1)");
        check(expected.contains(&failed), &action, &failed, &rule);
    }
}

#[test_kit::test]
async fn set_changes_the_action_and_hits_are_counted() {
    let registry = FailpointRegistry::new();
    let delay = Duration::from_millis(20);
    registry.register(failpoint("p", Sleep(delay))).await;
    let start = Instant::now();
    let failed = failures(&registry, "p", 2).await;
    let passed = start.elapsed();
    let action = "the failures in two hits of Sleep(20 ms)";
    check_eq(action, failed, 0, "`Sleep` only waits. (1.1)");
    let action = "the duration of two hits of Sleep(20 ms)";
    check(passed >= 2 * delay, action, &passed, "40 ms or more (1.1)");

    let before = registry.hit_count("p").await;
    registry.reset_counts().await;
    let counts = [before, registry.hit_count("p").await];
    let action = "hit_count after two hits, and after reset_counts";
    let rule = "`hit_count` returns the number of hits since `reset_counts`. (1.1)";
    check_eq(action, counts, [2, 0], rule);

    registry.set("p", Return("error".to_owned())).await;
    let result = registry.check("p").await;
    let is_right = matches!(result, Err(FailpointError::Triggered(_)));
    let expected = "the error `Triggered` (1.1)";
    check(is_right, "check after set(Return)", &result, expected);

    registry.set("p", Panic("boom".to_owned())).await;
    let tasks = tokio::task::LocalSet::new();
    let hit = tasks.spawn_local(async move { registry.maybe_fail("p").await });
    let result = tasks.run_until(hit).await;
    let is_right = matches!(result, Err(_) | Ok(Err(FailpointError::Panic(_))));
    let expected = "a panic, or the error `Panic` (1.1)";
    check(is_right, "maybe_fail after set(Panic)", &result, expected);
}
