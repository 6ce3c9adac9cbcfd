//! Hides a protocol's types behind a trait object, so that only this module has to be compiled
//! again when the student's code changes.

use std::ops::Range;
use std::time::Duration;

use testbed::{BeforeFailure, Broken, Check, Envelope, Event, NodeId, Replay, World};

use crate::caption::{Caption, Step};
use crate::fact_text::{Facts, changed_facts};
use crate::guard::unless_it_panics;
use crate::instant_message::InstantMessage;
use crate::links::Links;
use crate::pacing::Playground;
use crate::picture::{Picture, Viewpoint};
use crate::playable::{Playable, Scenario};
use crate::words::{Vocabulary, first_word, shorten};

/// The seed of the nodes' random numbers. Stories do not depend on chance, so any fixed value will
/// do.
const SEED: u64 = 1;

/// A message as a game shows it. `from` and `to` are indices of nodes, starting at 0.
#[derive(Clone)]
pub(crate) struct Message {
    /// Messages are numbered from 1, in the order in which they were sent.
    pub(crate) number: usize,
    pub(crate) from: usize,
    pub(crate) to: usize,
    pub(crate) kind: &'static str,
    pub(crate) text: String,
    /// The index of the game's event that has sent it.
    pub(crate) sent_in: Option<usize>,
}

/// A message without its text, since formatting a message is slower than delivering it.
#[derive(Clone, Copy)]
pub(crate) struct Sent {
    pub(crate) number: usize,
    pub(crate) from: usize,
    pub(crate) to: usize,
}

