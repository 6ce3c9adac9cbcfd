//! Repeats a script with one crash at each possible point, between any two effects of any member.

use super::rules::{Broken, Rule, expect_ok};
use super::steering::Cluster;

/// Plays `script` once for each of its effects, with a crash before that effect. In the end all
/// messages arrive, and the cluster must apply a new command. Fails if that breaks `rule`.
#[track_caller]
pub(super) fn at_every_effect(
    rule: Rule,
    start: impl Fn() -> Cluster,
    script: impl Fn(&mut Cluster) -> Result<(), Broken>,
) {
    let mut fault_free = start();
    expect_ok(script(&mut fault_free));
    let effects = fault_free.shared.borrow().effects;
    testbed::check(
        effects > 0,
        "the number of effects in the history without a crash",
        &effects,
        "more than 0, because the members must elect a leader and handle its requests",
    );

    for effect in 0..effects {
        let mut cluster = start();
        cluster.shared.borrow_mut().crash_after = Some(effect);
        let result = match script(&mut cluster) {
            // After a crash, the server that the script wants may be unable to lead.
            Err((Rule::Progress, _)) => Ok(()),
            result => result,
        };
        let outcome = result.and_then(|()| {
            let ids = cluster.ids();
            cluster.recover(&ids)
        });

        if let Err((broken, message)) = outcome
            && broken == rule
        {
            let crash = cluster.shared.take().crash;
            panic!("{crash}, and restarts at once. Later, {message}");
        }
    }
}
