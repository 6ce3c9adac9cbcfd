//! The methods with which a scenario advances time, submits inputs and checks expectations.

use std::time::Duration;

use super::host::Pending;
use super::{Answer, World};
use crate::process::{Effects, NO_NODE, NodeId, Process};
use crate::report::event::What;
use crate::report::failure::{Broken, Check};
use crate::time::{Millis, Time, micros};

impl<P: Process> World<P> {
    /// Executes events until `time` has passed.
    pub fn run_for(&mut self, time: Duration) -> Check {
        self.run_to(self.time_after(time), &mut |_| false)
            .map(|_| ())
    }

    /// Runs until `condition` is met, and returns its value. The condition is checked at the start
    /// and after every step.
    ///
    /// # Errors
    ///
    /// Reports a stall of `rule` if the condition is not met `within` that time.
    pub fn run_until<A: Answer>(
        &mut self,
        rule: &str,
        within: Duration,
        mut condition: impl FnMut(&World<P>) -> A,
    ) -> Check<A::Value> {
        let mut found = None;
        self.run_to(self.time_after(within), &mut |world| {
            found = condition(world).reached();
            found.is_some()
        })?;
        match found {
            Some(value) => {
                self.record_reached(rule);
                Ok(value)
            }
            None => {
                let message = format!("this did not happen within {}", Millis(within));
                self.fail(Broken::stall(rule, message))
            }
        }
    }

    /// Expects `condition` to hold now.
    ///
    /// # Errors
    ///
    /// Reports `rule` as broken if the condition is false.
    pub fn expect(&mut self, rule: &str, condition: impl FnOnce(&World<P>) -> bool) -> Check {
        self.begin()?;
        if condition(self) {
            self.record_reached(rule);
            return Ok(());
        }
        let message = format!("it does not hold at {}", Millis(self.engine.elapsed()));
        self.fail(Broken::new(rule, message))
    }

    /// Runs for `time`, and expects `condition` to hold before, after, and at every step between.
    ///
    /// # Errors
    ///
    /// Reports `rule` as broken as soon as the condition is false.
    pub fn expect_throughout(
        &mut self,
        time: Duration,
        rule: &str,
        mut condition: impl FnMut(&World<P>) -> bool,
    ) -> Check {
        let broken = self.run_to(self.time_after(time), &mut |world| !condition(world))?;
        if broken {
            let message = format!("it no longer holds at {}", Millis(self.engine.elapsed()));
            return self.fail_by_step(Broken::new(rule, message));
        }
        self.record_reached(rule);
        Ok(())
    }

    /// Hands `input` to the node `id` now, as a step. A node that is down does not get it.
    ///
    /// # Panics
    ///
    /// If there is no such node.
    pub fn input(&mut self, id: NodeId, input: P::Input) -> Check {
        self.begin()?;
        self.begin_step(Some(id), self.engine.now)?;
        self.deliver_input(id, input);
        self.check_rules()?;
        self.inject_into_nodes(id);
        Ok(())
    }

    /// Schedules `input` for the node `id` after `time`. An exhaustive exploration tries it at
    /// every point instead.
    pub fn input_after(&mut self, time: Duration, id: NodeId, input: P::Input) {
        self.assert_known(&[id]);
        let tag = self.engine.next_local_tag(id);
        self.schedule(tag, self.time_after(time), Pending::Input(input));
    }

    /// Calls the process of `id` directly, and applies its effects. This counts as a step.
    ///
    /// # Errors
    ///
    /// If the node is down, or an invariant is broken after the call.
    pub fn call<T>(
        &mut self,
        id: NodeId,
        call: impl FnOnce(&mut P, &mut Effects<P>) -> T,
    ) -> Check<T> {
        self.begin()?;
        self.begin_step(Some(id), self.engine.now)?;
        if !self.is_up(id) {
            return self.fail(Broken::new(
                "the script calls a node that is up",
                node_down_message(id),
            ));
        }
        self.engine.record(id, What::Called);
        let value = self.act(id, call);
        self.check_rules().map(|()| value)
    }

    /// Runs until `deadline`, or until `stop` holds, and returns whether it did. `stop` is checked
    /// at the start, after each step and at the end.
    fn run_to(&mut self, deadline: Time, stop: &mut dyn FnMut(&World<P>) -> bool) -> Check<bool> {
        self.begin()?;
        if stop(self) {
            return Ok(true);
        }
        while let Some(ticket) = self.next_ticket(Some(deadline)) {
            self.execute(ticket)?;
            if stop(self) {
                return Ok(true);
            }
        }
        self.engine.now = deadline;
        Ok(stop(self))
    }

    fn record_reached(&mut self, rule: &str) {
        let rule = rule.to_string();
        self.engine.record(NO_NODE, What::Reached { rule });
    }

    pub(super) fn time_after(&self, time: Duration) -> Time {
        self.engine.now.after(micros(time))
    }
}

pub(super) fn node_down_message(id: NodeId) -> String {
    format!("node {id} is down")
}
