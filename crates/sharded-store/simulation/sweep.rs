//! Many plans from one: a fault at each step of its run.

use std::collections::BTreeSet;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use testbed::{Random, ms, rerun};

use super::network::Sent;
use super::node::{Host, Node};
use super::plan::{Fate, Fault, FaultKind, Plan, Target};
use super::run::Run;
use crate::Address;

// How long the faults of a sweep last. Each outlasts a tick, so that nodes retry meanwhile.
const DELAY_MS: u64 = 250;
const CUT_MS: u64 = 400;
const CRASH_MS: u64 = 150;
const DEPOSED_MS: u64 = 400;

/// The length of an outage. A request must finish within this time, so any timeout that it waits
/// for is shorter.
const OUTAGE_MS: u64 = 10_000;

/// Returns the plan itself, and then the plan with one more fault for each step of its run from
/// `from` on.
///
/// Each message and proposal is late, is repeated, or is the first that a broken link loses. After
/// each step, its node crashes, or its leader is deposed. A client also crashes between the
/// messages of one step.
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
    for sent in fault_free_traffic(plan)
        .into_iter()
        .filter(|sent| sent.at >= from)
    {
        let strike = |fate| FaultKind::Message(sent.link, Target::After(sent.place), fate);
        let cut = fault(sent.at, CUT_MS, FaultKind::Cut(sent.link));
        faults.push(vec![fault(sent.at, DELAY_MS, strike(Fate::Late))]);
        faults.push(vec![fault(sent.at, DELAY_MS, strike(Fate::Repeated))]);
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
            // The scripts read with client 2, so that is the client that talks to the old leader.
            let depose = FaultKind::Depose(node, vec![layout.client(2)]);
            faults.push(vec![fault(at, CRASH_MS, FaultKind::Crash(node))]);
            faults.push(vec![fault(at, DEPOSED_MS, depose)]);
        }
    }
    in_random_order(plan, faults)
}

/// Returns the plan itself, and then the plan with three outages for each message and proposal that
/// it sends in the `window`.
///
/// Each lasts until the timeouts have expired. The link of the message breaks. Or its receiver is
/// cut off from the other groups, while clients still reach it. Or the message is late, and its
/// sender stands still, so that it seems to be dead.
pub(crate) fn outages(plan: &Plan, window: Range<Duration>) -> Vec<Plan> {
    let fault = |at, kind| Fault {
        at,
        lasting: ms(OUTAGE_MS),
        kind,
    };
    let mut outages = Vec::new();
    for sent in fault_free_traffic(plan) {
        if !window.contains(&sent.at) {
            continue;
        }
        let (sender, receiver) = sent.link;
        let cut = |link| fault(sent.at, FaultKind::Cut(link));
        outages.push(vec![cut(sent.link)]);

        let others = plan.layout.servers().filter(|other| *other != receiver);
        let links = others.flat_map(|other| [(other, receiver), (receiver, other)]);
        outages.push(links.map(cut).collect());

        let late = FaultKind::Message(sent.link, Target::After(sent.place), Fate::Late);
        let pause = fault(sent.at + ms(50), FaultKind::Pause(sender));
        outages.push(vec![fault(sent.at, late), pause]);
    }
    in_random_order(plan, outages)
}

/// Returns the plan itself, and then the plan with one very long outage for each message that it
/// sends in the `window`.
///
/// The message's link breaks for at least the time `lasting`. If it is a link between groups,
/// client 1 may also crash, so that its retries cannot help. In one further plan, a copy of each of
/// these messages arrives `lasting` later.
pub(crate) fn long_outages(plan: &Plan, window: Range<Duration>, lasting: Duration) -> Vec<Plan> {
    let fault = |at, lasting, kind| Fault { at, lasting, kind };
    let mut random = Random::from_seed(!plan.seed);
    let mut outages = vec![vec![fault(ms(0), window.end, FaultKind::Echo(lasting))]];
    let client = plan.layout.client(1);
    for Sent { at, link, .. } in fault_free_traffic(plan) {
        let (sender, receiver) = link;
        if !window.contains(&at) || sender == receiver {
            continue;
        }
        // The length varies, so that the outages end at different points between two retries.
        let lasting = lasting + ms(random.below(10_000) as u64);
        let mut outage = vec![fault(at, lasting, FaultKind::Cut(link))];
        if sender != client && receiver != client && random.below(2) == 0 {
            outage.push(fault(at + ms(50), ms(0), FaultKind::Stop(client)));
        }
        outages.push(outage);
    }
    in_random_order(plan, outages)
}

/// Returns the plan itself, and then the plan with each of these additions. The order is random, so
/// that a search which ends early has sampled the whole run.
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

/// Returns what the plan sends until shortly after its last answer. If the run fails, the search
/// that follows reports that.
fn fault_free_traffic(plan: &Plan) -> Vec<Sent> {
    if rerun::is_shown() {
        return Vec::new();
    }
    let sent = catch_unwind(AssertUnwindSafe(|| {
        let mut world = Node::cluster(&plan.layout).steer(plan.seed);
        let mut run = Run::new(&mut world, plan);
        run.complete().ok()?;
        run.run_for(ms(20)).ok()?;
        Some(run.network.borrow().sent.clone())
    }));
    sent.ok().flatten().unwrap_or_default()
}

/// Returns the plan with every message and proposal arriving twice, for many distances between the
/// two.
pub(crate) fn echoes(plan: &Plan) -> Vec<Plan> {
    let last_call = plan.calls.iter().map(|call| call.at).max();
    // Short distances hit each step of the same request, and long ones hit later requests.
    let distances = (2..=30).step_by(2).chain((40..=320).step_by(20));
    let echo = |distance| {
        let mut echoing = plan.clone();
        let lasting = last_call.unwrap_or_default().as_millis() as u64 + 20;
        echoing.add_fault(0, lasting, FaultKind::Echo(ms(distance)));
        echoing
    };
    distances.map(echo).collect()
}