/// A [`World`] in which the caller chooses each event. Nodes are given by index, starting at 0.
pub(crate) trait Steered {
    fn boot(&mut self) -> Check;
    /// The messages that were sent since the last call.
    fn take_sent(&mut self) -> Vec<Sent>;
    fn message(&self, number: usize) -> Message;
    /// Returns the `Debug` form of the message with this number.
    fn debug_text(&self, number: usize) -> String;
    /// Like [`Steered::take_sent`], but includes each message's kind and text.
    fn take_messages(&mut self) -> Vec<Message> {
        let sent = self.take_sent();
        sent.iter().map(|sent| self.message(sent.number)).collect()
    }
    fn take_instant_messages(&self, node: usize) -> Vec<InstantMessage>;
    fn outsiders(&self, names: &[String]) -> Vec<(&'static str, &'static str)>;
    fn deliver(&mut self, number: usize) -> Check;
    /// The names of the pending timers, the earliest first.
    fn timers(&self, node: usize) -> Vec<String>;
    /// The name of each pending timer, and the time from when it was set until it is due.
    fn timer_spans(&self, node: usize) -> Vec<(String, Range<Duration>)>;
    /// When the node's earliest timer is due.
    fn next_deadline(&self, node: usize) -> Option<Duration>;
    fn postpone_timers(&mut self, node: usize, time: Duration);
    /// Fires the timer that has this index in [`Steered::timers`].
    fn fire_timer(&mut self, node: usize, index: usize) -> Check;
    /// Gives the node an input. The outer error says why the node has refused it.
    fn input(&mut self, node: usize, text: &str, names: &[String]) -> Result<Check, String>;
    fn accepts(&self, node: usize, text: &str, names: &[String]) -> bool;
    /// Returns the [`Playable::client_inputs`] or [`Playable::stress_inputs`] that the node
    /// accepts.
    fn client_inputs(
        &self,
        node: usize,
        turn: usize,
        is_stressful: bool,
        names: &[String],
    ) -> Vec<String>;
    fn crash(&mut self, node: usize);
    fn restart(&mut self, node: usize) -> Check;
    fn wait(&mut self, time: Duration);
    /// Returns the node's facts, or `None` while it is down.
    fn facts(&self, node: usize) -> Option<Vec<(&'static str, String)>>;
    /// Draws the node, or returns `None` while it is down.
    fn picture(&self, node: usize, names: &[String]) -> Option<Picture>;
    /// Notes the facts of all nodes, so that later events get captions.
    fn start_captions(&mut self);
    /// Returns the captions of the last event, if [`Steered::start_captions`] was called. Take its
    /// messages first.
    fn take_captions(&mut self, names: &[String]) -> Vec<Caption>;
    fn continue_unchecked(&mut self);
    /// Returns the names of the guarantees that are still being checked.
    fn guarantees(&self) -> Vec<String>;
    /// Cuts or heals a link between nodes that share their state. Dropping the messages on a cut
    /// link is the caller's job.
    fn set_link(&mut self, one: usize, other: usize, is_cut: bool);
    /// Returns the links of nodes that share their state. An input may have changed them.
    fn links(&self) -> Option<&Links>;
}

/// A graded simulation, one step before it fails.
pub(crate) struct Interrupted {
    pub(crate) world: Box<dyn Steered>,
    pub(crate) names: Vec<String>,
    pub(crate) next: Option<Event>,
    pub(crate) broken: Broken,
}

impl Interrupted {
    pub(crate) fn new<P: Playable>(failure: BeforeFailure<P>) -> Self {
        // Nodes that are called `m1 m2 m3` keep such names in a cluster of another size.
        let prefix = first_word(P::NODES).strip_suffix('1').unwrap_or_default();
        let names = failure.world.ids().map(|id| format!("{prefix}{id}"));
        Self {
            names: names.collect(),
            world: Box::new(TypedWorld::new(failure.world)),
            next: failure.next,
            broken: failure.broken,
        }
    }
}

type Opened = Result<Box<dyn Steered>, String>;

/// The constants and functions of a [`Playable`], without its type.
#[derive(Clone, Copy)]
pub(crate) struct Protocol {
    pub(crate) vocabulary: Vocabulary,
    pub(crate) legend: &'static str,
    pub(crate) background: &'static str,
    /// Tells the player what becomes of a saved game.
    pub(crate) after_saving: &'static str,
    pub(crate) playground: fn() -> Playground,
    pub(crate) open: fn(&[String]) -> Opened,
    pub(crate) open_failure: fn(u64) -> Option<Interrupted>,
    /// Returns the graded simulations, if the exercise has any.
    pub(crate) replay: fn() -> Option<Replay>,
    pub(crate) sample_inputs: fn(usize, &[String]) -> Vec<String>,
    pub(crate) buttons: fn(&str, &[String]) -> Vec<Button>,
}

/// A label and an input.
pub(crate) type Button = (&'static str, String);

impl Protocol {
    pub(crate) fn new<P: Playable>() -> Self {
        Self {
            vocabulary: Vocabulary {
                nodes: P::NODES,
                introduction: P::INTRODUCTION,
                kinds: P::KINDS,
                timers: P::TIMERS,
                inputs: P::INPUTS,
                shorthands: P::SHORTHANDS,
                no_restart: P::NO_RESTART,
                sentences: P::SENTENCES,
                harms: P::HARMS,
                title: P::title,
            },
            legend: P::LEGEND,
            background: P::BACKGROUND,
            after_saving: "`cargo xtask check` now runs it on your code.",
            playground: P::playground,
            open: |names| {
                let mut world = P::cluster(names)?.steer(SEED);
                P::guarantees(&mut world, names);
                Ok(Box::new(TypedWorld::new(world)))
            },
            open_failure: |seed| {
                let failure = scenarios::<P>().iter().find_map(|scenario| {
                    scenario
                        .cluster
                        .steer_before_failure(seed, &scenario.script)
                })?;
                Some(Interrupted::new(failure))
            },
            replay: || {
                let mut replay: Option<Replay> = None;
                for scenario in scenarios::<P>() {
                    replay.get_or_insert_default().add(
                        scenario.name,
                        scenario.cluster,
                        scenario.script,
                    );
                }
                replay
            },
            sample_inputs: P::sample_inputs,
            buttons: P::buttons,
        }
    }
}

/// The book opens no graded simulations, so its build leaves their code out.
fn scenarios<P: Playable>() -> Vec<Scenario<P>> {
    if cfg!(target_family = "wasm") {
        Vec::new()
    } else {
        P::scenarios()
    }
}

/// Implements [`Steered`] for the nodes of one protocol.
struct TypedWorld<P: Playable> {
    world: World<P>,
    sent: Vec<Envelope<P::Message>>,
    links: Option<Links>,
    /// The facts of each node at its last caption. It is `None` while no captions are wanted.
    captioned_facts: Option<Vec<Facts>>,
    /// The last event, if it has no captions yet.
    last_event: Option<NodeEvent>,
}

/// A step that one node has taken.
struct NodeEvent {
    node: usize,
    cause: Cause,
    /// The index in [`TypedWorld::sent`] at which the messages of this step begin.
    first_sent: usize,
}

/// What has made a node take a step.
enum Cause {
    /// The message with this number has arrived.
    Message(usize),
    Input(String),
    Timer,
    Restart,
}

impl<P: Playable> TypedWorld<P> {
    fn new(world: World<P>) -> Self {
        let links = world.nodes().find_map(|(_, node)| node.links());
        Self {
            world,
            sent: Vec::new(),
            links,
            captioned_facts: None,
            last_event: None,
        }
    }

    fn note_event(&mut self, node: usize, cause: Cause) {
        self.last_event = Some(NodeEvent {
            node,
            cause,
            first_sent: self.sent.len(),
        });
    }

    /// Describes how a node's facts have changed. `event` is set if this node took the step itself.
    fn caption(
        &self,
        node: usize,
        event: Option<&NodeEvent>,
        [before, after]: [&Facts; 2],
        names: &[String],
    ) -> Option<Caption> {
        let cause = event.map(|event| &event.cause);
        let sent = event.map_or(&[][..], |event| &self.sent[event.first_sent..]);
        let sent: Vec<_> = sent
            .iter()
            .map(|envelope| (envelope.link().1, &envelope.message))
            .collect();
        let mut input = Vec::new();
        let mut received = None;
        match cause {
            Some(Cause::Input(text)) => input.extend(text.split(' ')),
            Some(Cause::Message(number)) => received = self.sent.get(number - 1),
            _ => {}
        }
        let mut step = Step {
            id: id(node),
            input: &input,
            received: received.map(|envelope| (envelope.link().0, &envelope.message)),
            sent: &sent,
            world: &self.world,
            names,
            title: P::title,
            before,
            after,
            phrases: Vec::new(),
        };
        if let Some(Cause::Restart) = cause {
            step.say(format!("comes back with {}", changed_facts(before, after)?));
        } else {
            self.world.get(id(node))?.caption(&mut step);
        }
        step.finish()
    }
}

fn id(node: usize) -> NodeId {
    node as NodeId + 1
}

impl<P: Playable> Steered for TypedWorld<P> {
    fn boot(&mut self) -> Check {
        self.world.boot()
    }

    fn take_sent(&mut self) -> Vec<Sent> {
        let mut sent = Vec::new();
        for envelope in self.world.take_messages() {
            let (from, to) = envelope.link();
            self.sent.push(envelope);
            sent.push(Sent {
                number: self.sent.len(),
                from: from as usize - 1,
                to: to as usize - 1,
            });
        }
        sent
    }

    fn message(&self, number: usize) -> Message {
        let envelope = &self.sent[number - 1];
        let (from, to) = envelope.link();
        Message {
            number,
            from: from as usize - 1,
            to: to as usize - 1,
            kind: P::kind(&envelope.message),
            text: shorten(P::message_text(&envelope.message)),
            sent_in: None,
        }
    }

    fn debug_text(&self, number: usize) -> String {
        shorten(format!("{:?}", self.sent[number - 1].message))
    }

    fn take_instant_messages(&self, node: usize) -> Vec<InstantMessage> {
        let process = self.world.get(id(node));
        process.map(P::take_instant_messages).unwrap_or_default()
    }

    fn outsiders(&self, names: &[String]) -> Vec<(&'static str, &'static str)> {
        P::outsiders(names)
    }

    fn deliver(&mut self, number: usize) -> Check {
        let (_, to) = self.sent[number - 1].link();
        self.note_event(to as usize - 1, Cause::Message(number));
        self.world.deliver(&self.sent[number - 1])
    }

    fn timers(&self, node: usize) -> Vec<String> {
        self.world
            .timers(id(node))
            .iter()
            .map(P::timer_name)
            .collect()
    }

    fn timer_spans(&self, node: usize) -> Vec<(String, Range<Duration>)> {
        self.world
            .timer_spans(id(node))
            .map(|(timer, span)| (P::timer_name(timer), span))
            .collect()
    }

    fn next_deadline(&self, node: usize) -> Option<Duration> {
        self.world
            .timer_spans(id(node))
            .map(|(_, span)| span.end)
            .min()
    }

    fn postpone_timers(&mut self, node: usize, time: Duration) {
        self.world.postpone_timers(id(node), time);
    }

    fn fire_timer(&mut self, node: usize, index: usize) -> Check {
        self.note_event(node, Cause::Timer);
        let timers = self.world.timers(id(node));
        self.world.fire_timer(id(node), &timers[index])
    }

    fn input(&mut self, node: usize, text: &str, names: &[String]) -> Result<Check, String> {
        let process = self
            .world
            .get(id(node))
            .ok_or_else(|| format!("{} is down", names[node]))?;
        let input = process.input(&text.split(' ').collect::<Vec<_>>(), names);
        let input = input.map_err(shorten)?;
        self.note_event(node, Cause::Input(text.to_owned()));
        Ok(self.world.input(id(node), input))
    }

    fn accepts(&self, node: usize, text: &str, names: &[String]) -> bool {
        let words: Vec<_> = text.split(' ').collect();
        let process = self.world.get(id(node));
        process.is_some_and(|process| process.input(&words, names).is_ok())
    }

    fn client_inputs(
        &self,
        node: usize,
        turn: usize,
        is_stressful: bool,
        names: &[String],
    ) -> Vec<String> {
        let mut inputs = match self.world.get(id(node)) {
            Some(process) if is_stressful => process.stress_inputs(turn, names),
            Some(process) => process.client_inputs(turn, names),
            None => Vec::new(),
        };
        inputs.retain(|input| self.accepts(node, input, names));
        inputs
    }

    fn crash(&mut self, node: usize) {
        self.world.crash(id(node));
    }

    fn restart(&mut self, node: usize) -> Check {
        self.note_event(node, Cause::Restart);
        self.world.restart(id(node))
    }

    fn wait(&mut self, time: Duration) {
        self.world.advance_clock(time);
    }

    fn facts(&self, node: usize) -> Option<Vec<(&'static str, String)>> {
        let facts = self.world.get(id(node))?.facts().into_iter();
        Some(facts.map(|(name, value)| (name, shorten(value))).collect())
    }

    fn picture(&self, node: usize, names: &[String]) -> Option<Picture> {
        let at = Viewpoint {
            id: id(node),
            names,
            now: self.world.now(),
        };
        Some(self.world.get(at.id)?.picture(at))
    }

    fn start_captions(&mut self) {
        if self.captioned_facts.is_none() {
            let facts = |id| unless_it_panics(|| self.world.get(id).map(P::facts)).flatten();
            let initial = self.world.ids().map(|id| facts(id).unwrap_or_default());
            self.captioned_facts = Some(initial.collect());
        }
    }

    fn take_captions(&mut self, names: &[String]) -> Vec<Caption> {
        let Some(last_event) = self.last_event.take() else {
            return Vec::new();
        };
        let Some(mut known) = self.captioned_facts.take() else {
            return Vec::new();
        };
        let actor = last_event.node;
        // A step can change other nodes only if the nodes share their state.
        let others = (0..known.len()).filter(|node| *node != actor && self.links.is_some());
        let mut captions = Vec::new();
        for node in others.chain([actor]) {
            unless_it_panics(|| {
                let after = self.world.get(id(node))?.facts();
                let before = std::mem::replace(&mut known[node], after);
                let event = (node == actor).then_some(&last_event);
                if event.is_some() || before != known[node] {
                    captions.extend(self.caption(node, event, [&before, &known[node]], names));
                }
                Some(())
            });
        }
        self.captioned_facts = Some(known);
        captions
    }

    fn continue_unchecked(&mut self) {
        self.world.continue_unchecked();
    }

    fn guarantees(&self) -> Vec<String> {
        self.world.invariant_names().map(str::to_owned).collect()
    }

    fn set_link(&mut self, one: usize, other: usize, is_cut: bool) {
        if let Some(links) = &self.links {
            links.set_cut(id(one), id(other), is_cut);
        }
    }

    fn links(&self) -> Option<&Links> {
        self.links.as_ref()
    }
}
