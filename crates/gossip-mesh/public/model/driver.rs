//! Drives m1 on a simulated clock, and plays all other members at random.
//!
//! A run mixes every call but `leave` with lost, late and duplicated answers. It checks nothing by
//! itself, so each essential rule can be tested without regard to the others.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::mpsc::Sender;

use super::events::{Event, List, Transition, read_list};
use super::inputs::Inputs;
use super::names::{address, claim, id, list_of};
use super::random::Random;
use crate::MemberState::Alive;
use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol};

pub const SMALL_CLUSTERS: &[u16] = &[2, 3, 3, 4, 10];
/// The number of random events in a run.
pub const RUN_LEN: usize = 150;
const MAX_SHOWN_EVENTS: usize = 12;

/// The source of a check's runs.
pub struct Runs {
    pub seed: u64,
    /// Gets each event before m1 does, and so can tell which call hangs.
    pub observer: Option<Sender<Event>>,
    /// Whether some runs create m1 with `with_selector`.
    pub uses_selectors: bool,
    /// Whether the runs call `update_metadata`.
    pub sets_metadata: bool,
}

impl Runs {
    /// Creates `count` runs, which take the cluster `sizes` in turn.
    pub fn take(&self, count: usize, sizes: &[u16]) -> impl Iterator<Item = Run> {
        let mut seeds = Random(self.seed);
        (0..count).map(move |index| {
            let size = sizes[index % sizes.len()];
            // Seven does not divide the number of sizes, so selectors meet different sizes.
            let has_selector = self.uses_selectors && index % 7 == 1;
            Run::new(seeds.draw(), size, has_selector, self)
        })
    }
}

/// m1 with its clock, its timers and its history.
pub struct Run {
    pub node: GossipProtocol,
    pub config: GossipConfig,
    pub has_selector: bool,
    pub list: Rc<List>,
    size: u16,
    seed: u64,
    inputs: Inputs,
    observer: Option<Sender<Event>>,
    sets_metadata: bool,
    /// The simulated time, in milliseconds.
    now: u64,
    next_tick: u64,
    /// When each pending timer fires.
    timers: BTreeMap<String, u64>,
    log: Vec<Rc<Transition>>,
}

impl Run {
    fn new(seed: u64, size: u16, has_selector: bool, runs: &Runs) -> Self {
        let mut inputs = Inputs::new(seed, size);
        let config = inputs.config();
        let mut node = if has_selector {
            GossipProtocol::with_selector(id(1), address(1), config.clone(), inputs.selector())
        } else {
            GossipProtocol::new(id(1), address(1), config.clone())
        };
        node.handle_message(address(2), list_of((2..=size).map(|n| claim(n, Alive, 0))));

        Self {
            list: Rc::new(read_list(&node)),
            node,
            config,
            has_selector,
            size,
            seed,
            inputs,
            observer: runs.observer.clone(),
            sets_metadata: runs.sets_metadata,
            now: 0,
            next_tick: 0,
            timers: BTreeMap::new(),
            log: Vec::new(),
        }
    }

    /// Describes the run for a failure message, with the last events that mention member `n`. For
    /// m1 itself, all events count.
    pub fn history(&self, n: u16) -> String {
        let name = id(n).0;
        let mut lines: Vec<String> = self.log.iter().map(ToString::to_string).collect();
        if n != 1 {
            lines.retain(|line| {
                line.split(|c: char| !c.is_alphanumeric())
                    .any(|word| word == name)
            });
        }
        let last = lines[lines.len().saturating_sub(MAX_SHOWN_EVENTS)..].join("\n");
        let selector = if self.has_selector { "a" } else { "no" };
        format!(
            "\nm1 started among {} members, with {selector} selector and {:?}. The last events \
             about {name} (seed {:#x}):\n{last}",
            self.size, self.config, self.seed
        )
    }

    /// When the timer of this `kind` for member `n` fires, if it is pending.
    pub fn deadline(&self, kind: &str, n: u16) -> Option<u64> {
        self.timers.get(&format!("{kind}_m{n}")).copied()
    }

    /// Moves the clock to the next timer or tick, and makes that call. A tick goes first if both
    /// are due, so it can find the previous probe still open.
    pub fn advance(&mut self) -> Rc<Transition> {
        if let Some((name, &due)) = self.timers.iter().min_by_key(|(_, due)| **due)
            && due < self.next_tick
        {
            let name = name.clone();
            self.timers.remove(&name);
            self.now = due;
            return self.perform(Event::Timer(name));
        }
        self.now = self.next_tick;
        self.next_tick += self.config.probe_interval;
        self.perform(Event::Tick)
    }

    pub fn random_step(&mut self) -> Rc<Transition> {
        match self.inputs.event(&self.list) {
            Some(Event::SetRole(_)) if !self.sets_metadata => self.advance(),
            Some(event) => self.perform(event),
            None => self.advance(),
        }
    }

    pub fn perform(&mut self, event: Event) -> Rc<Transition> {
        let actions = self.call(event.clone());
        for action in &actions {
            match action {
                GossipAction::Send { to, message } => self.inputs.plan_answer(*to, message),
                GossipAction::ScheduleTimer { name, delay } => {
                    let due = self.now.saturating_add(delay.as_millis() as u64);
                    self.timers.insert(name.clone(), due);
                }
                GossipAction::MembershipChange { .. } => {}
            }
        }

        let after = Rc::new(read_list(&self.node));
        let before = std::mem::replace(&mut self.list, Rc::clone(&after));
        let step = Rc::new(Transition {
            time: self.now,
            event,
            actions,
            before,
            after,
        });
        self.log.push(Rc::clone(&step));
        step
    }

    /// Ticks and answers the `Ping` at once. No time passes, and the history omits both calls.
    pub fn tick_answered(&mut self) -> Vec<GossipAction> {
        let mut actions = self.call(Event::Tick);
        let mut reactions = Vec::new();
        for action in &actions {
            if let GossipAction::Send {
                to,
                message: GossipMessage::Ping { seq, .. },
            } = *action
            {
                let from = id(to.port());
                reactions.extend(self.call(Event::Message(to, GossipMessage::Ack { seq, from })));
            }
        }
        actions.extend(reactions);
        actions
    }

    fn call(&mut self, event: Event) -> Vec<GossipAction> {
        if let Some(observer) = &self.observer {
            // An observer that has given up no longer listens.
            observer.send(event.clone()).ok();
        }
        event.apply_to(&mut self.node)
    }
}
