//! Creates failpoints, and shows the results of their hits as a pattern such as `..x.x`.

use crate::{Failpoint, FailpointAction, FailpointCondition, FailpointRegistry};

pub(super) fn failing() -> FailpointAction {
    FailpointAction::Return("no".to_string())
}

/// An action that returns an error in this percentage of the hits.
pub(super) fn chance(percent: u8) -> FailpointAction {
    FailpointAction::Probability {
        percent,
        action: Box::new(failing()),
    }
}

pub(super) fn point(
    name: &str,
    action: FailpointAction,
    condition: Option<FailpointCondition>,
) -> Failpoint {
    Failpoint {
        name: name.to_string(),
        action,
        condition,
        count: None,
    }
}

/// Hits a failpoint `count` times, and returns `x` for each error and `.` for each `Ok`.
pub(super) async fn hits(registry: &FailpointRegistry, name: &str, count: u32) -> String {
    let mut letters = String::new();
    for _ in 0..count {
        let failed = registry.check(name).await.is_err();
        letters.push(if failed { 'x' } else { '.' });
    }
    letters
}

/// Registers a failpoint in a new registry, and returns the pattern of `count` hits.
pub(super) async fn hits_of(failpoint: Failpoint, count: u32) -> String {
    let registry = FailpointRegistry::with_seed(7);
    let name = failpoint.name.clone();
    registry.register(failpoint).await;
    hits(&registry, &name, count).await
}

pub(super) fn count_triggered(letters: &str) -> usize {
    letters.matches('x').count()
}
