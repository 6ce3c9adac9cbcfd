//! Changes and hits failpoints at random. Their rule is essential only in the syllabus version.

use std::collections::BTreeMap;
use std::ops::Range;

use test_kit::Run;

use super::runtime::{for_histories, require};
use crate::{Failpoint, FailpointAction, FailpointRegistry};

const NAMES: [&str; 4] = ["db::write", "db::write::sync", "DB::write", "réseau"];

#[derive(Clone, Copy, Debug)]
enum Call {
    Register { fails: bool },
    Set { fails: bool },
    Disable,
    ResetCounts,
    Check,
    MaybeFail,
}

/// Section 1.1: a failpoint with the action `Return` makes its hits fail.
#[track_caller]
pub(crate) fn check(seeds: Range<u64>) {
    let simplest = [
        ("p", Call::Register { fails: true }),
        ("p", Call::MaybeFail),
    ];
    require(async |run| history(&simplest, run).await);
    for_histories(seeds, draw, async |_, steps, run| history(steps, run).await);
}

fn draw(run: &Run) -> (&'static [&'static str], Vec<(&'static str, Call)>) {
    let names = &NAMES[..run.number(1..=NAMES.len())];
    let steps = run.history(20, || {
        let fails = run.chance(75);
        let call = match run.number(1..=10) {
            1 | 2 => Call::Register { fails },
            3 => Call::Set { fails },
            4 => Call::Disable,
            5 => Call::ResetCounts,
            _ => run.pick(&[Call::Check, Call::MaybeFail]),
        };
        (run.pick(names), call)
    });
    (names, steps)
}

fn action(fails: bool) -> FailpointAction {
    match fails {
        true => FailpointAction::Return("error".to_owned()),
        false => FailpointAction::Off,
    }
}

fn failpoint(name: &str, fails: bool) -> Failpoint {
    Failpoint {
        name: name.to_owned(),
        action: action(fails),
        condition: None,
        count: None,
    }
}

/// Returns whether `set` works in the simplest case. If it does not, that only costs points.
async fn can_set() -> bool {
    let registry = FailpointRegistry::new();
    registry.register(failpoint("p", false)).await;
    registry.set("p", action(true)).await;
    registry.maybe_fail("p").await.is_err()
}

async fn history(steps: &[(&str, Call)], run: &Run) -> Result<(), String> {
    let registry = FailpointRegistry::new();
    // For each registered failpoint, this says whether its action is `Return`.
    let mut returns = BTreeMap::new();
    for &(name, call) in steps {
        match call {
            // It is open what a second registration of a name does.
            Call::Register { fails } if !returns.contains_key(name) => {
                run.step(format!("register({name:?}) with {:?}", action(fails)));
                registry.register(failpoint(name, fails)).await;
                returns.insert(name, fails);
            }
            Call::Set { fails } if returns.contains_key(name) && can_set().await => {
                run.step(format!("set({name:?}, {:?})", action(fails)));
                registry.set(name, action(fails)).await;
                returns.insert(name, fails);
            }
            Call::Disable if returns.contains_key(name) => {
                run.step(format!("disable({name:?})"));
                registry.disable(name).await;
                returns.insert(name, false);
            }
            Call::ResetCounts => {
                run.step("reset_counts()");
                registry.reset_counts().await;
            }
            Call::Check | Call::MaybeFail => {
                let (function, result) = match call {
                    Call::Check => ("check", registry.check(name).await),
                    _ => ("maybe_fail", registry.maybe_fail(name).await),
                };
                run.step(format!("{function}({name:?}) gives {result:?}"));
                if result.is_ok() && returns.get(name) == Some(&true) {
                    return Err(format!(
                        "the action of {name:?} is Return, so its hit must fail (1.1)"
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
