//! What the package `stories` needs in order to let a user steer a [`Sim`] by hand.

use std::cell::RefCell;
use std::rc::Rc;

use super::Sim;
use super::environment::Environment;
use super::history::History;
use super::hosted::Hosted;
use super::run::{Plan, Run};
use super::seed::Generation;
use super::service::{RequestId, Service};
use super::watchdog::Activity;
use crate::random::Random;
use crate::search::cluster::{BeforeFailure, Cluster};
use crate::world::World;

#[doc(hidden)]
impl<S: Service> Sim<S> {
    /// Returns the nodes, without clients, faults or guarantees.
    #[must_use]
    pub fn cluster(&self) -> Cluster<Hosted<S>> {
        let environment = Environment::new(Generation::First, Activity::default());
        Cluster::new(
            self.nodes,
            Hosted::factory(self.boot.clone(), Rc::new(environment)),
        )
    }

    /// Makes a world check the invariants and linearizability after every step.
    pub fn add_invariants(&self, world: &mut World<Hosted<S>>) {
        let history = Rc::new(RefCell::new(History::new(self.retry_after.is_some())));
        self.enforce_safety(world, &history, Some(0), &Activity::default());
    }

    /// Whether crashes are permanent.
    #[must_use]
    pub fn is_crash_stop(&self) -> bool {
        self.faults.max_stopped.is_some()
    }

    /// Draws one request of each kind.
    #[must_use]
    pub fn sample_requests(&self, id: RequestId) -> Vec<S::Request> {
        let mut random = Random::from_seed(id);
        self.generators
            .iter()
            .map(|generate| generate(&mut random, id))
            .collect()
    }

    /// Stops the run of this seed before the step that fails. Returns `None` if the run passes.
    #[must_use]
    pub fn steer_before_failure(&self, seed: u64) -> Option<BeforeFailure<Hosted<S>>> {
        let activity = Activity::default();
        let mut plan = self.plan_of(seed, &activity);
        self.stop_at_violation(&mut plan, &activity);
        let outcome = Run::new(
            self,
            Plan {
                is_recorded: true,
                ..plan.clone()
            },
            &activity,
        )
        .execute();
        let broken = outcome.broken?;
        let next = outcome
            .trace
            .unwrap_or_default()
            .events
            .into_iter()
            .find(|event| event.step == outcome.steps);

        // The user takes over in the last step, and from then on every response is checked.
        plan.check_from = Some(outcome.steps);
        let run = RefCell::new(Run::new(self, plan, &activity));
        let mut world = run.borrow().new_world();
        let play = |world: &mut World<Hosted<S>>| run.borrow_mut().play(world);
        world.run_up_to_step(outcome.steps, &play);
        Some(BeforeFailure {
            world,
            next,
            broken,
        })
    }
}
