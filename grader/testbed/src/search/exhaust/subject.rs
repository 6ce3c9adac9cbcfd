//! Adapts a world so that the search chooses the next step, instead of the clock.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::bounds::Bounds;
use super::choice::Choice;
use super::follow;
use super::search::System;
use crate::engine::queue::{Tag, Ticket};
use crate::process::{NodeId, Process};
use crate::report::failure::{Broken, Check};
use crate::report::trace::Trace;
use crate::rerun;
use crate::time::Time;
use crate::world::World;

/// A world, with its pending events and the faults that the current schedule has used.
///
/// Each node has its own time, which advances only as far as its messages and timers require. Its
/// clock therefore reveals nothing about the order of steps on other nodes.
pub(super) struct Subject<'a, P: Process> {
    bounds: Bounds,
    make: &'a dyn Fn(bool) -> World<P>,
    prepare: &'a dyn Fn(&mut World<P>) -> Check,
    recorded: bool,
    world: World<P>,
    pool: Vec<Ticket>,
    times: Vec<Time>,
    fired: Vec<u32>,
    /// Which nodes a step of the schedule crashed; only these restart.
    has_crashed: Vec<bool>,
    drops: u32,
    duplicates: u32,
    crashes: u32,
}

impl<'a, P: Process> Subject<'a, P> {
    pub(super) fn new(
        bounds: Bounds,
        make: &'a dyn Fn(bool) -> World<P>,
        prepare: &'a dyn Fn(&mut World<P>) -> Check,
    ) -> Self {
        let world = make(false);
        let slots = world.engine.nodes() as usize + 1;
        Self {
            bounds,
            make,
            prepare,
            recorded: false,
            world,
            pool: Vec::new(),
            times: vec![Time::ZERO; slots],
            fired: vec![0; slots],
            has_crashed: vec![false; slots],
            drops: 0,
            duplicates: 0,
            crashes: 0,
        }
    }

    /// Replays `choices` with recording turned on.
    pub(super) fn record(&mut self, choices: &[Choice]) -> (Option<Broken>, Trace) {
        self.recorded = true;
        let broken = follow(self, choices);
        (broken, self.world.engine.trace.take().unwrap_or_default())
    }

    /// Moves newly scheduled events into the pool, and drops cancelled ones.
    fn collect(&mut self) {
        self.pool.extend(self.world.engine.queue.drain());
        let world = &self.world;
        self.pool.retain(|ticket| world.is_pending(ticket));
        self.pool.sort_unstable_by_key(|ticket| ticket.tag);
    }

    /// Returns the only timer of `node` that may fire next, since a node's timers keep their order.
    fn earliest_timer(&self, node: NodeId) -> Option<Tag> {
        let timers = self
            .pool
            .iter()
            .filter(|ticket| ticket.tag.node() == node && self.world.is_timer(ticket));
        timers.min().map(|ticket| ticket.tag)
    }

    fn is_first_of_link(&self, tag: Tag) -> bool {
        let mut same = self
            .pool
            .iter()
            .filter(|other| other.tag.from() == tag.from() && other.tag.node() == tag.node());
        same.next().is_some_and(|first| first.tag == tag)
    }

    fn add_message_choices(&self, choices: &mut Vec<Choice>) {
        for ticket in &self.pool {
            let tag = ticket.tag;
            let held = tag.node() == 0 || self.world.engine.is_held_back(ticket);
            if held || self.world.is_timer(ticket) {
                continue;
            }
            if tag.from() == 0 {
                choices.push(Choice::Take(tag));
                continue;
            }
            if self.bounds.in_order && !self.is_first_of_link(tag) {
                continue;
            }
            choices.push(Choice::Take(tag));
            if self.drops < self.bounds.drops {
                choices.push(Choice::Drop(tag));
            }
            if self.may_duplicate() && !tag.is_copy() {
                choices.push(Choice::Duplicate(tag));
            }
        }
    }

