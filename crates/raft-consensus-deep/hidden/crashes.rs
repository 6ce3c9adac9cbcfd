//! One crash at every place of a fixed history: between any two effects of any member.

use super::rules::{Broken, Rule, story};
use super::steering::Cluster;

/// Plays `script` again and again, each time with a crash before another effect. In the end all messages arrive, and the
/// cluster must apply a new command. Fails if that breaks `rule`.
#[track_caller]
pub(super) fn at_every_effect(
    rule: Rule,
    start: impl Fn() -> Cluster,
    script: impl Fn(&mut Cluster) -> Result<(), Broken>,
) {
    let mut whole = start();
    story(script(&mut whole));
    let effects = whole.shared.borrow().effects;
    testbed::check(
        effects > 0,
        "the number of effects in the history without a crash",
        &effects,
        "more than 0, because the members must elect a leader and handle its requests",
    );
    for effect in 0..effects {
        let mut cluster = start();
        cluster.shared.borrow_mut().crash_after = Some(effect);
        let played = match script(&mut cluster) {
            // After a crash, the server that the script wants may be unable to lead.
            Err((Rule::Progress, _)) => Ok(()),
            played => played,
        };
        let outcome = played.and_then(|()| {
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
