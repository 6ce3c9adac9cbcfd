//! The event loop of one run. Start with [`World::step`]; the submodules add the methods that
//! scenarios and searches use.

mod answer;
mod envelope;
mod exhaust;
mod faults;
mod host;
mod inject;
mod inspect;
mod route;
mod rules;
mod sampler;
mod script;
mod steer;

use std::cell::RefCell;
use std::rc::Rc;

use crate::engine::queue::{Tag, Ticket};
use crate::engine::slab::Slab;
use crate::engine::{Engine, Sent, Settings};
use crate::faults::injector::Injector;
use crate::network::cause::Cause;
use crate::process::{Boot, Effect, Effects, NO_NODE, NodeContext, NodeId, Process};
use crate::report::event::What;
use crate::report::failure::{Broken, Check};
use crate::time::Time;

pub use answer::Answer;
pub use envelope::Envelope;
use host::{Host, Pending};
pub use inject::FaultLimits;
pub use route::Delivery;
use route::Router;
use rules::{Filter, Rules};
use sampler::Sampler;

/// Creates a process, at the first boot and after each crash.
pub(crate) type Factory<P> = Rc<dyn Fn(Boot<<P as Process>::Durable>) -> P>;

/// The queue is not worth cleaning until it holds at least this many stale tickets.
const MIN_STALE_TICKETS: usize = 4_096;

/// One run of a cluster, as a scenario sees it: nodes, network, clocks, rules.
///
/// The nodes boot when the scenario first advances the run. Anything that it sets up before then,
/// such as the network, invariants or crashes, applies from the start.
pub struct World<P: Process> {
    pub(crate) engine: Engine,
    factory: Factory<P>,
    hosts: Vec<Host<P>>,
    slab: Slab<Pending<P>>,
    rules: Rules<P>,
    filters: Vec<Filter<P>>,
    router: Option<Router<P>>,
    /// An empty list that each step borrows for its effects, to save an allocation.
    effect_buffer: Vec<Effect<P>>,
    broken: Option<Broken>,
    sampler: Sampler,
    /// The steps that a rule has marked.
    marks: RefCell<Vec<u64>>,
    begun: bool,
    /// Whether a process is being called.
    is_acting: bool,
    /// The number of a step at which the scenario is interrupted.
    stop_before: Option<u64>,
    injecting: Option<(Injector, FaultLimits<P>)>,
}

impl<P: Process> World<P> {
    pub(crate) fn new(nodes: u64, factory: Factory<P>, settings: Settings) -> Self {
        let engine = Engine::new(nodes, settings);
        let hosts = (1..=nodes)
            .map(|id| Host::new(&factory, &engine.draws, id, nodes))
            .collect();
        Self {
            engine,
            factory,
            hosts,
            slab: Slab::new(),
            rules: Rules::default(),
            filters: Vec::new(),
            router: None,
            effect_buffer: Vec::new(),
            broken: None,
            sampler: Sampler::default(),
            marks: RefCell::default(),
            begun: false,
            is_acting: false,
            stop_before: None,
            injecting: None,
        }
    }

    /// Executes the next event. Returns `false` if none is pending.
    pub fn step(&mut self) -> Check<bool> {
        self.begin()?;
        let Some(ticket) = self.next_ticket(None) else {
            return Ok(false);
        };
        self.execute(ticket).map(|()| true)
    }

    /// Boots the nodes on the first call, and fails if a rule has already been broken.
    pub(crate) fn begin(&mut self) -> Check {
        self.check_not_broken()?;
        if std::mem::replace(&mut self.begun, true) {
            return Ok(());
        }
        self.check_rules()?;
        for id in self.ids() {
            if self.is_up(id) {
                self.start_node(id)?;
            }
        }
        Ok(())
    }

    /// Keeps failing once a rule is broken, even if the scenario ignored the first error.
    pub(crate) fn check_not_broken(&self) -> Check {
        self.broken.clone().map_or(Ok(()), Err)
    }

    /// Remembers that a rule is broken.
    pub(crate) fn fail<T>(&mut self, mut broken: Broken) -> Check<T> {
        if self.broken.is_none() {
            self.explain_stall(&mut broken);
            let rule = broken.rule.clone();
            let message = broken.message.clone();
            self.engine.record(NO_NODE, What::Broken { rule, message });
            if let Some(trace) = &mut self.engine.trace {
                trace.marks = self.marks.take();
            }
            self.broken = Some(broken.clone());
        }
        Err(broken)
    }

