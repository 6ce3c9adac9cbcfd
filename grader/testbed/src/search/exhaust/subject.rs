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
    /// Creates a world. The flag says whether it records a trace.
    make_world: &'a dyn Fn(bool) -> World<P>,
    prepare: &'a dyn Fn(&mut World<P>) -> Check,
    recorded: bool,
    world: World<P>,
    /// The pending events, sorted by tag.
    pool: Vec<Ticket>,
    /// Indexed by node id, so index 0 is unused.
    nodes: Vec<NodeState>,
    drops: u32,
    duplicates: u32,
    crashes: u32,
}

/// What the current schedule has done to one node.
#[derive(Clone, Default)]
struct NodeState {
    time: Time,
    timers_fired: u32,
    /// Whether a step of the schedule has crashed the node. Only then may it restart.
    has_crashed: bool,
}

impl<'a, P: Process> Subject<'a, P> {
    pub(super) fn new(
        bounds: Bounds,
        make_world: &'a dyn Fn(bool) -> World<P>,
        prepare: &'a dyn Fn(&mut World<P>) -> Check,
    ) -> Self {
        let world = make_world(false);
        let slots = world.engine.nodes() as usize + 1;
        Self {
            bounds,
            make_world,
            prepare,
            recorded: false,
            world,
            pool: Vec::new(),
            nodes: vec![NodeState::default(); slots],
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
    fn refresh_pool(&mut self) {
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
            let held = tag.is_planned_fault() || self.world.engine.is_held_back(ticket);
            if held || self.world.is_timer(ticket) {
                continue;
            }
            if !tag.is_message() {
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
            if self.nodes[node as usize].has_crashed {
                choices.push(Choice::Restart(node));
            }
            return;
        }
        if self.crashes < self.bounds.crashes {
            choices.push(Choice::Crash(node));
        }
        let may_fire = self.nodes[node as usize].timers_fired < self.bounds.timers_per_node;
        if may_fire
            && !self.world.engine.is_paused(node)
            && let Some(timer) = self.earliest_timer(node)
        {
            choices.push(Choice::Take(timer));
        }
    }

    fn take_ticket(&mut self, tag: Tag, is_duplicated: bool) -> Check {
        let Some(index) = self.pool.iter().position(|ticket| ticket.tag == tag) else {
            return Ok(());
        };
        let ticket = self.pool.remove(index);
        let node = tag.node();
        if self.world.is_timer(&ticket) {
            self.nodes[node as usize].timers_fired += 1;
        }
        if is_duplicated {
            self.duplicates += 1;
            self.pool.extend(self.world.duplicate_message(&ticket));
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
        let time = &mut self.nodes[node as usize].time;
        *time = at.max(*time);
        *time
    }
}

impl<P: Process> System for Subject<'_, P> {
    fn reset(&mut self) -> Check {
        self.world = (self.make_world)(self.recorded);
        rerun::start_run(&String::new);
        let prepared = catch_unwind(AssertUnwindSafe(|| {
            (self.prepare)(&mut self.world).or_else(|broken| self.world.fail(broken))?;
            self.world.begin()
        }));
        prepared.unwrap_or_else(|panic| self.world.fail_by_panic(panic))?;
        self.pool.clear();
        self.nodes.fill(NodeState {
            time: self.world.engine.now,
            ..NodeState::default()
        });
        self.drops = 0;
        self.duplicates = 0;
        self.crashes = 0;
        self.refresh_pool();
        Ok(())
    }

    fn list_enabled(&self, choices: &mut Vec<Choice>) {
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
                self.nodes[node as usize].has_crashed = true;
                let at = self.nodes[node as usize].time;
                self.world.crash_step(node, at)
            }
            Choice::Restart(node) => {
                self.world.engine.now = self.nodes[node as usize].time;
                self.world.restart(node)
            }
        }));
        self.refresh_pool();
        outcome.unwrap_or_else(|panic| self.world.fail_by_panic(panic))
    }

    fn end(&mut self) -> Check {
        self.world.end()
    }
}
