//! The runs of [`Search::EveryStep`](super::Search::EveryStep), which have one fault each.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use super::faults::{INSTANT, is_spared};
use super::panics::MutedPanics;
use super::run::{Plan, Run};
use super::seed::RunSeed;
use super::watchdog::Activity;
use super::{Service, Sim};
use crate::faults::category::Fault;
use crate::faults::instance::{FaultKind, PlannedFault};
use crate::faults::messages::{Effect, MessageFault, Route, Share};
use crate::network::LATENCY;
use crate::process::NodeId;
use crate::report::failure::Broken;
use crate::world::Delivery;

/// The places in a fault-free run at which a fault could strike.
#[derive(Default)]
struct Targets {
    /// The time, the sender and the receiver of each message.
    messages: BTreeSet<(Duration, NodeId, NodeId)>,
    /// The moment after each step, with the node that made it.
    steps: BTreeSet<(Duration, NodeId)>,
}

impl<S: Service> Sim<S> {
    /// Lists a run without faults, and then that run with each single fault.
    pub(super) fn every_step_plans(&self, seed: RunSeed, activity: &Activity) -> Vec<Plan> {
        let plan = |number, single_fault| Plan {
            single_fault,
            ..Plan::new(RunSeed {
                fault_number: Some(number),
                ..seed
            })
        };
        let (targets, broke_earlier) = self.find_targets(plan(0, None), activity);
        let kinds = self.fault_mix().kinds;

        let mut plans = vec![Plan {
            broke_earlier,
            ..plan(0, None)
        }];
        for fault in targets.faults(self.every_step_window(), self.faults.max_stopped) {
            if kinds.contains(&Fault::from_kind(&fault.kind))
                && !is_spared(&fault.kind, &self.spared)
            {
                plans.push(plan(plans.len(), Some(fault)));
            }
        }
        plans
    }

    /// Returns the targets in a run, and the guarantee that it broke, if any.
    fn find_targets(&self, plan: Plan, activity: &Activity) -> (Targets, Option<Broken>) {
        // If this run fails, the search reports that when it makes its own first run.
        let _muted = MutedPanics::new();
        let targets = Rc::new(RefCell::new(Targets::default()));
        plan.save_for_replay();
        let outcome = Run::new(self, plan, activity).execute_with(&|world| {
            // `cargo xtask replay` would print the steps of a run that has a trace.
            world.engine.trace = None;
            let shared = targets.clone();
            world.route(move |at, (from, to), _| {
                shared.borrow_mut().messages.insert((at, from, to));
                Delivery::After(LATENCY)
            });
            let shared = targets.clone();
            world.invariant("the steps are listed", move |world| {
                if let Some(node) = world.last_stepped() {
                    shared
                        .borrow_mut()
                        .steps
                        .insert((world.now() + INSTANT, node));
                }
                Ok(())
            });
        });
        (targets.take(), outcome.broken)
    }
}

impl Targets {
    /// Lists every kind of fault for every target within the window.
    fn faults(&self, window: Duration, max_stopped: Option<usize>) -> Vec<PlannedFault> {
        let long_after = |at: Duration| window.min(at + window / 2);
        let mut faults = Vec::new();

        for &(at, from, to) in self.messages.iter().filter(|(at, ..)| *at < window) {
            let burst = |is_copy| Effect::Burst {
                at: long_after(at),
                is_copy,
                is_shuffled: false,
            };
            for effect in [Effect::Lose, burst(false), burst(true)] {
                let fault = MessageFault::new(Route::FromTo(from, to), Share::All, effect);
                faults.push(PlannedFault::new(
                    at,
                    at + INSTANT,
                    FaultKind::Messages(fault),
                ));
            }
        }

        for &(at, node) in self.steps.iter().filter(|(at, _)| *at < window) {
            let mut add = |ends, kind| faults.push(PlannedFault::new(at, ends, kind));
            match max_stopped {
                None => add(window.min(at + window / 50), FaultKind::Crash(node)),
                Some(0) => {}
                Some(_) => add(window, FaultKind::Stop(node)),
            }
            add(long_after(at), FaultKind::Partition(vec![node]));
            add(long_after(at), FaultKind::Pause(node));
        }
        faults
    }
}
