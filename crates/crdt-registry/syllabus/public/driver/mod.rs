//! Updates and merges replicas at random, and checks one essential rule on each history.
//!
//! `steps` draws a history, which the `cluster` plays on each `replica`. The `rules` compare the
//! states with each other, or with a record of what they have seen.

mod cluster;
mod replica;
mod rules;
mod steps;

use std::ops::Range;

use test_kit::{Run, for_histories};

use self::cluster::Cluster;
use self::replica::Replica;
pub(crate) use self::rules::Law;
pub(crate) use self::steps::Kind;
use self::steps::{Action, Settings, Step, Update};

/// A history with more steps than this tries the laws only after some of them.
const MAX_SHORT_LEN: usize = 60;

/// The essential rule that a history checks.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Rule {
    /// Merging obeys these laws, and replicas that have merged the same states have the same value.
    Convergence(&'static [Law]),
    /// No update is lost, and a removal takes away exactly what it has seen.
    Updates,
}

impl Rule {
    pub const ALL_LAWS: Self =
        Self::Convergence(&[Law::Idempotent, Law::Commutative, Law::Associative]);
}

/// Checks one `rule` for one `kind` of CRDT, on the random histories with these `seeds`.
#[track_caller]
pub(crate) fn check(kind: Kind, rule: Rule, seeds: Range<u64>) {
    // Replicas that ignore every update would agree too.
    let id = "A".to_owned();
    let mut replica = Replica::new(kind, id.clone());
    let initial = replica.read(&[0]);
    let call = replica.apply(&id, Update::FIRST);
    let section = rules::section(kind);
    assert_ne!(
        replica.read(&[0]),
        initial,
        "{call} must change the value ({section})"
    );

    let draw = |run: &Run| steps::draw(run, kind);
    for_histories(seeds.end, draw, |settings, steps, run| {
        if run.seed() < seeds.start {
            return Ok(());
        }
        play(rule, settings, steps, run)
    });
}

fn play(rule: Rule, settings: &Settings, steps: &[Step], run: &Run) -> Result<(), String> {
    let mut cluster = Cluster::new(settings, run);
    let period = if steps.len() > MAX_SHORT_LEN { 40 } else { 1 };
    for (number, &step) in steps.iter().enumerate() {
        take_step(rule, &mut cluster, step)?;
        if let Rule::Convergence(laws) = rule
            && number % period == 0
            && settings.batch == 1
        {
            rules::check_laws(&cluster, laws, run)?;
        }
    }
    settle(rule, &mut cluster)
}

fn take_step(rule: Rule, cluster: &mut Cluster<'_>, (index, action): Step) -> Result<(), String> {
    cluster.take_step(index, action);
    match rule {
        Rule::Updates => rules::check_updates(cluster, index),
        Rule::Convergence(_) => Ok(()),
    }
}

/// Passes the states around until all replicas know everything. Then some very old states reach the
/// first replica, and all must agree.
fn settle(rule: Rule, cluster: &mut Cluster<'_>) -> Result<(), String> {
    let count = cluster.nodes.len();
    let gather = (1..count).map(|sender| (0, sender));
    let spread = (1..count).map(|index| (index, 0));
    for (index, sender) in gather.chain(spread) {
        take_step(rule, cluster, (index, Action::Merge { sender, delay: 0 }))?;
    }
    for sender in 0..2 {
        // This is the sender's state after its first step.
        let delay = cluster.nodes[sender].copies.len() - 2;
        take_step(rule, cluster, (0, Action::Merge { sender, delay }))?;
    }
    match rule {
        Rule::Updates => Ok(()),
        Rule::Convergence(_) => rules::check_agreement(cluster),
    }
}
