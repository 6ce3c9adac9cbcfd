//! Criterion "invariants".

use std::collections::HashMap;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{LONG, lock};
use tokio::sync::RwLock;

use super::brief_violations::{AROUND_STEPS, DURING_STEPS, check_reported};
use super::lab::{BROKEN, HOLDS, Lab, NotNegative};
use super::played::{self, Topic};
use super::{
    PausedTime, check, check_eq, driver, if_implemented, ms, quiet_network, real_time, scenario,
    since_start,
};
use crate::{ChaosReport, ChaosStep, Invariant, InvariantViolation, SimulationMode};

/// The number that a `NotNegative` invariant watches.
type Number = Arc<Mutex<i64>>;

fn set(number: &Number, value: i64) {
    *lock(number) = value;
}

/// Registers the invariant `name`, and the actions `break name` and `restore name`.
async fn add_invariant(lab: &Lab, name: &'static str) -> Number {
    let number = lab.invariant(name, HOLDS).await;
    for (action, value) in [("break", BROKEN), ("restore", HOLDS)] {
        let number = Arc::clone(&number);
        let setter = move || {
            set(&number, value);
            async { Ok(()) }
        };
        lab.runner
            .register_action(&format!("{action} {name}"), setter)
            .await;
    }
    number
}

fn violated_names(report: &ChaosReport) -> Vec<&str> {
    report
        .invariant_violations
        .iter()
        .map(|violation| violation.invariant.as_str())
        .collect()
}

/// Spawns a task that breaks an invariant during these milliseconds, counted from now.
fn break_during(lab: &Lab, number: &Number, millis: Range<u64>) {
    let clock = Arc::clone(&lab.clock);
    let number = Arc::clone(number);
    tokio::spawn(async move {
        clock.sleep(ms(millis.start)).await;
        set(&number, BROKEN);
        clock.sleep(ms(millis.end - millis.start)).await;
        set(&number, HOLDS);
    });
}

