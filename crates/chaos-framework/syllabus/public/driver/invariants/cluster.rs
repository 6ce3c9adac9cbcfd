//! Makes the calls of a history on a runner, and judges what it reports.

use std::collections::{BTreeMap, HashMap};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use test_kit::Run;

use super::super::super::version::{INVARIANTS, RUNS_CHECK_ALL};
use super::super::runtime::unless_it_panics;
use super::super::setup::new_runner;
use super::steps::{Call, Health, NAMES, Settings};
use crate::{ChaosScenario, ChaosStep, Invariant, InvariantViolation};
use crate::{NetworkConfig, NetworkSimulator};

/// An invariant whose health the history decides.
struct Watched {
    /// The name under which it is registered.
    key: &'static str,
    own_name: &'static str,
    healths: Arc<Mutex<BTreeMap<&'static str, Health>>>,
    /// Whether a check of any invariant has failed.
    has_failed: Arc<AtomicBool>,
}

impl Invariant for Watched {
    fn check(&self) -> Result<(), InvariantViolation> {
        let mut healths = self.healths.lock().unwrap();
        match healths[self.key] {
            Health::Holds => return Ok(()),
            Health::Broken => {}
            Health::BrokenOnce => _ = healths.insert(self.key, Health::Holds),
        }
        self.has_failed.store(true, Ordering::SeqCst);
        Err(InvariantViolation {
            invariant: self.own_name.to_owned(),
            message: "broken by the test".to_owned(),
            context: HashMap::new(),
        })
    }

    fn name(&self) -> &str {
        self.own_name
    }
}

pub(super) async fn play(settings: &Settings, calls: &[Call], run: &Run) -> Result<(), String> {
    let network = Arc::new(NetworkSimulator::new(NetworkConfig::default(), Some(42)));
    let runner = Arc::new(new_runner(settings.mode, network).0);
    let healths = Arc::new(Mutex::new(BTreeMap::new()));
    let health_of = |name: &str| healths.lock().unwrap().get(name).copied();
    let is_broken = |name: &str| health_of(name) == Some(Health::Broken);
    let has_failed = Arc::new(AtomicBool::new(false));

    for call in calls {
        match call.clone() {
            Call::Register(name) if health_of(name).is_none() => {
                let own_name = if settings.share_a_name { "limit" } else { name };
                run.step(format!(
                    "{name} is registered, calls itself {own_name}, and holds"
                ));
                healths.lock().unwrap().insert(name, Health::Holds);
                let invariant = Watched {
                    key: name,
                    own_name,
                    healths: Arc::clone(&healths),
                    has_failed: Arc::clone(&has_failed),
                };
                runner.register_invariant(name, invariant).await;
            }
            Call::SetHealth(name, health) if health_of(name).is_some() => {
                run.step(format!("{name} becomes {health:?}"));
                healths.lock().unwrap().insert(name, health);
            }
            Call::Run(mut steps) => {
                keep_known(&mut steps, &|name| health_of(name).is_some());
                run.step(format!("run({steps:?})"));
                // A loop or a branch that is not run only costs points.
                let is_checked = |name: &str| {
                    let checks = |it: &ChaosStep| matches!(it, ChaosStep::CheckInvariant(other) if other == name);
                    RUNS_CHECK_ALL || steps.iter().any(checks)
                };
                let is_due = NAMES.into_iter().any(|it| is_broken(it) && is_checked(it));

                has_failed.store(false, Ordering::SeqCst);
                let name = "history".to_owned();
                let runner = Arc::clone(&runner);
                let result = async move { runner.run(ChaosScenario { name, steps }).await };
                let Some(result) = unless_it_panics(result).await else {
                    return Ok(());
                };
                let has_failed = has_failed.load(Ordering::SeqCst);
                if (has_failed || is_due) && result.is_ok_and(|report| report.success) {
                    let cause = match has_failed {
                        true => "a check failed during the last run",
                        false => "the last run had to check a broken invariant",
                    };
                    return Err(format!(
                        "{cause}, but it was reported as a success ({INVARIANTS})"
                    ));
                }
            }
            Call::CheckAll => {
                run.step("check_all_invariants()");
                let is_ok = runner.check_all_invariants().await.is_ok();
                if is_ok && let Some(name) = NAMES.into_iter().find(|it| is_broken(it)) {
                    return Err(format!(
                        "{name} is broken, but check_all_invariants gave Ok ({INVARIANTS})"
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Removes the checks of invariants that are not registered, because their effect is open.
fn keep_known(steps: &mut Vec<ChaosStep>, is_known: &impl Fn(&str) -> bool) {
    steps.retain_mut(|step| match step {
        ChaosStep::CheckInvariant(name) => is_known(name),
        ChaosStep::Parallel(steps) | ChaosStep::Loop { steps, .. } => {
            keep_known(steps, is_known);
            !steps.is_empty()
        }
        _ => true,
    });
}