    /// Pops the next event that is due by `deadline`, and is neither cancelled nor held back.
    pub(crate) fn next_ticket(&mut self, deadline: Option<Time>) -> Option<Ticket> {
        loop {
            let at = self.engine.queue.next_at()?;
            if deadline.is_some_and(|deadline| at > deadline) {
                return None;
            }
            let ticket = self.engine.queue.pop()?;
            if !self.is_pending(&ticket) {
                continue; // a timer that was replaced, cancelled or lost in a crash
            }
            if !ticket.tag.is_planned_fault() && self.engine.is_held_back(&ticket) {
                self.engine.queue.park(ticket);
                continue;
            }
            return Some(ticket);
        }
    }

    /// Executes the event of `ticket` as one step, and checks the invariants.
    pub(crate) fn execute(&mut self, ticket: Ticket) -> Check {
        // Check this first, so that an interruption leaves the event pending.
        self.check_interruption()?;
        self.advance_sampler()?;
        let Some(pending) = self.slab.take(ticket.slot, ticket.tag) else {
            return Ok(());
        };
        let node = ticket.tag.node();

        // If a fault held the message back, the report says so before it arrives.
        if let Pending::Message(Envelope { message, .. }) = &pending
            && self.engine.is_recorded()
            && self.engine.past_cuts.contains(&ticket.tag)
        {
            let what = What::Late {
                from: ticket.tag.from(),
                is_copy: ticket.tag.is_copy(),
                message: format!("{message:?}"),
            };
            self.engine.record(node, what);
        }

        self.begin_step((node != NO_NODE).then_some(node), ticket.at)?;
        match pending {
            Pending::Message(envelope) => self.arrive(envelope),
            Pending::Timer { timer, set_in, .. } => self.fire(node, timer, set_in),
            Pending::Input(input) => self.deliver_input(node, input),
            Pending::FaultBegins(index) => self.begin_planned(index),
            Pending::FaultEnds(index) => self.end_planned(index),
        }
        self.check_rules()?;
        self.inject_into_nodes(node);
        Ok(())
    }

    pub(crate) fn begin_step(&mut self, node: Option<NodeId>, at: Time) -> Check {
        self.check_interruption()?;
        self.engine
            .begin_step(node, at, self.slab.len())
            .or_else(|broken| self.fail(broken))
    }

    fn arrive(&mut self, envelope: Envelope<P::Message>) {
        let (from, to) = envelope.link();
        if !self.is_up(to) {
            return self.lose_in_flight(&envelope, Cause::Down);
        }
        let is_cut = from != to && self.engine.links.is_cut(from, to);
        if is_cut && !self.engine.past_cuts.contains(&envelope.tag) {
            return self.lose_in_flight(&envelope, Cause::Cut);
        }

        self.engine.ledger.traffic_mut(to).delivered += 1;
        if self.engine.is_recorded() {
            let what = What::Received {
                from,
                sent_at: envelope.sent_at.since_start(),
                message: format!("{:?}", envelope.message),
            };
            self.engine
                .record_with_cause(to, what, Some(envelope.sent_in));
        }
        self.receive(from, to, envelope.message);
    }

    fn lose_in_flight(&mut self, envelope: &Envelope<P::Message>, cause: Cause) {
        let (from, to) = envelope.link();
        self.engine.lose(from, cause);
        self.record_loss(from, to, &envelope.message, envelope.sent_at, cause);
    }

    fn fire(&mut self, node: NodeId, timer: P::Timer, set_in: u64) {
        self.host_mut(node).timers.remove(&timer);
        self.engine.ledger.traffic_mut(node).timers += 1;
        if self.engine.is_recorded() {
            let what = What::TimerFired {
                timer: format!("{timer:?}"),
            };
            self.engine.record_with_cause(node, what, Some(set_in));
        }
        self.act(node, |process, fx| process.on_timer(timer, fx));
    }

    fn deliver_input(&mut self, node: NodeId, input: P::Input) {
        if !self.is_up(node) {
            return;
        }
        if self.engine.is_recorded() {
            let input = format!("{input:?}");
            self.engine.record(node, What::Input { input });
        }
        self.act(node, |process, fx| process.on_input(input, fx));
    }

