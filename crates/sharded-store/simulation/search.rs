//! Runs plans until one fails, and has testbed shrink that run to the requests and faults that it
//! needs.

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind};

use base64::prelude::{BASE64_STANDARD, Engine};
use spacetime::failure::{Kind, details_follow};
use testbed::rerun::{self, Task};
use testbed::{Broken, Failure, World};

use super::node::{Host, encode};
use super::plan::{Fault, Plan};
use super::report::{self, Failed};
use super::run::Run;
use super::violation::{Outcome, Violation};
use super::{drawn, stall};

/// A search tries no further plan after this many steps. It bounds the time for a design with many
/// messages.
const MAX_SEARCH_STEPS: u64 = 200_000;
/// A report lists single messages in place of testbed's random faults if that adds no more than
/// this many lines.
const MAX_ADDED_LINES: usize = 4;
/// If random faults have struck more messages than this, finding those that matter would take too
/// long.
const MAX_STRUCK_MESSAGES: usize = 300;

/// A function that drives a run and decides whether it passes, such as [`Run::finish`].
pub(crate) type Judge<'a, P> = &'a dyn Fn(&mut Run<'_, P>) -> Outcome;

/// Runs a plan in this world, and returns its failure, if any. A panic counts as a failure.
fn attempt<P: Host>(world: &mut World<P>, plan: &Plan, judge: Judge<'_, P>) -> Option<Failed> {
    let mut run = Run::new(world, plan);
    let outcome = catch_unwind(AssertUnwindSafe(|| judge(&mut run)));
    let violation = match outcome {
        Ok(Ok(())) => return None,
        Ok(Err(violation)) => violation,
        Err(panic) => violation_from_panic(&*panic),
    };
    Some(Failed::new(run, plan, violation))
}

fn violation_from_panic(panic: &(dyn std::any::Any + Send)) -> Violation {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    let text = text.or(panic.downcast_ref::<&str>().copied());
    Violation {
        kind: Kind::Panic,
        ..Violation::new("no node panics", text.unwrap_or_default().to_owned(), &[])
    }
}

/// Tells `cargo xtask replay` which plan to show if the search fails now.
fn announce(plan: &Plan) {
    rerun::start_run(&|| BASE64_STANDARD.encode(encode(plan)));
}

/// Runs a plan in a new world, and adds the number of its steps to `steps`.
fn try_plan<P: Host>(plan: &Plan, judge: Judge<'_, P>, steps: &mut u64) -> Option<Failed> {
    announce(plan);
    let mut world = P::cluster(&plan.layout).steer(plan.seed);
    let failed = attempt(&mut world, plan, judge);
    *steps += world.steps();
    failed
}

/// Runs the plans in this order. The error reports the first that fails, shrunk, and names its
/// seed.
pub(crate) fn search<P: Host>(plans: &[Plan], judge: Judge<'_, P>) -> Result<(), (String, u64)> {
    let search = rerun::Search::begin();
    let failure = match search.task() {
        Task::Skip => None,
        Task::Only(encoded) => replay(encoded.as_ref(), judge)
            .map(|failed| (failed.record().to_string(), failed.plan.seed)),
        Task::Search => {
            first_failure(plans, judge).map(|failed| (explain(&failed, judge), failed.plan.seed))
        }
    };
    search.end(failure.is_some());
    failure.map_or(Ok(()), Err)
}

/// Runs a plan that [`announce`] has encoded.
fn replay<P: Host>(encoded: &[u8], judge: Judge<'_, P>) -> Option<Failed> {
    let bytes = BASE64_STANDARD.decode(encoded).ok()?;
    let plan: Plan = postcard::from_bytes(&bytes).ok()?;
    let names: Vec<String> = (1..=plan.layout.size())
        .map(|id| plan.layout.name(id))
        .collect();
    rerun::name_nodes(&names);
    try_plan(&plan, judge, &mut 0)
}

fn first_failure<P: Host>(plans: &[Plan], judge: Judge<'_, P>) -> Option<Failed> {
    let mut steps = 0;
    for plan in plans {
        if let Some(failed) = try_plan(plan, judge, &mut steps) {
            return Some(failed);
        }
        if steps >= MAX_SEARCH_STEPS {
            break;
        }
    }
    None
}

/// Returns the smallest part of the plan that still fails, with the steps of its run. Returns
/// `None` if the plan passes.
fn shrink<P: Host>(plan: &Plan, judge: Judge<'_, P>) -> Option<(Failed, Box<Failure>)> {
    let last = RefCell::new(None);
    let outcome = P::cluster(&plan.layout).replay(plan.seed, |world| {
        let mut kept = plan.clone();
        // Each call asks the shrinker whether to keep one more part of the plan.
        let mut keeps = || world.keeps(String::new);
        // The shrinker removes the random faults of a window one by one, so the window itself
        // stays.
        kept.faults.retain(|fault| fault.is_random() || keeps());
        let keeps_load = keeps();
        kept.calls
            .retain(|call| if call.is_load { keeps_load } else { keeps() });
        kept.outage.faults.retain(|_| keeps());
        kept.outage.blockers.retain(|_| keeps());
        kept.outage.probes.retain(|_| keeps());

        let failed = attempt(world, &kept, judge);
        let rule = failed.as_ref().map(|failed| failed.violation.rule);
        last.replace(failed);
        rule.map_or(Ok(()), |rule| Err(Broken::new(rule, "")))
    });
    let failure = outcome.err().filter(|failure| failure.repeatable)?;
    Some((last.into_inner()?, failure))
}

/// Shrinks a failed run, and returns its report.
fn explain<P: Host>(first: &Failed, judge: Judge<'_, P>) -> String {
    let Some((mut failed, mut failure)) = shrink(&first.plan, judge) else {
        return format!(
            "{}\n{}The same run passed when it was repeated, so your code is not deterministic. \
             Does it iterate over a `HashMap`?\n",
            first.record(),
            details_follow()
        );
    };

    if !failed.plan.faults.iter().any(Fault::is_random) {
        announce(&failed.plan);
    } else {
        // A random fault strikes many messages. A second round of shrinking finds out which of them
        // matter.
        drawn::name_faults(&mut failed, &failure);
        let plan = drawn::message_by_message(&failed, &failure);
        if plan.faults.len() <= MAX_STRUCK_MESSAGES
            && let Some((refined, refined_failure)) = shrink(&plan, judge)
            && refined.violation.rule == failed.violation.rule
            && refined.plan.faults.len() <= failed.plan.faults.len() + MAX_ADDED_LINES
        {
            failed = refined;
            failure = refined_failure;
            announce(&failed.plan);
        }
    }

    let layout = &failed.plan.layout;
    let operations = &failed.operations;
    let steps = match &failed.violation {
        // No step is to blame for a state that is too large, or for logs that never rest.
        violation if violation.kind == Kind::WrongValue => return failed.record().to_string(),
        violation if violation.is_missing_answer() => {
            stall::describe(layout, &failure.schedule, operations)
        }
        violation => report::picture(layout, &failure.schedule, operations, violation).to_string(),
    };
    format!("{}\n{}{steps}", failed.record(), details_follow())
}