#[tokio::test(start_paused = true)]
async fn check_all_invariants_finds_any_broken_one() {
    for broken in ["a", "b", "c"] {
        let lab = Lab::untraced(&["a"]).await;
        for name in ["a", "b", "c"] {
            let number = if name == broken { BROKEN } else { HOLDS };
            lab.invariant(name, number).await;
        }
        let actual = lab.runner.check_all_invariants().await;
        check(
            actual
                .as_ref()
                .is_err_and(|violation| violation.invariant == broken),
            &format!("check_all_invariants() while {broken} of a, b and c does not hold"),
            &actual,
            &format!("the violation of {broken} (1.10)"),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_violation_in_the_middle_of_a_wait_is_seen() {
    both_violations_of_one_wait_are_reported().await;
    a_nanosecond_late_in_a_second_run_is_checked().await;
    check_reported(SimulationMode::Simulated, &DURING_STEPS).await;
    // A check that comes too early races with the task, so this is tried several times.
    for _ in 0..5 {
        a_violation_late_in_an_instant_is_seen().await;
    }
}

async fn both_violations_of_one_wait_are_reported() {
    let lab = Lab::untraced(&["a"]).await;
    let one = add_invariant(&lab, "one").await;
    let two = add_invariant(&lab, "two").await;
    break_during(&lab, &one, 100..101);
    break_during(&lab, &two, 700..701);
    let report = lab.run(scenario().wait(ms(1_000))).await;

    let violated = violated_names(&report);
    // Ending the run at the first violation breaks no essential rule.
    let has_ended_early = since_start(&lab.clock).await < 700;
    check(
        !report.success
            && violated.contains(&"one")
            && (violated.contains(&"two") || has_ended_early),
        "success and the violated invariants, when during a wait of 1 s invariant `one` is \
         violated from 100 to 101 ms and invariant `two` from 700 to 701 ms",
        &(report.success, &violated),
        "false, with both invariants listed as violated, because invariants are checked whenever \
         the time moves, and even a brief violation stays in the report (1.10)",
    );
}

async fn a_nanosecond_late_in_a_second_run_is_checked() {
    let lab = Lab::untraced(&["a"]).await;
    let number = lab.invariant("one", HOLDS).await;
    lab.run(scenario().wait(ms(1))).await;
    if_implemented(lab.clock.advance(ms(1))).await;

    // The violation comes after hundreds of instants, in case a runner limits its checks.
    let shared = (lab.clock.clone(), number);
    lab.action_with("long", shared, |(clock, number)| async move {
        clock.sleep(LONG).await;
        for sleep in 1..=310 {
            set(&number, if sleep == 302 { BROKEN } else { HOLDS });
            clock.sleep(Duration::from_nanos(1)).await;
        }
    })
    .await;

    let report = lab.run(scenario().action("long")).await;
    check(
        !report.success,
        "success of a second run, whose action sleeps for an hour and then 310 times for 1 ns, \
         and violates an invariant during sleep 302",
        &report.success,
        "false, because invariants are checked at every instant to which the time moves (1.10)",
    );
}

/// Reads its number only after the tasks that are awake have had a turn.
struct SlowToRead(NotNegative);

impl Invariant for SlowToRead {
    fn check(&self) -> Result<(), InvariantViolation> {
        std::thread::sleep(ms(1));
        self.0.check()
    }

    fn name(&self) -> &str {
        self.0.name()
    }
}

async fn a_violation_late_in_an_instant_is_seen() {
    let lab = Lab::untraced(&[]).await;
    let clock = Arc::clone(&lab.clock);
    let number = Number::default();
    let slow = SlowToRead(NotNegative {
        name: "one",
        number: Arc::clone(&number),
    });
    lab.runner.register_invariant("one", slow).await;
    let task = tokio::spawn(async move {
        clock.sleep(ms(100)).await;
        for _ in 0..4 {
            tokio::task::yield_now().await;
        }
        // A check that began too early gets the time to end on its thread.
        std::thread::sleep(ms(5));
        set(&number, BROKEN);
        clock.sleep(ms(1)).await;
        set(&number, HOLDS);
    });

    let report = lab.run(scenario().wait(ms(110))).await;
    // If the runner gives too few turns, the violation comes too late to be part of the run.
    check(
        !report.success || !task.is_finished(),
        "success of a run in which a task wakes at 100 ms, yields four times, and violates an \
         invariant until 101 ms",
        &report.success,
        "false. Invariants are checked at every instant to which the time moves, after the runner \
         has yielded to other tasks 16 times. (1.8, 1.10)",
    );
}

#[test]
fn a_violation_between_two_steps_is_seen() {
    PausedTime::new().run(async {
        for mode in [SimulationMode::Simulated, SimulationMode::RealTime] {
            check_reported(mode, &AROUND_STEPS).await;
        }
    });
    driver::invariants::check(0..19);
}

#[tokio::test(start_paused = true)]
async fn real_time_is_watched_too() {
    let lab = Lab::with(real_time(), quiet_network(), 1.0, &["a"]).await;
    let number = add_invariant(&lab, "one").await;
    let first_success = lab.run(scenario().wait(ms(100))).await.success;
    break_during(&lab, &number, 100..150);
    let second_success = lab.run(scenario().wait(ms(1_000))).await.success;
    check(
        first_success && !second_success,
        "success of two runs in real time: one in which the invariant holds, and one in which it \
         is violated for 50 ms during a wait of 1 s",
        &(first_success, second_success),
        "true and false, because in real time invariants are checked at least every 10 ms (1.10)",
    );

    check_reported(SimulationMode::RealTime, &DURING_STEPS).await;
}

/// Blocks on a lock of tokio's, which must not be done on the runtime's thread.
struct BlockingSum(Arc<RwLock<i64>>);

impl Invariant for BlockingSum {
    fn check(&self) -> Result<(), InvariantViolation> {
        let message = match catch_unwind(AssertUnwindSafe(|| *self.0.blocking_read())) {
            Ok(100) => return Ok(()),
            Ok(value) => format!("expected 100, got {value}"),
            Err(_) => panic!(
                "`check` of an invariant was called on a thread of the runtime, where a lock of \
                 tokio's cannot block; expected a call through `spawn_blocking` (1.10)"
            ),
        };
        Err(InvariantViolation {
            invariant: "sum".to_string(),
            message,
            context: HashMap::new(),
        })
    }

    fn name(&self) -> &str {
        "sum"
    }
}

#[tokio::test(start_paused = true)]
async fn an_invariant_may_block() {
    let lab = Lab::untraced(&["a"]).await;
    let value = Arc::new(RwLock::new(100));
    lab.runner
        .register_invariant("sum", BlockingSum(Arc::clone(&value)))
        .await;

    let held = Arc::clone(&value).write_owned().await;
    tokio::spawn(async move {
        tokio::task::yield_now().await;
        drop(held);
    });
    let first_success = lab.run(scenario().wait(ms(1))).await.success;

    *value.write().await = 50;
    let all = lab
        .runner
        .check_all_invariants()
        .await
        .map_err(|violation| violation.invariant);
    check(
        first_success && all == Err("sum".to_string()),
        "success while another task holds the lock for a moment; check_all_invariants when sum is \
         violated",
        &(first_success, &all),
        "true, and a violation of sum, because checks must run on a thread where they may block \
         (1.10)",
    );
}

#[test]
fn violations_agree_with_the_reference() {
    played::compare_with_reference("invariants", 15, Topic::Violations);
}

/// Counts its checks, and fails each of them with a different message.
struct AlwaysViolated(Arc<Mutex<i64>>);

impl Invariant for AlwaysViolated {
    fn check(&self) -> Result<(), InvariantViolation> {
        let mut checks = lock(&self.0);
        *checks += 1;
        Err(InvariantViolation {
            invariant: self.name().to_string(),
            message: format!("check {checks} failed"),
            context: HashMap::new(),
        })
    }

    fn name(&self) -> &str {
        "counted"
    }
}

#[tokio::test(start_paused = true)]
async fn each_step_is_followed_by_a_check_and_each_violation_is_one_entry() {
    let lab = Lab::untraced(&["a"]).await;
    let checks = Number::default();
    add_invariant(&lab, "one").await;
    lab.runner
        .register_invariant("counted", AlwaysViolated(Arc::clone(&checks)))
        .await;

    each_step_is_followed_by_a_check(&lab, checks).await;
    each_violation_is_one_entry(&lab).await;
}

async fn each_step_is_followed_by_a_check(lab: &Lab, checks: Number) {
    for step in [
        ChaosStep::CheckInvariant("one".to_string()),
        ChaosStep::Wait(ms(0)),
    ] {
        set(&checks, 0);
        lab.run(scenario().parallel(vec![vec![step.clone(); 20]]))
            .await;
        let checks = *lock(&checks);
        check(
            checks > 20,
            &format!("how often another invariant is checked in a run of 20 steps {step:?}"),
            &checks,
            "one check before the first step, and one after each step (1.10)",
        );
    }
}

async fn each_violation_is_one_entry(lab: &Lab) {
    let report = lab
        .run(scenario().repeat(130, |round| round.action("break one").action("restore one")))
        .await;
    check_eq(
        "the number of violations, when one invariant is broken 130 times and another fails all \
         the time with changing messages",
        report.invariant_violations.len(),
        131,
        "The report gets one entry each time an invariant stops holding. The same invariant gets \
         a second entry only if it has held again in between. (1.10)",
    );
}

#[tokio::test(start_paused = true)]
async fn real_time_is_checked_every_10_ms_during_an_action() {
    let lab = Lab::with(real_time(), quiet_network(), 1.0, &[]).await;
    let checks = Number::default();

    lab.runner
        .register_invariant("counted", AlwaysViolated(Arc::clone(&checks)))
        .await;
    lab.action_with("slow", ms(500), tokio::time::sleep).await;

    lab.run(scenario().action("slow")).await;
    let checks = *lock(&checks);
    // There would be 50 checks, but each timer may be a millisecond late.
    check(
        checks >= 45,
        "the number of checks during an action that takes 500 ms of real time",
        &checks,
        "at least one check every 10 ms (1.10)",
    );
}
