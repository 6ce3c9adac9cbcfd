//! Many runs from one plan, and the smallest plan that still fails.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use spacetime::failure::{Kind, Record, details_follow};
use testbed::rerun::{self, Task};
use testbed::{Random, World, minimise, ms};

use super::history::Operation;
use super::node::{Host, Node, encode};
use super::plan::{Fate, Fault, FaultKind, Plan, Weather};
use super::report;
use super::run::Run;
use super::violation::{Outcome, Violation};
use crate::Address;

/// A search tries no further plan after so many steps. It bounds the time for a design with many messages.
const STEPS_OF_A_SEARCH: u64 = 200_000;
const STEPS_OF_SHRINKING: u64 = 150_000;
/// In ms. A request must finish within this time, so no timeout of a correct design is longer.
const OUTAGE: u64 = 10_000;

/// What makes a run, and decides whether it passes: [`Run::finish`], and perhaps more.
pub(crate) type Judge<'a, P> = &'a dyn Fn(&mut Run<'_, P>) -> Outcome;

struct Failed {
    /// The plan, in which the weather has become a list of faults.
    plan: Plan,
    violation: Violation,
    record: Record,
    operations: Vec<Operation>,
}

fn attempt<P: Host>(world: &mut World<P>, plan: &Plan, judge: Judge<'_, P>) -> Option<Failed> {
    let mut run = Run::new(world, plan);
    let outcome = catch_unwind(AssertUnwindSafe(|| judge(&mut run)));
    let violation = outcome.map_or_else(|panic| Some(of_panic(&*panic)), Result::err)?;
    let mut listed = plan.clone();
    listed.weather = Weather::default();
    listed
        .faults
        .retain(|fault| !matches!(fault.kind, FaultKind::Message(..)));
    // With the times at which they really began, calls stay in place when earlier ones are taken away.
    let mut started = Vec::from_iter(&run.history.operations);
    for call in &mut listed.calls {
        let node = plan.layout.client(call.client);
        if let Some(place) = started.iter().position(|operation| operation.node == node) {
            call.at = started.remove(place).time;
        }
    }
    let network = run.network.borrow();
    listed
        .faults
        .extend(network.struck.iter().map(|(fault, _)| fault.clone()));
    Some(Failed {
        plan: listed,
        record: report::record(&run, plan, &violation),
        operations: run.history.operations.clone(),
        violation,
    })
}

fn of_panic(panic: &(dyn std::any::Any + Send)) -> Violation {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    let text = text.or(panic.downcast_ref::<&str>().copied());
    Violation {
        kind: Kind::Panic,
        ..Violation::new("no node panics", text.unwrap_or_default().to_owned(), &[])
    }
}

/// One run, whose steps are added to `steps`.
fn try_plan<P: Host>(plan: &Plan, judge: Judge<'_, P>, steps: &mut u64) -> Option<Failed> {
    rerun::start_run(&|| format!("{:?}", encode(plan)));
    let mut world = P::cluster(&plan.layout).steer(plan.seed);
    let failed = attempt(&mut world, plan, judge);
    *steps += world.steps();
    failed
}

/// Runs the plans in this order. The error reports the first that fails, shrunk, and names its seed.
pub(crate) fn search<P: Host>(plans: &[Plan], judge: Judge<'_, P>) -> Result<(), (String, u64)> {
    let search = rerun::Search::begin();
    let mut steps = 0;
    let failure = match search.task() {
        Task::Skip => None,
        Task::Only(run) => {
            let numbers = run.trim_matches(['[', ']']).split(", ");
            let bytes = Vec::from_iter(numbers.filter_map(|byte| byte.parse().ok()));
            let plan: Option<Plan> = postcard::from_bytes(&bytes).ok();
            let failed = plan.and_then(|plan| {
                let names = Vec::from_iter((1..=plan.layout.size()).map(|id| plan.layout.name(id)));
                rerun::name_nodes(&names);
                try_plan(&plan, judge, &mut steps)
            });
            failed.map(|failed| (failed.record.to_string(), failed.plan.seed))
        }
        Task::Search => {
            let within_budget = plans.iter().map_while(|plan| {
                (steps < STEPS_OF_A_SEARCH).then(|| try_plan(plan, judge, &mut steps))
            });
            let failed = within_budget.flatten().next();
            failed.map(|failed| (explain(&shrink(&failed, judge), judge), failed.plan.seed))
        }
    };
    search.end(failure.is_some());
    failure.map_or(Ok(()), Err)
}

/// Takes faults and calls away as long as the same rule breaks. Returns what is left, with the first record.
fn shrink<P: Host>(failed: &Failed, judge: Judge<'_, P>) -> (Plan, Record) {
    let mut plan = failed.plan.clone();
    let is_wanted = !std::env::var(testbed::SHRINK_VARIABLE).is_ok_and(|value| value == "0");
    // An urgent call is entitled to its answer only because of the calls before it.
    let is_fixed = plan.calls.iter().any(|call| call.is_urgent);
    let mut steps = 0;
    let mut fails = |smaller: Plan| {
        let is_allowed = is_wanted && !is_fixed && steps < STEPS_OF_SHRINKING;
        let again = is_allowed.then(|| try_plan(&smaller, judge, &mut steps))?;
        Some(again.is_some_and(|again| again.violation.rule == failed.violation.rule))
    };
    loop {
        let size = plan.faults.len() + plan.calls.len();
        plan.faults = minimise(plan.faults.clone(), &mut |faults| {
            fails(Plan {
                faults: faults.to_vec(),
                ..plan.clone()
            })
        });
        plan.calls = minimise(plan.calls.clone(), &mut |calls| {
            fails(Plan {
                calls: calls.to_vec(),
                ..plan.clone()
            })
        });
        if plan.faults.len() + plan.calls.len() == size {
            return (plan, failed.record.clone());
        }
    }
}

/// Runs the plan once more, this time with a record of its steps.
fn explain<P: Host>((plan, first): &(Plan, Record), judge: Judge<'_, P>) -> String {
    rerun::start_run(&|| format!("{:?}", encode(plan)));
    let last = RefCell::new(None);
    let failure = P::cluster(&plan.layout).replay(plan.seed, |world| {
        let failed = attempt(world, plan, judge);
        let outcome = failed.as_ref().map_or(Ok(()), |_| Err("".into()));
        last.replace(failed);
        outcome
    });
    match (failure, last.into_inner()) {
        // No step is to blame for a state that is too large, or for logs that never rest.
        (_, Some(failed)) if failed.violation.kind == Kind::WrongValue => failed.record.to_string(),
        (Err(failure), Some(failed)) => {
            let (operations, violation) = (&failed.operations, &failed.violation);
            let picture = report::picture(&plan.layout, &failure.schedule, operations, violation);
            format!("{}\n{}{picture}", failed.record, details_follow())
        }
        _ => format!(
            "{first}\n{}A second run passed. Does your code iterate over a `HashMap`?\n",
            details_follow()
        ),
    }
}

/// The plan itself, and then the plan with one more fault for each step of its run from `from` on.
///
/// Each message and proposal is late, is repeated, or is the first that a broken link loses. After each step, its node
/// crashes, or its leader is deposed. A client also crashes between the messages of one step.
pub(crate) fn sweep(plan: &Plan, from: Duration) -> Vec<Plan> {
    let layout = &plan.layout;
    let fault = |at, lasting, kind| Fault {
        at,
        lasting: ms(lasting),
        kind,
    };
    let is_client = |node| matches!(layout.address(node), Address::Client(_));
    let mut faults = Vec::new();
    let mut steps = BTreeSet::new();
    for sent in calm_run(plan).into_iter().filter(|sent| sent.at >= from) {
        let strike = |fate| FaultKind::Message(sent.link, sent.place, fate);
        let cut = fault(sent.at, 400, FaultKind::Cut(sent.link));
        faults.push(vec![fault(sent.at, 250, strike(Fate::Late))]);
        faults.push(vec![fault(sent.at, 250, strike(Fate::Repeated))]);
        faults.push(vec![cut.clone()]);
        let (sender, receiver) = sent.link;
        if is_client(sender) {
            faults.push(vec![
                cut,
                fault(sent.at + ms(1), 0, FaultKind::Stop(sender)),
            ]);
        }
        steps.extend([(sent.at, sender), (sent.at + sent.delay, receiver)]);
    }
    for (at, node) in steps {
        if is_client(node) {
            faults.push(vec![fault(at, 0, FaultKind::Stop(node))]);
        } else {
            let depose = FaultKind::Depose(node, vec![layout.client(2)]);
            faults.push(vec![fault(at, 150, FaultKind::Crash(node))]);
            faults.push(vec![fault(at, 400, depose)]);
        }
    }
    in_random_order(plan, faults)
}

/// The plan itself, and then the plan with three outages for each message and proposal that it sends in the `window`.
///
/// Each lasts until every timeout has expired. The link of the message breaks. Or its receiver is cut off from the other
/// groups, while clients still reach it. Or the message is late, and its sender stands still, so that it seems to be dead.
pub(crate) fn outages(plan: &Plan, window: Range<Duration>) -> Vec<Plan> {
    let fault = |at, kind| Fault {
        at,
        lasting: ms(OUTAGE),
        kind,
    };
    let mut outages = Vec::new();
    for sent in calm_run(plan) {
        if !window.contains(&sent.at) {
            continue;
        }
        let (sender, receiver) = sent.link;
        let cut = |link| fault(sent.at, FaultKind::Cut(link));
        outages.push(vec![cut(sent.link)]);

        let others = plan.layout.servers().filter(|other| *other != receiver);
        let links = others.flat_map(|other| [(other, receiver), (receiver, other)]);
        outages.push(links.map(cut).collect());

        let late = FaultKind::Message(sent.link, sent.place, Fate::Late);
        let pause = fault(sent.at + ms(50), FaultKind::Pause(sender));
        outages.push(vec![fault(sent.at, late), pause]);
    }
    in_random_order(plan, outages)
}

/// The plan itself, and then the plan with each of these additions. The order is random, so that a search which ends
/// early has sampled the whole run.
fn in_random_order(plan: &Plan, mut additions: Vec<Vec<Fault>>) -> Vec<Plan> {
    let mut random = Random::from_seed(plan.seed);
    let mut plans = vec![plan.clone()];
    while !additions.is_empty() {
        let mut faulty = plan.clone();
        let addition = additions.swap_remove(random.below(additions.len()));
        faulty.faults.extend(addition);
        plans.push(faulty);
    }
    plans
}

/// What the plan sends until shortly after its last answer. If the run fails, the search that follows reports that.
fn calm_run(plan: &Plan) -> Vec<super::network::Sent> {
    if rerun::is_shown() {
        return Vec::new();
    }
    let sent = catch_unwind(AssertUnwindSafe(|| {
        let mut world = Node::cluster(&plan.layout).steer(plan.seed);
        let mut run = Run::new(&mut world, plan);
        run.complete().and_then(|()| run.run_for(ms(20))).ok()?;
        Some(run.network.borrow().sent.clone())
    }));
    sent.ok().flatten().unwrap_or_default()
}

/// The plan with every message and proposal arriving twice, for many distances between the two.
pub(crate) fn echoes(plan: &Plan) -> Vec<Plan> {
    let last_call = plan.calls.iter().map(|call| call.at).max();
    let distances = (1..=15)
        .map(|hops| 2 * hops)
        .chain((2..=16).map(|n| 20 * n));
    let echo = |distance| Plan {
        weather: Weather {
            until: last_call.unwrap_or_default() + ms(20),
            repeated: 100,
            lateness: (distance, distance),
            ..Weather::default()
        },
        ..plan.clone()
    };
    distances.map(echo).collect()
}