    /// Whether another message may be duplicated. Links that deliver in order never duplicate.
    fn may_duplicate(&self) -> bool {
        self.duplicates < self.bounds.duplicates && !self.bounds.in_order
    }

    fn add_node_choices(&self, node: NodeId, choices: &mut Vec<Choice>) {
        if !self.world.is_up(node) {
            if self.has_crashed[node as usize] {
                choices.push(Choice::Restart(node));
            }
            return;
        }
        if self.crashes < self.bounds.crashes {
            choices.push(Choice::Crash(node));
        }
        let may_fire = self.fired[node as usize] < self.bounds.timers_per_node;
        if may_fire && !self.world.engine.is_paused(node) {
            choices.extend(self.earliest_timer(node).map(Choice::Take));
        }
    }

    fn take_ticket(&mut self, tag: Tag, is_duplicated: bool) -> Check {
        let Some(index) = self.pool.iter().position(|ticket| ticket.tag == tag) else {
            return Ok(());
        };
        let ticket = self.pool.remove(index);
        let node = tag.node();
        if self.world.is_timer(&ticket) {
            self.fired[node as usize] += 1;
        }
        if is_duplicated {
            self.duplicates += 1;
            self.pool.extend(self.world.copy_of(&ticket));
        }
        let at = self.advance_time(node, ticket.at);
        self.world.execute(Ticket { at, ..ticket })
    }

    fn drop_ticket(&mut self, tag: Tag) -> Check {
        let Some(index) = self.pool.iter().position(|ticket| ticket.tag == tag) else {
            return Ok(());
        };
        self.drops += 1;
        let ticket = self.pool.remove(index);
        let at = self.advance_time(tag.node(), ticket.at);
        self.world.drop_message(Ticket { at, ..ticket })
    }

    /// Advances the time of `node` to at least `at`, and returns it.
    fn advance_time(&mut self, node: NodeId, at: Time) -> Time {
        let time = &mut self.times[node as usize];
        *time = at.max(*time);
        *time
    }
}

impl<P: Process> System for Subject<'_, P> {
    fn reset(&mut self) -> Check {
        self.world = (self.make)(self.recorded);
        rerun::start_run(&String::new);
        let prepared = catch_unwind(AssertUnwindSafe(|| {
            (self.prepare)(&mut self.world).or_else(|broken| self.world.fail(broken))?;
            self.world.begin()
        }));
        prepared.unwrap_or_else(|panic| self.world.fail_by_panic(panic))?;
        self.pool.clear();
        self.times.fill(self.world.engine.now);
        self.fired.fill(0);
        self.has_crashed.fill(false);
        self.drops = 0;
        self.duplicates = 0;
        self.crashes = 0;
        self.collect();
        Ok(())
    }

    fn enabled(&self, choices: &mut Vec<Choice>) {
        choices.clear();
        self.add_message_choices(choices);
        for node in self.world.ids() {
            self.add_node_choices(node, choices);
        }
        choices.sort_unstable();
    }

    fn take(&mut self, choice: Choice) -> Check {
        rerun::extend_run(&|| choice.to_word());
        let outcome = catch_unwind(AssertUnwindSafe(|| match choice {
            Choice::Take(tag) => self.take_ticket(tag, false),
            Choice::Duplicate(tag) => self.take_ticket(tag, true),
            Choice::Drop(tag) => self.drop_ticket(tag),
            Choice::Crash(node) => {
                self.crashes += 1;
                self.has_crashed[node as usize] = true;
                let at = self.times[node as usize];
                self.world.crash_step(node, at)
            }
            Choice::Restart(node) => {
                self.world.engine.now = self.times[node as usize];
                self.world.restart(node)
            }
        }));
        self.collect();
        outcome.unwrap_or_else(|panic| self.world.fail_by_panic(panic))
    }

    fn end(&mut self) -> Check {
        self.world.end()
    }
}
