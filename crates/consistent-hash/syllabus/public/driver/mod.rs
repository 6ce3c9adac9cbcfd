//! Lets nodes join and leave at random, and checks where the keys are after the changes.
//!
//! `steps` draws the histories, `cluster` plays them on a ring, and `rules` judges it.

pub(super) mod cluster;
mod rules;
mod steps;

use self::cluster::Cluster;
pub(crate) use self::rules::Rule;
use self::steps::draw_history;

/// Plays `count` random histories.
pub(crate) fn check(rule: Rule, count: u64) {
    test_kit::for_histories(count, draw_history, |settings, steps, run| {
        let mut cluster = Cluster::new(settings, run);
        cluster.check(rule)?;
        for step in steps {
            if !step.iter().all(|change| cluster.apply(change)) {
                return Ok(());
            }
            cluster.check(rule)?;
        }
        match rule {
            Rule::Placement if !cluster.weights.is_empty() => {
                cluster.check_agreement()?;
                cluster.check_shares()
            }
            _ => Ok(()),
        }
    });
}
