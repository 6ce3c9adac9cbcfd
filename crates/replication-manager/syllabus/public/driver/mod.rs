//! Plays random histories on a cluster of managers, and checks one essential rule on them.
//!
//! `steps` draws the histories, and `cluster` runs the nodes and their clocks. `writes`,
//! `elections`, `takeovers` and `logs` make the calls, and `rules` judges their results.

mod cluster;
mod elections;
mod logs;
mod rules;
mod steps;
pub(super) mod table;
mod takeovers;
mod writes;

use test_kit::{Run, for_histories};

use self::cluster::{Cluster, Effort, State};
pub use self::rules::Rule;
use self::rules::{Outcome, Stop};
use self::steps::ElectionCall::AutoFailover;
use self::steps::WriteCall::Replicate;
use self::steps::{Death, Settings, Step, draw_history};
use super::version::{USES_TCP, if_written, no_progress};

fn play_step(step: Step, cluster: &mut Cluster<'_>) -> Outcome {
    match step {
        Step::Write(call, count) => cluster.write_many(call, 3, count),
        Step::WriteOfSize(call, size) => cluster.write_many(call, size, 1),
        Step::OverlappingWrites => cluster.write_overlapping(),
        Step::WaitForSync(age) => cluster.wait_for_sync(age),
        Step::WriteOnReplica(node, call) => cluster.write_on_replica(node, call),
        Step::Promote(node) => cluster.promote(node),
        Step::Freeze(node) => cluster.disturb(node, State::Frozen),
        Step::Crash(node) => cluster.disturb(node, State::Dead),
        Step::Resume(node) => cluster.resume(node),
        Step::Idle(heartbeats) => {
            cluster
                .run
                .step(format!("{heartbeats} heartbeat intervals pass"));
            cluster.idle(heartbeats)
        }
        Step::Outage => cluster.outlast_the_election_timeout(),
        Step::Failover(death, call, node) => cluster.fail_over(death, call, node),
    }
}

fn play(cluster: &mut Cluster<'_>, steps: &[Step], rule: Rule) -> Outcome {
    cluster.await_first_primary()?;
    for &step in steps {
        play_step(step, cluster)?;
    }
    if matches!(rule, Rule::WritesSucceed | Rule::RecordsArrive) {
        cluster.finish_the_job()?;
    }
    if rule == Rule::RecordsArrive {
        cluster.check_logs()?;
    }
    Ok(())
}

/// Whether the managers get through a fault-free history on a paused clock. Those that compare
/// tokio's instants with the standard library's do not, although they may be correct.
fn works_on_a_paused_clock(rule: Rule) -> bool {
    let effort = Effort::new(1, true);
    let mut steps = vec![Step::Idle(2), Step::Write(Replicate, 1)];
    if rule == Rule::SuccessorIsFound {
        steps.push(Step::Failover(Death::Crash, AutoFailover, None));
    } else {
        effort.hurry();
    }

    let settings = Settings::example().for_real_time();
    let mut works = false;
    test_kit::for_seeds(1, |run| {
        let mut cluster = Cluster::start(&settings, run, &effort);
        let outcome = (cluster.await_first_primary())
            .and_then(|()| cluster.finish_the_job())
            .and_then(|()| steps.iter().try_for_each(|&it| play_step(it, &mut cluster)));
        works = outcome.is_ok();
    });
    works
}

/// Checks `rule` on the histories with these `numbers`. If another rule breaks, the history just
/// ends, since that rule has its own test.
#[track_caller]
pub fn check(rule: Rule, numbers: std::ops::Range<u64>) {
    let is_paused = !USES_TCP || works_on_a_paused_clock(rule);
    let effort = Effort::new(numbers.end - numbers.start, is_paused);
    let draw = |run: &Run| match draw_history(run, rule) {
        (settings, steps) if !is_paused => (settings.for_real_time(), steps),
        history => history,
    };
    for_histories(numbers.end, draw, |settings, steps, run| {
        if !numbers.contains(&run.seed()) || effort.is_spent() {
            return Ok(());
        }
        let mut cluster = Cluster::start(settings, run, &effort);
        let describe = |problem, cluster| format!("{problem} ({}).{cluster}", rule.section());
        let outcome = if_written(|| play(&mut cluster, steps, rule));
        let failure = match outcome.unwrap_or(Err(Stop::Open)) {
            Err(Stop::Broken(it, problem)) if it == rule => describe(problem, cluster),
            Err(Stop::Stalled(it, problem)) if it == rule => {
                no_progress(describe(problem, cluster))
            }
            _ => return Ok(()),
        };
        effort.hurry();
        Err(failure)
    });
    if rule == Rule::RecordsArrive && !effort.has_replicated.get() {
        let problem = "in none of the histories has a replica acknowledged a record";
        panic!("{}", no_progress(format!("{problem} ({})", rule.section())));
    }
}