    /// Calls [`Process::on_start`] on the node `id`, as a step of its own.
    fn start_node(&mut self, id: NodeId) -> Check {
        self.begin_step(Some(id), self.engine.now)?;
        self.call_on_start(id);
        self.check_rules()
    }

    fn call_on_start(&mut self, id: NodeId) {
        let restarts = self.host(id).restarts;
        self.engine.record(id, What::Started { restarts });
        self.act(id, Process::on_start);
    }

    /// Calls the process of `id`, and then applies its effects.
    fn act<T>(&mut self, id: NodeId, act: impl FnOnce(&mut P, &mut Effects<P>) -> T) -> T {
        let context = NodeContext {
            id,
            nodes: self.engine.nodes(),
            clock: self.engine.clock(id).read(self.engine.now),
            time: self.engine.now,
            draws: self.engine.draws,
            drawn: self.host(id).drawn,
            is_recorded: self.engine.is_recorded(),
        };
        let mut fx = Effects::new(context, std::mem::take(&mut self.effect_buffer));

        // If the process panics, the flag stays set, and tells `fail_by_panic` whom to blame.
        self.is_acting = true;
        let host = self.host_mut(id);
        let process = host.process.as_mut().expect("only a node that is up acts");
        let value = act(process, &mut fx);
        host.drawn = fx.context.drawn;
        self.is_acting = false;

        let mut effects = fx.list;
        for effect in effects.drain(..) {
            match effect {
                Effect::Send(to, message) => self.send(id, to, message),
                Effect::SetTimer(timer, after) => self.set_timer(id, timer, after),
                Effect::CancelTimer(timer) => self.cancel_timer(id, &timer),
                Effect::Note(text) => self.engine.record(id, What::Noted { text }),
            }
        }
        self.effect_buffer = effects;
        value
    }

    fn send(&mut self, from: NodeId, to: NodeId, message: P::Message) {
        // The network decides first. Then each other source of faults may change the outcome.
        let text = self
            .engine
            .needs_message_text()
            .then(|| format!("{message:?}"));
        let sent = match self.engine.send(from, to, text.as_deref()) {
            Sent::Underway { .. } if self.apply_filters(from, to, &message) => {
                self.engine.lose(from, Cause::Filter)
            }
            sent => {
                let sent = self.apply_route((from, to), &message, sent);
                let sent = self.apply_message_faults((from, to), &message, sent);
                self.inject_into_message((from, to), &message, sent)
            }
        };

        match sent {
            Sent::Lost(cause) => self.record_loss(from, to, &message, self.engine.now, cause),
            Sent::Underway { tag, at, copy_at } => {
                if let Some(copy_at) = copy_at {
                    if !self.engine.past_cuts.contains(&tag.copy()) {
                        self.record_duplicate(from, to, &message);
                    }
                    self.schedule_message(tag.copy(), copy_at, message.clone());
                }
                self.schedule_message(tag, at, message);
            }
        }
    }

    fn schedule_message(&mut self, tag: Tag, at: Time, message: P::Message) {
        let envelope = Envelope {
            message,
            tag,
            sent_at: self.engine.now,
            sent_in: self.engine.steps,
        };
        self.schedule(tag, at, Pending::Message(envelope));
    }

    fn schedule(&mut self, tag: Tag, at: Time, pending: Pending<P>) -> u32 {
        let slot = self.slab.put(tag, pending);
        self.engine.queue.push(Ticket { at, tag, slot });
        // Timers that are set again and again leave their old tickets behind.
        if self.engine.queue.len() > 4 * self.slab.len() + MIN_STALE_TICKETS {
            let slab = &self.slab;
            self.engine
                .queue
                .retain(|ticket| slab.get(ticket.slot, ticket.tag).is_some());
        }
        slot
    }

    fn record_loss(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: &P::Message,
        sent_at: Time,
        cause: Cause,
    ) {
        if self.engine.is_recorded() {
            let what = What::Lost {
                to,
                sent_at: sent_at.since_start(),
                cause,
                message: format!("{message:?}"),
            };
            self.engine.record(from, what);
        }
    }

    fn record_duplicate(&mut self, from: NodeId, to: NodeId, message: &P::Message) {
        if self.engine.is_recorded() {
            let message = format!("{message:?}");
            self.engine.record(from, What::Duplicated { to, message });
        }
    }
}
